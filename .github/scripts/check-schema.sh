#!/usr/bin/env bash
# Each run of the build updates the schema, so only git can tell that the committed one is stale.
set -euo pipefail

git diff --exit-code -- .nuke/build.schema.json && exit
echo "::error file=.nuke/build.schema.json::The schema is stale. Run ./build.sh --shell-completion and commit the file."
exit 1
