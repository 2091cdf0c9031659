# Each week, finds changes to dangerous code that no quick test notices. It does not access your clusters.
name: mutation
on:
  schedule:
    - cron: "43 4 * * 6"
  workflow_dispatch:

permissions: {}

jobs:
  mutate:
    strategy:
      fail-fast: false
      matrix:
        area: [consents, deleting, indices, restore, retention-rule, retentions, roll, volumes]
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    permissions:
      contents: read # to check the code out
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@0f4a354dd5547a28c70b7853dbd95d5b67886e73 # v6.1.0
      - run: exec .github/scripts/mutate.sh "$AREA"
        env:
          AREA: ${{ matrix.area }}
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        if: always()
        with:
          name: mutation-${{ matrix.area }}
          path: artifacts/mutation
