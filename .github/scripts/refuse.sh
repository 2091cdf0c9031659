#!/usr/bin/env bash
# For scripts to source.

# Ends the job with all problems, as annotations and in its summary. Without a problem it does nothing.
refuse() { # title, problems…
  local title=$1 problem
  shift
  [ $# -gt 0 ] || return 0
  printf '## ❌ %s\n\n' "$title" >>"${GITHUB_STEP_SUMMARY:-/dev/null}"
  for problem in "$@"; do
    echo "::error title=$title::$problem"
    echo "- $problem" >>"${GITHUB_STEP_SUMMARY:-/dev/null}"
  done
  exit 1
}
