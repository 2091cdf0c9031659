# Pull requests: what the change would do, as a summary of each job.
name: plan
on:
  pull_request:
  merge_group:

permissions: {}

concurrency:
  group: plan-${{ github.ref }}
  cancel-in-progress: true

jobs:
  plan:
    uses: ./.github/workflows/plan-change.yml
    permissions:
      contents: read # to check the code out
      id-token: write # to assume the read-only role by OIDC
    secrets:
      SUBMODULE_TOKEN: ${{ secrets.SUBMODULE_TOKEN }} # only for a private submodule
      PULUMI_ACCESS_TOKEN: ${{ secrets.PULUMI_ACCESS_TOKEN }} # only where Pulumi's own service keeps the state
