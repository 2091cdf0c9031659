#!/usr/bin/env bash
# Reports a cancellation that the build could not report, because it had not started, was still compiling, or was killed.
# WHAT: the name of the cancelled operation.
set -euo pipefail
: "${WHAT:?}"

text='The build ended without a report, and a node may still be stopped. Start the workflow again: the next run finishes the work.'
echo "::warning title=$WHAT cancelled::$text"
printf '## ❌ %s cancelled\n\n%s\n' "$WHAT" "$text" >>"${GITHUB_STEP_SUMMARY:-/dev/null}"
echo result=failed >>"$GITHUB_OUTPUT"
