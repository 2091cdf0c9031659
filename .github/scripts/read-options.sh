#!/usr/bin/env bash
# Turns a deployment's inputs into options of the build, as the output 'words'. They apply to one environment and one attempt.
# ENVIRONMENT of this job; OPTIONS_FOR: the environment that the options are meant for, or empty for this job's;
# CONFIRM, ALLOW, ALLOW_VERSIONS, SKIP_RULES, CLIENTS_RESTARTED.
set -euo pipefail
# shellcheck source-path=SCRIPTDIR
source "$(dirname "$0")/refuse.sh"
: "${ENVIRONMENT:?}"
export LC_ALL=C

words='' problems=()
add() { # input, value
  local value
  read -r value <<<"${2//$'\n'/ }" # a pasted value often has a space at its end
  [ -n "$value" ] || return 0
  # A value must be one word without a leading dash, so it cannot add arguments to the command. An invalid value is not printed.
  if [[ ! $value =~ ^[A-Za-z0-9/][A-Za-z0-9+,._:/-]*$ ]]; then
    problems+=("The input '$1' takes only names, joined by +. Copy its value from the summary of the job that advised it.")
  fi
  words="$words --$1 $value"
}
add confirm "${CONFIRM:-}"
add allow "${ALLOW:-}"
add allow-versions "${ALLOW_VERSIONS:-}"
add skip-rules "${SKIP_RULES:-}"
[ "${CLIENTS_RESTARTED:-}" != true ] || words="$words --clients-restarted"
[ -n "$words" ] || exit 0

if [ "${OPTIONS_FOR:-}" = neither ]; then
  problems+=("Options were set without an environment to apply them to. Start the workflow again, and choose one in 'options-for'.")
fi
refuse 'Nothing was deployed' ${problems[@]+"${problems[@]}"}

if [ "${OPTIONS_FOR:-$ENVIRONMENT}" != "$ENVIRONMENT" ]; then
  echo "The options are for another environment, so $ENVIRONMENT gets none."
elif [ "${GITHUB_RUN_ATTEMPT:-1}" != 1 ]; then
  # Whoever starts an old run again does not see its inputs, and the cluster may have changed since.
  echo "::notice title=Options left out::A re-run ignores the options${words}. To use them, start a new run."
else
  echo "::notice title=Options for $ENVIRONMENT::${words# }"
  echo "words=${words# }" >>"$GITHUB_OUTPUT"
fi
