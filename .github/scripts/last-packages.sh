#!/usr/bin/env bash
# Downloads the packages of the release before the tag GITHUB_REF_NAME into artifacts/last: Pack compares the API with theirs.
# The first release of a major version skips the comparison. GH_TOKEN with contents: read.
set -euo pipefail

version=${GITHUB_REF_NAME#v}
last=$(awk '/^## [0-9]/ { print $2 }' CHANGELOG.md | sort -V | awk -v version="$version" '$0 == version { print last } { last = $0 }')
mkdir -p artifacts/last
[ "${last%%.*}" != "${version%%.*}" ] || gh release download "v$last" --pattern '*.nupkg' --dir artifacts/last
