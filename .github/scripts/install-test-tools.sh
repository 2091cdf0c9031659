#!/usr/bin/env bash
# Installs what the tests need and GitHub's Ubuntu runner lacks. A test whose tool is missing is skipped.
set -euo pipefail

sudo apt-get update -qq
sudo apt-get install -y -qq --no-install-recommends docker-registry fish git-lfs zsh locales \
  debootstrap debian-archive-keyring qemu-system-x86 qemu-utils socat xfsprogs
.ci/unpack-tools "$RUNNER_TEMP/tools" prometheus prometheus-elasticsearch-exporter
echo "$RUNNER_TEMP/tools" >>"$GITHUB_PATH"

# botocore has AWS's API models, which validate Quorum's requests. Elastic's client writes while its key is rotated.
# Ubuntu lets pip install only into a virtual environment.
python=$RUNNER_TEMP/python
python3 -m venv "$python"
"$python/bin/pip" install --quiet boto3==1.43.11 botocore==1.43.11 elasticsearch==8.18.0
echo "$python/bin" >>"$GITHUB_PATH"

# Elastic's client for Node.js writes while the CA is rotated.
npm install --silent --no-audit --no-fund --prefix "$RUNNER_TEMP/node-client" @elastic/elasticsearch@8.19.1
echo "QUORUM_NODE_CLIENT=$RUNNER_TEMP/node-client/node_modules" >>"$GITHUB_ENV"
