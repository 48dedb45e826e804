name: Nightly

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  nightly:
    uses: ./.github/workflows/stages.yml
    with:
      script: .ci/nightly
      stages: '["samples", "search", "real_search", "races", "applications", "timed_jdk25"]'
