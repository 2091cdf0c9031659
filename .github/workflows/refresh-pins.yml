# The jobs of refresh.yml, here and in a team's repository. They run the caller's build; .quorum is Quorum at this file's commit.
name: refresh-pins
on:
  workflow_call:
    inputs:
      folder:
        description: Folder of the calling repository that has the cluster's build.sh
        type: string
        default: .
    secrets:
      DOCKER_AUTH_CONFIG:
        description: Required only if the registry of the base images requires a login
        required: false

permissions: {}

# The jobs that find updates run code from packages, so they cannot push. The job that pushes runs no such code and has no AWS role.
jobs:
  base-image:
    runs-on: ${{ vars.QUORUM_RUNNER || 'ubuntu-24.04' }}
    timeout-minutes: 20
    permissions:
      contents: read # to check the code out
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@0f4a354dd5547a28c70b7853dbd95d5b67886e73 # v6.1.0
        with:
          global-json-file: ${{ inputs.folder }}/global.json
      - run: exec bash build.sh PinBaseImage
        working-directory: ${{ inputs.folder }}
        env:
          DOCKER_AUTH_CONFIG: ${{ secrets.DOCKER_AUTH_CONFIG }}
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: base-image
          path: ${{ inputs.folder }}/images/elasticsearch/base.lock.json
          if-no-files-found: error

  # Proposes only patch releases. A minor or major upgrade can require an intermediate version and changes to old indices.
  patch:
    runs-on: ${{ vars.QUORUM_RUNNER || 'ubuntu-24.04' }}
    timeout-minutes: 20
    permissions:
      contents: read # to check the code out
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@0f4a354dd5547a28c70b7853dbd95d5b67886e73 # v6.1.0
        with:
          global-json-file: ${{ inputs.folder }}/global.json
      - run: exec bash build.sh NextPatch
        working-directory: ${{ inputs.folder }}
        env:
          DOCKER_AUTH_CONFIG: ${{ secrets.DOCKER_AUTH_CONFIG }}
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: elasticsearch
          path: |
            ${{ inputs.folder }}/.nuke/parameters.json
            ${{ inputs.folder }}/images/elasticsearch/base.lock.json
          include-hidden-files: true
          if-no-files-found: error

  # The first run creates the lock files; a restore after an update keeps them up to date.
  packages:
    runs-on: ${{ vars.QUORUM_RUNNER || 'ubuntu-24.04' }}
    timeout-minutes: 20
    permissions:
      contents: read # to check the code out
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
      - uses: actions/setup-dotnet@0f4a354dd5547a28c70b7853dbd95d5b67886e73 # v6.1.0
        with:
          global-json-file: ${{ inputs.folder }}/global.json
      - run: .quorum/.github/scripts/lock-packages.sh
        env:
          FOLDER: ${{ inputs.folder }}
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: packages
          path: ${{ inputs.folder }}/*/**/packages.lock.json
          if-no-files-found: error

  # Reads one public AWS parameter. AMI ids differ by region, so each profile uses the read-only role and region of its environment.
  ami:
    strategy:
      fail-fast: false
      matrix:
        include:
          - profile: staging
            environment: staging
          - profile: prod
            environment: nightly # production's read-only role, without its reviewers
    runs-on: ${{ vars.QUORUM_RUNNER || 'ubuntu-24.04' }}
    timeout-minutes: 20
    environment: ${{ matrix.environment }}
    permissions:
      contents: read # to check the code out
      id-token: write # to assume the read-only role by OIDC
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
          what: AMI of ${{ matrix.profile }}
          environment: ${{ matrix.environment }}
          variable: NIGHTLY_ROLE_ARN
          role: ${{ vars.NIGHTLY_ROLE_ARN }}
          region: ${{ vars.AWS_REGION }}
          account: ${{ vars.AWS_ACCOUNT_ID }}
      - if: vars.NIGHTLY_ROLE_ARN != ''
        run: exec bash build.sh PinAmi --profile "$PROFILE"
        working-directory: ${{ inputs.folder }}
        env:
          PROFILE: ${{ matrix.profile }}
          DEPLOY_ACCOUNT: ${{ vars.AWS_ACCOUNT_ID }}
          DEPLOY_REGION: ${{ vars.AWS_REGION }}
      # Runs even if nothing was pinned. The next job then gets the unchanged file, or no file if no AMI was ever pinned.
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: ami-${{ matrix.profile }}
          path: ${{ inputs.folder }}/infra/ami.lock.json
          if-no-files-found: ignore

  # If one job above fails, the other jobs still get their pull requests. A missing artifact leaves its file unchanged.
  pull-request:
    needs: [base-image, patch, packages, ami]
    if: ${{ !cancelled() }}
    strategy:
      fail-fast: false
      matrix:
        include:
          - artifact: base-image
            folder: images/elasticsearch
            file: images/elasticsearch/base.lock.json
            title: "Base image: its present digest"
            body: The base image's tag now points to a new digest. Merging this builds a new image and rolls it out.
          - artifact: elasticsearch
            folder: .
            file: .
            title: "Elasticsearch: the next patch"
            body: |
              Read its release notes first: https://github.com/elastic/elasticsearch/releases
              Check for data loss bugs: Quorum refuses only the releases that it knows to be bad (`./build.sh Docs input` says how to add one).
              Merging this upgrades the cluster.
          - artifact: packages
            folder: .
            file: "*packages.lock.json"
            title: "Packages: the content that each must have"
            body: Deployments restore a package only if its content matches the hash in packages.lock.json.
          - artifact: ami-staging
            folder: infra
            file: infra/ami.lock.json
            title: "AMI of staging: the one that AWS recommends now"
            body: Merging this changes the slots' launch templates. Running instances keep their AMI until they are replaced.
          - artifact: ami-prod
            folder: infra
            file: infra/ami.lock.json
            title: "AMI of prod: the one that AWS recommends now"
            body: Merging this changes the slots' launch templates. Running instances keep their AMI until they are replaced.
    runs-on: ${{ vars.QUORUM_RUNNER || 'ubuntu-24.04' }}
    timeout-minutes: 5
    permissions:
      contents: write # to push the branch of the pull request
      pull-requests: write # to open it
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
      - uses: actions/download-artifact@9000827ccba6bdab643e8b6fd33ac0654aef8333 # v8.0.2
        with:
          pattern: ${{ matrix.artifact }} # with 'name' it would fail when there is none
          merge-multiple: true
          path: ${{ inputs.folder }}/${{ matrix.folder }}
      - run: .quorum/.github/scripts/refresh-pull-request.sh
        env:
          GH_TOKEN: ${{ github.token }}
          BASE: ${{ github.event.repository.default_branch }}
          FOLDER: ${{ inputs.folder }}
          FILE: ${{ matrix.file }}
          BRANCH: refresh/${{ matrix.artifact }}
          TITLE: ${{ matrix.title }}
          BODY: ${{ matrix.body }}
