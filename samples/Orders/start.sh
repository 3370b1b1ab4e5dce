#!/usr/bin/env bash
# Starts the three nodes of the service, or those that are named: start.sh 2. Ctrl+C stops them; their data stays.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")"
[ $# -gt 0 ] || set -- 1 2 3
url="${ORDERS_URL:-http://localhost:500}"   # the node's number ends it
dotnet build -c Release --verbosity quiet

trap 'kill $(jobs -p) 2>/dev/null || true; wait' EXIT
for node in "$@"; do
  Raft__NodeId="$node" Raft__DataDir="${ORDERS_DATA:-orders-data}/$node" \
    dotnet bin/Release/net11.0/orders.dll --urls "$url$node" --environment Development &
done
echo "$url$1/raft shows how the nodes are. Ctrl+C stops them."
status=0
for node in $(jobs -p); do wait "$node" || status=$?; done
exit "$status"
