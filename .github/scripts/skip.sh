#!/usr/bin/env bash
# Says why a job does nothing: its environment is not set up yet. No failure: nobody waits for it.
# WHAT is skipped; ENVIRONMENT: the GitHub environment; VARIABLE: the one that it lacks.
set -euo pipefail
: "${WHAT:?}" "${ENVIRONMENT:?}" "${VARIABLE:?}"

text="The environment '$ENVIRONMENT' has no variable $VARIABLE. To set it up, read ./build.sh Docs getting-to-aws"
echo "::notice title=$WHAT skipped::$text"
printf '## ⏭️ %s skipped\n\n%s\n' "$WHAT" "$text" >>"${GITHUB_STEP_SUMMARY:-/dev/null}"
