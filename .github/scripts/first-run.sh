#!/usr/bin/env bash
# Runs the README's first steps as users type them on this operating system: Deploy, Deploy after a change, LocalDown and Test.
set -euo pipefail

said=$(mktemp)
build() {
  case $OSTYPE in
    # Git Bash would take /c and /_cat/nodes for paths, and rewrite them.
    msys* | cygwin*) MSYS_NO_PATHCONV=1 cmd /c '.\build.cmd' "$@" ;;
    *) ./build.sh "$@" ;;
  esac | tee "$said"
}
expect() { grep -qE "$1" "$said" || { echo "::error::The run did not print: $1" && exit 1; }; }

build Deploy
expect 'slots started, the cluster is green'
build Curl /_cat/nodes
expect es-a1

originals=$(mktemp -d)
cp images/elasticsearch/config/elasticsearch.yml build/Build.cs "$originals"
echo 'indices.recovery.max_bytes_per_sec: 60mb' >>images/elasticsearch/config/elasticsearch.yml
# The build is compiled again while the embedded AWS runs, as after a change to a team's own targets.
echo '// changed' >>build/Build.cs
build Deploy
expect '6 slots rolled'

build LocalDown --forget
expect 'its state and data are deleted'

# The tests expect the files as they were committed.
cp "$originals/elasticsearch.yml" images/elasticsearch/config/
cp "$originals/Build.cs" build/
build Test
expect '[0-9]+ passed, 0 failed'
