#!/usr/bin/env bash
# Makes this host, which runs orders.service, a node of a restored cluster. docs/restore.md has all steps.
set -euo pipefail

settings=/opt/orders/appsettings.Production.json
data=/var/lib/orders/raft

fail() { echo "$*" >&2; exit 2; }

[[ $# -ge 2 && $1 =~ ^[a-z0-9][a-z0-9-]*$ ]] || fail "Usage, as root:
  $0 NEW_ID FILE...   on an initial member; with several groups, write GROUP=FILE for each
  $0 NEW_ID --join    on any other node
NEW_ID is a cluster id that was never used before. It may have lowercase letters, digits and hyphens."
cluster=$1
shift

[[ $(systemctl show orders --property ActiveState --value) =~ ^(inactive|failed)$ ]] \
  || fail "The service is running, so nothing was changed. Stop it on all hosts first."
grep --quiet '"ClusterId"' $settings && grep --quiet "\"DataDir\": *\"$data\"" $settings \
  || fail "Nothing was changed, because $settings must have a ClusterId, and the DataDir $data."
[[ $1 != --join || $(< $settings) != *\"$(hostname --short)=* ]] \
  || fail "This host is an initial member, so it needs the backup file in place of --join. Nothing was changed."

# Restoring into a separate folder leaves the node's data untouched if a file or the id is refused.
rm --recursive --force $data.new
install --directory --owner orders --group orders --mode 700 "$(dirname $data)" $data.new
if [ "$1" != --join ]; then
  for file; do
    group=
    [[ ! $file =~ ^([^/=]+)=(.+) ]] || group=${BASH_REMATCH[1]} file=${BASH_REMATCH[2]}
    # realpath must not look at the file, because a share may deny root access to it.
    sudo --user orders env --chdir "$(dirname $settings)" Raft__ClusterId="$cluster" Raft__DataDir=$data.new \
      akkaraft restore "$(realpath --canonicalize-missing --no-symlinks "$file")" ${group:+--group "$group"}
  done
fi

[ ! -e $data ] || mv --verbose --no-target-directory $data "$data.before-$(date --utc +%Y%m%dT%H%M%SZ)"
mv $data.new $data
sed --in-place "s/\"ClusterId\" *: *\"[^\"]*\"/\"ClusterId\": \"$cluster\"/" $settings
sync $settings "$(dirname $settings)" "$(dirname $data)"
systemctl start orders
echo "This node has started with the cluster id $cluster. The cluster serves once a majority has been restored."
