#!/usr/bin/env bash
# A pull request with what a target has written into a file; nothing when the file is as it was.
# FILE: path from the cluster's FOLDER; BRANCH, TITLE, BODY of the pull request; BASE: the branch it is for; GH_TOKEN with contents: write and pull-requests: write.
set -euo pipefail
: "${FILE:?}" "${BRANCH:?}" "${TITLE:?}" "${BODY:?}" "${BASE:?}"
cd "${FOLDER:-.}"
paths=("$FILE" ':!.quorum') # the workflow's checkout of Quorum is no change

if [ -z "$(git status --porcelain -- "${paths[@]}")" ]; then
  echo "$FILE is up to date."
  exit 0
fi

version() { sed -n 's/.*"ElasticsearchVersion": *"\([^"]*\)".*/\1/p'; }
if ! git diff --quiet -- .nuke/parameters.json; then
  TITLE="$TITLE, $(git show HEAD:./.nuke/parameters.json | version) to $(version <.nuke/parameters.json)"
fi

git config user.name 'github-actions[bot]'
git config user.email '41898282+github-actions[bot]@users.noreply.github.com'
git switch -c "$BRANCH"
git add -- "${paths[@]}"
git commit -m "$TITLE"
gh auth setup-git # the token reaches git from the environment, not from its command line
git push --force origin "$BRANCH"
open=$(gh pr list --head "$BRANCH" --state open --json number --jq '.[0].number // empty')
if [ -n "$open" ]; then
  gh pr edit "$open" --title "$TITLE" # its branch may now have a later version
else
  gh pr create --base "$BASE" --head "$BRANCH" --title "$TITLE" --body "$BODY

GitHub does not start checks for a pull request that a workflow opened: close and reopen the pull request to start them."
fi
