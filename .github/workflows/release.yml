name: Release

on:
  push:
    tags: ["v[0-9]*"]

permissions:
  contents: read

env:
  GRAPE_MAVEN: pinned

jobs:
  test:
    uses: ./.github/workflows/test.yml

  draft:
    needs: test
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - run: ./mvnw -B -ntp package -Pintegrations -DskipTests -pl node/cli,integrations/spark -am
      # Fails unless the tag, the POMs and the changelog have the same version.
      - name: Collect the files and the notes
        run: |
          version=${GITHUB_REF_NAME#v}
          mkdir -p target/release
          cp "node/cli/target/grape-$version.tar.gz" "integrations/spark/target/grape-spark-$version.jar" target/release
          (cd target/release && sha256sum grape-* > SHA256SUMS)
          awk -v version="$version" '/^## / { found = $2 == version; next } found' CHANGELOG.md > target/notes.md
          test -s target/notes.md
      - run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --title "Grape ${GITHUB_REF_NAME#v}" --notes-file target/notes.md target/release/*
        env:
          GH_TOKEN: ${{ github.token }}
