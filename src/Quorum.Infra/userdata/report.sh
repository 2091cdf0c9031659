#!/bin/bash
# Reports to CloudWatch what the alarms watch. A timer runs it every five minutes.
# Each part runs by itself and has a time limit, so one that fails or hangs silences no other.
set -euo pipefail

readonly CLUSTER='@CLUSTER@' SLOT='@SLOT@' REGION='@REGION@' HOST_NAME='@HOST_NAME@' PARAMETER_PATH='@PARAMETER_PATH@'
readonly METRIC_NAMESPACE='@METRIC_NAMESPACE@' SNAPSHOT_BUCKET='@SNAPSHOT_BUCKET@' SNAPSHOT_KEY='@SNAPSHOT_KEY@'
# ROOT is empty on an instance. Tests set it to run below a folder of their own.
readonly ROOT="${QUORUM_ROOT:-}" PART_SECONDS="${QUORUM_PART_SECONDS:-45}"
readonly MOUNT="$ROOT@DATA_PATH@" SEEN="$ROOT/run/quorum"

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

# When SSM fails, the login of the last report stays.
report_login() {
  local ca user password
  ca=$(parameter ca-certificate)
  user=$(parameter users/metrics)
  password=$(parameter "users/$user")
  echo "$ca" >"$SEEN/ca.pem"
  printf 'user = "%s:%s"\n' "$user" "$password" >"$SEEN/login"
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

# Prints the age in minutes of a repository's newest whole snapshot: a complete one of its policies or of the target Snapshot.
# A listing reads one object for each snapshot that it returns, so it looks back no further than it must.
snapshot_age() {
  local hours listed ended names='quorum-*,-quorum-drill-*,-quorum-refill-*,-quorum-before-restore-*'
  local fields='snapshots.state,snapshots.include_global_state,snapshots.end_time_in_millis'
  local query="slm_policy_filter=$1-*,_none&filter_path=$fields&from_sort_value"
  for hours in 3 27 9999; do
    listed=$(ask "_snapshot/$1/$names?$query=$(($(date +%s) - hours * 3600))000" 2>"$SEEN/refusal") || return 1
    ended=$(tr '}' '\n' <<<"$listed" | grep '"SUCCESS"' | grep ':true' | grep -oE '[0-9]{4,}' | sort -n | tail -n 1) || continue
    echo $((($(date +%s) - ended / 1000) / 60))
    return
  done
}

# Without a whole snapshot, the alarm fires on silence.
report_snapshot() {
  local age written
  if [[ ! -e $SEEN/elected ]]; then return; fi
  if ! age=$(snapshot_age quorum); then
    grep -q 'error: 403' "$SEEN/refusal" || { cat "$SEEN/refusal" >&2 && return 1; }
    # An earlier release's role may not list snapshots. The bucket tells when any snapshot last changed.
    written=$(aws s3api head-object --region "$REGION" --bucket "$SNAPSHOT_BUCKET" --key "$SNAPSHOT_KEY" --query LastModified --output text)
    age=$((($(date +%s) - $(date -d "$written" +%s)) / 60))
  fi
  if [[ -z $age ]]; then return; fi
  put SnapshotAgeHours "$((age / 60))" None
  put SnapshotAgeMinutes "$age" None
}

# Most clusters have no second repository, so silence fires no alarm. One that is empty or cannot be read counts as very old.
report_backup() {
  local age
  if [[ ! -e $SEEN/elected ]]; then return; fi
  if ! age=$(snapshot_age quorum-backup) && grep -qE 'error: 40[34]' "$SEEN/refusal"; then return; fi
  put BackupAgeMinutes "${age:-99999}" None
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

# It asks only for this node, because a question about all nodes waits for the slowest.
report_node() {
  local stats expiry pools='**.write.queue,**.write.rejected,**.search.queue,**.search.rejected'
  local wanted="$pools,**.heap_used_percent,**.pools.old,**.search.query_t*,**.indexing.index_t*"
  stats=$(ask "_nodes/_local/stats/jvm,thread_pool,indices/search,indexing?filter_path=$wanted")
  put HeapUsedPercent "$(sum_of heap_used_percent "$stats")" Percent "$SLOT"
  put RejectedRequests "$(growth rejected "$(sum_of rejected "$stats")")" Count "$SLOT"
  put QueuedRequests "$(sum_of queue "$stats")" Count "$SLOT"
  put_work SearchTime "$(sum_of query_total "$stats")" "$(sum_of query_time_in_millis "$stats")"
  put_work IndexingTime "$(sum_of index_total "$stats")" "$(sum_of index_time_in_millis "$stats")"
  put OldGenerationPercent "$((100 * $(sum_of used_in_bytes "$stats") / $(sum_of max_in_bytes "$stats")))" Percent "$SLOT"
  expiry=$(ask _ssl/certificates | grep -o '"expiry" *: *"[^"]*"' | cut -d '"' -f 4 | sort -r | tail -n 1)
  put CertificateDays "$((($(date -d "$expiry" +%s) - $(date +%s)) / 86400))" None "$SLOT"
}

# Prints a line when the volume can be read. After XFS has shut down, the mount is still there and stat fails.
probe_volume() {
  mountpoint -q "$MOUNT" && stat "$MOUNT/." >/dev/null &&
    dd if="$(findmnt -no SOURCE "$MOUNT")" of=/dev/null bs=4096 count=1 iflag=direct status=none && echo
}

# No signal ends a read from a stalled volume, so the probe is not waited for.
report_volume() {
  if ! read -r -t $((PART_SECONDS / 2)) < <(probe_volume); then
    put VolumeFaults 1 Count "$SLOT"
    return
  fi
  put VolumeFaults 0 Count "$SLOT"
  # This does nothing when the volume was not enlarged.
  xfs_growfs "$MOUNT" >/dev/null || echo 'the file system could not grow' >&2
  put DiskUsedPercent "$(df --output=pcent "$MOUNT" | tr -dc 0-9)" Percent "$SLOT"
  put DiskUsedBytes "$(df --output=used -B1 "$MOUNT" | tr -dc 0-9)" Bytes "$SLOT"
}

report_instance() {
  put RootDiskUsedPercent "$(df --output=pcent "$ROOT/" | tr -dc 0-9)" Percent "$SLOT"
  put TaskStarts "$(count_starts)" Count "$SLOT"
}

if (($# > 0)); then
  "report_$1"
  exit
fi

if [[ -s $ROOT/etc/quorum-proxy ]]; then
  https_proxy=$(<"$ROOT/etc/quorum-proxy")
  export https_proxy no_proxy="$HOST_NAME"
fi
install -d -m 0700 "$SEEN"
failed=''
for part in login cluster node instance snapshot backup volume; do
  timeout -k 1 "$PART_SECONDS" bash "$0" "$part" || failed+=" $part"
done
if [[ -n $failed ]]; then
  echo "these parts failed or took too long:$failed" >&2
  exit 1
fi
