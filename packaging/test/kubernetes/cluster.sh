# A Kubernetes cluster of one node, with its files in the folder node. The caller has its own namespaces, so the fixed
# ports and addresses are free.

node=$PWD/node
node_address=10.95.0.1
service_range=10.96.0.0/24
pod_range=10.97.0.0/24
volume_count=12

# spawn PROGRAM ARG... starts a part of the cluster.
spawn() { "$@" >"$node/logs/$1" 2>&1 & }

start_network() {
	ip link set lo up
	ip link add node0 type veth peer name node1
	ip address add $node_address/24 dev node0
	ip link set node0 up
	ip link set node1 up
	ip route add $service_range dev node0
}

start_control_plane() {
	local token
	mkdir -p "$node"/{logs,var-log/pods}
	mount -t tmpfs -o mode=755 tmpfs /run
	start_network
	token=$(openssl rand -hex 16)
	echo "$token,admin,1,system:masters" >"$node/tokens.csv"
	openssl genrsa -out "$node/accounts.key" 2048 2>/dev/null
	spawn etcd --data-dir /run/etcd
	# Without its cache, the API server also works with the packaged etcd 3.4.
	spawn kube-apiserver --etcd-servers http://127.0.0.1:2379 --watch-cache=false \
		--bind-address 127.0.0.1 --advertise-address $node_address --service-cluster-ip-range $service_range \
		--cert-dir "$node" --token-auth-file "$node/tokens.csv" --authorization-mode RBAC --service-account-issuer test \
		--service-account-key-file "$node/accounts.key" --service-account-signing-key-file "$node/accounts.key"
	eventually test -s "$node/apiserver.crt"

	export KUBECONFIG=$node/kubeconfig KUBECACHEDIR=$node/kubecache
	kubectl config set-cluster test --server https://127.0.0.1:6443 --certificate-authority "$node/apiserver.crt"
	kubectl config set-credentials test --token "$token"
	kubectl config set-context test --cluster test --user test
	kubectl config use-context test
	eventually kubectl get --raw /readyz
	spawn kube-controller-manager --kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0 \
		--service-account-private-key-file "$node/accounts.key" --root-ca-file "$node/apiserver.crt" \
		--flex-volume-plugin-dir /run/volume-plugins --pvclaimbinder-sync-period 2s
}

# cover FILE replaces the file with the standard input, for this test's processes only.
cover() {
	local copy
	copy=$(mktemp -p /run)
	cat >"$copy"
	mount --bind "$copy" "$1"
}

# mount_cgroups shows the node only its own cgroups.
mount_cgroups() {
	local controllers folder
	mount -t sysfs sysfs /sys
	mount -t tmpfs tmpfs /sys/fs/cgroup
	for controllers in $(cut -d: -f2 /proc/self/cgroup); do
		folder=/sys/fs/cgroup/${controllers#name=}
		mkdir "$folder"
		mount -t cgroup -o "${controllers/name=/none,name=}" cgroup "$folder"
	done
}

# isolate_node keeps the kubelet and containerd from changing this machine.
isolate_node() {
	local setting
	hostname node
	mount -t tmpfs -o mode=755 tmpfs /var/lib
	mount --bind "$node/var-log" /var/log
	mount_cgroups
	# No namespace covers these settings, and the kubelet writes them.
	for setting in /proc/sys/{vm/{overcommit_memory,panic_on_oom},kernel/{panic,panic_on_oops,keys/root_max{keys,bytes}}}; do
		cover "$setting" <"$setting"
	done
	printf '127.0.0.1 localhost\n%s node\n' $node_address | cover /etc/hosts
	printf 'nameserver %s\nsearch cluster.local\n' $node_address | cover /etc/resolv.conf
	mount --make-rshared /
	echo 1 >/proc/sys/net/ipv4/ip_forward
}

# container_defaults prints the settings that every container starts from. The stand-in for IBM's library reaches a
# queue manager through its socket. Adding that folder here leaves the manifests as they are shipped.
container_defaults() {
	ctr oci spec | jq --arg sockets "$SITUATIOND_DATA/qmgrs" '
		del(.process.rlimits, .linux.cgroupsPath)
		| del(.mounts[] | select(.destination == "/run"))
		| .process.env += ["MQSTANDIN_QMGRS=/qmgrs", "SITUATIOND_PRINCIPAL=sitd"]
		| .mounts += [{destination: "/qmgrs", type: "bind", source: $sockets, options: ["rbind"]}]'
}

start_containerd() {
	mkdir -p "$node/cni" "$SITUATIOND_DATA/qmgrs"
	cat >"$node/cni/pods.conflist" <<-END
		{"cniVersion": "1.0.0", "name": "pods", "plugins": [{
		  "type": "ptp",
		  "ipam": {"type": "host-local", "subnet": "$pod_range", "routes": [{"dst": "$node_address/32"}, {"dst": "$service_range"}]}
		}]}
	END
	container_defaults >"$node/container.json"
	cat >"$node/containerd.toml" <<-END
		version = 2
		root = "$node/containerd"
		disabled_plugins = ["io.containerd.internal.v1.opt"]
		[plugins."io.containerd.grpc.v1.cri"]
		sandbox_image = "$pause_image"
		restrict_oom_score_adj = true
		cni = {bin_dir = "/usr/lib/cni", conf_dir = "$node/cni"}
		containerd.runtimes.runc = {runtime_type = "io.containerd.runc.v2", base_runtime_spec = "$node/container.json"}
	END
	spawn containerd --config "$node/containerd.toml"
	eventually ctr version
}

# start_kubelet shortens two periods of a minute: changed files reach the pods sooner, and so does an eviction.
start_kubelet() {
	cat >"$node/kubelet.yaml" <<-END
		apiVersion: kubelet.config.k8s.io/v1beta1
		kind: KubeletConfiguration
		syncFrequency: 5s
		volumeStatsAggPeriod: 10s
		containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
		cgroupDriver: cgroupfs
		failCgroupV1: false
		failSwapOn: false
		oomScoreAdj: 0
		clusterDNS: [$node_address]
		clusterDomain: cluster.local
		resolvConf: ""
		makeIPTablesUtilChains: false
		authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
		authorization: {mode: AlwaysAllow}
		imageGCHighThresholdPercent: 100
		evictionHard: {memory.available: 100Mi}
		volumePluginDir: /run/volume-plugins
	END
	spawn kubelet --kubeconfig "$KUBECONFIG" --config "$node/kubelet.yaml" --root-dir "$node/kubelet" --node-ip $node_address
}

start_dns() {
	cat >"$node/Corefile" <<-END
		.:53 {
		  kubernetes cluster.local {
		    kubeconfig $KUBECONFIG
		  }
		}
	END
	spawn coredns -conf "$node/Corefile"
	dns_pid=$!
}

# storage_objects prints the default storage class and its volumes. As on most storage, only root can write to a new volume.
storage_objects() {
	local n
	cat <<-END
		apiVersion: storage.k8s.io/v1
		kind: StorageClass
		metadata: {name: local, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}
		provisioner: kubernetes.io/no-provisioner
	END
	for n in $(seq $volume_count); do
		install -d -m 755 "$node/volumes/volume-$n"
		cat <<-END
			---
			apiVersion: v1
			kind: PersistentVolume
			metadata: {name: volume-$n}
			spec:
			  storageClassName: local
			  capacity: {storage: 10Gi}
			  accessModes: [ReadWriteOnce]
			  local: {path: $node/volumes/volume-$n}
			  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: Exists}]}]}}
		END
	done
}

# volume_of CLAIM [FLAG...] prints the node's folder for a claim.
volume_of() { echo "$node/volumes/$(field "pvc/$1" .spec.volumeName "${@:2}")"; }

start_node() {
	isolate_node
	start_containerd
	start_kubelet
	spawn kube-scheduler --kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0
	spawn kube-proxy --kubeconfig "$KUBECONFIG" --proxy-mode nftables --conntrack-max-per-core 0 --oom-score-adj 0
	start_dns
	storage_objects | kubectl create -f - >/dev/null
	eventually kubectl wait --for condition=Ready node/node
}

# save_pod_logs links the containers' logs into the folder logs, because the kubelet deletes them with their pod.
save_pod_logs() {
	local file name
	for file in "$node"/var-log/pods/*/*/*.log; do
		name=${file#"$node/var-log/pods/"}
		ln "$file" "logs/${name//\//.}" 2>/dev/null || true # it is linked already, or gone
	done
}

# describe_cluster prints the evidence after a failure.
describe_cluster() {
	save_pod_logs
	tail -n 5 "$node"/logs/* logs/* | cut -c 1-300 || true
	kubectl get events --all-namespaces --field-selector type=Warning || true
	kubectl get pods --all-namespaces || true
}
