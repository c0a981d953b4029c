# The steps of kubernetes.sh for the sidecars of packaging/kubernetes. Each fault has a namespace, whose pod is qm1-0.

# A daemon that cannot start tries every 10 s. A liveness probe would end its container after 90 s.
enough_starts=12
declare -A pod_id

# in_sidecar NAMESPACE COMMAND...
in_sidecar() { kubectl -n "$1" exec qm1-0 -c situationd -- "${@:2}"; }

# daemon_in NAMESPACE prints the node's id of the daemon, which is a child of the sidecar's shell.
daemon_in() { pgrep -P "$(process_of pod/qm1-0 -n "$1")" -f '^situationd run'; }

# copy_manifests FOLDER copies the sidecars as acting daemons. Their queue manager does not exist, so they leave the site alone.
copy_manifests() {
	cp -r packaging/kubernetes "$1"
	sed -i 's/name: QM1$/name: QM9/; s/observe: true /observe: false /' "$1/sidecar.yaml" "$1/kustomize/situationd.yaml"
}

pod_is_ready() { prints '^True$' field pod/qm1-0 '.status.conditions[?(@.type=="Ready")].status' -n "$1"; }

sidecars_get_faults() {
	local namespace
	copy_manifests faulty
	for namespace in damaged frozen unconfigured unwritable; do restricted_namespace $namespace; done
	with_fs_group faulty/sidecar.yaml >faulty/writable.yaml
	kubectl -n damaged apply -f faulty/writable.yaml
	kubectl -n frozen apply -f faulty/writable.yaml
	rendered -f faulty/writable.yaml -n unconfigured | jq 'select(.metadata.name != "situationd")' | kubectl apply -f -
	kubectl -n unwritable apply -k faulty/kustomize
	for namespace in damaged frozen unconfigured unwritable; do
		eventually pod_is_ready $namespace
		pod_id[$namespace]=$(field pod/qm1-0 .metadata.uid -n $namespace)
	done

	# This daemon ends with status 0, and then finds a damaged file.
	eventually in_sidecar damaged situationd healthcheck
	in_sidecar damaged sh -c 'cd /var/lib/situationd/daemon/QM9 && seq 100000 >damaged && mv damaged state.db'
	kill -TERM "$(daemon_in damaged)"

	eventually in_sidecar frozen situationd healthcheck
	in_sidecar frozen sh -c 'head -c 100M /dev/zero >/tmp/full || true'
	frozen_daemon=$(daemon_in frozen)
	kill -STOP "$frozen_daemon"
}

# has_failed_often NAMESPACE TEXT checks that the daemon's starts keep failing with that text.
has_failed_often() { [ "$(kubectl -n "$1" logs qm1-0 -c situationd | grep -c "$2")" -ge $enough_starts ]; }

# is_unharmed NAMESPACE checks that the first pod is ready, and that no container of it has ended.
is_unharmed() {
	pod_is_ready "$1"
	prints "${pod_id[$1]}" field pod/qm1-0 .metadata.uid -n "$1"
	prints '^0 0$' field pod/qm1-0 '.status.containerStatuses[*].restartCount' -n "$1"
}

sidecars_have_not_harmed_their_pods() {
	local namespace
	eventually has_failed_often damaged state.db
	eventually has_failed_often unconfigured 'no such file'
	eventually has_failed_often unwritable 'permission denied'
	eventually not kill -0 "$frozen_daemon"
	for namespace in "${!pod_id[@]}"; do is_unharmed "$namespace"; done
}

sidecars_recover() {
	local namespace
	in_sidecar damaged rm /var/lib/situationd/daemon/QM9/state.db
	kubectl -n unconfigured apply -f faulty/writable.yaml
	with_fs_group packaging/kubernetes/kustomize/sidecar.yaml >faulty/kustomize/sidecar.yaml
	kubectl -n unwritable apply -k faulty/kustomize
	for namespace in "${!pod_id[@]}"; do eventually in_sidecar "$namespace" situationd healthcheck; done
	for namespace in damaged frozen unconfigured; do is_unharmed $namespace; done
	kubectl delete namespace "${!pod_id[@]}" --wait=false
}

# add_peers_volume FILE replaces the volume situationd-config with the one in peers.yaml, as the manual says.
add_peers_volume() {
	sed -n '/- name: situationd-config/,$p' packaging/kubernetes/kustomize/peers.yaml >volume.yaml
	sed -i -e '/{name: situationd-config, configMap:/ { r volume.yaml' -e 'd; }' "$1"
}

# keeps_peers FLAG PATH FILE applies a sidecar, and then upgrades it through the image in the file.
keeps_peers() {
	local namespace=upgrade$1
	restricted_namespace "$namespace"
	kubectl -n "$namespace" apply "$1" "$2"
	sed -i 's/situationd-client:1/situationd-client:2/' "$3"
	kubectl -n "$namespace" apply "$1" "$2"
	prints situationd-client:2 field statefulset/qm1 '.spec.template.spec.containers[*].image' -n "$namespace"
	prints situationd-qm1.config field statefulset/qm1 '..secret.name' -n "$namespace"
	kubectl delete namespace "$namespace" --wait=false
}

a_sidecar_keeps_its_peers() {
	cp -r packaging/kubernetes own
	with_fs_group packaging/kubernetes/sidecar.yaml >own/sidecar.yaml
	add_peers_volume own/sidecar.yaml
	sed -i 's/# - path: peers/- path: peers/' own/kustomize/kustomization.yaml
	cp -r own upgraded
	keeps_peers -f upgraded/sidecar.yaml upgraded/sidecar.yaml
	keeps_peers -k upgraded/kustomize upgraded/kustomize/sidecar.yaml
}

a_sidecar_protects_with_its_peers() {
	stop_pod situationd-qm1
	kubectl delete deploy/situationd-qm1
	with_fs_group packaging/kubernetes/sidecar.yaml | kubectl apply -f -
	sed -i /QM1/d clients.yaml
	grep 'sidecar: qm1-0' "$repository/docs/kubernetes.md" >>clients.yaml
	typed 'init --clients'
	typed 'apply -k'
	eventually in_sidecar mq situationd healthcheck --ready
	kubectl apply -f own/sidecar.yaml
	eventually scrape situationd-qm1
	eventually in_sidecar mq situationd healthcheck --ready
	eventually typed 'protect --sync'
	eventually is_protected situationd-qm1
	eventually prints 'peer.*QM2.* 1$' scrape situationd-qm1
}
