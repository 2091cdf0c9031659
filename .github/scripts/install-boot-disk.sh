#!/usr/bin/env bash
# Builds the disk that the boot tests start. It needs root. Beside other tests, the build can take longer than a test waits.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
exec tests/machine/make-image "$PWD/.nuke/temp/tools/machine"
