#!/usr/bin/env bash
# Pushes the packages of a release to the feed PACKAGE_FEED. A second run pushes what the first one did not.
# A current SDK reads the feed's key from NUGET_API_KEY: arguments are visible to every process.
set -euo pipefail
: "${PACKAGE_FEED:?}" "${NUGET_API_KEY:?set the secret PACKAGE_FEED_KEY, then run this job again}"

"${0%/*}/check-packages.sh"
dotnet nuget push artifacts/packages/*.nupkg --source "$PACKAGE_FEED" --skip-duplicate
