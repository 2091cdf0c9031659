#!/bin/bash
# Prepares this instance for its one Elasticsearch slot. As user data, it only installs itself and report.sh.
# quorum-slot.service does the rest at every boot, and begins again after a failure: the instance before may let go of the volume late.
# The ECS agent starts only when that has succeeded, because a task without its data volume would form an empty node on the root disk.
# EC2 takes 16 KiB, so it gets this file without the lines that are comments.
set -euo pipefail

readonly CLUSTER='@CLUSTER@' SLOT='@SLOT@' REGION='@REGION@' HOSTED_ZONE='@HOSTED_ZONE@' HOST_NAME='@HOST_NAME@'
# ROOT is empty on an instance. Tests set it to run below a folder of their own.
readonly ROOT="${QUORUM_ROOT:-}" TRIES="${QUORUM_TRIES:-120}" PAUSE="${QUORUM_PAUSE:-5}"
readonly MOUNT="$ROOT@DATA_PATH@" SELF="$ROOT/usr/local/sbin/quorum-slot" REPORT="$ROOT/usr/local/sbin/quorum-report"
readonly UNITS="$ROOT/etc/systemd/system" STATE="$ROOT/var/lib/quorum-slot" READY="$ROOT/run/quorum-ready"
readonly NOTHING_FOUND=2 ELASTICSEARCH_USER=1000

# Status reads the last of these lines from the instance's console.
log() { echo "quorum-slot: $*"; }
die() {
  log "$SLOT: $*; the ECS agent stays down" >&2
  exit 1
}

# Name and text of a fact that must outlast a power cut.
note() {
  echo "$2" >"$STATE/$1"
  sync -f "$STATE"
}

noted() { cat "$STATE/$1" 2>/dev/null || true; }

# Commands that were ended by a reboot run once more. After a second reboot they count as done, or the instance would never come up.
run_boot_commands() {
  local begun
  begun=$(noted commands)
  if [[ $begun == 'done' || $begun == 2 ]]; then return; fi
  note commands $((begun + 1))
  if : boot commands; then
    note commands 'done'
    return
  fi
  if [[ $(systemctl is-system-running) != stopping ]]; then note commands "$begun"; fi
  die 'a boot command failed'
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

set_kernel() {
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

# Prints four bytes from each place where XFS may have a header. The first allocation group has them at its start.
# The second begins with a copy of the superblock, at a multiple of 64 MiB within the first quarter and the first TiB.
headers_of() {
  local last offset
  last=$(($(blockdev --getsize64 "$1") / 4))
  for offset in 0 512 4096 $(seq $((64 << 20)) $((64 << 20)) $((last < 1 << 40 ? last : 1 << 40))); do
    dd if="$1" bs=4 skip=$((offset / 4)) count=1 status=none || return
  done
}

# blkid also finds nothing on a volume whose first sector is damaged, and a new encrypted volume need not read as zeros.
require_new() {
  local volume=$1 device=$2 origin headers
  origin=$(ec2 describe-volumes --volume-ids "$volume" --query 'Volumes[0].SnapshotId') || die "EC2 does not describe $volume"
  if [[ $origin == snap-* ]]; then die "volume $volume does not mount: it comes from $origin, but has no file system"; fi
  headers=$(headers_of "$device" | tr -c '[:upper:]' .) || die "volume $volume does not mount: it cannot be read"
  if [[ $headers =~ XFSB|XAGF ]]; then die "volume $volume does not mount: its file system is damaged"; fi
}

# Makes a file system only on a volume that is proved new, or whose mkfs this instance has not finished.
format_if_new() {
  local volume=$1 device=$2 type code=0
  if [[ $(noted formatting) != "$volume" ]]; then
    type=$(blkid -p -o value -s TYPE "$device") || code=$?
    if [[ $code == 0 && $type == xfs ]]; then return; fi
    if ((code == 0)); then die "volume $volume does not mount: it holds ${type:-something that is no file system}, not xfs"; fi
    if ((code != NOTHING_FOUND)); then die "volume $volume does not mount: blkid ended with $code"; fi
    require_new "$volume" "$device"
    note formatting "$volume"
  fi
  log "$volume is new: making its file system"
  mkfs.xfs -f -L quorum "$device"
  note formatting ''
}

mount_data() {
  local volume=$1 device=$2
  mkdir -p "$MOUNT"
  mountpoint -q "$MOUNT" || mount -t xfs -o noatime,nodev,nosuid "$device" "$MOUNT" ||
    die "volume $volume does not mount: XFS refuses it"
  # The volume may have been enlarged while nobody had it.
  xfs_growfs "$MOUNT" >/dev/null || log 'the file system could not grow'
  chown "$ELASTICSEARCH_USER:0" "$MOUNT"
  chmod 2770 "$MOUNT"
}

register_name() {
  local address record
  address=$(metadata local-ipv4)
  record="{\"Name\":\"$HOST_NAME\",\"Type\":\"A\",\"TTL\":10,\"ResourceRecords\":[{\"Value\":\"$address\"}]}"
  aws route53 change-resource-record-sets --hosted-zone-id "$HOSTED_ZONE" --change-batch \
    "{\"Changes\":[{\"Action\":\"UPSERT\",\"ResourceRecordSet\":$record}]}" >/dev/null ||
    die "Route 53 does not take the name $HOST_NAME"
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

first_boot() {
  local volumes volume device instance
  run_boot_commands
  use_proxy
  command -v aws >/dev/null || dnf install -y -q awscli-2
  instance=$(await 'the instance id' metadata instance-id)
  volumes=$(await 'the data volume' find_volumes)
  read -r -a volumes <<<"$volumes"
  if ((${#volumes[@]} != 1)); then die "${#volumes[@]} volumes carry this slot's tag: ${volumes[*]}"; fi
  volume=${volumes[0]}
  await "volume $volume to be attached" attached "$volume" "$instance" >/dev/null
  device=$(await "the device of $volume" device_of "$volume")
  format_if_new "$volume" "$device"
  mount_data "$volume" "$device"
  register_name
  configure_agent
  note volume "$volume"
}

# An instance keeps its address and its volume when it reboots. So it asks AWS nothing then, and writes nothing to its root disk.
prepare() {
  local volume device
  set_kernel
  udevadm settle || true
  volume=$(noted volume)
  device=$(device_of "${volume:-none}")
  if [[ -n $device ]]; then mount_data "$volume" "$device"; else first_boot; fi
  touch "$READY"
  log "$SLOT is ready on $(noted volume)"
  systemctl start --no-block ecs.service
}

# The task's stop time-out holds only when the agent stops it. At a shutdown, Docker would kill the node after ten seconds.
stop_node() {
  docker ps -q --filter label=com.amazonaws.ecs.container-name=elasticsearch | xargs -r docker stop -t 300
}

# The agent is held by a condition. If it waited for quorum-slot.service, a boot command that restarts it would never return.
write_units() {
  printf '[Unit]\nConditionPathExists=%s\n' "$READY" >"$UNITS/ecs.service.d/quorum.conf"
  cat >"$UNITS/quorum-slot.service" <<UNIT
[Unit]
Description=Elasticsearch slot $SLOT
Wants=network-online.target
After=network-online.target docker.service
StartLimitIntervalSec=0
[Service]
Type=oneshot
RemainAfterExit=yes
TimeoutStartSec=1800
TimeoutStopSec=330
Restart=on-failure
RestartSec=30
StandardOutput=journal+console
ExecStart=$SELF prepare
ExecStop=$SELF stop
[Install]
WantedBy=multi-user.target
UNIT
  printf '[Service]\nType=oneshot\nTimeoutStartSec=280\nTimeoutStopSec=5\nExecStart=%s\n' "$REPORT" >"$UNITS/quorum-report.service"
  # The timer goes by the clock, so that each period of an alarm gets its report.
  printf '[Timer]\nOnCalendar=*:0/5\n[Install]\nWantedBy=timers.target\n' >"$UNITS/quorum-report.timer"
}

install_all() {
  # An AMI that was made from a slot has that slot's notes.
  rm -rf "$STATE"
  mkdir -p "$UNITS/ecs.service.d" "$STATE" "${SELF%/*}" "${READY%/*}" "$ROOT/etc/sysctl.d"
  write_units
  printf 'vm.max_map_count=1048576\nvm.swappiness=1\n' >"$ROOT/etc/sysctl.d/99-quorum.conf"
  if [[ $0 != "$SELF" ]]; then install -m 0755 "$0" "$SELF"; fi
  install -m 0755 /dev/stdin "$REPORT" <<'REPORT_SCRIPT'
@REPORT@
REPORT_SCRIPT
  systemctl daemon-reload
  systemctl enable quorum-slot.service quorum-report.timer ecs.service
  # User data runs only once, so a power cut must not lose what it has written.
  sync -f "$STATE"
  # A unit may come after cloud-init, which waits for this script.
  systemctl start --no-block quorum-slot.service quorum-report.timer
}

case ${1:-} in
  prepare) prepare ;;
  stop) stop_node ;;
  *) install_all ;;
esac
