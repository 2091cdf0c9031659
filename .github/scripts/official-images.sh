#!/usr/bin/env bash
# Deploys the configured version with its official image on the embedded AWS, plays what needs real security, and upgrades to 9.x.
# Kibana runs beside it from the start.
# TO: the version to upgrade to.
set -euo pipefail
from=$(jq -r .ElasticsearchVersion .nuke/parameters.json)
to="${TO:-9.5.7}"
image=docker.elastic.co/elasticsearch/elasticsearch
cluster=$(jq -r .ClusterName .nuke/parameters.json)
cloud=.nuke/temp/local/local

build() { ./build.sh "$@" --kibana true --local-runtime containers --slots-per-zone 1 --elasticsearch-version "$from"; }
send() { build Curl "$2" --curl-method "$1" ${3:+--curl-body "$3"} --curl-as elastic --confirm "$cluster"; }
holds() { build Curl "$1" --curl-as elastic | jq --exit-status "$2"; }
ecs() {
  AWS_SHARED_CREDENTIALS_FILE=$cloud/credentials aws --region "$(jq -r .DeployRegion .nuke/parameters.json)" \
    --endpoint-url "http://127.0.0.1:$(jq -r .LocalPort .nuke/parameters.json)" ecs "$@" --cluster "$cluster" --output text
}
run_tasks() { ecs update-service --service "$1" --desired-count "$2" >/dev/null; }
stop() {
  run_tasks "$1" 0
  ecs wait services-stable --services "$1"
}

# Status must come to say these words, and never blame a password.
status_says() {
  local said
  for _ in {1..30}; do
    said=$(build Status 2>&1) || true
    if grep "refuses Quorum's own password" <<<"$said"; then exit 1; fi
    if grep -E "$1" <<<"$said"; then return; fi
    sleep 5
  done
  echo "Status never said '$1': $said" >&2
  exit 1
}

deploy() {
  docker pull --quiet "$image:$1"
  docker pull --quiet "docker.elastic.co/kibana/kibana:$1"
  ./build.sh Deploy --kibana true --local-runtime containers --slots-per-zone 1 --elasticsearch-version "$1"
}

# A reader logs in as the login page does, makes a data view, and counts the documents of its own index. It runs in a shell of its own.
try_kibana() (
  login=.nuke/temp/$cluster-kibana-ann.txt
  cookies=$(mktemp)
  ask() {
    curl --silent --show-error --fail --noproxy '*' --cookie "$cookies" --cookie-jar "$cookies" --header 'kbn-xsrf: true' \
      --header 'x-elastic-internal-origin: Kibana' --header 'Content-Type: application/json' "http://127.0.0.1:5699$1" "${@:2}"
  }
  ./build.sh Reader --reader-name ann --reader-indices 'books*' --local-runtime containers
  ./build.sh Kibana --connect-as ann --connect-port 5699 --local-runtime containers &
  opened=$!
  trap 'kill "$opened"; wait "$opened" || true; rm "$cookies"' EXIT
  for _ in {1..60}; do [ -s "$login" ] || sleep 1; done
  jq --raw-input --slurp '[splits("\n") | split(": ")[1]] | {providerType: "basic", providerName: "basic", currentURL: "/",
    params: {username: .[0], password: .[1]}}' "$login" | ask /internal/security/login --data @-
  ask /api/status | jq --exit-status '.status.overall.level != "unavailable"'
  ask /api/core/capabilities --data '{"applications":[]}' | jq --exit-status '.discover.show or .discover_v2.show'
  ask /api/data_views/data_view --data '{"override":true,"data_view":{"title":"books*"}}' | jq --exit-status '.data_view.fields.title'
  ask /internal/search/es --header 'elastic-api-version: 1' --data '{"params":{"index":"books*"}}' |
    jq --exit-status '.rawResponse.hits.hits | length == 1'
  for container in $(docker ps --quiet --filter "name=ecs-$cluster-kibana"); do
    if docker top "$container" -o pid,args | grep -iE 'token|encryptionKey'; then
      echo "Kibana's process list holds a secret" >&2
      exit 1
    fi
  done
)

# TLS, a keystore with the bootstrap password, and tools that find the settings of both.
try_tools() {
  local node
  node=$(docker ps --quiet --filter "name=ecs-$cluster-es-a1-")
  docker exec "$node" elasticsearch-keystore list | grep -x bootstrap.password
  docker exec "$node" elasticsearch-reset-password --username kibana_system --batch --silent >/dev/null
  if docker exec "$node" sh -c 'tr "\0" "\n" </proc/1/environ' | grep -E '^(ELASTIC_PASSWORD|QUORUM_KEYSTORE_|QUORUM_TLS_KEY)'; then
    echo "the server's environment holds a secret" >&2
    exit 1
  fi
}

declare_folder() {
  # It fails, and so deletes nothing, where a checkout has a cluster/ of its own.
  mkdir cluster cluster/roles cluster/index-templates
  trap 'rm -r cluster' EXIT
  echo '{"cluster":["monitor"]}' >cluster/roles/watcher.json
  echo '{"index_patterns":["books*"],"template":{"settings":{"number_of_shards":2}}}' >cluster/index-templates/books.json
}

# The snapshot has the former password of elastic, so only the login in the file realm can set the present one again.
rotate_and_restore() {
  send PUT '/books/_doc/1?refresh=true' '{"title":"Book 1"}'
  holds /books/_settings '.books.settings.index.number_of_shards == "2"'
  send PUT /_security/role/by-hand '{"cluster":["monitor"]}'
  build Snapshot
  send DELETE /_security/role/by-hand
  build RotateSecrets
  build RestoreData --restore-features security
  holds /_security/role/by-hand,watcher 'length == 2'
  build Smoke
}

# A node of its own founds another cluster on the slot's volume.
one_node_has_not_joined() {
  stop es-a1
  docker run --rm --volume "$PWD/$cloud/volumes/es-a1:/usr/share/elasticsearch/data" --env discovery.type=single-node \
    --env xpack.security.enabled=false --env ES_JAVA_OPTS='-Xms256m -Xmx256m' "$image:$from" bash -c \
    'rm -rf data/*; elasticsearch --quiet & curl -sf --retry 60 --retry-all-errors --retry-delay 2 localhost:9200/_cluster/health; kill $!; wait'
  run_tasks es-a1 1
  status_says 'es-a1 runs, but has not joined'
  build WipeSlot --slot-to-wipe es-a1
}

two_voters_are_down() {
  for slot in es-a1 es-b1 es-c1; do stop "$slot"; done
  run_tasks es-c1 1
  status_says 'there is no master'
  build Deploy
  holds /books/_count '.count == 1'
}

declare_folder
deploy "$from"
try_tools
rotate_and_restore
try_kibana
one_node_has_not_joined
two_voters_are_down
deploy "$to"
try_tools
try_kibana
