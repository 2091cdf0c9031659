# The scheduled tier of docs/contributing/testing.md, in the parts of .ci/run. The nightly run and each release call it.
name: long-tests
on:
  workflow_call:
    inputs:
      complete:
        description: Fail if an end-to-end test is skipped. Tests that need Quorum's test images run only where those exist.
        type: boolean
        default: false

permissions: {}

env:
  QUORUM_SEED: ${{ github.run_id }} # new cases in each run, and the same ones when a job is repeated
  TreatWarningsAsErrors: true # MSBuild reads it. Jobs that deploy must not set it

jobs:
  samples:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: read # to check the code out
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          fetch-depth: 0 # the upgrade test starts from the first release
      - uses: actions/setup-dotnet@0f4a354dd5547a28c70b7853dbd95d5b67886e73 # v6.1.0
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version-file: .node-version
      - run: .github/scripts/install-test-tools.sh
      - run: exec ./build.sh Test
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        if: always()
        with:
          name: scheduled-samples
          path: artifacts

  other-machine:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: read # to check the code out
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          fetch-depth: 0 # the upgrade test starts from the first release
      - uses: actions/setup-dotnet@0f4a354dd5547a28c70b7853dbd95d5b67886e73 # v6.1.0
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version-file: .node-version
      - run: .github/scripts/install-test-tools.sh
      - run: .github/scripts/other-machine.sh
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        if: always()
        with:
          name: scheduled-other-machine
          path: artifacts

  scenarios:
    strategy:
      fail-fast: false
      matrix:
        part: [1, 2]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: read # to check the code out
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          fetch-depth: 0 # the upgrade test starts from the first release
      - uses: actions/setup-dotnet@0f4a354dd5547a28c70b7853dbd95d5b67886e73 # v6.1.0
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version-file: .node-version
      - run: .github/scripts/install-test-tools.sh
      - run: exec ./build.sh TestScenarios --test-part "$PART/2"
        env:
          PART: ${{ matrix.part }}
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        if: always()
        with:
          name: scheduled-scenarios-${{ matrix.part }}
          path: artifacts

  tests:
    strategy:
      fail-fast: false
      matrix:
        part: [1, 2, 3, 4, 5, 6, 7, 8, 9, 10]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: read # to check the code out
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          fetch-depth: 0 # the tests of a team's repository start from the first release
      - uses: actions/setup-dotnet@0f4a354dd5547a28c70b7853dbd95d5b67886e73 # v6.1.0
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version-file: .node-version
      - run: .github/scripts/install-test-tools.sh
      - run: .github/scripts/install-provider.sh
      - run: .github/scripts/install-opensearch.sh
      - run: .github/scripts/install-boot-disk.sh
      - run: exec ./build.sh TestScheduled --test-part "$PART/10"
        env:
          PART: ${{ matrix.part }}
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        if: always()
        with:
          name: scheduled-tests-${{ matrix.part }}
          path: artifacts

  trials:
    strategy:
      fail-fast: false
      matrix:
        part: [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20, 21, 22, 23, 24, 25, 26, 27, 28, 29]
    runs-on: ${{ vars.TRIALS_RUNNER || 'ubuntu-24.04' }}
    timeout-minutes: 30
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
      - run: .github/scripts/install-test-tools.sh
      - run: .github/scripts/pull-official-images.sh
      - run: exec ./build.sh TestContainers --trials scheduled --test-part "$PART/29" --trials-complete "$COMPLETE"
        shell: sudo --preserve-env --preserve-env=PATH bash -e {0} # some tests mount disks or drop packets
        env:
          PART: ${{ matrix.part }}
          COMPLETE: ${{ inputs.complete }}
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        if: always()
        with:
          name: scheduled-trials-${{ matrix.part }}
          path: artifacts
