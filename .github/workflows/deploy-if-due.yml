# Jobs of refresh.yml, here and in a team's repository: they start the deployment when one would renew a certificate or a key.
# They run the caller's build; .quorum is Quorum at this file's commit.
name: deploy-if-due
on:
  workflow_call:
    inputs:
      folder:
        description: Folder of the calling repository that has the cluster's build.sh
        type: string
        default: .
      deploy-workflow:
        description: File name of the deployment workflow. Defaults to the caller's file name with refresh replaced by deploy
        type: string
        default: ""
    secrets:
      PULUMI_ACCESS_TOKEN:
        description: Required only if Pulumi Cloud stores the state
        required: false

permissions: {}

jobs:
  look:
    strategy:
      fail-fast: false
      matrix:
        include:
          - profile: staging
            environment: staging
          - profile: prod
            environment: nightly # production's read-only role, without its reviewers
    runs-on: ${{ vars.QUORUM_RUNNER || 'ubuntu-24.04' }}
    timeout-minutes: 30
    environment: ${{ matrix.environment }}
    permissions:
      contents: read # to check the code out
      id-token: write # to assume the read-only role by OIDC
    outputs: # the jobs of a matrix share their outputs, and an empty value does not overwrite another
      staging: ${{ matrix.profile == 'staging' && steps.smoke.outputs.deploy-due || '' }}
      prod: ${{ matrix.profile == 'prod' && steps.smoke.outputs.deploy-due || '' }}
      staging-branch: ${{ matrix.profile == 'staging' && steps.smoke.outputs.trusted-branch || '' }}
      prod-branch: ${{ matrix.profile == 'prod' && steps.smoke.outputs.trusted-branch || '' }}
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
          what: Expiry check of ${{ matrix.profile }}
          environment: ${{ matrix.environment }}
          variable: NIGHTLY_ROLE_ARN
          role: ${{ vars.NIGHTLY_ROLE_ARN }}
          region: ${{ vars.AWS_REGION }}
          account: ${{ vars.AWS_ACCOUNT_ID }}
      - if: vars.NIGHTLY_ROLE_ARN != ''
        id: smoke
        run: exec "$GITHUB_WORKSPACE"/.quorum/.github/scripts/pass-if-busy.sh bash build.sh Smoke --profile "$PROFILE" --write-probe false
        working-directory: ${{ inputs.folder }}
        env:
          PROFILE: ${{ matrix.profile }}
          DEPLOY_ACCOUNT: ${{ vars.AWS_ACCOUNT_ID }}
          DEPLOY_REGION: ${{ vars.AWS_REGION }}
          PULUMI_ACCESS_TOKEN: ${{ secrets.PULUMI_ACCESS_TOKEN }}

  # This job can start workflows, so it runs no code from packages and has no AWS role.
  start:
    needs: look
    if: ${{ !cancelled() }} # a certificate that expires very soon fails the smoke test
    runs-on: ${{ vars.QUORUM_RUNNER || 'ubuntu-24.04' }}
    timeout-minutes: 5
    permissions:
      actions: write # to start the deployment
      contents: read # to check the script out
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          repository: ${{ job.workflow_repository }}
          ref: ${{ job.workflow_sha }}
          path: .quorum
      - run: .quorum/.github/scripts/deploy-if-due.sh
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
          DUE: ${{ toJSON(needs.look.outputs) }}
          CALLER: ${{ github.workflow_ref }}
          DEPLOY_WORKFLOW: ${{ inputs.deploy-workflow }}
          BRANCH: ${{ github.event.repository.default_branch }} # only for a deploy role that trusts every branch
          PRODUCTION_BY_HAND: ${{ vars.PRODUCTION_BY_HAND }}
