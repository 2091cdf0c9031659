# Push to main, or by hand: staging, then production behind its environment's reviewers.
# Where GitHub offers no reviewers, set the repository's variable PRODUCTION_BY_HAND to true: a push then stops after staging.
name: deploy
on:
  push:
    # Documentation is not deployed. GitHub allows either paths or paths-ignore here, but not both.
    branches: [main]
    paths-ignore: [README.md, docs/**]
  workflow_dispatch:
    inputs:
      refresh-instances:
        description: Also replace instances of an earlier AMI, instance type or user data
        type: boolean
        default: false
      commit:
        description: An earlier commit of this branch to deploy, in the place of the newest
        type: string
      only:
        description: The environments to deploy
        type: choice
        options: [both, staging, production]
        default: both
      options-for:
        description: The environment that gets the options below. A job's summary says which it needs
        type: choice
        options: [neither, staging, production]
        default: neither
      confirm:
        description: --confirm, the cluster's name
        type: string
      allow:
        description: --allow, the names of refused changes, joined by +
        type: string
      allow-versions:
        description: --allow-versions, known problems to accept, joined by +
        type: string
      skip-rules:
        description: --skip-rules, safety rules to skip, joined by +
        type: string
      clients-restarted:
        description: --clients-restarted, the applications trust the new CA
        type: boolean
        default: false
      chosen-by-person:
        description: Leave this off. The job go-on sets it when it continues a run whose commit a person chose
        type: boolean
        default: false

permissions: {}

# No group here: each environment has its own, in deploy-environment.yml. One over both would let a wait for reviewers hold staging up.
jobs:
  test: # not in the template
    uses: ./.github/workflows/ci.yml
    permissions:
      contents: read # to check the code out

  staging:
    needs: test # not in the template
    uses: ./.github/workflows/deploy-environment.yml
    permissions:
      contents: read # to check the code out
      id-token: write # to assume the deploy role by OIDC
    secrets:
      SUBMODULE_TOKEN: ${{ secrets.SUBMODULE_TOKEN }} # only for a private submodule
      DOCKER_AUTH_CONFIG: ${{ secrets.DOCKER_AUTH_CONFIG }} # only for a registry mirror with a login
      PULUMI_ACCESS_TOKEN: ${{ secrets.PULUMI_ACCESS_TOKEN }} # only where Pulumi's own service keeps the state
      SECRET_PARAMETERS: ${{ secrets.SECRET_PARAMETERS }} # only for the parameters of your own targets
    with:
      environment: staging
      profile: staging
      refresh-instances: ${{ inputs.refresh-instances == true }}
      commit: ${{ inputs.commit }}
      only: ${{ inputs.only || 'both' }}
      options-for: ${{ inputs.options-for }}
      confirm: ${{ inputs.confirm }}
      allow: ${{ inputs.allow }}
      allow-versions: ${{ inputs.allow-versions }}
      skip-rules: ${{ inputs.skip-rules }}
      clients-restarted: ${{ inputs.clients-restarted == true }}

  # A run that waits for reviewers keeps all later ones out of production. This cancels it, or only names it if staging has failed.
  make-way:
    needs: staging
    if: ${{ !cancelled() && (needs.staging.result == 'success' || needs.staging.result == 'failure')
      && (needs.staging.outputs.go-on != 'true' || vars.PRODUCTION_BY_HAND == 'true')
      && (vars.PRODUCTION_BY_HAND != 'true' || github.event_name == 'workflow_dispatch') && inputs.only != 'staging' }}
    uses: ./.github/workflows/make-way.yml
    permissions:
      actions: write # to cancel the runs that wait
      contents: read # to check the script out
    with:
      only-report: ${{ needs.staging.result != 'success' }}

  production:
    needs: staging
    if: vars.PRODUCTION_BY_HAND != 'true' || github.event_name == 'workflow_dispatch'
    uses: ./.github/workflows/deploy-environment.yml
    permissions:
      contents: read # to check the code out
      id-token: write # to assume the deploy role by OIDC
    secrets:
      SUBMODULE_TOKEN: ${{ secrets.SUBMODULE_TOKEN }} # only for a private submodule
      DOCKER_AUTH_CONFIG: ${{ secrets.DOCKER_AUTH_CONFIG }} # only for a registry mirror with a login
      PULUMI_ACCESS_TOKEN: ${{ secrets.PULUMI_ACCESS_TOKEN }} # only where Pulumi's own service keeps the state
      SECRET_PARAMETERS: ${{ secrets.SECRET_PARAMETERS }} # only for the parameters of your own targets
    with:
      environment: production
      profile: prod
      runner: ubuntu-24.04-arm # of the profile's ImagePlatform, so that a RUN in the Dockerfile works
      refresh-instances: ${{ inputs.refresh-instances == true }}
      commit: ${{ inputs.commit }}
      only: ${{ inputs.only || 'both' }}
      options-for: ${{ inputs.options-for }}
      confirm: ${{ inputs.confirm }}
      allow: ${{ inputs.allow }}
      allow-versions: ${{ inputs.allow-versions }}
      skip-rules: ${{ inputs.skip-rules }}
      clients-restarted: ${{ inputs.clients-restarted == true }}

  # Staging has failed, or refused this commit. Production gets nothing of it, but its certificates must not expire, and a person who
  # was removed must lose access. A run that go-on starts does both, but go-on starts none under PRODUCTION_BY_HAND.
  renew-production:
    needs: staging
    if: ${{ !cancelled() && needs.staging.result == 'failure'
      && (needs.staging.outputs.go-on != 'true' || vars.PRODUCTION_BY_HAND == 'true')
      && (vars.PRODUCTION_BY_HAND != 'true' || github.event_name == 'workflow_dispatch') }}
    uses: ./.github/workflows/deploy-environment.yml
    permissions:
      contents: read # to check the code out
      id-token: write # to assume the deploy role by OIDC
    secrets:
      SUBMODULE_TOKEN: ${{ secrets.SUBMODULE_TOKEN }} # only for a private submodule
      DOCKER_AUTH_CONFIG: ${{ secrets.DOCKER_AUTH_CONFIG }} # only for a registry mirror with a login
      PULUMI_ACCESS_TOKEN: ${{ secrets.PULUMI_ACCESS_TOKEN }} # only where Pulumi's own service keeps the state
      SECRET_PARAMETERS: ${{ secrets.SECRET_PARAMETERS }} # only for the parameters of your own targets
    with:
      environment: production
      profile: prod
      only: ${{ inputs.only || 'both' }}
      renew-only: true

  # A job has under six hours. When a deployment has stopped for that after progress, this starts the workflow again.
  go-on:
    needs: [staging, production]
    if: ${{ !cancelled() && (needs.staging.outputs.go-on == 'true' || needs.production.outputs.go-on == 'true') }}
    uses: ./.github/workflows/deploy-again.yml
    permissions:
      actions: write # to start the next run
      contents: read # to check the script out
    with:
      environment: ${{ needs.staging.outputs.go-on == 'true' && 'staging' || 'production' }}
