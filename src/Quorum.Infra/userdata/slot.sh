#!/bin/bash
# Prepares this instance for its one Elasticsearch slot. User data, at first boot, only makes quorum-slot.service, which does the rest at
# every boot and begins again after a failure: the instance before may let go of the volume late.
# The ECS agent starts only when all of this has succeeded: a task without its data volume would form an empty node on the root disk.
# The volume's file system is made once, when there is none, and never again.
set -euo pipefail

readonly CLUSTER='@CLUSTER@' SLOT='@SLOT@' REGION='@REGION@' HOSTED_ZONE='@HOSTED_ZONE@' HOST_NAME='@HOST_NAME@'
readonly DATA_PATH='@DATA_PATH@' METRIC_NAMESPACE='@METRIC_NAMESPACE@' SNAPSHOT_BUCKET='@SNAPSHOT_BUCKET@' SNAPSHOT_KEY='@SNAPSHOT_KEY@'
readonly PARAMETER_PATH='@PARAMETER_PATH@'
# Empty on an instance; tests set it to run below a folder of their own.
readonly ROOT="${QUORUM_ROOT:-}"
readonly MOUNT="$ROOT$DATA_PATH" SEEN="$ROOT/run/quorum" SELF="$ROOT/usr/local/sbin/quorum-slot"
readonly TRIES="${QUORUM_TRIES:-120}" PAUSE="${QUORUM_PAUSE:-5}"
readonly NOTHING_FOUND=2 ELASTICSEARCH_USER=1000

log() { echo "quorum-slot: $*"; }
die() {
  log "$SLOT: $*; the ECS agent stays down" >&2
  exit 1
}

run_boot_commands() {
  if [[ -e $SELF.booted ]]; then return; fi
  : boot commands || die 'a boot command failed'
  touch "$SELF.booted"
}

use_proxy() {
  if [[ ! -s $ROOT/etc/quorum-proxy ]]; then return; fi
  https_proxy=$(<"$ROOT/etc/quorum-proxy")
  export https_proxy no_proxy="$HOST_NAME"
}

# Asks again until the command answers with something; volumes are detached late and devices appear late.
await() {
  local what=$1 answer
  shift
  for ((i = 1; i <= TRIES; i++)); do
    if answer=$("$@") && [[ -n $answer ]]; then
      echo "$answer"
      return
    fi
    sleep "$PAUSE"
  done
  die "gave up waiting for $what"
}

# First of all, so that a failure anywhere below, at this boot or a later one, leaves the agent down.
hold_agent() {
  mkdir -p "$ROOT/etc/systemd/system/ecs.service.d" "$(dirname "$SELF")"
  if [[ $0 != "$SELF" ]]; then install -m 0755 "$0" "$SELF"; fi
  cat >"$ROOT/etc/systemd/system/quorum-slot.service" <<UNIT
[Unit]
Description=Elasticsearch slot $SLOT
Wants=network-online.target
After=network-online.target docker.service
Before=ecs.service
StartLimitIntervalSec=0
[Service]
Type=oneshot
RemainAfterExit=yes
TimeoutStartSec=1800
Restart=on-failure
RestartSec=30
StandardOutput=journal+console
ExecStart=$SELF prepare
[Install]
WantedBy=multi-user.target
UNIT
  printf '[Unit]\nRequires=quorum-slot.service\nAfter=quorum-slot.service\n' >"$ROOT/etc/systemd/system/ecs.service.d/quorum.conf"
  systemctl daemon-reload
}

set_kernel() {
  mkdir -p "$ROOT/etc/sysctl.d"
  printf 'vm.max_map_count=1048576\nvm.swappiness=1\n' >"$ROOT/etc/sysctl.d/99-quorum.conf"
  sysctl -q -w vm.max_map_count=1048576 vm.swappiness=1
  swapoff -a
}

metadata() {
  local token
  token=$(curl -sSf -X PUT -H 'X-aws-ec2-metadata-token-ttl-seconds: 300' http://169.254.169.254/latest/api/token)
  curl -sSf -H "X-aws-ec2-metadata-token: $token" "http://169.254.169.254/latest/meta-data/$1"
}

ec2() { aws ec2 "$@" --region "$REGION" --output text; }

# A robot may copy the instance's tags to the volumes that came with it.
find_volumes() {
  ec2 describe-volumes --filters "Name=tag:quorum:cluster,Values=$CLUSTER" "Name=tag:quorum:slot,Values=$SLOT" \
    --query 'Volumes[].[VolumeId, Attachments[0].DeleteOnTermination, Attachments[0].Device]' |
    awk 'NF && $3 != "/dev/xvda" && ($2 != "True" || $3 == "/dev/sdf") { printf "%s ", $1 }'
}

# "available" when nobody has it, or the instance that has it.
holder_of() {
  ec2 describe-volumes --volume-ids "$1" \
    --query "Volumes[0].[State, Attachments[?State!='detached'] | [0].InstanceId]" | while read -r state instance; do
    if [[ $state == available ]]; then echo available; else echo "$instance"; fi
  done
}

# Prints something once the volume is this instance's; an instance being terminated lets go of it late.
attached() {
  local volume=$1 instance=$2 holder
  holder=$(holder_of "$volume")
  if [[ $holder == "$instance" ]]; then
    echo yes
  elif [[ $holder == available ]]; then
    ec2 attach-volume --volume-id "$volume" --instance-id "$instance" --device /dev/sdf >/dev/null && echo yes
  fi
}

device_of() {
  local name="$ROOT/dev/disk/by-id/nvme-Amazon_Elastic_Block_Store_${1/-/}"
  if [[ -e $name ]]; then readlink -f "$name"; fi
}

# blkid says 2 when it found nothing. Any other failure is an answer we do not understand, and not a reason to format.
file_system() {
  local device=$1 type code=0
  type=$(blkid -p -o value -s TYPE "$device") || code=$?
  if ((code == NOTHING_FOUND)); then
    log "$device is empty: making its file system"
    mkfs.xfs -L quorum "$device"
  elif ((code != 0)); then
    die "blkid $device ended with $code"
  elif [[ $type != xfs ]]; then
    die "$device holds ${type:-something that is no file system}, not xfs"
  fi
}

mount_data() {
  local device=$1
  mkdir -p "$MOUNT"
  if ! mountpoint -q "$MOUNT"; then mount -t xfs -o noatime,nodev,nosuid "$device" "$MOUNT"; fi
  # The volume may have been enlarged while nobody had it.
  xfs_growfs "$MOUNT" >/dev/null
  chown "$ELASTICSEARCH_USER:0" "$MOUNT"
  chmod 2770 "$MOUNT"
}

register_name() {
  local address
  address=$(metadata local-ipv4)
  aws route53 change-resource-record-sets --hosted-zone-id "$HOSTED_ZONE" --change-batch \
    "{\"Changes\":[{\"Action\":\"UPSERT\",\"ResourceRecordSet\":{\"Name\":\"$HOST_NAME\",\"Type\":\"A\",\"TTL\":10,\"ResourceRecords\":[{\"Value\":\"$address\"}]}}]}" >/dev/null
}

# "once" uses an image that was pulled before a roll, and leaves the agent's clean-up of old images on.
# ECS may want either security capability of an instance before it places a task with no-new-privileges there.
configure_agent() {
  local file="$ROOT/etc/ecs/ecs.config"
  mkdir -p "$ROOT/etc/ecs"
  touch "$file"
  # The AMI's other settings stay, and so does the file's mode.
  cp -p "$file" "$file.new"
  awk -F = 'NR == FNR { ours[$1] } NR == FNR || !($1 in ours)' - "$file" >"$file.new" <<CONFIG
ECS_CLUSTER=$CLUSTER
ECS_INSTANCE_ATTRIBUTES={"quorum.slot":"$SLOT"}
ECS_CONTAINER_STOP_TIMEOUT=5m
ECS_ENABLE_TASK_IAM_ROLE=true
ECS_ENABLE_TASK_IAM_ROLE_NETWORK_HOST=true
ECS_IMAGE_PULL_BEHAVIOR=once
ECS_IMAGE_MINIMUM_CLEANUP_AGE=168h
ECS_SELINUX_CAPABLE=true
ECS_APPARMOR_CAPABLE=true
CONFIG
  mv "$file.new" "$file"
}

add_timer() {
  printf '[Service]\nType=oneshot\nExecStart=%s report\n' "$SELF" >"$ROOT/etc/systemd/system/quorum-report.service"
  # By the clock: each of an alarm's periods gets its report.
  printf '[Timer]\nOnCalendar=*:0/5\n[Install]\nWantedBy=timers.target\n' >"$ROOT/etc/systemd/system/quorum-report.timer"
}

# Metric, value, unit, and this slot's name if it is the slot's own.
put() {
  aws cloudwatch put-metric-data --region "$REGION" --namespace "$METRIC_NAMESPACE" --metric-name "$1" --value "$2" --unit "$3" \
    --dimensions "Cluster=$CLUSTER${4:+,Slot=$4}"
}

parameter() {
  aws ssm get-parameter --region "$REGION" --with-decryption --name "$PARAMETER_PATH/$1" --query Parameter.Value --output text
}

# The password comes by a file, so that no list of processes shows it.
ask() {
  curl -sSf --max-time 20 --cacert "$SEEN/ca.pem" --config "$SEEN/login" "https://$HOST_NAME:9200/$1"
}

# How far a counter has come since the last report; it begins anew with the process.
growth() {
  local before
  before=$(cat "$SEEN/$1" 2>/dev/null || echo "$2")
  echo "$2" >"$SEEN/$1"
  echo $(($2 >= before ? $2 - before : $2))
}

# Elasticsearch's containers that were not there at the last report.
count_starts() {
  docker ps -aq --filter "label=com.amazonaws.ecs.container-name=elasticsearch" | sort >"$SEEN/tasks.now"
  if [[ -e $SEEN/tasks ]]; then comm -13 "$SEEN/tasks" "$SEEN/tasks.now" | wc -l; else echo 0; fi
  mv "$SEEN/tasks.now" "$SEEN/tasks"
}

report_node() {
  local user heap rejected expiry
  parameter ca-certificate >"$SEEN/ca.pem"
  user=$(parameter users/metrics)
  printf 'user = "%s:%s"\n' "$user" "$(parameter "users/$user")" >"$SEEN/login"
  heap=$(ask '_cat/nodes?h=name,heap.percent' | awk -v slot="$SLOT" '$1 == slot { print $2 }')
  put HeapUsedPercent "$heap" Percent "$SLOT"
  rejected=$(ask '_cat/thread_pool/write,search?h=node_name,rejected' |
    awk -v slot="$SLOT" '$1 == slot { sum += $2 } END { print sum + 0 }')
  put RejectedRequests "$(growth rejected "$rejected")" Count "$SLOT"
  expiry=$(ask _ssl/certificates | grep -o '"expiry" *: *"[^"]*"' | cut -d '"' -f 4 | sort -r | tail -n 1)
  put CertificateDays "$((($(date -d "$expiry" +%s) - $(date +%s)) / 86400))" None "$SLOT"
}

# The elected master speaks for the cluster.
report_cluster() {
  local status unassigned active nodes blocks
  if [[ $(ask '_cat/master?h=node' | tr -d ' ') != "$SLOT" ]]; then
    rm -f "$SEEN/elected"
    return
  fi
  read -r status unassigned active nodes <<<"$(ask '_cat/health?h=status,unassign,shards,node.data')"
  case $status in green) status=0 ;; yellow) status=1 ;; *) status=2 ;; esac
  put ClusterStatus "$status" None
  put UnassignedShards "$unassigned" Count
  if [[ -e $SEEN/elected ]]; then put MasterChanges 0 Count; else put MasterChanges 1 Count; fi
  touch "$SEEN/elected"
  if ((nodes > 0)); then put ShardsPerNode "$(((active + unassigned) / nodes))" Count; fi
  # 12 is a full disk's block on an index; 6 and 13 make the whole cluster read-only. Lifecycle policies set others on purpose.
  blocks=$(ask _cluster/state/blocks)
  put WriteBlocks "$(grep -oE '"(6|12|13)":\{"description"' <<<"$blocks" | wc -l)" Count
}

# Only a whole snapshot counts: a complete one of the nightly policy or of the target Snapshot. Without one, the alarm fires on silence.
report_snapshot() {
  local listed ended written names='quorum-*,-quorum-drill-*,-quorum-refill-*,-quorum-before-restore-*'
  local newest='slm_policy_filter=quorum-nightly,_none&order=desc&size=20'
  local fields='snapshots.state,snapshots.include_global_state,snapshots.end_time_in_millis'
  if listed=$(ask "_snapshot/quorum/$names?$newest&filter_path=$fields" 2>"$SEEN/refusal"); then
    ended=$(tr '}' '\n' <<<"$listed" | grep '"SUCCESS"' | grep ':true' | grep -oE '[0-9]{4,}' | sort -n | tail -n 1) || return 0
    ended=$((ended / 1000))
  elif grep -q 'error: 403' "$SEEN/refusal"; then
    # An earlier release's role may not list snapshots. The bucket tells when any snapshot last changed.
    written=$(aws s3api head-object --region "$REGION" --bucket "$SNAPSHOT_BUCKET" --key "$SNAPSHOT_KEY" --query LastModified --output text)
    ended=$(date -d "$written" +%s)
  else
    cat "$SEEN/refusal" >&2
    return 1
  fi
  put SnapshotAgeHours "$((($(date +%s) - ended) / 3600))" None
}

# The sum of the numbers of one name in some JSON.
sum_of() { grep -oE "\"$1\":[0-9]+" <<<"$2" | awk -F : '{ sum += $2 } END { printf "%.0f", sum }'; }

# Metric, and the counters of operations and of their milliseconds. All slots add to one metric: its sample count gives the rate, and
# its average the latency. After a restart the counters are lower than before, and only noted.
put_work() {
  local count=$2 time=$3
  if [[ -s $SEEN/$1 ]]; then read -r count time <"$SEEN/$1"; fi
  echo "$2 $3" >"$SEEN/$1"
  count=$(($2 - count)) time=$(($3 - time))
  if ((count <= 0 || time < 0)); then return; fi
  aws cloudwatch put-metric-data --region "$REGION" --namespace "$METRIC_NAMESPACE" --metric-name "$1" \
    --statistic-values "SampleCount=$count,Sum=$time,Minimum=$((time / count)),Maximum=$((time / count + 1))" --unit Milliseconds \
    --dimensions "Cluster=$CLUSTER"
}

report_load() {
  local stats wanted='**.pools.old,**.write.queue,**.search.queue,**.search.query_t*,**.indexing.index_t*'
  stats=$(ask "_nodes/_local/stats/jvm,thread_pool,indices/search,indexing?filter_path=$wanted")
  put QueuedRequests "$(sum_of queue "$stats")" Count "$SLOT"
  put_work SearchTime "$(sum_of query_total "$stats")" "$(sum_of query_time_in_millis "$stats")"
  put_work IndexingTime "$(sum_of index_total "$stats")" "$(sum_of index_time_in_millis "$stats")"
  put OldGenerationPercent "$((100 * $(sum_of used_in_bytes "$stats") / $(sum_of max_in_bytes "$stats")))" Percent "$SLOT"
}

# What the alarms watch. What fails is not reported, and most alarms take silence for a breach.
report() {
  use_proxy
  install -d -m 0700 "$SEEN"
  if mountpoint -q "$MOUNT"; then
    # Does nothing when the volume was not enlarged.
    xfs_growfs "$MOUNT" >/dev/null || log 'the file system could not grow' >&2
    put DiskUsedPercent "$(df --output=pcent "$MOUNT" | tr -dc 0-9)" Percent "$SLOT"
    put DiskUsedBytes "$(df --output=used -B1 "$MOUNT" | tr -dc 0-9)" Bytes "$SLOT"
  fi
  put RootDiskUsedPercent "$(df --output=pcent "$ROOT/" | tr -dc 0-9)" Percent "$SLOT"
  put TaskStarts "$(count_starts)" Count "$SLOT"
  report_node
  report_cluster
  report_load
  if [[ -e $SEEN/elected ]]; then report_snapshot; fi
}

prepare() {
  local volumes volume device instance
  run_boot_commands
  use_proxy
  set_kernel
  command -v aws >/dev/null || dnf install -y -q awscli-2
  instance=$(await 'the instance id' metadata instance-id)
  volumes=$(await 'the data volume' find_volumes)
  read -r -a volumes <<<"$volumes"
  if ((${#volumes[@]} != 1)); then die "${#volumes[@]} volumes carry this slot's tag: ${volumes[*]}"; fi
  volume=${volumes[0]}
  await "volume $volume to be attached" attached "$volume" "$instance" >/dev/null
  device=$(await "the device of $volume" device_of "$volume")
  file_system "$device"
  mount_data "$device"
  register_name
  configure_agent
  log "$SLOT is ready on $device"
}

if [[ ${1:-} == report ]]; then
  report
elif [[ ${1:-} == prepare ]]; then
  prepare
  # systemd gave up on the agent when an earlier try failed. Without waiting: the agent comes after this unit.
  systemctl start --no-block ecs.service
else
  hold_agent
  add_timer
  systemctl daemon-reload
  systemctl enable quorum-slot.service quorum-report.timer ecs.service
  # Without waiting: a unit may come after cloud-init, which waits for this script.
  systemctl start --no-block quorum-slot.service quorum-report.timer
fi
