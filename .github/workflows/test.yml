name: Test

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  full:
    name: All tests
    # The live tests expect the servers of Debian 12, which xtask installs.
    runs-on: ubuntu-24.04
    container:
      image: rust:1.100-bookworm
      options: --init
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v2
      - run: cargo xtask test
        env:
          CARGO_PROFILE_DEV_DEBUG: "false"
