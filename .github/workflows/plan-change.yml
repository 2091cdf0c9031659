# The jobs of plan.yml, here and in a team's repository. They run the caller's build; .quorum is Quorum at this file's commit.
name: plan-change
on:
  workflow_call:
    inputs:
      folder:
        description: Folder of the calling repository that has the cluster's build.sh
        type: string
        default: .
    secrets:
      SUBMODULE_TOKEN:
        description: Required only if cluster/ or an image has files in a private submodule
        required: false
      PULUMI_ACCESS_TOKEN:
        description: Required only if Pulumi Cloud stores the state
        required: false

permissions: {}

jobs:
  # Compares the change with the base branch. Needs no AWS account.
  change:
    strategy:
      fail-fast: false
      matrix:
        profile: [staging, prod]
    runs-on: ${{ vars.QUORUM_RUNNER || 'ubuntu-24.04' }}
    timeout-minutes: 20
    permissions:
      contents: read # to check the code out
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          # GitHub's merge commit, and the five commits of the base branch that plan-change.sh may try. A queue may add any number.
          fetch-depth: ${{ github.event_name == 'merge_group' && '0' || '6' }}
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          repository: ${{ job.workflow_repository }}
          ref: ${{ job.workflow_sha }}
          path: .quorum
      - uses: actions/setup-dotnet@0f4a354dd5547a28c70b7853dbd95d5b67886e73 # v6.1.0
        with:
          global-json-file: ${{ inputs.folder }}/global.json
      - run: exec .quorum/.github/scripts/plan-change.sh
        env:
          FOLDER: ${{ inputs.folder }}
          PROFILE: ${{ matrix.profile }}
          QUEUE_BASE: ${{ github.event.merge_group.base_sha }}
          GH_TOKEN: ${{ github.token }}
          SUBMODULE_TOKEN: ${{ secrets.SUBMODULE_TOKEN }}

  # Compares the change with staging, if the environment 'plan' has a read-only role. Pull requests from forks never get the role.
  # A merge queue may hold a fork's code too, so the job is skipped there, which satisfies a required check.
  staging:
    if: github.event.pull_request.head.repo.full_name == github.repository && github.event.pull_request.user.login != 'dependabot[bot]'
    runs-on: ${{ vars.QUORUM_RUNNER || 'ubuntu-24.04' }}
    timeout-minutes: 20
    environment: plan
    permissions:
      contents: read # to check the code out
      id-token: write # to assume the read-only role by OIDC
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          fetch-depth: 0 # a change may correct a hotfix only if its history contains that hotfix
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          repository: ${{ job.workflow_repository }}
          ref: ${{ job.workflow_sha }}
          path: .quorum
      - if: vars.NIGHTLY_ROLE_ARN != ''
        run: .quorum/.github/scripts/fetch-sources.sh
        env:
          FOLDER: ${{ inputs.folder }}
          GH_TOKEN: ${{ github.token }}
          SUBMODULE_TOKEN: ${{ secrets.SUBMODULE_TOKEN }}
      - if: vars.NIGHTLY_ROLE_ARN != ''
        uses: ./.quorum/.github/actions/aws-role
        with:
          folder: ${{ inputs.folder }}
          what: Plan of staging
          environment: plan
          variable: NIGHTLY_ROLE_ARN
          role: ${{ vars.NIGHTLY_ROLE_ARN }}
          region: ${{ vars.AWS_REGION }}
          account: ${{ vars.AWS_ACCOUNT_ID }}
      - if: vars.NIGHTLY_ROLE_ARN != ''
        run: exec bash build.sh Plan --profile staging
        working-directory: ${{ inputs.folder }}
        env:
          DEPLOY_ACCOUNT: ${{ vars.AWS_ACCOUNT_ID }}
          DEPLOY_REGION: ${{ vars.AWS_REGION }}
          PULUMI_ACCESS_TOKEN: ${{ secrets.PULUMI_ACCESS_TOKEN }}
