#!/usr/bin/env bash
# For scripts to source. GitHub signals only a step's shell, so the shell must forward signals to a build that it cannot exec.

# Runs a command and returns its exit code. Forwards a signal to the command, and then exits once the command has finished.
with_signals() {
  local child code cancelled=''
  # A command in the background ignores SIGINT. The build stops for SIGTERM in the same way.
  trap 'cancelled=1; kill -TERM "${!:-}" 2>/dev/null || true' INT TERM
  "$@" &
  child=$!
  # A signal interrupts `wait`, so repeat it until the command has exited.
  while kill -0 "$child" 2>/dev/null; do wait "$child" || true; done
  wait "$child" && code=0 || code=$?
  trap - INT TERM
  [ -z "$cancelled" ] || exit 130
  return "$code"
}
