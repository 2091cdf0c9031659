#!/usr/bin/env bash
# Tells the build when this job times out, so that the build can stop earlier with every node up.
# The argument is the job's timeout-minutes.
set -euo pipefail

# The job's clock began before this step, with the checkouts.
used_minutes=3
echo "QUORUM_JOB_ENDS=$(($(date +%s) + (${1:?} - used_minutes) * 60))" >>"${GITHUB_ENV:?}"
