#!/usr/bin/env bash
# For scripts to source.

# Prints a command for a message. It is quoted for bash, and marked as code, so that the job summary shows it unchanged.
pasteable() { # words…
  local word quoted=() quote="'\\''" fence='`' text
  for word in "$@"; do
    [[ $word =~ ^[A-Za-z0-9_./:=+@-]+$ ]] || word="'${word//\'/"$quote"}'"
    quoted+=("$word")
  done
  text=${quoted[*]}
  while [[ $text == *"$fence"* ]]; do fence+='`'; done
  printf '%s' "$fence$text$fence"
}

# Fails the job, and reports each problem as an annotation and in the job summary. Does nothing if there are no problems.
refuse() { # title, problems…
  local title=$1 problem
  shift
  [ $# -gt 0 ] || return 0
  printf '## ❌ %s\n\n' "$title" >>"${GITHUB_STEP_SUMMARY:-/dev/null}"
  for problem in "$@"; do
    echo "::error title=$title::${problem//%/%25}"
    echo "- $problem" >>"${GITHUB_STEP_SUMMARY:-/dev/null}"
  done
  exit 1
}
