#!/usr/bin/env bash
# Holds namespaces with a private bridge and no route outside, and a cgroup, until stdin is closed. Prints the id of
# their first process. When that process ends, the kernel kills all others, and removes their mounts and networks.
set -euo pipefail

# A subshell, so that the cgroup is also removed if this script is killed.
(
  trap : HUP INT TERM
  # Below this process's own cgroup, so that its limits apply to the guests too.
  own=$(findmnt --types cgroup2 --first-only --noheadings --output TARGET)$(sed -n 's/^0:://p' /proc/self/cgroup)
  cgroup=$(mktemp --directory "$own/akkaraft-XXXXXX")
  trap 'find "$cgroup" -depth -type d -delete' EXIT
  echo "$cgroup" > cgroup
  unshare --mount --propagation private --pid --net --uts --ipc --fork --kill-child bash -ec '
    read -r id _ < /proc/self/stat
    mount -t proc proc /proc
    mount -t tmpfs tmpfs /run
    ip link set lo up
    ip link add name switch address 02:00:00:00:00:01 up type bridge
    ip address add 192.0.2.1/24 dev switch
    echo "$id"
    cat > /dev/null
    exit'
)
exit
