# What a job needs before it runs the build for an AWS account. GitHub gives an action neither vars nor secrets: they come in as inputs.
name: AWS role
description: Installs .NET and Pulumi and assumes a role by OIDC. If the environment has no role yet, reports the job as skipped
inputs:
  what:
    description: Name of the operation, shown in the notice when the job is skipped
    required: true
  environment:
    description: The job's GitHub environment
    required: true
  variable:
    description: The environment's variable that names the role
    required: true
  role:
    description: Value of that variable; empty when the environment is not set up
    required: true
  region:
    description: The environment's AWS_REGION
    required: true
  account:
    description: The environment's AWS_ACCOUNT_ID
    required: true
  folder:
    description: The folder with global.json
    default: .
  seconds:
    description: How long the credentials last
    default: "3600"
runs:
  using: composite
  steps:
    - if: inputs.role == ''
      run: '"$GITHUB_ACTION_PATH"/../../scripts/skip.sh'
      shell: bash
      env:
        WHAT: ${{ inputs.what }}
        ENVIRONMENT: ${{ inputs.environment }}
        VARIABLE: ${{ inputs.variable }}
    - if: inputs.role != ''
      run: '"$GITHUB_ACTION_PATH"/../../scripts/check-variables.sh'
      shell: bash
      env:
        ENVIRONMENT: ${{ inputs.environment }}
        VARIABLE: ${{ inputs.variable }}
        ROLE_ARN: ${{ inputs.role }}
        REGION: ${{ inputs.region }}
        ACCOUNT: ${{ inputs.account }}
    - if: inputs.role != ''
      uses: actions/setup-dotnet@a98b56852c35b8e3190ac28c8c2271da59106c68 # v6.0.0
      with:
        global-json-file: ${{ inputs.folder }}/global.json
    - if: inputs.role != ''
      uses: pulumi/actions@8e5e406f4007fca908480587cb9893c07090f58d # v7.0.0
      with:
        pulumi-version-file: ${{ github.action_path }}/../../../infra/.pulumi.version
    - id: role
      if: inputs.role != ''
      uses: aws-actions/configure-aws-credentials@e6de054238d6b7531b4efff3b6587d9aade6a06c # v6.2.3
      with:
        role-to-assume: ${{ inputs.role }}
        aws-region: ${{ inputs.region }}
        allowed-account-ids: ${{ inputs.account }}
        role-duration-seconds: ${{ inputs.seconds }}
    - if: failure() && steps.role.outcome == 'failure'
      run: '"$GITHUB_ACTION_PATH"/../../scripts/explain-trust.sh'
      shell: bash
      env:
        ROLE_ARN: ${{ inputs.role }}
        ROLE_SECONDS: ${{ inputs.seconds }}
