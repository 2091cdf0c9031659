#!/bin/bash
# Lists the node settings of an unpacked Elasticsearch for the configuration check. Needs a JDK that can run that version.
#   list-settings.sh ELASTICSEARCH_HOME FOLDER     writes FOLDER/<major>.<minor>.txt
set -euo pipefail
shopt -s nullglob

[[ $# -eq 2 ]] || { echo "usage: $0 ELASTICSEARCH_HOME FOLDER" >&2; exit 64; }
server=("$1"/lib/elasticsearch-[0-9]*.jar)
[[ ${#server[@]} -eq 1 ]] || { echo "$1 is not an Elasticsearch: it has no lib/elasticsearch-<version>.jar" >&2; exit 66; }
version="$(basename "${server[0]}" .jar)"
version="${version#elasticsearch-}"
modules=("$1"/modules/*/*.jar)
names="$(mktemp)"
trap 'rm -f "$names"' EXIT

java -cp "$1/lib/*:$(IFS=:; echo "${modules[*]}")" "$(dirname "$0")/ListSettings.java" "$names" "${modules[@]}"
{ echo "# Written by list-settings.sh from the jars of Elasticsearch $version. Do not edit."; cat "$names"; } >"$2/${version%.*}.txt"
echo "$version: $(wc -l <"$names") settings"
