name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  ci:
    uses: ./.github/workflows/stages.yml
    with:
      script: .ci/run
      stages: '["scripts", "readme", "more_etcd", "real_time", "races", "longer", "stress", "applications", "checks"]'
