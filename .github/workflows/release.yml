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

  # The runtime, the Brotli library and the class cache depend on the processor.
  build:
    needs: test
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 45
    permissions:
      contents: read
      packages: write
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - run: ./mvnw -B -ntp package -Dmaven.test.skip=true -pl node/cli -am
      - run: bin/bundle-runtime
      - run: .ci/test-archive "node/cli/target/bundle/grape-${GITHUB_REF_NAME#v}-linux-$(uname -m).tar.gz"
      - uses: actions/upload-artifact@v6
        with:
          name: archive-${{ runner.arch }}
          path: node/cli/target/bundle/*.tar.gz
      - name: Build and push the image for this processor
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          image=ghcr.io/${GITHUB_REPOSITORY,,}:${GITHUB_REF_NAME#v}-$(uname -m)
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$GH_TOKEN"
          docker build -f deploy/Dockerfile -t "$image" .
          docker run --rm "$image" --version
          docker push "$image"

  wheel:
    needs: test
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm, macos-15, macos-15-intel]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - run: .ci/test-wheel
      - uses: actions/upload-artifact@v6
        with:
          name: wheel-${{ matrix.runner }}
          path: python/target/dist/*.whl

  # PyPI must list this workflow and environment as a trusted publisher. There is no source distribution, because the
  # build needs the whole repository.
  pypi:
    needs: draft
    runs-on: ubuntu-24.04
    environment: pypi
    permissions:
      id-token: write
    steps:
      - uses: actions/download-artifact@v7
        with:
          pattern: wheel-*
          merge-multiple: true
          path: dist
      - uses: pypa/gh-action-pypi-publish@release/v1

  draft:
    needs: [build, wheel]
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    permissions:
      contents: write
      packages: write
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - run: ./mvnw -B -ntp package -Pintegrations -DskipTests -pl integrations/spark -am
      - uses: actions/download-artifact@v7
        with:
          pattern: "{archive,wheel}-*"
          merge-multiple: true
          path: target/release
      # Fails unless the tag, the POMs and the changelog have the same version.
      - name: Collect the files and the notes
        run: |
          version=${GITHUB_REF_NAME#v}
          cp "integrations/spark/target/grape-spark-$version.jar" target/release
          (cd target/release && sha256sum grape* > SHA256SUMS)
          awk -v version="$version" '/^## / { found = $2 == version; next } found' CHANGELOG.md > target/notes.md
          test -s target/notes.md
      - name: Publish one image for both processors
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          image=ghcr.io/${GITHUB_REPOSITORY,,}:${GITHUB_REF_NAME#v}
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$GH_TOKEN"
          docker buildx imagetools create --tag "$image" "$image-x86_64" "$image-aarch64"
      - run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --title "Grape ${GITHUB_REF_NAME#v}" --notes-file target/notes.md target/release/*
        env:
          GH_TOKEN: ${{ github.token }}
