#!/usr/bin/env bash
# Replaces this shell with the given command, and appends the OPTIONS that read-options.sh has checked.
set -euo pipefail

read -ra options <<<"${OPTIONS:-}"
# The input 'commit' may have chosen another commit than the run's, and GitHub lets no step set this variable.
GITHUB_SHA=$(git rev-parse HEAD)
export GITHUB_SHA
exec "$@" ${options[@]+"${options[@]}"}
