# Pull requests, and before each deployment: build and test in both package modes, and on real nodes.
name: ci
on:
  pull_request:
  merge_group:
  workflow_call:
  workflow_dispatch:

permissions: {}

env:
  TreatWarningsAsErrors: true # MSBuild reads it. Jobs that deploy must not set it

concurrency:
  group: ci-${{ github.workflow }}-${{ github.ref }} # of the caller: only its newest commit goes on to be deployed
  cancel-in-progress: true

jobs:
  lint:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    permissions:
      contents: read # to check the code out
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: docker://rhysd/actionlint@sha256:b1934ee5f1c509618f2508e6eb47ee0d3520686341fec936f3b79331f9315667 # v1.7.12

  test:
    strategy:
      fail-fast: false
      matrix:
        packages: [real, standins]
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    permissions:
      contents: read # to check the code out
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          fetch-depth: 0 # the upgrade test and the format check start from the first release
      - uses: actions/setup-dotnet@0f4a354dd5547a28c70b7853dbd95d5b67886e73 # v6.1.0
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version-file: .node-version
      - run: .github/scripts/install-test-tools.sh
      - run: .github/scripts/enable-analyzers.sh
      - run: exec ./build.sh Test
        env:
          QUORUM_PACKAGES: ${{ matrix.packages }}
      - run: exec ./build.sh TestScenarios --test-part share
        env:
          QUORUM_PACKAGES: ${{ matrix.packages }}
      - run: exec ./build.sh Rehearse --interruptions share
        env:
          QUORUM_PACKAGES: ${{ matrix.packages }}
      - run: .github/scripts/check-schema.sh
      - if: matrix.packages == 'real'
        run: exec ./build.sh TestFormat
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        if: always()
        with:
          name: tests-${{ matrix.packages }}
          path: artifacts

  # One cluster of real nodes, with the official images; long-tests.yml runs the other trials.
  containers:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: read # to check the code out
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@0f4a354dd5547a28c70b7853dbd95d5b67886e73 # v6.1.0
      - run: .github/scripts/pull-official-images.sh 8.19.21
      - run: exec ./build.sh TestContainers --trials ci --trials-complete
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        if: always()
        with:
          name: containers
          path: artifacts

  # The README's two commands on macOS and Windows. Deployments and releases, which call this file, do not wait for them.
  desks:
    if: github.workflow == 'ci'
    strategy:
      fail-fast: false
      matrix:
        system: [macos-15, windows-2025]
    runs-on: ${{ matrix.system }}
    timeout-minutes: 45
    permissions:
      contents: read # to check the code out
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@0f4a354dd5547a28c70b7853dbd95d5b67886e73 # v6.1.0
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version-file: .node-version
      - run: .github/scripts/first-run.sh
        shell: bash
