# The jobs of nightly.yml, here and in a team's repository. They run the caller's build; .quorum is Quorum at this file's commit.
name: check-clusters
on:
  workflow_call:
    inputs:
      folder:
        description: Folder of the calling repository that has the cluster's build.sh
        type: string
        default: .
    secrets:
      PULUMI_ACCESS_TOKEN:
        description: Required only if Pulumi Cloud stores the state
        required: false

permissions: {}

jobs:
  smoke:
    runs-on: ${{ vars.QUORUM_RUNNER || 'ubuntu-24.04' }}
    timeout-minutes: 30
    environment: nightly # its own read-only role, no reviewers
    permissions:
      contents: read # to check the code out
      id-token: write # to assume the read-only role by OIDC
    outputs:
      result: ${{ steps.smoke.outputs.result }}
      cluster: ${{ steps.smoke.outputs.cluster }}
      failure: ${{ steps.smoke.outputs.failure }}
      busy: ${{ steps.smoke.outputs.busy || 'false' }} # an empty output would keep the value of a former attempt
      leavers: ${{ steps.smoke.outputs.leavers }}
      room: ${{ steps.smoke.outputs.room }}
      drift: ${{ steps.smoke.outputs.drift }}
      retentions: ${{ steps.smoke.outputs.retentions }}
      endings: ${{ steps.smoke.outputs.endings }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          fetch-depth: 0 # the build reports how far this commit is ahead of the deployed one
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          repository: ${{ job.workflow_repository }}
          ref: ${{ job.workflow_sha }}
          path: .quorum
      - uses: ./.quorum/.github/actions/aws-role
        with:
          folder: ${{ inputs.folder }}
          what: Smoke test of prod
          environment: nightly
          variable: NIGHTLY_ROLE_ARN
          role: ${{ vars.NIGHTLY_ROLE_ARN }}
          region: ${{ vars.AWS_REGION }}
          account: ${{ vars.AWS_ACCOUNT_ID }}
      - if: vars.NIGHTLY_ROLE_ARN != ''
        id: smoke
        run: exec "$GITHUB_WORKSPACE"/.quorum/.github/scripts/pass-if-busy.sh bash build.sh Smoke --profile prod
        working-directory: ${{ inputs.folder }}
        env:
          DEPLOY_ACCOUNT: ${{ vars.AWS_ACCOUNT_ID }}
          DEPLOY_REGION: ${{ vars.AWS_REGION }}
          PULUMI_ACCESS_TOKEN: ${{ secrets.PULUMI_ACCESS_TOKEN }}
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        if: always() && vars.NIGHTLY_ROLE_ARN != ''
        with:
          name: nightly
          path: ${{ inputs.folder }}/artifacts

  # Restores staging's newest snapshot with staging's deploy role. A drill reads user data, which production's nightly role cannot do.
  restore:
    runs-on: ${{ vars.QUORUM_RUNNER || 'ubuntu-24.04' }}
    timeout-minutes: 60
    environment: staging
    concurrency:
      group: deploy-staging # never runs during a roll of the same cluster
      cancel-in-progress: false
      queue: max # queues behind a pending deployment, which the default would cancel
    permissions:
      contents: read # to check the code out
      id-token: write # to assume staging's deploy role by OIDC
    outputs:
      result: ${{ steps.drill.outputs.result }}
      cluster: ${{ steps.drill.outputs.cluster }}
      failure: ${{ steps.drill.outputs.failure }}
      busy: ${{ steps.drill.outputs.busy || 'false' }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          fetch-depth: 0 # the build reports how far this commit is ahead of the deployed one
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          repository: ${{ job.workflow_repository }}
          ref: ${{ job.workflow_sha }}
          path: .quorum
      - run: .quorum/.github/scripts/job-ends.sh 60
      - uses: ./.quorum/.github/actions/aws-role
        with:
          folder: ${{ inputs.folder }}
          what: Restore drill of staging
          environment: staging
          variable: DEPLOY_ROLE_ARN
          role: ${{ vars.DEPLOY_ROLE_ARN }}
          region: ${{ vars.AWS_REGION }}
          account: ${{ vars.AWS_ACCOUNT_ID }}
      - if: vars.DEPLOY_ROLE_ARN != ''
        id: drill
        run: exec "$GITHUB_WORKSPACE"/.quorum/.github/scripts/pass-if-busy.sh bash build.sh RestoreDrill --profile staging
        working-directory: ${{ inputs.folder }}
        env:
          DEPLOY_ACCOUNT: ${{ vars.AWS_ACCOUNT_ID }}
          DEPLOY_REGION: ${{ vars.AWS_REGION }}
          PULUMI_ACCESS_TOKEN: ${{ secrets.PULUMI_ACCESS_TOKEN }}
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        if: always() && vars.DEPLOY_ROLE_ARN != ''
        with:
          name: restore-drill
          path: ${{ inputs.folder }}/artifacts

  # This job is separate so that no job has both an AWS role and the permission to write issues.
  issue:
    needs: [smoke, restore]
    if: always() # a job that runs out of time counts as cancelled
    runs-on: ${{ vars.QUORUM_RUNNER || 'ubuntu-24.04' }}
    timeout-minutes: 5
    permissions:
      contents: read # to check the code out
      issues: write # to keep an issue open for each thing that is wrong
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          repository: ${{ job.workflow_repository }}
          ref: ${{ job.workflow_sha }}
          path: .quorum
      - run: .quorum/.github/scripts/nightly-issue.sh
        env:
          GH_TOKEN: ${{ github.token }}
          JOBS: ${{ toJSON(needs) }}
          VISIBILITY: ${{ github.event.repository.visibility }}
          RUN_URL: ${{ github.server_url }}/${{ github.repository }}/actions/runs/${{ github.run_id }}
