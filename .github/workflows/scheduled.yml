# The tests that are too long for every commit: docs/testing.md. It touches no cluster of yours.
name: scheduled
on:
  schedule:
    - cron: "17 3 * * *"
  workflow_dispatch:

permissions: {}

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    permissions:
      contents: read # to check the code out
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          fetch-depth: 0 # the tests of a team's repository start from the first release
      - uses: actions/setup-dotnet@a98b56852c35b8e3190ac28c8c2271da59106c68 # v6.0.0
      - run: .github/scripts/install-test-tools.sh
      - run: .github/scripts/install-provider.sh
      - run: .github/scripts/pull-official-images.sh
      - run: exec ./build.sh TestScheduled
      - if: ${{ !cancelled() }}
        run: exec ./build.sh TestContainers --trials scheduled
      - uses: actions/upload-artifact@043fb46d1a93c77aae656e7c1c64a875d1fc6a0a # v7.0.1
        if: always()
        with:
          name: scheduled
          path: artifacts
