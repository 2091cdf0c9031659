# Each night: a smoke test of prod and a restore drill of staging. An issue is open while one of them fails.
# A file of its own: GitHub disables a whole file when its schedule has been idle for 60 days, and the deployment must not go with it.
name: nightly
on:
  schedule:
    - cron: "17 3 * * *" # off the hour, where GitHub delays and drops runs
  workflow_dispatch:

permissions: {}

concurrency:
  group: nightly
  cancel-in-progress: false

jobs:
  nightly:
    uses: ./.github/workflows/check-clusters.yml
    permissions:
      contents: read # to check the code out
      id-token: write # to assume the roles by OIDC
      issues: write # to open and close the issue
    secrets:
      PULUMI_ACCESS_TOKEN: ${{ secrets.PULUMI_ACCESS_TOKEN }} # only where Pulumi's own service keeps the state
