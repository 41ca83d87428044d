name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

env:
  GRAPE_MAVEN: pinned

jobs:
  slow:
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          # The upgrade test builds an earlier release from its commit.
          fetch-depth: 0
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      # Tests that mount file systems or create network namespaces are skipped without root.
      # Maven continues after a failed test, and the summary at the end fails the build.
      - run: >-
          sudo --preserve-env=HOME,JAVA_HOME,GRAPE_MAVEN
          ./mvnw -ntp verify -Pslow -Dgrape.test.multiplier=5 -Dmaven.test.failure.ignore
      - name: Make the cache and the logs readable
        if: always()
        run: sudo find ~/.m2 /tmp -maxdepth 1 \( -name .m2 -o -name 'junit-*' \) -exec chown -R "$USER" {} +
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: logs
          path: |
            verify.log
            **/target/surefire-reports/*.txt
            /tmp/junit-*/**/*.log

  integrations:
    uses: ./.github/workflows/test.yml
    with:
      slow-integrations: true
