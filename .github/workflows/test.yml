name: Test

on:
  push:
    branches: ["**"]
  pull_request:
  schedule:
    - cron: "17 4 * * 1" # each Monday
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: test-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  ubuntu:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - run: tests/run

  debian-13:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - run: .github/in-debian 13 sh -c 'tests/run && tests/run --only lint'

  debian-12-full:
    strategy:
      fail-fast: false
      matrix:
        half: [plain, sanitized]
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
          fetch-depth: 0 # clang-tidy finds the changed files in the history
      - uses: actions/cache@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
        with:
          path: build/ccache
          key: ccache-${{ matrix.half }}-${{ github.sha }}
          restore-keys: ccache-${{ matrix.half }}-
      - run: >
          .github/in-debian 12
          env CCACHE_DIR=/src/build/ccache CCACHE_MAXSIZE=500M .ci/run --half ${{ matrix.half }}

  # Finds renamed packages and changed libraries before they reach users. A push does not run it,
  # because sid can break without any change of shoal.
  debian-sid:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - run: .github/in-debian sid sh -c 'testnet/run --nodes 5 --seconds 60 && tests/run'
