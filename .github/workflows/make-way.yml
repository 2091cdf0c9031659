# A job of deploy.yml, here and in a team's repository: it cancels older runs that still wait for production's reviewers.
# Such a run holds production's concurrency group for up to 30 days, and a fix or a rollback would wait behind it.
name: make-way
on:
  workflow_call:
    inputs:
      only-report:
        description: Name the waiting runs in the summary, and cancel none, because this run deploys nothing in their place
        type: boolean
        default: false

permissions: {}

jobs:
  # This job can cancel workflows, so it runs no code from packages and has no AWS role.
  cancel:
    runs-on: ${{ vars.QUORUM_RUNNER || 'ubuntu-24.04' }}
    timeout-minutes: 5
    permissions:
      actions: write # to cancel the runs that wait
      contents: read # to check the script out
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          repository: ${{ job.workflow_repository }}
          ref: ${{ job.workflow_sha }}
          path: .quorum
      - run: .quorum/.github/scripts/make-way.sh
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
          CALLER: ${{ github.workflow_ref }}
          ONLY_REPORT: ${{ inputs.only-report }}
