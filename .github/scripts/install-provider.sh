#!/usr/bin/env bash
# Installs OpenTofu, Terraform's AWS provider and moto for tests/Infra.Tests/Provider, and the AWS CLI for tests/machine.
# It needs Python, and micromamba or conda.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
tools=$PWD/.nuke/temp/tools/provider
[ ! -e "$tools/installed" ] || exit 0

conda=$(command -v micromamba || command -v conda) || { echo "not installed: the provider needs micromamba or conda" >&2 && exit 1; }
"$conda" create -y -q -p "$tools/tofu" --override-channels -c conda-forge opentofu terraform-provider-aws=6.46.0
# A machine that has this moto already needs no package index.
python3 -m venv --system-site-packages "$tools/python"
"$tools/python/bin/pip" install --quiet --disable-pip-version-check 'moto[ssm]==5.2.1' flask flask-cors awscli==1.45.11
touch "$tools/installed"
