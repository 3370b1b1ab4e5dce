#!/usr/bin/env bash
# Stops and restores the cluster of kubernetes.yaml, in kubectl's current context. docs/restore.md has all steps.
set -euo pipefail

data=/var/lib/orders/raft
usage="Usage:
  $0 begin                        restart all pods without the service
  $0 restore NEW_ID POD FILE...   restore all pods from backup files in POD, and start the service
  $0 end                          start the service without a restore
With several groups, give the first file of a backup of them all. Or write GROUP=FILE for each, and GROUP=none for one
that is to start empty.
NEW_ID is a cluster id that was never used before. It may have lowercase letters, digits and hyphens."

kubectl() { command kubectl --namespace orders "$@"; }
field() { kubectl get statefulset orders --output "jsonpath={$1}"; }
fail() { echo "$*" >&2; exit 2; }

# A rolling update would wait for pods that cannot become ready, so the template changes while there are no pods.
stop_pods() {
  kubectl scale statefulset orders --replicas 0
  kubectl wait statefulset orders --for 'jsonpath={.status.replicas}=0' --timeout 5m
}

# The template is saved in the StatefulSet itself, because a local manifest may be older than what is deployed.
load_saved() {
  template=$(field .metadata.annotations.maintenance-template)
  replicas=$(field .metadata.annotations.maintenance-replicas)
}

begin() {
  if [ -z "$template" ]; then
    template=$(field .spec.template)
    replicas=$(field .spec.replicas)
    [ "$replicas" -gt 0 ] || fail "The StatefulSet has no replicas. Scale it to its usual size, and repeat this."
    kubectl annotate statefulset orders "maintenance-template=$template" "maintenance-replicas=$replicas"
  fi
  stop_pods
  kubectl patch statefulset orders --patch-file "$(dirname "$0")/maintenance.yaml"
  kubectl scale statefulset orders --replicas "$replicas"
  kubectl rollout status statefulset orders --timeout 10m
}

restore() {
  local cluster=$1 source=$2 pods members restored=0
  shift 2
  [ "$(field '.spec.template.spec.containers[0].command[0]')" = sleep ] \
    || fail "The service may be running, so nothing was changed. Run '$0 begin' first."
  [ "$(kubectl exec "$source" -- printenv Raft__DataDir)" = $data ] \
    || fail "Nothing was changed, because $source is not a running pod with its data in $data."
  pods=$(seq -f orders-%g 0 $((replicas - 1)))
  members=$(kubectl exec "$source" -- printenv Raft__Members)

  # All pods restore into a separate folder first, so that a failure leaves the data of every pod untouched.
  for pod in $pods; do
    kubectl exec "$pod" -- sh -ec "rm -rf $data.new; mkdir -m 700 $data.new"
    # A pod that is not an initial member starts empty, and joins.
    [[ $members == *"$pod="* ]] || continue
    for file; do
      group=
      [[ ! $file =~ ^([^/=]+)=(.+) ]] || group=${BASH_REMATCH[1]} file=${BASH_REMATCH[2]}
      if [[ $group && $file == none ]]; then
        kubectl exec "$pod" -- mkdir -m 700 "$data.new/$group"
        continue
      fi
      # A backup of several groups has the further files FILE+GROUP.
      for part in "" $(kubectl exec "$source" -- sh -c "ls -d '$file'+* 2> /dev/null" | sed 's/.*+/+/'); do
        kubectl exec "$source" -- cat "$file$part" |
          kubectl exec --stdin "$pod" -- sh -ec "umask 077; cat > $data.backup$part"
      done
      kubectl exec "$pod" -- sh -ec "
        umask 077; trap 'rm $data.backup*' EXIT
        Raft__ClusterId=$cluster Raft__DataDir=$data.new akkaraft restore $data.backup ${group:+--group $group}"
    done
    missing=$(kubectl exec "$pod" -- sh -ec "for file in $data/*/journal.db; do
      group=\$(basename \$(dirname \"\$file\"))
      [ ! -e \"\$file\" ] || [ -d \"$data.new/\$group\" ] || echo \"\$group\"; done")
    [ -z "$missing" ] || fail "Nothing was changed, because these groups would start empty: ${missing//$'\n'/, }.
Add GROUP=FILE for each, or GROUP=none if you want that."
    restored=$((restored + 1))
  done
  [ $restored -ge 3 ] || fail "Nothing was changed, because only $restored of the pods are in Raft__Members."

  for pod in $pods; do
    kubectl exec "$pod" -- sh -ec "
      [ ! -e $data ] || mv -v -T $data $data.before-$(date -u +%Y%m%dT%H%M%SZ)
      mv $data.new $data; sync $(dirname $data)"
  done
  end "$cluster"
  echo "The cluster $cluster is running. Set Raft__ClusterId to $cluster in your manifest before you apply it again."
}

end() {
  stop_pods
  kubectl patch statefulset orders --type json \
    --patch "[{\"op\": \"replace\", \"path\": \"/spec/template\", \"value\": $template}]"
  [ $# = 0 ] || kubectl set env statefulset orders "Raft__ClusterId=$1"
  kubectl patch statefulset orders --type merge --patch "{\"spec\": {\"replicas\": $replicas},
    \"metadata\": {\"annotations\": {\"maintenance-template\": null, \"maintenance-replicas\": null}}}"
  kubectl rollout status statefulset orders --timeout 30m
}

[[ $* =~ ^(begin|end)$ || ($# -ge 4 && $1 == restore && $2 =~ ^[a-z0-9][a-z0-9-]*$) ]] || fail "$usage"
load_saved
[[ $1 != restore || ${template:-$(field .spec.template)} != *'"Raft__ClusterId","value":"'$2\"* ]] \
  || fail "Nothing was changed, because the cluster already has the id $2. If it has been restored, a second restore
would lose the writes since the first: '$0 end' starts pods that are in maintenance. Otherwise choose an unused id."
[[ $1 == begin || -n $template ]] || fail "The pods are not in maintenance, so nothing was changed. $usage"
"$@"
