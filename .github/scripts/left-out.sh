#!/usr/bin/env bash
# Says why a job does nothing: its run is only for the other environment.
set -euo pipefail

echo "::notice title=${ENVIRONMENT:?} is left as it is::This run is only for ${ONLY:?}."
