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
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # As root on Debian, .ci/run installs the servers that it needs. Debian 12 has etcd 3.4.
    container:
      image: debian:12
      options: --init
    steps:
      - name: Install Git, JDK 17 and Maven
        run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git default-jdk-headless maven procps
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # RollingUpdateTest builds released versions from the history.
      - uses: actions/setup-go@v5
        with:
          go-version: stable
          cache: false
      - uses: actions/setup-java@v4
        id: jdk25
        with:
          distribution: temurin
          java-version: 25
      - name: Run all checks and tests
        env:
          JDK25: ${{ steps.jdk25.outputs.path }}
        run: |
          git config --global --add safe.directory "$PWD"
          ln -s "$JDK25" /usr/lib/jvm/temurin-25
          export JAVA_HOME=/usr/lib/jvm/default-java
          PATH=$JAVA_HOME/bin:$PATH .ci/run
