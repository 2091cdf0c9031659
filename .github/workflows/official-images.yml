# A deployment, what needs real security, Kibana, and an upgrade to 9.x, on the embedded AWS with the official images.
# See docs/contributing/real-node-results.md.
name: official images
on:
  pull_request:
    paths: ["images/**", ".nuke/parameters.json"]
  workflow_dispatch:

permissions: {}

env:
  TreatWarningsAsErrors: true # MSBuild reads it. Jobs that deploy must not set it

concurrency:
  group: official-images-${{ github.ref }}
  cancel-in-progress: true

jobs:
  upgrade:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    permissions:
      contents: read # to check the code out
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@0f4a354dd5547a28c70b7853dbd95d5b67886e73 # v6.1.0
      - run: .github/scripts/official-images.sh
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        if: always()
        with:
          name: official-images
          path: artifacts
