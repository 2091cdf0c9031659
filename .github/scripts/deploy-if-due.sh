#!/usr/bin/env bash
# Starts the workflow that deploys, if a deployment would renew something. That run passes the same gates as a push.
# DUE, as JSON: true or false for each profile that was read, and under PROFILE-branch the branch that its deploy role trusts;
# BRANCH: for a profile without that entry; CALLER: the running workflow's file and ref;
# DEPLOY_WORKFLOW and PRODUCTION_BY_HAND may be empty; GH_REPO; GH_TOKEN with actions: write.
set -euo pipefail
# shellcheck source-path=SCRIPTDIR
source "$(dirname "$0")/refuse.sh"
: "${DUE:?}" "${CALLER:?}" "${BRANCH:?}"

profiles_with() { # true or false
  jq --raw-output --arg due "$1" '[to_entries[] | select(.value == $due).key | select(endswith("-branch") | not)] | join(" and ")' <<<"$DUE"
}

fine=$(profiles_with false)
[ -z "$fine" ] || echo "No deployment is due in $fine."
due=$(profiles_with true)
[ -n "$due" ] || exit 0

# For a cluster in a subfolder, the names of both files begin with that folder.
caller=$(basename "${CALLER%%@*}")
workflow=${DEPLOY_WORKFLOW:-${caller%refresh.yml}deploy.yml}
title="A deployment is due in $due"
what="The deployment renews certificates or keys that expire soon; see the summary of the job 'look'."

# AWS refuses a deployment on any other branch than the trusted one, which can differ between the profiles.
mapfile -t branches < <(jq --raw-output --arg due "$due" --arg default "$BRANCH" \
  '[.[($due | split(" and ")[]) + "-branch"] | if (. // "") == "" then $default else . end] | unique[]' <<<"$DUE")

problems=()
for branch in "${branches[@]}"; do
  # This token can start a workflow only by workflow_dispatch, which would bypass the PRODUCTION_BY_HAND gate.
  if [ "${PRODUCTION_BY_HAND,,}" = true ]; then
    problems+=("$what PRODUCTION_BY_HAND is set, so a person must start the deployment: $(pasteable gh workflow run "$workflow" --ref "$branch")")
  elif gh workflow run "$workflow" --ref "$branch"; then
    echo "::notice title=$title::$what $workflow was started on $branch, and production waits for its reviewers as usual."
  else
    problems+=("$what $workflow could not be started on $branch. If your deployment workflow has another file name, set it as 'deploy-workflow:' in $caller.")
  fi
done
refuse "$title" "${problems[@]}"
