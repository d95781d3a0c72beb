#!/usr/bin/env bash
# Starts a control plane and one node, and then runs a command. Only run.sh may start this script: it
# changes the network and the mounts of the namespaces that it runs in.
# usage: node.sh COMMAND...
set -euo pipefail
(($$ == 1)) || { echo 'kube: start this script with run.sh' >&2 && exit 1; }

work=$TRIAL_DIR node_ip=10.88.0.1 pods=10.88.0.0/24 services=10.96.0.0/24
mkdir -p "$work"/{logs,cni,bin}
ln -s "$KUBERNETES_BIN"/{kube*,etcd,coredns} "$work/bin"
export PATH=$work/bin:$PATH KUBECONFIG=$work/kubeconfig KUBECACHEDIR=$work/cache
export CONTAINERD_ADDRESS=$work/containerd.sock CONTAINERD_NAMESPACE=k8s.io
export HELM_CACHE_HOME=$work/helm HELM_CONFIG_HOME=$work/helm HELM_DATA_HOME=$work/helm
export PYTHONDONTWRITEBYTECODE=1
unset {http,https,all}_proxy {HTTP,HTTPS,ALL}_PROXY

start() { "$@" >"$work/logs/$1.log" 2>&1 & }

# Repeats a command until it succeeds, for three minutes at most.
wait_for() {
    local until=$((SECONDS + 180))
    until "$@" >"$work/logs/waiting.log" 2>&1; do
        ((SECONDS < until)) || { tail -n 5 "$work"/logs/*.log && echo "kube: in vain: $*" && exit 1; } >&2
        sleep 1
    done
}

isolate() {
    ip link set lo up
    # A bridge without a fixed hardware address changes it as pods come and go.
    ip link add br0 address 02:00:00:00:74:00 type bridge
    ip address add "$node_ip/24" dev br0
    ip link set br0 up
    ip route add "$services" dev br0

    mount --make-rshared /
    local folder setting
    for folder in /run /var/log /var/lib; do mount -t tmpfs tmpfs "$folder"; done
    # The kubelet wants these settings for the whole machine. It gets private copies.
    for setting in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \
        kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
        echo "${setting#*=}" >"/run/${setting//\//_}"
        mount --bind "/run/${setting//\//_}" "/proc/sys/${setting%=*}"
    done
}

control_plane() {
    local token
    token=$(openssl rand -hex 16)
    echo "$token,admin,1,system:masters" >"$work/tokens.csv"
    openssl genrsa -out "$work/accounts.key" 2048 2>/dev/null
    install -m 600 /dev/stdin "$KUBECONFIG" <<YAML
apiVersion: v1
kind: Config
current-context: trial
contexts: [{name: trial, context: {cluster: trial, user: admin}}]
users: [{name: admin, user: {token: "$token"}}]
clusters:
  - name: trial
    cluster:
      server: https://127.0.0.1:6443
      tls-server-name: kubernetes
      certificate-authority: $work/certificates/apiserver.crt
YAML
    start etcd --data-dir /run/etcd --listen-peer-urls http://127.0.0.1:2380 \
        --listen-client-urls http://127.0.0.1:2379 --advertise-client-urls http://127.0.0.1:2379
    # This etcd is too old for the watch cache.
    start kube-apiserver --watch-cache=false --etcd-servers=http://127.0.0.1:2379 \
        --bind-address=127.0.0.1 --advertise-address="$node_ip" --cert-dir="$work/certificates" \
        --token-auth-file="$work/tokens.csv" --authorization-mode=RBAC \
        --service-account-key-file="$work/accounts.key" --service-account-issuer=https://localhost \
        --service-account-signing-key-file="$work/accounts.key" --service-cluster-ip-range="$services" \
        --endpoint-reconciler-type=none --kubelet-preferred-address-types=InternalIP
    wait_for kubectl get --raw /readyz
    start kube-controller-manager --kubeconfig="$KUBECONFIG" --leader-elect=false --secure-port=0 \
        --service-account-private-key-file="$work/accounts.key" \
        --root-ca-file="$work/certificates/apiserver.crt" --flex-volume-plugin-dir="$work/flex"
    start kube-scheduler --kubeconfig="$KUBECONFIG" --leader-elect=false --secure-port=0
    cat >"$work/Corefile" <<CONF
cluster.local:53 {
    bind $node_ip
    kubernetes cluster.local {
        kubeconfig $KUBECONFIG trial
        ttl 1
    }
}
CONF
    start coredns -conf "$work/Corefile"
}

node() {
    cat >"$work/cni/bridge.conflist" <<JSON
{"cniVersion": "1.0.0", "name": "trial", "plugins": [{"type": "bridge", "bridge": "br0", "ipMasq": false,
  "ipam": {"type": "host-local", "subnet": "$pods", "gateway": "$node_ip"}}]}
JSON
    cat >"$work/containerd.toml" <<TOML
version = 2
root = "$work/containerd"
grpc.address = "$CONTAINERD_ADDRESS"
disabled_plugins = ["io.containerd.internal.v1.opt"]
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "localhost/pause:1"
restrict_oom_score_adj = true
disable_apparmor = true
cni = { bin_dir = "$CNI_PATH", conf_dir = "$work/cni" }
TOML
    cat >"$work/kubelet.yaml" <<YAML
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
address: $node_ip
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
containerRuntimeEndpoint: unix://$CONTAINERD_ADDRESS
cgroupDriver: cgroupfs
cgroupsPerQOS: false
enforceNodeAllocatable: []
failSwapOn: false
makeIPTablesUtilChains: false
oomScoreAdj: 0
protectKernelDefaults: true
evictionHard: {memory.available: 100Mi}
imageGCHighThresholdPercent: 100
resolvConf: ""
clusterDomain: cluster.local
clusterDNS: [$node_ip]
podLogsDir: $work/pod-logs
volumePluginDir: $work/flex
YAML
    start containerd --config "$work/containerd.toml"
    wait_for ctr version
    start kubelet --config "$work/kubelet.yaml" --kubeconfig "$KUBECONFIG" --root-dir "$work/kubelet" \
        --cert-dir "$work/kubelet-certificates" --hostname-override trial --node-ip "$node_ip"
    start kube-proxy --kubeconfig "$KUBECONFIG" --hostname-override trial --proxy-mode iptables \
        --cluster-cidr "$pods" --oom-score-adj 0 --conntrack-max-per-core 0 \
        --conntrack-tcp-timeout-established 0 --conntrack-tcp-timeout-close-wait 0
    wait_for kubectl wait --for=condition=Ready node/trial
}

isolate
control_plane
node
echo "kube: Kubernetes is ready after $SECONDS seconds" >&2
# Not exec: this shell reaps the processes that containerd leaves to it.
"$@"
