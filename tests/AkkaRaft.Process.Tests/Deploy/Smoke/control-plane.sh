#!/usr/bin/env bash
# control-plane.sh FOLDER: starts the Kubernetes programs of that folder in the sandbox, and writes bin/kubectl.
set -euo pipefail
programs=$1

# Without a kubelet the API server cannot serve "kubectl exec", so that verb enters the pod's guest directly.
cat > bin/kubectl <<SCRIPT
#!/usr/bin/env bash
[[ " \$* " == *" exec "* ]] || exec '$programs/kubectl' --kubeconfig '$PWD/kubeconfig' "\$@"
[[ " \$* " == *" --namespace orders "* ]] || { echo 'The pod is not in this namespace.' >&2; exit 1; }
[[ " \$* " == *" --stdin "* ]] || exec < /dev/null
while [ "\$2" != -- ]; do shift; done
exec bash "$PWD/guests/\$1/enter" "\${@:3}"
SCRIPT
chmod +x bin/kubectl

openssl genrsa -out accounts.key 2048
echo test-token,admin,1,system:masters > tokens.csv
"$programs/etcd" --data-dir /run/etcd &> etcd.log &
"$programs/kube-apiserver" --etcd-servers http://127.0.0.1:2379 --bind-address 127.0.0.1 --cert-dir api \
  --advertise-address 192.0.2.1 --endpoint-reconciler-type none --service-cluster-ip-range 198.51.100.0/24 \
  --token-auth-file tokens.csv --authorization-mode RBAC --service-account-issuer test \
  --service-account-key-file accounts.key --service-account-signing-key-file accounts.key &> api.log &

kubectl config set-cluster test --server https://127.0.0.1:6443 --certificate-authority api/apiserver.crt
kubectl config set-credentials test --token test-token
kubectl config set-context test --cluster test --user test
kubectl config use-context test
until kubectl get --raw /readyz; do
  kill -0 $!
  sleep 1
done
"$programs/kube-controller-manager" --kubeconfig kubeconfig --leader-elect=false --secure-port 0 \
  --controllers statefulset,serviceaccount &> controllers.log &
