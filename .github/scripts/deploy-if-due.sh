#!/usr/bin/env bash
# Starts the workflow that deploys, if a deployment would renew something. That run passes the same gates as a push.
# DUE: true or false for each profile that was read, as JSON; CALLER: the running workflow's file and ref; BRANCH;
# DEPLOY_WORKFLOW and PRODUCTION_BY_HAND may be empty; GH_REPO; GH_TOKEN with actions: write.
set -euo pipefail
# shellcheck source-path=SCRIPTDIR
source "$(dirname "$0")/refuse.sh"
: "${DUE:?}" "${CALLER:?}" "${BRANCH:?}"

profiles_with() { jq --raw-output --arg due "$1" '[to_entries[] | select(.value == $due).key] | join(" and ")' <<<"$DUE"; }

fine=$(profiles_with false)
[ -z "$fine" ] || echo "No deployment is due in $fine."
due=$(profiles_with true)
[ -n "$due" ] || exit 0

# For a cluster in a subfolder, the names of both files begin with that folder.
caller=$(basename "${CALLER%%@*}")
workflow=${DEPLOY_WORKFLOW:-${caller%refresh.yml}deploy.yml}
title="A deployment is due in $due"
what="The deployment renews certificates or keys that expire soon; see the summary of the job 'look'."

# This token can start a workflow only by workflow_dispatch, which would bypass the PRODUCTION_BY_HAND gate.
if [ "${PRODUCTION_BY_HAND,,}" = true ]; then
  refuse "$title" "$what PRODUCTION_BY_HAND is set, so a person must start the deployment: $(pasteable gh workflow run "$workflow" --ref "$BRANCH")"
fi

gh workflow run "$workflow" --ref "$BRANCH" ||
  refuse "$title" "$what $workflow could not be started. If your deployment workflow has another file name, set it as 'deploy-workflow:' in $caller."
echo "::notice title=$title::$what $workflow was started, and production waits for its reviewers as usual."
