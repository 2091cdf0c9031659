#!/usr/bin/env bash
# Starts the running workflow again, for the same commit and with the same options. That run passes the usual gates.
# ENVIRONMENT that is not finished; INPUTS of this run as JSON, null after a push; CALLER: the running workflow's file and ref;
# PRODUCTION_BY_HAND may be empty; GH_REPO; GH_TOKEN with actions: write.
set -euo pipefail
# shellcheck source-path=SCRIPTDIR
source "$(dirname "$0")/refuse.sh"
: "${ENVIRONMENT:?}" "${CALLER:?}" "${GITHUB_SHA:?}" "${GITHUB_REF_NAME:?}" "${GITHUB_RUN_ID:?}"

input() { jq --raw-output --arg name "$1" '(. // {})[$name] // "" | tostring | gsub("\\s"; "")' <<<"${INPUTS:-null}"; }

workflow=$(basename "${CALLER%%@*}")
title="The deployment of $ENVIRONMENT is not finished"
by_hand=${PRODUCTION_BY_HAND:-}

# Production follows staging as it would have in this run.
only=$ENVIRONMENT
if [ "$ENVIRONMENT" = staging ] && [ "$(input only)" != staging ]; then
  if [ "${by_hand,,}" != true ] || [ "${GITHUB_EVENT_NAME:-}" = workflow_dispatch ]; then only=both; fi
fi

commit=$(input commit)
start=(workflow run "$workflow" --ref "$GITHUB_REF_NAME" -f "commit=${commit:-$GITHUB_SHA}" -f "only=$only")
[ "$(input refresh-instances)" != true ] || start+=(-f refresh-instances=true)

# Only a person's choice of a commit may undo newer settings. GitHub rejects this input unless the caller declares it.
chosen=$(jq --raw-output '(. // {})["chosen-by-person"]' <<<"${INPUTS:-null}")
if [[ -n $commit && $chosen != null && ($chosen = true || ${GITHUB_ACTOR:-} != *'[bot]') ]]; then
  start+=(-f chosen-by-person=true)
fi

# A re-run ignores the options of the original run, so it does not pass them to the next run either.
if [ "${GITHUB_RUN_ATTEMPT:-1}" = 1 ]; then
  for name in options-for confirm allow allow-versions skip-rules clients-restarted; do
    value=$(input "$name")
    case "$value" in '' | neither | false) ;; *) start+=(-f "$name=$value") ;; esac
  done
fi

resume=$(pasteable gh "${start[@]}")

# This token can start a workflow only by workflow_dispatch, which would bypass the PRODUCTION_BY_HAND gate.
[ "${by_hand,,}" != true ] || refuse "$title" "PRODUCTION_BY_HAND is set, so a person must resume the deployment: $resume"

# A new run would replace a newer run that is queued, or deploy this commit over a newer commit.
runs=$(gh run list --workflow "$workflow" --branch "$GITHUB_REF_NAME" --limit 1 --json databaseId) ||
  refuse "$title" "The runs of $workflow could not be read. To resume the deployment: $resume"
newest=$(jq '.[0].databaseId // 0' <<<"${runs:-[]}")
if [ "${newest:-0}" -gt "$GITHUB_RUN_ID" ]; then
  refuse "$title" "The newer run $newest will finish the deployment if that run reaches $ENVIRONMENT. Otherwise, run: $resume"
fi

gh "${start[@]}" || refuse "$title" "$workflow could not be started. To resume the deployment: $resume"
echo "::notice title=$title::The job ran out of time and stopped with every node up. A new run of $workflow resumes the deployment, after the usual approvals."
