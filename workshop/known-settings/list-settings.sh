#!/bin/bash
# Lists the settings of an unpacked Elasticsearch for the checks of the image and of cluster/. Needs a JDK that can run that version.
#   list-settings.sh ELASTICSEARCH_HOME FOLDER     writes <major>.<minor>.txt, changeable-<major>.<minor>.txt, static-<major>.<minor>.txt
#                                                  and, if the jars have security, privileges-<major>.<minor>.txt into FOLDER, and adds to
#                                                  its index.txt and dynamic.txt
set -euo pipefail
shopt -s nullglob

[[ $# -eq 2 ]] || { echo "usage: $0 ELASTICSEARCH_HOME FOLDER" >&2; exit 64; }
server=("$1"/lib/elasticsearch-[0-9]*.jar)
[[ ${#server[@]} -eq 1 ]] || { echo "$1 is not an Elasticsearch: it has no lib/elasticsearch-<version>.jar" >&2; exit 66; }
version="$(basename "${server[0]}" .jar)"
version="${version#elasticsearch-}"
modules=("$1"/modules/*/*.jar)
names="$(mktemp -d)"
trap 'rm -rf "$names"' EXIT

java -cp "$1/lib/*:$(IFS=:; echo "${modules[*]}")" "$(dirname "$0")/ListSettings.java" "$names" "${modules[@]}"
header="# Written by list-settings.sh from the jars of Elasticsearch $version. Do not edit."
{ echo "$header"; cat "$names/node"; } >"$2/${version%.*}.txt"
for list in changeable static privileges; do
  [[ ! -e $names/$list ]] || { echo "$header"; cat "$names/$list"; } >"$2/$list-${version%.*}.txt"
done
for list in index dynamic; do
  echo "# Written by list-settings.sh from the jars of all versions that have a list. Do not edit." >>"$names/$list"
  touch "$2/$list.txt"
  LC_ALL=C sort -u -o "$2/$list.txt" "$2/$list.txt" "$names/$list"
done
echo "$version: $(wc -l <"$names/node") settings"
