#!/usr/bin/env bash
# Checks COMMIT out, if the run's branch has it. Any other commit would get the environment's role without a review.
set -euo pipefail
# shellcheck source-path=SCRIPTDIR
source "$(dirname "$0")/refuse.sh"
export LC_ALL=C

readonly nothing='Nothing was deployed' branch=${GITHUB_REF_NAME:-main}
readonly remedy="Start the workflow again with an id from \`git log origin/$branch\`."
if [[ ! ${COMMIT:-} =~ ^[0-9a-f]{7,40}$ ]]; then
  refuse "$nothing" "The input 'commit' takes the id of a commit, of 7 to 40 digits. $remedy"
fi

# Git would prefer a tag with that name, so the id is looked up among the branch's own commits.
found=$(git rev-list HEAD | grep "^$COMMIT") || refuse "$nothing" "$COMMIT is not a commit of $branch. $remedy"
[ "${#found}" -eq 40 ] || refuse "$nothing" "Several commits of $branch begin with $COMMIT. $remedy"

# The checkout has no login for Git LFS. fetch-sources.sh gets those files.
GIT_LFS_SKIP_SMUDGE=1 git switch --quiet --detach "$found"
echo "::notice title=Commit::This job deploys ${found:0:8} of $branch."
