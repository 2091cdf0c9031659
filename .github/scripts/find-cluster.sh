#!/usr/bin/env bash
# Fails unless FOLDER has the caller's cluster.
# If the caller specifies neither a folder nor a COMMIT and has no cluster at all, the script sets the output found=none instead.
set -euo pipefail
: "${FOLDER:?}"

has_cluster() {
  grep -qs '<QuorumVersion' "$1/Directory.Build.props" ||
    (cd "$1" && compgen -G '.nuke/parameters*.json' && compgen -G 'images/elasticsearch/*') >/dev/null 2>&1
}

if has_cluster "$FOLDER"; then exit; fi

others=''
while IFS= read -r -d '' found; do
  found=${found%/*}
  if has_cluster "$found"; then others="$others 'folder: ${found#./}'"; fi
done < <(find . \( -name .git -o -path ./.quorum \) -prune -o -name .nuke -print0)

if [ -n "$others" ]; then
  remedy="In the calling workflow, add the cluster's folder under 'with:'. This repository has:$others."
elif [ "$FOLDER" != . ]; then
  remedy="In the calling workflow, correct 'folder:'. A cluster's folder has .nuke/parameters.json and images/elasticsearch."
elif [ -n "${COMMIT:-}" ]; then
  remedy="Specify a commit that contains the cluster."
else
  echo found=none >>"$GITHUB_OUTPUT"
  exit
fi
echo "::error title=Nothing was deployed::There is no cluster in the folder '$FOLDER'. $remedy"
exit 1
