#!/usr/bin/env bash
# Pulls the official images of the given versions, or of all that TestContainers runs on.
set -euo pipefail
[ $# -gt 0 ] || set -- 7.17.29 8.16.6 8.17.2 8.19.21 9.5.3
for version in "$@"; do
  docker pull --quiet "docker.elastic.co/elasticsearch/elasticsearch:$version"
done
