# A job of deploy.yml, here and in a team's repository: it starts that workflow again for a deployment that has run out of time.
# It is not part of deploy-environment.yml, because GitHub would then refuse every caller that does not grant actions: write.
name: deploy-again
on:
  workflow_call:
    inputs:
      environment:
        description: The environment whose deployment is not finished
        type: string
        required: true

permissions: {}

jobs:
  # This job can start workflows, so it runs no code from packages and has no AWS role.
  start:
    runs-on: ${{ vars.QUORUM_RUNNER || 'ubuntu-24.04' }}
    timeout-minutes: 5
    permissions:
      actions: write # to start the next run
      contents: read # to check the script out
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          repository: ${{ job.workflow_repository }}
          ref: ${{ job.workflow_sha }}
          path: .quorum
      - run: .quorum/.github/scripts/deploy-again.sh
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
          ENVIRONMENT: ${{ inputs.environment }}
          INPUTS: ${{ toJSON(github.event.inputs) }}
          CALLER: ${{ github.workflow_ref }}
          PRODUCTION_BY_HAND: ${{ vars.PRODUCTION_BY_HAND }}
