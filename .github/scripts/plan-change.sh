#!/usr/bin/env bash
# Plans the base branch, then this change compared with it: the summary says what merging would do. Asks no account.
# PROFILE; FOLDER has the cluster. The checkout of a pull request is a merge commit, whose first parent is the base branch.
# A merge queue may rebase instead, so QUEUE_BASE names the commit that it has put the change on.
# GH_TOKEN and SUBMODULE_TOKEN are for fetch-sources.sh, and the build does not inherit them.
set -euo pipefail
# shellcheck source-path=SCRIPTDIR
source "$(dirname "$0")/with-signals.sh"
: "${PROFILE:?}"

readonly named='"DeployAccount" *: *"?' boundary='permissionsBoundary"? *[=:] *"?arn:aws:iam::'
readonly any_account=123456789012 embedded_account=000000000000
export AWS_EC2_METADATA_DISABLED=true GIT_LFS_SKIP_SMUDGE=1
export -n GH_TOKEN SUBMODULE_TOKEN
base_commit=${QUEUE_BASE:-HEAD^1}
scripts=$(realpath "$(dirname "$0")")

fetch_sources() ( # checkout
  cd "$1"
  GH_TOKEN=${GH_TOKEN:-} SUBMODULE_TOKEN=${SUBMODULE_TOKEN:-} "$scripts/fetch-sources.sh"
)

# Prints the account that follows a pattern in the parameter files of the given folders, or nothing.
account_after() {
  local pattern=$1 folder
  shift
  for folder in "$@"; do
    grep -hsv '^[[:space:]]*//' "$folder/.nuke/parameters.$PROFILE.json" "$folder/.nuke/parameters.json" || true
  done | grep -oiE "${pattern}[0-9]{12}" | grep -oE '[0-9]{12}$' | grep -v -m 1 "$embedded_account" || true
}

# A plan needs an account. Where the profile leaves it to the workflows, both plans get the same one.
account_for() {
  local account
  account=$(account_after "$named" "$1" "$before")
  [ -n "$account" ] || account=$(account_after "$boundary" . "$before")
  echo "${account:-$any_account}"
}

# A cluster is new if the base has no build, or if this change is the first to give the profile an account.
base_has_the_cluster() {
  [ -f "$before/build.sh" ] || return 1
  [ -n "$(account_after "$named" "$before")" ] || [ -z "$(account_after "$named" .)" ]
}

# Only a failure is shown, so that nobody takes the base's plan for that of the change.
plan_the_base() {
  local commit=$1 log=base/plan.log account
  account=$(account_for "$before")
  echo "Planning $PROFILE at $commit of the base branch, to compare with."
  DEPLOY_ACCOUNT=$account GITHUB_STEP_SUMMARY='' \
    with_signals bash "$before/build.sh" Plan --profile "$PROFILE" >"$log" 2>&1 && return

  echo "::warning title=Base branch::$PROFILE cannot be planned at $commit, so this change is not compared with that commit."
  echo "::group::The failed plan of $commit"
  sed 's/^/| /' "$log"
  echo '::endgroup::'
  return 1
}

fetch_sources .
cd "${FOLDER:-.}"
git worktree add --quiet --detach base "$base_commit"
prefix=$(git rev-parse --show-prefix)
before=base${prefix:+/${prefix%/}}
DEPLOY_ACCOUNT=$(account_for .)
export DEPLOY_ACCOUNT

# A commit that cannot be planned was not deployed either, so the one before it counts.
for commit in $(git rev-list --first-parent --max-count=5 --abbrev-commit --abbrev=8 "$base_commit"); do
  git -C base checkout --quiet --force --detach "$commit"
  fetch_sources base
  if base_has_the_cluster && plan_the_base "$commit"; then
    exec bash build.sh Plan --profile "$PROFILE" --since "$before/artifacts/plan.json"
  fi
done

echo "::notice title=No base plan to compare with::The base branch has no plan of $PROFILE, so the whole cluster counts as new."
exec bash build.sh Plan --profile "$PROFILE"
