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
      uses: actions/setup-dotnet@0f4a354dd5547a28c70b7853dbd95d5b67886e73 # v6.1.0
      with:
        global-json-file: ${{ inputs.folder }}/global.json
    - if: inputs.role != ''
      uses: pulumi/actions@0ce33695f880624d4f27bd6db25e680c7df4d551 # v7.2.0
      with:
        pulumi-version-file: ${{ github.action_path }}/../../../infra/.pulumi.version
    - id: role
      if: inputs.role != ''
      uses: aws-actions/configure-aws-credentials@789683517d297d8e6dae7a179e3ab5483a61a739 # v6.3.3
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
