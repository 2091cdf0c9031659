#!/usr/bin/env bash
# Runs a nightly check. The job does not fail if the check has no result because another run is changing the cluster.
set -euo pipefail
# shellcheck source-path=SCRIPTDIR
source "$(dirname "$0")/with-signals.sh"

with_signals "$@" && code=0 || code=$?
if grep -qE '^busy(<<|=)' "$GITHUB_OUTPUT"; then
  echo '::notice title=The check has no result::Another run is changing the cluster. The next nightly checks it again.'
  exit 0
fi
exit "$code"
