# Runs the core tests, and the check of the layers, as on a new Debian machine.
# The core tests run on x86 and on Arm.
name: test

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 90
    container:
      image: debian:12
      # The tests kill servers that run in the background, and those must be reaped.
      options: --init
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      # Bazel never shrinks its cache, so each month begins with an empty one.
      - id: date
        run: date +month=%Y-%m >> "${GITHUB_OUTPUT}"
      - uses: actions/cache@v4
        with:
          path: ~/.cache/quorate-bazel
          key: bazel-${{ runner.arch }}-${{ steps.date.outputs.month }}-${{ github.sha }}
          restore-keys: bazel-${{ runner.arch }}-${{ steps.date.outputs.month }}-
      - run: tools/test
      - run: tools/test layering
        if: runner.arch == 'X64'
