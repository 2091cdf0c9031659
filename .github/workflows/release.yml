# A tag such as v1.2.0 becomes a release, with the packages, and that version's section of CHANGELOG.md as its notes.
# It waits for every tier of the tests, and for every end-to-end test that can run on the runner's images.
# Where the repository's variable PACKAGE_FEED names a NuGet feed, they go there too, with the secret PACKAGE_FEED_KEY.
name: release
on:
  push:
    tags: ['v*']

permissions: {}

# What runs packages has neither the right to write nor the feed's key.
jobs:
  test:
    uses: ./.github/workflows/ci.yml
    permissions:
      contents: read # to check the code out

  long-tests:
    uses: ./.github/workflows/long-tests.yml
    with:
      complete: true
    permissions:
      contents: read # to check the code out

  pack:
    needs: [test, long-tests]
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: read # to check the code out
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@0f4a354dd5547a28c70b7853dbd95d5b67886e73 # v6.1.0
      - run: .github/scripts/last-packages.sh
        env:
          GH_TOKEN: ${{ github.token }}
      - run: exec ./build.sh Pack --pack-version "$GITHUB_REF_NAME"
        env:
          QUORUM_PACKAGES: real
          TreatWarningsAsErrors: true
          RestoreAdditionalProjectSources: ${{ github.workspace }}/artifacts/last
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: release
          path: artifacts/packages
          if-no-files-found: error

  release:
    needs: pack
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    permissions:
      contents: write # to make the release
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/download-artifact@9000827ccba6bdab643e8b6fd33ac0654aef8333 # v8.0.2
        with:
          name: release
          path: artifacts/packages
      - run: .github/scripts/release.sh
        env:
          GH_TOKEN: ${{ github.token }}

  feed:
    needs: release
    if: vars.PACKAGE_FEED != ''
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: read # to check the code out
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@0f4a354dd5547a28c70b7853dbd95d5b67886e73 # v6.1.0
      - uses: actions/download-artifact@9000827ccba6bdab643e8b6fd33ac0654aef8333 # v8.0.2
        with:
          name: release
          path: artifacts/packages
      - run: .github/scripts/push-packages.sh
        env:
          PACKAGE_FEED: ${{ vars.PACKAGE_FEED }}
          NUGET_API_KEY: ${{ secrets.PACKAGE_FEED_KEY }}
