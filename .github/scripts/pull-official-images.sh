#!/usr/bin/env bash
# The official images that the short tests of TestContainers run on.
set -euo pipefail
for version in 8.16.6 8.17.2 8.19.21 9.5.3; do
  docker pull --quiet "docker.elastic.co/elasticsearch/elasticsearch:$version"
done
