#!/usr/bin/env bash
# For scripts to source. GitHub signals only a step's shell, so a build that cannot take the shell's place by exec must be told.

# Runs a command and returns its exit code. A signal goes on to the command, and ends the script when the command has ended.
with_signals() {
  local child code cancelled=''
  # A command in the background ignores SIGINT. The build stops for SIGTERM in the same way.
  trap 'cancelled=1; kill -TERM "${!:-}" 2>/dev/null || true' INT TERM
  "$@" &
  child=$!
  # A signal ends a wait while the command still runs.
  while kill -0 "$child" 2>/dev/null; do wait "$child" || true; done
  wait "$child" && code=0 || code=$?
  trap - INT TERM
  [ -z "$cancelled" ] || exit 130
  return "$code"
}
