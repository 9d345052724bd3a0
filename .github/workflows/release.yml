name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/test.yml

  portable:
    name: The sdist, the npm packages, the crates and the Lab's site
    runs-on: ubuntu-24.04
    container:
      image: rust:1.100-bookworm
      options: --init
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - run: cargo xtask release --tag "$GITHUB_REF_NAME"
      - run: cargo xtask dist --check
      - uses: actions/upload-artifact@v4
        with:
          name: portable
          path: dist/release
          if-no-files-found: error

  compiled:
    name: The wheel, the C libraries and the command
    runs-on: ubuntu-24.04
    container:
      image: rust:1.100-bookworm
      options: --init
    strategy:
      fail-fast: false
      matrix:
        platform: [linux-x86_64, linux-arm64, musl-x86_64, musl-arm64, macos-x86_64, macos-arm64, windows-x86_64]
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - run: cargo xtask release --tag "$GITHUB_REF_NAME" --platform ${{ matrix.platform }}
      - uses: actions/upload-artifact@v4
        with:
          name: ${{ matrix.platform }}
          path: dist/release
          if-no-files-found: error

  draft:
    name: A draft release with all files
    needs: [test, portable, compiled]
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v5
        with:
          path: release
          merge-multiple: true
      - uses: softprops/action-gh-release@v2
        with:
          draft: true
          files: release/*
          fail_on_unmatched_files: true
