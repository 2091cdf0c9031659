#!/usr/bin/env bash
# From now on, build.sh and Test compile this checkout with the analyzers. Delete the file to switch them off.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
mkdir -p .nuke/temp
touch .nuke/temp/analyzers
