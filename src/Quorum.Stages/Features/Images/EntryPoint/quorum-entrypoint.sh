#!/bin/bash
# Runs before Elasticsearch in every slot's container: checks what Elasticsearch cannot know about the slot, hands secrets over as files,
# and then becomes the image's own entry point, so that SIGTERM reaches Elasticsearch.
#
# From the task definition: node.name, cluster.name, node.attr.zone, node.roles, network.host, discovery.seed_hosts (Elasticsearch's own
# settings, under their own names) and
#   QUORUM_SLOT                     name of the slot; a data volume marked with another slot's name is refused
#   QUORUM_DATA_MOUNT               where the slot's volume is mounted
#   QUORUM_INITIAL_MASTER_NODES     first voters; used only for the very first start of a new cluster
#   QUORUM_BOOTSTRAPPED             UUID of the cluster once it has formed; "none" (an SSM parameter cannot be empty) or empty before
#   QUORUM_LOCK_WAIT                seconds to wait for the former container to let go of the data (default 120)
#   QUORUM_PUBLISH_HOST             address or name that others reach this node by (default: network.host, else the instance's own)
#   QUORUM_TLS_CA, QUORUM_TLS_CERT, QUORUM_TLS_KEY    PEM texts, all or none
#   QUORUM_HTTPS_CERT, QUORUM_HTTPS_KEY               the team's own certificate for port 9200, both or none
#   QUORUM_RESCUE_USER, QUORUM_NEXT_RESCUE_USER       NAME:HASH of superusers for the file realm; the second only during a rotation
#   QUORUM_FILE_SETTINGS            when given, config/operator/settings.json is made unless the image has one
#   QUORUM_BANDWIDTH                what the slot's volume and instance carry in a second, such as 500mb
#   ELASTIC_PASSWORD                the bootstrap password, and
#   QUORUM_KEYSTORE_<setting>       any other secure setting; both go into Elasticsearch's keystore, and no further
#
# Exit codes: 64 wrong environment, 65 wrong data volume, 75 data still in use, 78 the instance is not prepared, 143 stopped.
set -euo pipefail

readonly E_ENVIRONMENT=64 E_VOLUME=65 E_LOCKED=75 E_INSTANCE=78 E_STOPPED=143
readonly MIN_MAP_COUNT=262144 DEFAULT_LOCK_WAIT=120
readonly home="${QUORUM_ES_HOME:-/usr/share/elasticsearch}" proc="${QUORUM_PROC:-/proc}"
readonly data="${QUORUM_DATA_MOUNT:-$home/data}" secrets="$home/config/quorum"

declare -a settings=()  # name=value pairs for Elasticsearch, beside those already in the environment
declare -a dropped=()   # options for env: variables that Elasticsearch does not get
lock_check=""           # the process that waits for node.lock, if there is one

say() { printf 'quorum-entrypoint: %s\n' "$*" >&2; }
die() { local code="$1"; shift; say "$*"; exit "$code"; }

# Bash cannot name a variable with a dot in it, though its children get it.
setting() {
  local pair
  while IFS= read -r -d '' pair; do
    if [[ "${pair%%=*}" == "$1" ]]; then printf '%s' "${pair#*=}"; return 0; fi
  done < <(env -0)
  return 1
}

# Decimal bytes without superfluous zeros, as inet_pton reads them.
is_address() { [[ "$1" =~ ^((25[0-5]|2[0-4][0-9]|1?[0-9]?[0-9])\.){3}(25[0-5]|2[0-4][0-9]|1?[0-9]?[0-9])$ || "$1" =~ ^[0-9a-fA-F]*:[0-9a-fA-F:]+$ ]]; }
is_loopback() { [[ "$1" == 127.* || "$1" == ::1 || "$1" == localhost || "$1" == _local_ ]]; }

check_environment() {
  local missing=() name
  for name in node.name cluster.name; do
    [[ -n "$(setting "$name" || true)" ]] || missing+=("$name")
  done
  [[ ${#missing[@]} -eq 0 ]] || die $E_ENVIRONMENT "the task definition gives no ${missing[*]}"
  if setting cluster.initial_master_nodes >/dev/null; then
    die $E_ENVIRONMENT "cluster.initial_master_nodes must not be given: a node with a lost volume would found a second cluster; give QUORUM_INITIAL_MASTER_NODES"
  fi
  [[ "${QUORUM_LOCK_WAIT:-$DEFAULT_LOCK_WAIT}" =~ ^[0-9]{1,4}$ ]] || die $E_ENVIRONMENT "QUORUM_LOCK_WAIT is not a number of seconds: ${QUORUM_LOCK_WAIT}"
}

# The fifth field of mountinfo is the mount point.
is_mounted() {
  local point
  while read -r _ _ _ _ point _; do
    [[ "$point" != "$1" ]] || return 0
  done <"$proc/self/mountinfo"
  return 1
}

# Without its volume the node would start empty in the container's layer, join, and lose all it was given at its next restart.
check_volume() {
  local marker="$data/.quorum-slot" owner
  is_mounted "$data" || die $E_VOLUME "$data is not a mounted volume: the slot's volume is not attached, or the task definition lacks its mount point"
  [[ -w "$data" ]] || die $E_VOLUME "$data is not writable for $(id -u):$(id -g): own it by 1000:0 (chown 1000:0 on the instance)"
  [[ -n "${QUORUM_SLOT:-}" ]] || return 0
  if [[ -s "$marker" ]]; then
    owner="$(<"$marker")"
    [[ "$owner" == "$QUORUM_SLOT" ]] || die $E_VOLUME "the volume at $data belongs to slot $owner, not to $QUORUM_SLOT"
  else
    printf '%s\n' "$QUORUM_SLOT" >"$marker"
  fi
}

# Data beside the volume would be gone at the next restart. The setting is always given, because elasticsearch.yml may name another path.
choose_data_path() {
  local name given
  for name in path.data ES_SETTING_PATH_DATA; do
    given="$(setting "$name")" || continue
    [[ "$given" == "$data" ]] || die $E_VOLUME "$name is $given, which is not the slot's volume at $data: the data would be gone at the next restart"
  done
  settings+=("path.data=$data")
}

check_map_count() {
  local count
  count="$(<"$proc/sys/vm/max_map_count")"
  (( count < MIN_MAP_COUNT )) || return 0
  if is_loopback "$(setting network.host || true)"; then
    say "vm.max_map_count is $count, below $MIN_MAP_COUNT; tolerated on a loopback address only"
  else
    die $E_INSTANCE "vm.max_map_count is $count, Elasticsearch needs $MIN_MAP_COUNT: set it on the instance (sysctl -w vm.max_map_count=1048576, and in its user data)"
  fi
}

# True while some process holds Elasticsearch's own lock. The kernel shows only locks of processes this container can see.
node_lock_held() {
  local file inode
  for file in "$data/node.lock" "$data/nodes/0/node.lock"; do
    [[ -e "$file" ]] || continue
    inode="$(stat -c %i "$file")"
    grep -q ":$inode [0-9]" "$proc/locks" 2>/dev/null && return 0
  done
  return 1
}

# An image without flock (9.x) has Java, which can ask for Elasticsearch's own lock: that one is seen from every container.
# It runs while the keystore is built. So short a program gains nothing from the optimizing compiler or a parallel collector.
ask_for_node_lock() {
  local wait="${QUORUM_LOCK_WAIT:-$DEFAULT_LOCK_WAIT}"
  if command -v flock >/dev/null || [[ ! -e "$data/node.lock" ]]; then return 0; fi
  say "this image has no flock: asking for node.lock itself, up to ${wait}s"
  "${QUORUM_JAVA:-$home/jdk/bin/java}" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC "${0%/*}/NodeLock.java" "$data/node.lock" "$wait" &
  lock_check=$!
}

wait_for_node_lock() {
  local code=0
  wait "$lock_check" || code=$?
  (( code != E_LOCKED )) || die $E_LOCKED "$data is still in use after ${1}s: the slot's former container has not stopped"
  (( code == 0 )) || say "node.lock could not be asked for; Elasticsearch does not start while another one has it"
}

# The former container may still be flushing. Its wrapper's lock is inherited by everything it ran, so it is free exactly when all of it is gone.
wait_for_data() {
  local wait="${QUORUM_LOCK_WAIT:-$DEFAULT_LOCK_WAIT}" waited=0
  if command -v flock >/dev/null; then
    exec {lock_handle}>>"$data/.quorum-lock"
    if ! flock --nonblock "$lock_handle"; then
      say "the data is in use by the slot's former container; waiting up to ${wait}s"
      flock --wait "$wait" "$lock_handle" || die $E_LOCKED "$data is still in use after ${wait}s: the slot's former container has not stopped"
    fi
  fi
  [[ -z "$lock_check" ]] || wait_for_node_lock "$wait"
  while node_lock_held; do
    (( waited < wait )) || die $E_LOCKED "node.lock in $data is still held after ${wait}s: another Elasticsearch runs on this volume"
    (( waited > 0 )) || say "node.lock is held; waiting up to ${wait}s"
    sleep 1
    waited=$((waited + 1))
  done
}

data_is_empty() {
  local entry
  for entry in "$data"/* "$data"/.[!.]* "$data"/..?*; do
    [[ -e "$entry" || -L "$entry" ]] || continue
    case "${entry##*/}" in
      lost+found | node.lock | .quorum-slot | .quorum-lock) ;;
      *) return 1 ;;
    esac
  done
  return 0
}

choose_bootstrap() {
  [[ -n "${QUORUM_INITIAL_MASTER_NODES:-}" ]] || return 0
  if [[ "${QUORUM_BOOTSTRAPPED:-none}" != none ]]; then
    say "the cluster has formed before; joining it"
  elif ! data_is_empty; then
    say "the data path is not empty; joining with the state that is there"
  else
    say "first start of a new cluster, with the voters $QUORUM_INITIAL_MASTER_NODES"
    settings+=("cluster.initial_master_nodes=$QUORUM_INITIAL_MASTER_NODES")
  fi
}

choose_roles() {
  local roles
  roles="$(setting node.roles)" || return 0
  # Elasticsearch reads an empty list only from its file.
  if [[ "$roles" == '[]' ]]; then
    configure 'node.roles=[]'
    dropped+=(--unset=node.roles)
    return 0
  fi
  # A 7.x server knows the roles ml and transform from x-pack only, and does not start with a role that it does not know.
  [[ ! -d "$home/modules/x-pack-core" ]] && compgen -G "$home/lib/elasticsearch-7.*.jar" >/dev/null || return 0
  roles="$(printf '%s' "$roles" | tr ',' '\n' | grep -vxE 'ml|transform' | paste -sd,)"
  say "no x-pack in this 7.x: the roles are $roles"
  settings+=("node.roles=$roles")
}

instance_address() {
  local base="${QUORUM_METADATA:-http://169.254.169.254}/latest" token
  token="$(curl -sf --max-time 2 --retry 2 -X PUT -H 'X-aws-ec2-metadata-token-ttl-seconds: 60' "$base/api/token")" || return 1
  curl -sf --max-time 2 --retry 2 -H "X-aws-ec2-metadata-token: $token" "$base/meta-data/local-ipv4"
}

# Left to itself Elasticsearch may publish the bridge's 172.17.0.1, which no other node can reach.
choose_publish_host() {
  local wanted address host
  if setting network.publish_host >/dev/null; then return 0; fi
  host="$(setting network.host || true)"
  wanted="${QUORUM_PUBLISH_HOST:-$host}"
  case "$wanted" in
    '' | 0.0.0.0 | :: | _site_ | _global_)
      address="$(instance_address)" || die $E_INSTANCE "this instance's address is unknown (its metadata service did not answer): give network.host or QUORUM_PUBLISH_HOST"
      is_address "$address" || die $E_INSTANCE "the metadata service answered with something that is no address: $address" ;;
    _*) return 0 ;;
    *)
      if is_address "$wanted"; then
        address="$wanted"
      else
        read -r address _ < <(getent ahosts "$wanted") || address=""
        [[ -n "$address" ]] || die $E_INSTANCE "the publish host $wanted does not resolve: is the slot's record in the private zone?"
      fi ;;
  esac
  [[ -n "$host" ]] || settings+=("network.host=0.0.0.0")
  settings+=("network.publish_host=$address")
}

# write_secret VARIABLE FILE: the file only its owner can read; the variable is gone from what Elasticsearch sees.
write_secret() {
  local file="$secrets/$2"
  rm -f "$file"
  (umask 0377 && printf '%s' "${!1}" >"$file")
  unset "$1"
}

hand_over_https() {
  local name
  for name in QUORUM_HTTPS_CERT QUORUM_HTTPS_KEY; do
    [[ "${!name:-}" == *-----BEGIN\ * ]] || die $E_ENVIRONMENT "$name is missing, or not PEM"
  done
  write_secret QUORUM_HTTPS_CERT https.crt
  write_secret QUORUM_HTTPS_KEY https.key
  QUORUM_HTTPS_CA="${QUORUM_TLS_CA#*$'# HTTPS only\n'}" write_secret QUORUM_HTTPS_CA https-ca.crt
}

hand_over_tls() {
  local missing=() given=0 name
  for name in QUORUM_TLS_CA QUORUM_TLS_CERT QUORUM_TLS_KEY; do
    if [[ -z "${!name:-}" ]]; then missing+=("$name"); else given=$((given + 1)); fi
  done
  if (( given == 0 )); then
    if setting xpack.security.enabled >/dev/null; then return 0; fi
    is_loopback "$(setting network.host || true)" ||
      die $E_ENVIRONMENT "no TLS material: give QUORUM_TLS_CA, QUORUM_TLS_CERT and QUORUM_TLS_KEY, or say xpack.security.enabled=false in the task definition"
    settings+=("xpack.security.enabled=false")
    return 0
  fi
  (( given == 3 )) || die $E_ENVIRONMENT "TLS material is incomplete: ${missing[*]} missing"
  for name in QUORUM_TLS_CA QUORUM_TLS_CERT QUORUM_TLS_KEY; do
    [[ "${!name}" == *-----BEGIN\ * ]] || die $E_ENVIRONMENT "$name is not PEM"
  done
  local -A identity=([transport]=node [http]=node) trusted=([transport]=ca [http]=ca)
  if [[ -n "${QUORUM_HTTPS_CERT:-}${QUORUM_HTTPS_KEY:-}" ]]; then
    hand_over_https
    identity[http]=https trusted[http]=https-ca
  fi
  # The team's CAs stand below this line. What they sign must not be able to join the cluster.
  QUORUM_TLS_CA="${QUORUM_TLS_CA%%# HTTPS only*}"
  write_secret QUORUM_TLS_CA ca.crt
  write_secret QUORUM_TLS_CERT node.crt
  write_secret QUORUM_TLS_KEY node.key
  local layer tls=(xpack.security.enabled=true xpack.security.transport.ssl.verification_mode=certificate)
  for layer in transport http; do
    tls+=(
      "xpack.security.$layer.ssl.enabled=true"
      "xpack.security.$layer.ssl.key=$secrets/${identity[$layer]}.key"
      "xpack.security.$layer.ssl.certificate=$secrets/${identity[$layer]}.crt"
      "xpack.security.$layer.ssl.certificate_authorities=$secrets/${trusted[$layer]}.crt")
  done
  configure "${tls[@]}"
}

# Into the file and not the environment: elasticsearch-reset-password and its like, run in this container, read only the file.
# The pipeline writes the file without these settings, but an earlier start or a step of the Dockerfile may have added them.
configure() {
  local file="$home/config/elasticsearch.yml" line pair replaced=false kept=()
  while IFS= read -r line || [[ -n "$line" ]]; do
    # Indented lines and items of a list belong to the key above them.
    if [[ "$line" == [![:space:]#-]* ]]; then
      replaced=false
      for pair; do [[ "$line" != "${pair%%=*}:"* ]] || replaced=true; done
    fi
    "$replaced" || kept+=("$line")
  done <"$file"
  printf '%s\n' "${kept[@]}" "${@/=/: }" >"$file"
}

# without_line_end SETTING VALUE: a value of one line that was stored from a file ends with that file's newline, which is no part of it.
# What Quorum logs in with, and what has encrypted data already, must stay as it is.
without_line_end() {
  local line="${2%%[$'\r\n']*}"
  case "$1" in
    bootstrap.password | cluster.state.encryption.password.* | xpack.watcher.encryption_key) line="$2" ;;
  esac
  [[ "${2#"$line"}" != *[!$'\r\n']* ]] || line="$2"
  printf '%s' "$line"
}

# The keystore is made anew at each start. Values go there as files: arguments can be read by everybody on the machine.
fill_keystore() {
  local pair name setting values="$secrets/keystore" entries=()
  rm -rf "$values"
  (umask 0077 && mkdir "$values")
  while IFS= read -r -d '' pair; do
    name="${pair%%=*}"
    case "$name" in
      ELASTIC_PASSWORD) setting=bootstrap.password ;;
      QUORUM_KEYSTORE_*) setting="${name#QUORUM_KEYSTORE_}" ;;
      *) continue ;;
    esac
    (umask 0377 && without_line_end "$setting" "${pair#*=}" >"$values/$setting")
    entries+=("$setting" "$values/$setting")
    dropped+=("--unset=$name")
  done < <(env -0)
  if [[ ${#entries[@]} -gt 0 ]]; then
    rm -f "$home/config/elasticsearch.keystore"
    # The tool mostly derives keys. Without inlining, Java compiles that loop sooner.
    CLI_JAVA_OPTS="-XX:MaxInlineLevel=0 ${CLI_JAVA_OPTS:-}" \
      env "${dropped[@]}" "$home/bin/elasticsearch-keystore" add-file --force "${entries[@]}" >&2 ||
      die $E_ENVIRONMENT "the keystore could not be made"
  fi
  rm -rf "$values"
}

# replace_rescue_lines FILE LINE...: the team's own lines stay. An earlier start of this container may have left ours.
replace_rescue_lines() {
  local file="$home/config/$1" line kept=()
  shift
  if [[ -e "$file" ]]; then
    while IFS= read -r line || [[ -n "$line" ]]; do
      [[ "$line" == quorum-rescue-* || "$line" == superuser:quorum-rescue-* ]] || kept+=("$line")
    done <"$file"
  fi
  rm -f "$file"
  (umask 0007 && printf '%s\n' "${kept[@]}" "$@" >"$file")
}

# The file realm needs no index, so Quorum can log in while the security index is away.
add_rescue_users() {
  local name lines=() roles=()
  for name in QUORUM_RESCUE_USER QUORUM_NEXT_RESCUE_USER; do
    [[ -n "${!name:-}" ]] || continue
    # Elasticsearch takes a hash of no known kind for the password itself.
    [[ "${!name}" =~ ^quorum-rescue-[0-9]+:\{PBKDF2\}[A-Za-z0-9+/=$]+$ ]] || die $E_ENVIRONMENT "$name is not a user with a PBKDF2 hash"
    lines+=("${!name}")
    roles+=("superuser:${!name%%:*}")
    unset "$name"
  done
  [[ ${#lines[@]} -gt 0 ]] || return 0
  replace_rescue_lines users "${lines[@]}"
  replace_rescue_lines users_roles "${roles[@]}"
}

# Without this file, some versions close the readiness port of every node when the global state is restored.
add_file_settings() {
  local file="$home/config/operator/settings.json"
  [[ -n "${QUORUM_FILE_SETTINGS:-}" && ! -e "$file" ]] || return 0
  mkdir -p "${file%/*}"
  printf '%s\n' '{"metadata":{"version":"1","compatibility":"8.4.0"},"state":{}}' >"$file"
}

# True when the name of one of the team's settings has this word, in the file or in a variable. The file may nest a name's parts.
team_sets() {
  local pair name
  while IFS= read -r -d '' pair; do
    name="${pair%%=*}"
    if [[ "$name" == ES_SETTING_* ]]; then name="${name//__/-}" && name="${name//_/.}"; fi
    [[ "${name,,}." != *".$1."* ]] || return 0
  done < <(env -0)
  grep -qsE "^[^#]*\\b$1\\b" "$home/config/elasticsearch.yml"
}

# Elasticsearch takes 40 % of the bandwidth for recoveries, restores and snapshots, unless indices.recovery.max_bytes_per_sec is set.
# With TLS it compresses no answer by default, and Quorum often reads through a slow tunnel.
add_defaults() {
  local kind
  if [[ -n "${QUORUM_BANDWIDTH:-}" ]] && ! team_sets bandwidth; then
    for kind in disk.read disk.write network; do settings+=("node.bandwidth.recovery.$kind=$QUORUM_BANDWIDTH"); done
  fi
  if [[ -e "$secrets/node.crt" ]] && ! team_sets compression; then settings+=("http.compression=true"); fi
}

main() {
  local official="${QUORUM_OFFICIAL_ENTRYPOINT:-/usr/local/bin/docker-entrypoint.sh}" tini="${QUORUM_TINI:-/bin/tini}"
  # Anything but the server (a shell, elasticsearch-node) is a person's business: no checks.
  if [[ "${1:-eswrapper}" != eswrapper ]]; then exec "$tini" -- "$official" "$@"; fi
  # A container's first process gets no signal for which it has no handler. The node would start, and be killed after the stop timeout.
  trap 'die $E_STOPPED "stopped before Elasticsearch was started"' TERM
  umask 0002
  check_environment
  check_map_count
  check_volume
  choose_data_path
  ask_for_node_lock
  choose_roles
  choose_publish_host
  mkdir -p "$secrets"
  chmod 0700 "$secrets"
  hand_over_tls
  fill_keystore
  wait_for_data
  choose_bootstrap
  add_rescue_users
  add_file_settings
  add_defaults
  say "starting $(setting node.name)"
  exec env "${dropped[@]}" "${settings[@]}" "$tini" -- "$official" eswrapper
}

main "$@"
