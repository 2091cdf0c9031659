#!/usr/bin/env bash
# Makes a GitHub release of the tag that was pushed, v1.2.0 say, with the packages. Its notes are the section "## 1.2.0" of CHANGELOG.md.
set -euo pipefail

"${0%/*}/check-packages.sh"
version=${GITHUB_REF_NAME#v}
notes=$(awk -v version="$version" '/^## / { wanted = $2 == version; next } wanted' CHANGELOG.md)
if [ -z "$notes" ]; then
  echo "::error file=CHANGELOG.md::CHANGELOG.md has no section \"## $version\". Add it, then move the tag."
  exit 1
fi
gh release create "$GITHUB_REF_NAME" --verify-tag --title "Quorum $version" --notes "$notes" artifacts/packages/*.nupkg
