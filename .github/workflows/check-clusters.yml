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
        description: Only where Pulumi's own service keeps the state
        required: false

permissions: {}

jobs:
  smoke:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    environment: nightly # its own read-only role, no reviewers
    permissions:
      contents: read # to check the code out
      id-token: write # to assume the read-only role by OIDC
    outputs:
      room: ${{ steps.smoke.outputs.room }}
      drift: ${{ steps.smoke.outputs.drift }}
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
        run: bash build.sh Smoke --profile prod
        working-directory: ${{ inputs.folder }}
        env:
          DEPLOY_ACCOUNT: ${{ vars.AWS_ACCOUNT_ID }}
          DEPLOY_REGION: ${{ vars.AWS_REGION }}
          PULUMI_ACCESS_TOKEN: ${{ secrets.PULUMI_ACCESS_TOKEN }}
      - uses: actions/upload-artifact@043fb46d1a93c77aae656e7c1c64a875d1fc6a0a # v7.0.1
        if: always() && vars.NIGHTLY_ROLE_ARN != ''
        with:
          name: nightly
          path: ${{ inputs.folder }}/artifacts

  # Staging's newest snapshot, by the role that deploys there: reading what users wrote, as a drill must, is no right of production's nightly role.
  restore:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    environment: staging
    concurrency:
      group: deploy-staging # not beside a roll of the same cluster
      cancel-in-progress: false
      queue: max # waits behind a deployment that waits; the default would cancel it
    permissions:
      contents: read # to check the code out
      id-token: write # to assume staging's deploy role by OIDC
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
        run: bash build.sh RestoreDrill --profile staging
        working-directory: ${{ inputs.folder }}
        env:
          DEPLOY_ACCOUNT: ${{ vars.AWS_ACCOUNT_ID }}
          DEPLOY_REGION: ${{ vars.AWS_REGION }}
          PULUMI_ACCESS_TOKEN: ${{ secrets.PULUMI_ACCESS_TOKEN }}
      - uses: actions/upload-artifact@043fb46d1a93c77aae656e7c1c64a875d1fc6a0a # v7.0.1
        if: always() && vars.DEPLOY_ROLE_ARN != ''
        with:
          name: restore-drill
          path: ${{ inputs.folder }}/artifacts

  # A job of its own: what may write issues has no AWS role, and the other way round.
  issue:
    needs: [smoke, restore]
    if: always() # a job that runs out of time counts as cancelled
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    permissions:
      contents: read # to check the code out
      issues: write # one issue while a check fails, one while the disks fill up, one for changes by hand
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
          RESULT: ${{ needs.smoke.result == 'success' && needs.restore.result == 'success' && 'success' || format('smoke test {0}, restore drill {1}', needs.smoke.result, needs.restore.result) }}
          ROOM: ${{ needs.smoke.outputs.room }}
          DRIFT: ${{ needs.smoke.outputs.drift }}
          RUN_URL: ${{ github.server_url }}/${{ github.repository }}/actions/runs/${{ github.run_id }}
