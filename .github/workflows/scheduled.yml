# Plays the tests that are too long for every commit, each night. It touches no cluster of yours.
name: scheduled
on:
  schedule:
    - cron: "17 3 * * *"
  workflow_dispatch:

permissions: {}

jobs:
  test:
    uses: ./.github/workflows/long-tests.yml
    permissions:
      contents: read # to check the code out
