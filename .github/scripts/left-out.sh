#!/usr/bin/env bash
# Reports that a job is skipped because its run is only for the other environment.
set -euo pipefail

echo "::notice title=${ENVIRONMENT:?} is left as it is::This run is only for ${ONLY:?}."
