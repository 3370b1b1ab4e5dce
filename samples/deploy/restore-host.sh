#!/usr/bin/env bash
# Makes this host, which runs orders.service, a node of a restored cluster. docs/restore.md has all steps.
set -euo pipefail

settings=/opt/orders/appsettings.Production.json
data=/var/lib/orders/raft

fail() { echo "$*" >&2; exit 2; }

[[ $# -ge 2 && $1 =~ ^[a-z0-9][a-z0-9-]*$ ]] || fail "Usage, as root:
  $0 NEW_ID FILE...   on an initial member; with several groups, write GROUP=FILE for each,
                      or GROUP=none for one that is to start empty
  $0 NEW_ID --join    on any other node
NEW_ID is a cluster id that was never used before. It may have lowercase letters, digits and hyphens."
cluster=$1
shift

ids=$(grep --only-matching --perl-regexp '"ClusterId" *: *"\K[^"]+' $settings | sort --unique) \
  && grep --quiet "\"DataDir\": *\"$data\"" $settings \
  || fail "Nothing was changed, because $settings must have a ClusterId, and the DataDir $data."
! grep --quiet --line-regexp "$cluster" <<< "$ids" \
  || fail "Nothing was changed, because this host already has the cluster id $cluster. If the host has been restored,
just start the service: a second restore would lose the writes since the first. Otherwise choose an unused id."
# The settings may also name other clusters, of which this service is a client.
old=${OLD_ID:-$ids}
[ "$(grep --count --line-regexp --fixed-strings "$old" <<< "$ids")" = 1 ] \
  || fail "Nothing was changed, because $settings has the cluster ids ${ids//$'\n'/, }.
Name the one to replace: sudo OLD_ID=NAME $0 $cluster $*"
[[ $(systemctl show orders --property ActiveState --value) =~ ^(inactive|failed)$ ]] \
  || fail "The service is running, so nothing was changed. Stop it on all hosts first."
[[ $1 != --join || $(< $settings) != *\"$(hostname --short)=* ]] \
  || fail "This host is an initial member, so it needs the backup file in place of --join. Nothing was changed."

# Restoring into a separate folder leaves the node's data untouched if a file or the id is refused.
rm --recursive --force $data.new
install --directory --owner orders --group orders --mode 700 "$(dirname $data)" $data.new
if [ "$1" != --join ]; then
  for file; do
    group=
    [[ ! $file =~ ^([^/=]+)=(.+) ]] || group=${BASH_REMATCH[1]} file=${BASH_REMATCH[2]}
    if [[ $group && $file == none ]]; then
      install --directory --owner orders --group orders --mode 700 "$data.new/$group"
      continue
    fi
    # realpath must not look at the file, because a share may deny root access to it.
    sudo --user orders env --chdir "$(dirname $settings)" Raft__ClusterId="$cluster" Raft__DataDir=$data.new \
      akkaraft restore "$(realpath --canonicalize-missing --no-symlinks "$file")" ${group:+--group "$group"}
  done
  for file in "$data"/*/journal.db; do
    group=$(basename "$(dirname "$file")")
    [[ ! -e $file || -d $data.new/$group ]] || fail "Nothing was changed, because the group $group would start empty.
Add $group=FILE, or $group=none if you want that."
  done
fi

[ ! -e $data ] || mv --verbose --no-target-directory $data "$data.before-$(date --utc +%Y%m%dT%H%M%SZ)"
mv $data.new $data
sed --in-place "s/\"ClusterId\" *: *\"${old//./\\.}\"/\"ClusterId\": \"$cluster\"/" $settings
sync $settings "$(dirname $settings)" "$(dirname $data)"
systemctl start orders
echo "This node has started with the cluster id $cluster. The cluster serves once a majority has been restored."
