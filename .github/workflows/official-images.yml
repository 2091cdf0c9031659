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
      - uses: actions/setup-dotnet@a98b56852c35b8e3190ac28c8c2271da59106c68 # v6.0.0
      - run: .github/scripts/official-images.sh
      - uses: actions/upload-artifact@043fb46d1a93c77aae656e7c1c64a875d1fc6a0a # v7.0.1
        if: always()
        with:
          name: official-images
          path: artifacts
