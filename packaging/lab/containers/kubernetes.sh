# shellcheck shell=bash
# Starts a Kubernetes control plane on etcd, and one node with containerd, a kubelet, kube-proxy and CoreDNS.

NODE_IP=198.18.54.1
SERVICE_NETWORK=198.18.55.0/24
POD_NETWORK=198.18.57.0/24

start_kubernetes() {
    export KUBECONFIG=$HOME/kubeconfig
    isolate_kubelet
    ip address add $NODE_IP/32 dev lo
    ip route add $SERVICE_NETWORK dev lo src $NODE_IP
    start_containerd
    start_control_plane
    start_node
    create_volumes
    # All pods share one small node. Without this label, their anti-affinity does not apply to the node.
    kubectl label node lab kubernetes.io/hostname-
    sed -i 's/cpu: "1"/cpu: 200m/' example/kubernetes/cluster.yaml
}

# The kubelet requires these host-wide sysctls and reads the kernel log. It gets private files instead.
isolate_kubelet() {
    local setting file
    for setting in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \
        kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
        file=$(mktemp --tmpdir=/run)
        echo "${setting#*=}" >"$file"
        mount --bind "$file" "/proc/sys/${setting%=*}"
    done
    mount --bind /dev/null /dev/kmsg
    mount --make-rshared / # unshare has made the mounts private, so nothing propagates to the machine.
    hostname lab
}

start_containerd() {
    local plugins=/usr/lib/cni
    [[ -d $plugins ]] || plugins=/usr/libexec/cni
    mkdir cni
    cat >cni/lab.conflist <<JSON
{"cniVersion": "0.4.0", "name": "lab",
 "plugins": [{"type": "bridge", "isDefaultGateway": true, "ipam": {"type": "host-local", "subnet": "$POD_NETWORK"}}]}
JSON
    cat >containerd.toml <<TOML
version = 2
disabled_plugins = ["io.containerd.internal.v1.opt", "io.containerd.snapshotter.v1.aufs"]
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "docker.io/library/pause:latest"
restrict_oom_score_adj = true
disable_apparmor = true
cni = { bin_dir = "$plugins", conf_dir = "$HOME/cni" }
TOML
    start containerd --config containerd.toml
    await ctr version
    ctr --namespace k8s.io images import "$IMAGES"
}

start_control_plane() {
    openssl ecparam -name prime256v1 -genkey -noout -out tls.key
    openssl req -x509 -key tls.key -subj /CN=lab -addext subjectAltName=IP:127.0.0.1 -out tls.crt
    echo lab,admin,1,system:masters >tokens.csv
    kubectl config set-cluster lab --server https://127.0.0.1:6443 --certificate-authority tls.crt
    kubectl config set-credentials admin --token lab
    kubectl config set-context lab --cluster lab --user admin --namespace store
    kubectl config use-context lab

    start etcd --data-dir /dev/shm/etcd --listen-peer-urls http://127.0.0.1:2380 \
        --listen-client-urls http://127.0.0.1:2379 --advertise-client-urls http://127.0.0.1:2379
    start kube-apiserver --etcd-servers http://127.0.0.1:2379 --advertise-address $NODE_IP --token-auth-file tokens.csv \
        --tls-cert-file tls.crt --tls-private-key-file tls.key --kubelet-preferred-address-types InternalIP \
        --service-cluster-ip-range $SERVICE_NETWORK --service-account-issuer https://127.0.0.1:6443 \
        --service-account-key-file tls.key --service-account-signing-key-file tls.key
    await kubectl get --raw /readyz
    start kube-controller-manager --kubeconfig kubeconfig --secure-port 0 --leader-elect=false --flex-volume-plugin-dir plugins
    start kube-scheduler --kubeconfig kubeconfig --secure-port 0 --leader-elect=false
    kubectl create namespace store
    kubectl label namespace store pod-security.kubernetes.io/{enforce,warn}=restricted
}

start_node() {
    cat >kubelet.yaml <<YAML
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
cgroupDriver: cgroupfs
clusterDNS: [$NODE_IP]
clusterDomain: cluster.local
evictionHard: {memory.available: 1Mi}
failSwapOn: false
imageGCHighThresholdPercent: 100
makeIPTablesUtilChains: false
oomScoreAdj: $(</proc/self/oom_score_adj)
protectKernelDefaults: true
resolvConf: ""
syncFrequency: 10s
volumePluginDir: $HOME/plugins
YAML
    cat >Corefile <<COREFILE
cluster.local {
    bind $NODE_IP
    kubernetes {
        kubeconfig $KUBECONFIG lab
    }
}
. {
    bind $NODE_IP
    template ANY ANY {
        rcode NXDOMAIN
    }
}
COREFILE
    start kubelet --config kubelet.yaml --kubeconfig kubeconfig --node-ip $NODE_IP
    start coredns -conf Corefile
    printf 'nameserver %s\nsearch store.svc.cluster.local\n' $NODE_IP >resolv.conf
    await kubectl wait node/lab --for=condition=Ready --timeout=1s
    start kube-proxy --kubeconfig kubeconfig --oom-score-adj "$(</proc/self/oom_score_adj)" --masquerade-all \
        --conntrack-max-per-core 0 --conntrack-tcp-timeout-established 0 --conntrack-tcp-timeout-close-wait 0
    await kubectl get serviceaccount default
}

# The data volumes belong to root, so they depend on fsGroup. Like many NFS exports, the backup volume ignores fsGroup.
create_volumes() {
    local number
    install -d -o 10001 volumes/backup
    {
        volume backup ReadWriteMany hostPath
        for number in {1..30}; do volume "data-$number" ReadWriteOnce local; done
    } | kubectl create --filename - >/dev/null
}

volume() { # volume NAME ACCESS-MODE TYPE
    mkdir -p "volumes/$1"
    cat <<YAML
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: $1}
spec:
  accessModes: [$2]
  capacity: {storage: 50Gi}
  $3: {path: $HOME/volumes/$1}
  nodeAffinity:
    required:
      nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/os, operator: Exists}]}]
YAML
}
