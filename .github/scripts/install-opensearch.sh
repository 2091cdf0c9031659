#!/usr/bin/env bash
# Installs OpenSearch, on which the rebuild of an index is tested and measured, because the test images of Elasticsearch lack _reindex.
# It needs micromamba or conda.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
tools=$PWD/.nuke/temp/tools/opensearch
[ ! -e "$tools/installed" ] || exit 0

conda=$(command -v micromamba || command -v conda) || { echo "not installed: OpenSearch needs micromamba or conda" >&2 && exit 1; }
"$conda" create -y -q -p "$tools" --override-channels -c conda-forge opensearch=3.5.0 openjdk=25
# The package omits this empty folder, and a node may lack the right to create it.
mkdir -p "$tools/libexec/opensearch/plugins"
touch "$tools/installed"
