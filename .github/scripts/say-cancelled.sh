#!/usr/bin/env bash
# Reports for a build that was cancelled before it could: it had not begun, was still compiling, or was killed. WHAT was cancelled.
set -euo pipefail
: "${WHAT:?}"

text='The build ended without a report, and a node may still be stopped. Start the workflow again: the next run finishes the work.'
echo "::warning title=$WHAT cancelled::$text"
printf '## ❌ %s cancelled\n\n%s\n' "$WHAT" "$text" >>"${GITHUB_STEP_SUMMARY:-/dev/null}"
echo result=failed >>"$GITHUB_OUTPUT"
