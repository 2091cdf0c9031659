#!/usr/bin/env bash
# For scripts to source.

# Fails the job, and reports each problem as an annotation and in the job summary. Does nothing if there are no problems.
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
