#!/usr/bin/env bash
# Plans the base branch, then this change compared with it: the summary says what merging would do. Asks no account.
# PROFILE; FOLDER has the cluster. The checkout is a merge commit, whose first parent is the base branch.
set -euo pipefail
# shellcheck source-path=SCRIPTDIR
source "$(dirname "$0")/with-signals.sh"
: "${PROFILE:?}"

export DEPLOY_ACCOUNT=123456789012 # any will do: it is in both plans
export AWS_EC2_METADATA_DISABLED=true
cd "${FOLDER:-.}"
git worktree add --quiet --detach base 'HEAD^1'
before=base/$(git rev-parse --show-prefix)
# The change that adds the cluster has nothing to be compared with.
[ -f "${before}build.sh" ] || exec bash build.sh Plan --profile "$PROFILE"
GITHUB_STEP_SUMMARY='' with_signals bash "${before}build.sh" Plan --profile "$PROFILE"
exec bash build.sh Plan --profile "$PROFILE" --since "${before}artifacts/plan.json"
