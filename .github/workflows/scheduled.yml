# Each night, runs the tests that take too long for every commit. It does not access your clusters.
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
