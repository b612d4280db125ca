# shellcheck shell=bash
# Starts a Kubernetes cluster of one machine.
# Sourced by ../try-kubernetes.

readonly POD_RANGE=10.244.0.0/24 SERVICE_RANGE=10.96.0.0/16 DNS_ADDRESS=10.96.0.10 VOLUMES=30

# Runs a command in the background, with its output in the log named $1.
daemon() {
  "${@:2}" >"$LOGS/$1.log" 2>&1 </dev/null &
}

admin() {
  kubectl --kubeconfig "$RUN/admin.conf" "$@"
}

create_credentials() {
  local name
  kubeadm init phase certs all --cert-dir "$RUN/pki" --apiserver-advertise-address "$MACHINE" \
    --service-cidr "$SERVICE_RANGE" --kubernetes-version 1.34.0
  for name in super-admin controller-manager scheduler kubelet; do
    kubeadm init phase kubeconfig "$name" --cert-dir "$RUN/pki" --kubeconfig-dir "$RUN" \
      --apiserver-advertise-address "$MACHINE" --kubernetes-version 1.34.0
  done
  mv -- "$RUN/super-admin.conf" "$RUN/admin.conf"
}

start_control_plane() {
  local pki=$RUN/pki
  daemon etcd etcd --data-dir /run/etcd
  daemon apiserver kube-apiserver --etcd-servers http://127.0.0.1:2379 --advertise-address "$MACHINE" \
    --service-cluster-ip-range "$SERVICE_RANGE" --authorization-mode Node,RBAC \
    --client-ca-file "$pki/ca.crt" --tls-cert-file "$pki/apiserver.crt" --tls-private-key-file "$pki/apiserver.key" \
    --kubelet-client-certificate "$pki/apiserver-kubelet-client.crt" \
    --kubelet-client-key "$pki/apiserver-kubelet-client.key" --kubelet-preferred-address-types InternalIP \
    --service-account-issuer https://kubernetes.default.svc --service-account-key-file "$pki/sa.pub" \
    --service-account-signing-key-file "$pki/sa.key"
  await 90 'the API server' admin get --raw /readyz
  admin create clusterrolebinding kubelet-api --clusterrole system:kubelet-api-admin \
    --user kube-apiserver-kubelet-client
  daemon controller-manager kube-controller-manager --kubeconfig "$RUN/controller-manager.conf" \
    --leader-elect=false --use-service-account-credentials --root-ca-file "$pki/ca.crt" \
    --service-account-private-key-file "$pki/sa.key" --flex-volume-plugin-dir "$RUN/plugins"
  daemon scheduler kube-scheduler --kubeconfig "$RUN/scheduler.conf" --leader-elect=false
}

start_containerd() {
  mkdir -- "$RUN/cni"
  cat >"$RUN/cni/bridge.conflist" <<END
{"cniVersion": "1.0.0", "name": "pods", "plugins": [{
  "type": "bridge", "bridge": "pods", "isDefaultGateway": true, "hairpinMode": true,
  "ipam": {"type": "host-local", "subnet": "$POD_RANGE"}}]}
END
  cat >"$RUN/containerd.toml" <<END
version = 2
root = "$RUN/containerd"
disabled_plugins = ["io.containerd.internal.v1.opt"]
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "localhost/pause:1"
  # No pod is to be safer from the out-of-memory killer than the host's processes.
  restrict_oom_score_adj = true
  # A profile would stay in the host's kernel.
  disable_apparmor = true
  cni = {bin_dir = "$CACHE/usr/lib/cni", conf_dir = "$RUN/cni"}
END
  daemon containerd containerd --config "$RUN/containerd.toml"
  await 60 containerd ctr version
}

start_kubelet() {
  mkdir -p -- "$RUN/kubelet/seccomp"
  cp -- "$HERE/seccomp.json" "$RUN/kubelet/seccomp/floe.json"
  # The default profile of this containerd allows io_uring. From 2.0 on it does not.
  sed 's/"io_uring_enter", .*/"getpid"/' "$HERE/seccomp.json" >"$RUN/kubelet/seccomp/no-io-uring.json"
  cat >"$RUN/kubelet.yaml" <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: {x509: {clientCAFile: "$RUN/pki/ca.crt"}}
clusterDNS: [$DNS_ADDRESS]
clusterDomain: cluster.local
resolvConf: ""
protectKernelDefaults: true
oomScoreAdj: $(</proc/self/oom_score_adj)
failSwapOn: false
makeIPTablesUtilChains: false
volumePluginDir: "$RUN/plugins"
# The disk is the host's, and a collected image could not be pulled again.
imageGCHighThresholdPercent: 100
evictionHard: {nodefs.available: 1Gi}
END
  daemon kubelet kubelet --config "$RUN/kubelet.yaml" --kubeconfig "$RUN/kubelet.conf" --node-ip "$MACHINE" \
    --root-dir "$RUN/kubelet" --cert-dir "$RUN/kubelet/pki"
  await 90 'the kubelet' admin wait --for condition=Ready node/machine
  daemon proxy kube-proxy --kubeconfig "$RUN/admin.conf" --proxy-mode nftables --cluster-cidr "$POD_RANGE" \
    --conntrack-max-per-core 0 --oom-score-adj "$(</proc/self/oom_score_adj)"
}

# Each volume looks like a new ext4 file system: it belongs to root, and has lost+found.
create_volumes() {
  local index
  for ((index = 0; index < VOLUMES; index++)); do
    install -d -m 755 "$RUN/volumes/$index"
    install -d -m 700 "$RUN/volumes/$index/lost+found"
    cat <<END
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: volume-$index}
spec:
  capacity: {storage: 100Gi}
  accessModes: [ReadWriteOnce]
  storageClassName: local
  local: {path: "$RUN/volumes/$index"}
  nodeAffinity:
    required:
      nodeSelectorTerms:
        - matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [machine]}]
END
  done | admin apply -f -
}

start_cluster() {
  say 'starting Kubernetes'
  {
    create_credentials
    start_containerd
    load_images
    start_control_plane
    start_kubelet
    admin apply -f "$HERE/kubernetes/cluster.yaml"
    create_volumes
    admin --namespace kube-system rollout status deployment/coredns --timeout 90s
  } >"$LOGS/start.log"
  # The steps run as a user who may administer one namespace.
  cp -- "$RUN/admin.conf" "$KUBECONFIG"
  kubectl config set-credentials owner --token "$(admin --namespace floe create token owner --duration 4h)" >/dev/null
  kubectl config set-context --current --user owner --namespace floe >/dev/null
}
