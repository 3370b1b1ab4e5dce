#!/usr/bin/env bash
# The first process of a host. systemd gets only the journal, empty targets and the backup share, so that no unit of
# the distribution touches the kernel, which the host shares with the machine.
set -euo pipefail
[ $$ = 1 ]

mkdir /run/units
cd /run/units
cp /lib/systemd/system/systemd-journald.{service,socket} .
printf '[Journal]\nReadKMsg=no\nAudit=\n' > /etc/systemd/journald.conf
for target in sysinit basic network-online multi-user; do
  printf '[Unit]\nWants=systemd-journald.service\n' > $target.target
done

# The share takes a while to mount, as remote storage does, and only the unit under test asks for it.
printf '[Unit]\nDefaultDependencies=no\n[Service]\nType=oneshot\nExecStart=sleep 2\n' > file-server.service
cat > var-backups-orders.mount <<UNIT
[Unit]
Wants=file-server.service
After=file-server.service
[Mount]
What=/mnt/share
Where=/var/backups/orders
Options=bind
UNIT

exec env container=other SYSTEMD_UNIT_PATH=/etc/systemd/system:/run/units /lib/systemd/systemd --unit multi-user.target
