#!/usr/bin/env bash
# guest.sh NAME ADDRESS ROOT [SOURCE:TARGET[:ro]]... -- COMMAND...
# Runs a host or a container in the sandbox, with COMMAND as its first process. What it writes outside its volumes goes
# to guests/NAME/changes, on top of the folder ROOT.
set -euo pipefail
name=$1 address=$2 lower=$3
own=guests/$name

if [ $$ != 1 ]; then
  mkdir --parents "$own"/{changes,work,root}
  if [ ! -e "/run/netns/$name" ]; then
    ip netns add "$name"
    ip link add name "$name" master switch up type veth peer name eth0 netns "$name"
    printf '%s\n' 'link set lo up' 'link set eth0 up' "address add $address/24 dev eth0" | ip -netns "$name" -batch -
  fi
  cgroup=$(< cgroup)/$name-$$
  mkdir "$cgroup"
  exec nsenter --net="/run/netns/$name" unshare --mount --pid --uts --ipc --fork --kill-child \
    sh -ec 'echo 0 > "$0/cgroup.procs"; exec unshare --cgroup "$@"' "$cgroup" "$0" "$@"
fi

shift 3
read -r id _ < /proc/self/stat
echo "$id" > "$own/pid"
hostname "$name"
root=$own/root
mount -t overlay overlay -o "lowerdir=$lower,upperdir=$own/changes,workdir=$own/work" "$root"
cp hosts "$root/etc/hosts"
echo "$name" > "$root/etc/hostname"

# The kernel's settings are read-only, and there are no devices of the machine.
mount -t proc proc "$root/proc"
mount --bind -o ro "$root/proc/sys" "$root/proc/sys"
mount -t sysfs -o ro sysfs "$root/sys"
mount -t cgroup2 cgroup2 "$root/sys/fs/cgroup"
for folder in dev run; do mount -t tmpfs -o mode=755 tmpfs "$root/$folder"; done
cp --archive /dev/{null,zero,full,random,urandom,tty,fd,stdin,stdout,stderr} "$root/dev"

while [ "$1" != -- ]; do
  IFS=: read -r source target mode <<< "$1"
  mkdir --parents "$root$target"
  mount --bind -o "${mode:-rw}" "$source" "$root$target"
  shift
done
shift

cd "$root"
pivot_root . .
umount --lazy .
cd /
# As on a real host, later mounts reach services that have their own mount namespace.
mount --make-rshared /
echo "guest started"
exec setpriv --bounding-set -sys_module,-sys_time,-sys_rawio,-syslog "$@"
