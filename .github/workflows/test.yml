name: Test

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:
    inputs:
      slow-integrations:
        type: boolean
        default: false

permissions:
  contents: read

env:
  GRAPE_MAVEN: pinned

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      # .ci/run installs the servers of the integration tests from conda-forge.
      - uses: mamba-org/setup-micromamba@v2
      - run: .ci/run
        env:
          GRAPE_SKIP: ${{ !inputs.slow-integrations && 'slow' || '' }}
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: logs
          path: |
            verify.log
            **/target/surefire-reports/*.txt
            /tmp/junit-*/**/*.log

  platforms:
    strategy:
      fail-fast: false
      matrix:
        include:
          - { runner: ubuntu-24.04-arm, goals: verify }
          # Many of the quick tests depend on Linux, for example on /proc.
          - { runner: macos-15, goals: package -Dmaven.test.skip=true -pl node/cli -am }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: ./mvnw -B -ntp ${{ matrix.goals }}
      - run: .ci/test-archive "$(bin/bundle-runtime)"
      - run: ./grape demo --no-prompt
