# Weekly, as pull requests: Elasticsearch's next patch, the base image's present digest, and the AMI that AWS recommends for each deployed
# profile. Also the lock files of the packages.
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
