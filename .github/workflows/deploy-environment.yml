# One deployment into one environment, for deploy.yml and for workflows of other repositories:
#
#   jobs:
#     deploy:
#       uses: OWNER/quorum/.github/workflows/deploy-environment.yml@<commit>
#       permissions: { contents: read, id-token: write }
#       with: { environment: production, profile: prod }
#
# It deploys the cluster in the caller's folder; .quorum is Quorum at this file's commit. A caller that names no folder and has no
# cluster in any folder gets the one of this file's repository and commit.
# The environment (of the calling repository) has the variables DEPLOY_ROLE_ARN, AWS_REGION, AWS_ACCOUNT_ID, and the reviewers.
# The role's trust is about the calling repository too: the token's subject is the caller's.
name: deploy-environment
on:
  workflow_call:
    inputs:
      environment:
        description: GitHub environment whose variables and reviewers apply
        type: string
        required: true
      profile:
        description: Profile of the build, .nuke/parameters.<profile>.json
        type: string
        required: true
      folder:
        description: Folder of the calling repository that has the cluster's build.sh
        type: string
        default: .
      runner:
        description: Label of a runner that has the profile's ImagePlatform
        type: string
        default: ubuntu-24.04
      refresh-instances:
        description: After the deployment, replace instances that have an outdated AMI, instance type or user data
        type: boolean
        default: false
      renew-only:
        description: Deploy nothing. Only renew the certificates that are due, and disable the people who were removed from users.yml
        type: boolean
        default: false
      commit:
        description: An earlier commit of the run's branch to deploy, instead of the commit that started the run
        type: string
        default: ""
      only:
        description: The only environment to deploy. If the value is empty or 'both', every environment is deployed
        type: string
        default: ""
      options-for:
        description: The environment that the options below apply to. Defaults to the input 'environment'
        type: string
        default: ""
      confirm:
        description: The build's --confirm
        type: string
        default: ""
      allow:
        description: The build's --allow
        type: string
        default: ""
      allow-versions:
        description: The build's --allow-versions
        type: string
        default: ""
      skip-rules:
        description: The build's --skip-rules
        type: string
        default: ""
      clients-restarted:
        description: The build's --clients-restarted
        type: boolean
        default: false
    secrets:
      SUBMODULE_TOKEN:
        description: Required only if cluster/ or an image has files in a private submodule
        required: false
      PULUMI_ACCESS_TOKEN:
        description: Required only if Pulumi Cloud stores the state
        required: false
      DOCKER_AUTH_CONFIG:
        description: Required only if the registry of the base images requires a login
        required: false
      SECRET_PARAMETERS:
        description: Values for the build's own parameters, with a line NAME=VALUE for each
        required: false
    outputs:
      result:
        description: succeeded or failed, also after a cancel; empty when the environment is not set up
        value: ${{ jobs.deploy.outputs.result }}
      digest:
        description: Digest of the image that runs; several, separated by spaces, when a roll was halted
        value: ${{ jobs.deploy.outputs.digest }}
      revision:
        description: Task definition revisions that run
        value: ${{ jobs.deploy.outputs.revision }}
      go-on:
        description: true when the job made progress but ran out of time, so another run can resume the deployment
        value: ${{ jobs.deploy.outputs.go-on == 'true' && 'true' || '' }} # a caller's condition would take the text 'false' for true
      held-back:
        description: true when the commit was refused for a hotfix, a rollback, a shorter retention, an invalid file or an incomplete checkout
        value: ${{ jobs.deploy.outputs.held-back == 'true' && 'true' || '' }}

permissions: {}

jobs:
  # Without a job that succeeds, GitHub would also skip the caller's next environment.
  left-out:
    if: inputs.only != '' && inputs.only != 'both' && inputs.only != inputs.environment
    runs-on: ${{ inputs.runner == 'ubuntu-24.04-arm' && (vars.QUORUM_RUNNER_ARM || vars.QUORUM_RUNNER)
      || inputs.runner == 'ubuntu-24.04' && vars.QUORUM_RUNNER
      || inputs.runner }}
    timeout-minutes: 5
    permissions:
      contents: read # to check the script out
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          repository: ${{ job.workflow_repository }}
          ref: ${{ job.workflow_sha }}
          path: .quorum
      - run: .quorum/.github/scripts/left-out.sh
        env:
          ENVIRONMENT: ${{ inputs.environment }}
          ONLY: ${{ inputs.only }}

  deploy:
    if: inputs.only == '' || inputs.only == 'both' || inputs.only == inputs.environment
    # The repository's variables take the place of GitHub's two runners. Any other label of the caller stays.
    runs-on: ${{ inputs.runner == 'ubuntu-24.04-arm' && (vars.QUORUM_RUNNER_ARM || vars.QUORUM_RUNNER)
      || inputs.runner == 'ubuntu-24.04' && vars.QUORUM_RUNNER
      || inputs.runner }}
    timeout-minutes: 350 # job-ends.sh tells the build, which stops before that with every node up
    environment: ${{ inputs.environment }}
    concurrency:
      group: deploy-${{ inputs.environment }}
      cancel-in-progress: false # never cut a roll in half
    permissions:
      contents: read # to check the code out
      id-token: write # to assume the deploy role by OIDC
    outputs:
      result: ${{ steps.deploy.outputs.result || steps.renew.outputs.result || steps.unreported.outputs.result }}
      digest: ${{ steps.deploy.outputs.digest }}
      revision: ${{ steps.deploy.outputs.revision }}
      # When a job is run again, an empty output would keep the value of the former attempt.
      go-on: ${{ steps.deploy.outputs.go-on || steps.refresh.outputs.go-on || 'false' }}
      held-back: ${{ steps.deploy.outputs.held-back || 'false' }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          fetch-depth: 0 # a commit may remove things only if it contains the last deployed one
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          repository: ${{ job.workflow_repository }}
          ref: ${{ job.workflow_sha }}
          path: .quorum
      - run: .quorum/.github/scripts/job-ends.sh 350
      - id: options
        run: .quorum/.github/scripts/read-options.sh
        env:
          ENVIRONMENT: ${{ inputs.environment }}
          OPTIONS_FOR: ${{ inputs.options-for }}
          CONFIRM: ${{ inputs.confirm }}
          ALLOW: ${{ inputs.allow }}
          ALLOW_VERSIONS: ${{ inputs.allow-versions }}
          SKIP_RULES: ${{ inputs.skip-rules }}
          CLIENTS_RESTARTED: ${{ inputs.clients-restarted }}
      - if: inputs.commit != ''
        run: .quorum/.github/scripts/switch-commit.sh
        env:
          COMMIT: ${{ inputs.commit }}
      - run: .quorum/.github/scripts/fetch-sources.sh
        env:
          FOLDER: ${{ inputs.folder }}
          GH_TOKEN: ${{ github.token }}
          SUBMODULE_TOKEN: ${{ secrets.SUBMODULE_TOKEN }}
      - id: cluster
        run: .quorum/.github/scripts/find-cluster.sh
        env:
          FOLDER: ${{ inputs.folder }}
          COMMIT: ${{ inputs.commit }}
      - name: The caller holds no cluster, so take the one beside this workflow
        if: steps.cluster.outputs.found == 'none'
        uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          repository: ${{ job.workflow_repository }}
          ref: ${{ job.workflow_sha }}
      - name: That emptied the workspace, so take the scripts again
        if: steps.cluster.outputs.found == 'none'
        uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          repository: ${{ job.workflow_repository }}
          ref: ${{ job.workflow_sha }}
          path: .quorum
      - uses: ./.quorum/.github/actions/aws-role
        with:
          folder: ${{ inputs.folder }}
          what: Deployment of ${{ inputs.profile }}
          environment: ${{ inputs.environment }}
          variable: DEPLOY_ROLE_ARN
          role: ${{ vars.DEPLOY_ROLE_ARN }}
          region: ${{ vars.AWS_REGION }}
          account: ${{ vars.AWS_ACCOUNT_ID }}
          seconds: "21600" # must outlast the job, or the credentials end mid-roll
      # GitHub signals only a step's shell. With exec, the build takes its place, and so learns of a cancel.
      - id: deploy
        if: vars.DEPLOY_ROLE_ARN != '' && !inputs.renew-only
        run: exec "$GITHUB_WORKSPACE"/.quorum/.github/scripts/with-options.sh bash build.sh Deploy --profile "$PROFILE"
        working-directory: ${{ inputs.folder }}
        env:
          PROFILE: ${{ inputs.profile }}
          OPTIONS: ${{ steps.options.outputs.words }}
          QUORUM_WORKFLOW_ENVIRONMENT: ${{ inputs.environment }}
          QUORUM_WORKFLOW_ONLY: ${{ inputs.only }}
          DEPLOY_ACCOUNT: ${{ vars.AWS_ACCOUNT_ID }}
          DEPLOY_REGION: ${{ vars.AWS_REGION }}
          PULUMI_ACCESS_TOKEN: ${{ secrets.PULUMI_ACCESS_TOKEN }}
          QUORUM_SECRET_PARAMETERS: ${{ secrets.SECRET_PARAMETERS }}
          DOCKER_AUTH_CONFIG: ${{ secrets.DOCKER_AUTH_CONFIG }}
      - id: renew
        if: vars.DEPLOY_ROLE_ARN != '' && inputs.renew-only
        run: exec bash build.sh RenewDue --profile "$PROFILE"
        working-directory: ${{ inputs.folder }}
        env:
          PROFILE: ${{ inputs.profile }}
          QUORUM_WORKFLOW_DISABLES_PEOPLE: "true"
          DEPLOY_ACCOUNT: ${{ vars.AWS_ACCOUNT_ID }}
          DEPLOY_REGION: ${{ vars.AWS_REGION }}
          PULUMI_ACCESS_TOKEN: ${{ secrets.PULUMI_ACCESS_TOKEN }}
          QUORUM_SECRET_PARAMETERS: ${{ secrets.SECRET_PARAMETERS }}
      - id: unreported
        if: cancelled() && vars.DEPLOY_ROLE_ARN != '' && steps.deploy.outputs.result == '' && steps.renew.outputs.result == ''
        run: .quorum/.github/scripts/say-cancelled.sh
        env:
          WHAT: Deployment of ${{ inputs.profile }}
      # This comes before the next build, which writes its own report.html.
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        if: always() && vars.DEPLOY_ROLE_ARN != ''
        with:
          name: deploy-${{ inputs.environment }}
          path: ${{ inputs.folder }}/artifacts
      - id: refresh
        if: inputs.refresh-instances && vars.DEPLOY_ROLE_ARN != ''
        run: exec "$GITHUB_WORKSPACE"/.quorum/.github/scripts/with-options.sh bash build.sh RefreshInstances --profile "$PROFILE"
        working-directory: ${{ inputs.folder }}
        env:
          PROFILE: ${{ inputs.profile }}
          OPTIONS: ${{ steps.options.outputs.words }}
          QUORUM_WORKFLOW_ENVIRONMENT: ${{ inputs.environment }}
          QUORUM_WORKFLOW_ONLY: ${{ inputs.only }}
          DEPLOY_ACCOUNT: ${{ vars.AWS_ACCOUNT_ID }}
          DEPLOY_REGION: ${{ vars.AWS_REGION }}
          PULUMI_ACCESS_TOKEN: ${{ secrets.PULUMI_ACCESS_TOKEN }}
          QUORUM_SECRET_PARAMETERS: ${{ secrets.SECRET_PARAMETERS }}
      - if: cancelled() && steps.refresh.outcome != 'skipped' && steps.refresh.outputs.result == ''
        run: .quorum/.github/scripts/say-cancelled.sh
        env:
          WHAT: Refresh of the instances of ${{ inputs.profile }}
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        if: always() && steps.refresh.outcome != 'skipped'
        with:
          name: refresh-instances-${{ inputs.environment }}
          path: ${{ inputs.folder }}/artifacts
