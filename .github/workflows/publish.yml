name: Publish

on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+"]

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  test:
    uses: ./.github/workflows/ci.yml

  gate:
    uses: ./.github/workflows/release.yml

  files:
    needs: [test, gate]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false

      - name: Check that the tag names the project's version
        run: grep --line-regexp --fixed-strings "  <version>${GITHUB_REF_NAME#v}</version>" pom.xml

      - run: packaging/release

      - name: Write the release notes
        run: |
          sed '/^ -- /Q' packaging/packages/changelog | tail --lines=+3 >packaging/target/notes.md
          mvn --batch-mode --version | sed -n 's/^Java version: \(.*\), runtime.*/Built with JDK \1./p' >>packaging/target/notes.md

      - uses: actions/upload-artifact@v6
        with:
          name: release
          path: |
            packaging/target/release/
            packaging/target/notes.md

  # An image is built on its own architecture, because the build runs both programs to create their JVM caches.
  image:
    needs: files
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    strategy:
      matrix:
        include:
          - { architecture: amd64, runner: ubuntu-24.04 }
          - { architecture: arm64, runner: ubuntu-24.04-arm }
    permissions:
      contents: read
      packages: write
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false

      - run: packaging/container/build

      - name: Push the image
        env:
          ARCHITECTURE: ${{ matrix.architecture }}
          GH_TOKEN: ${{ github.token }}
        run: |
          image=ghcr.io/${GITHUB_REPOSITORY,,}:${GITHUB_REF_NAME#v}-$ARCHITECTURE
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          docker tag raftkv:local "$image"
          docker push "$image"

  publish:
    needs: image
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
      packages: write
    env:
      GH_TOKEN: ${{ github.token }}
    steps:
      - uses: actions/download-artifact@v6
        with:
          name: release

      - name: Combine the images under the version's tag
        run: |
          image=ghcr.io/${GITHUB_REPOSITORY,,}:${GITHUB_REF_NAME#v}
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          docker buildx imagetools create --tag "$image" "$image"-{amd64,arm64}

      - name: Create the release
        run: gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --verify-tag --notes-file notes.md release/*
