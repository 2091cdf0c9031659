#!/usr/bin/env bash
# Cancels the older runs of the running workflow that wait for a reviewer. None of them is changing a cluster.
# CALLER: the running workflow's file and ref; GH_REPO; GH_TOKEN with actions: write; ONLY_REPORT: true to cancel nothing.
set -euo pipefail
: "${CALLER:?}" "${GITHUB_REF_NAME:?}" "${GITHUB_RUN_ID:?}"

workflow=$(basename "${CALLER%%@*}")
runs=$(gh run list --workflow "$workflow" --branch "$GITHUB_REF_NAME" --status waiting --limit 100 --json databaseId,event)

older=$(jq --raw-output --argjson own "$GITHUB_RUN_ID" '.[] | select(.databaseId < $own) | "\(.databaseId) \(.event)"' <<<"${runs:-[]}")
while read -r run event; do
  [ -n "$run" ] || continue

  if [ "${ONLY_REPORT:-}" = true ]; then
    text="The job renew-production waits behind the run $run, which waits for its reviewers. Approve or reject it: gh run view $run --web"
    echo "::warning title=Production's certificates wait::$text"
    echo "- $text" >>"${GITHUB_STEP_SUMMARY:-/dev/null}"
    continue
  fi

  # A run that was started by hand may be a rollback, with options that a push does not have.
  if [ "$event" != push ] && [ "${GITHUB_EVENT_NAME:-}" = push ]; then
    echo "::warning title=Production waits::The run $run was started by hand, and waits for its reviewers. Approve or reject it first."
  elif gh run cancel "$run"; then
    echo "::notice title=Production::The run $run was still waiting for its reviewers. This run takes its place."
  else
    echo "::warning title=Production waits::The run $run could not be cancelled. If it still waits for its reviewers, reject it."
  fi
done <<<"$older"
