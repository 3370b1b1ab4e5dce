name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  linux:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # the tests build the released commits
      - uses: actions/setup-dotnet@v4
        with:
          dotnet-version: 10.0.x
      # As root, so that no test is skipped: with CI=true a skip is a failure.
      - run: sudo env "PATH=$PATH" CI=true ./build.sh test
      - run: sudo env "PATH=$PATH" ./build.sh demo

  smoke:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-dotnet@v4
        with:
          dotnet-version: 10.0.x
      - uses: mamba-org/setup-micromamba@v2 # the build installs actionlint with it
      - run: sudo env "PATH=$PATH" CI=true ./build.sh smoke

  other-systems:
    strategy:
      fail-fast: false
      matrix:
        os: [windows-latest, macos-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    defaults:
      run:
        shell: pwsh
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-dotnet@v4
        with:
          dotnet-version: 10.0.x
      - run: ./build.ps1 demo
      # Tests that need Linux are skipped here, and must not count as failures.
      - run: $env:CI = 'false'; ./build.ps1 test portable
