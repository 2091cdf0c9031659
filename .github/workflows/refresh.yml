# Weekly, as pull requests: Elasticsearch's next patch, the base image's present digest, and the AMI that AWS recommends for each deployed
# profile. Also the lock files of the packages.
# It also starts deploy.yml when a deployment would renew a certificate or a key.
name: refresh
on:
  schedule:
    - cron: "43 5 * * 2"
  workflow_dispatch:

permissions: {}

concurrency:
  group: refresh
  cancel-in-progress: false

jobs:
  refresh:
    uses: ./.github/workflows/refresh-pins.yml
    permissions:
      contents: write # to push the branches; only a job that runs no package gets it
      id-token: write # to assume the read-only roles by OIDC
      pull-requests: write # to open them
    secrets:
      DOCKER_AUTH_CONFIG: ${{ secrets.DOCKER_AUTH_CONFIG }} # only for a registry mirror with a login

  renew:
    uses: ./.github/workflows/deploy-if-due.yml
    permissions:
      actions: write # to start deploy.yml; only a job that runs no package gets it
      contents: read # to check the code out
      id-token: write # to assume the read-only roles by OIDC
    secrets:
      PULUMI_ACCESS_TOKEN: ${{ secrets.PULUMI_ACCESS_TOKEN }} # only where Pulumi's own service keeps the state
