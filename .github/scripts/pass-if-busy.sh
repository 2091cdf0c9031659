#!/usr/bin/env bash
# Runs a check of the nightly. A check that could judge nothing, because another run is changing the cluster, does not fail its job.
set -euo pipefail
# shellcheck source-path=SCRIPTDIR
source "$(dirname "$0")/with-signals.sh"

with_signals "$@" && code=0 || code=$?
if grep -qE '^busy(<<|=)' "$GITHUB_OUTPUT"; then
  echo '::notice title=Nothing was judged::Another run is changing the cluster. The next nightly checks it again.'
  exit 0
fi
exit "$code"
