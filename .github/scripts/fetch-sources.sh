#!/usr/bin/env bash
# Fetches the submodules and Git LFS files that cluster/ and the images need, also behind links. Others may be private, and are left alone.
# A failure is only a warning: the build refuses an incomplete checkout, and must still run to renew certificates.
# FOLDER has the cluster; GH_TOKEN reads this repository; SUBMODULE_TOKEN, which may be empty, reads the submodules.
set -euo pipefail
export GIT_TERMINAL_PROMPT=0 GIT_LFS_SKIP_SMUDGE=1

top=$(git rev-parse --show-toplevel) || exit 0
readonly top server=${GITHUB_SERVER_URL:-https://github.com} submodule_token=${SUBMODULE_TOKEN:-${GH_TOKEN:-}}
declare -A visited=()

is_within() { [[ $1/ == "$2"/* ]]; } # path, folder

configure() { # key, value
  local count=${GIT_CONFIG_COUNT:-0}
  export "GIT_CONFIG_KEY_$count=$1" "GIT_CONFIG_VALUE_$count=$2" GIT_CONFIG_COUNT=$((count + 1))
}

# The token goes only to this GitHub server, and into no file or argument.
git_with() ( # token, arguments…
  if [ -n "$1" ]; then
    configure "http.$server/.extraheader" "Authorization: Basic $(printf 'x-access-token:%s' "$1" | base64 -w 0)"
    configure "url.$server/.insteadOf" "git@${server#*://}:"
    configure "url.$server/.insteadOf" "ssh://git@${server#*://}/"
  fi
  git "${@:2}" </dev/null
)

fetch_large_files() { # repository, path, token
  local inner=.
  is_within "$1" "$2" || inner=${2#"$1"/}
  git -C "$1" grep --quiet '^version https://git-lfs' -- "$inner" || return 0

  local pattern=/$inner
  [ "$inner" != . ] || pattern=''
  git -C "$1" lfs install --local --skip-smudge --skip-repo && git_with "$3" -C "$1" lfs pull --include="$pattern" --exclude='' && return
  echo "::warning title=Git LFS::The files of ${2#"$top"/} could not be fetched. Check that the runner has git-lfs, and the LFS quota."
}

fetch_from() { # repository, path, token
  local entry name
  fetch_large_files "$@"
  while IFS= read -r -d '' entry; do
    name=${entry#*$'\t'}
    is_within "$1/$name" "$2" || is_within "$2" "$1/$name" || continue

    if git_with "$submodule_token" -C "$1" submodule update --init --checkout -- "$name"; then
      fetch_from "$1/$name" "$2" "$submodule_token"
    else
      # The files of another commit must not pass for those of this one.
      git -C "$1" submodule deinit --quiet --force -- "$name" || true
      echo "::warning title=Submodule::$name could not be fetched. If it is private, set the secret SUBMODULE_TOKEN."
    fi
  done < <(git -C "$1" ls-files -z --stage | grep -z '^160000 ')
}

fetch() { # path
  local path link
  path=$(realpath --canonicalize-missing -- "$1") || return 0
  if ! is_within "$path" "$top" || [ -n "${visited[$path]:-}" ]; then return; fi

  visited[$path]=yes
  fetch_from "$top" "$path" "${GH_TOKEN:-}"

  # The path may lead through a link in a submodule that has only now been fetched.
  fetch "$path"
  [ -d "$path" ] || return 0
  while IFS= read -r -d '' link; do fetch "$link"; done < <(find "$path" -type l -print0)
}

for folder in cluster images/elasticsearch images/kibana; do fetch "${FOLDER:-.}/$folder"; done
