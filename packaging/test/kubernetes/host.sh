# The part of kubernetes.sh that runs outside the cluster's namespaces. It needs ../lib.sh.

control_plane_programs=(kube-apiserver kube-controller-manager kubectl etcd jq ip openssl)
node_programs=(kubelet kube-scheduler kube-proxy coredns containerd ctr runc /usr/lib/cni/ptp nft
	buildah debootstrap cc curl python3 pgrep prometheus)
exit_skipped=200

# skip REASON
skip() {
	echo "SKIPPED: $1"
	exit $exit_skipped
}

# missing PROGRAM... prints a reason if one of the programs is not installed.
missing() {
	local program
	for program; do
		if ! command -v "$program" >/dev/null; then
			echo "$program is not on PATH; soak_pods in .ci/soak lists the packages"
			return
		fi
	done
}

# cgroup_folders prints the node's cgroup in each hierarchy. It is below that of this shell, whose limits therefore apply.
cgroup_folders() {
	awk -F: -v node="situationd-node-$$" '$2 != "" {
		sub("name=", "", $2)
		print "/sys/fs/cgroup/" $2 $3 "/" node
	}' /proc/self/cgroup
}

# kubelet_obstacle prints the reason why no kubelet can run here, or nothing.
kubelet_obstacle() {
	if [ "$(id -u)" != 0 ]; then
		echo "a kubelet needs root"
	elif [ "$(uname -m)" != x86_64 ]; then
		echo "the image of step 1 runs only on x86-64"
	elif [ -e /sys/fs/cgroup/cgroup.controllers ]; then
		echo "this machine has cgroup v2, and the node has only been tried with v1"
	elif [ ! -w /sys/fs/cgroup/memory ]; then
		echo "cannot create cgroups in /sys/fs/cgroup/memory"
	else
		missing "${node_programs[@]}"
	fi
}

# join_cgroups moves the calling subshell into the node's cgroups.
join_cgroups() {
	local folder
	for folder in $(cgroup_folders); do
		mkdir "$folder"
		if [ -e "$folder/cpuset.cpus" ]; then
			cp "$folder"/../cpuset.{cpus,mems} "$folder"
		fi
		echo $BASHPID >"$folder/cgroup.procs"
	done
}

# remove_cgroups waits until the kernel has released the node's processes.
remove_cgroups() {
	local folder end=$((SECONDS + 30))
	for folder in $(cgroup_folders); do
		while [ -d "$folder" ] && [ $SECONDS -lt $end ]; do
			find "$folder" -depth -type d -delete 2>/dev/null || sleep 0.2
		done
	done
}

clean_up() {
	remove_cgroups
	if [ -z "${KEEP:-}" ]; then
		rm -rf "$scratch"
	fi
}

# make_base_root caches a minimal Debian, which replaces the base image of the Containerfile.
make_base_root() {
	[ ! -d "$BASE_ROOT" ] || return 0
	rm -rf "$BASE_ROOT.part"
	if ! debootstrap --variant=minbase --include=libicu72 bookworm "$BASE_ROOT.part" "$mirror" >"$scratch/debootstrap" 2>&1; then
		fail "cannot build the base image: $(tail -n 1 "$scratch/debootstrap")"
	fi
	rm -rf "$BASE_ROOT.part"/{var/cache/apt,var/lib/apt/lists,usr/share/{doc,man,locale}}
	mv "$BASE_ROOT.part" "$BASE_ROOT"
}

# fill_scratch builds the files of the images, and copies the example. Inside, Go could download no module.
fill_scratch() {
	local arch
	arch=$(go env GOARCH)
	chmod 755 "$scratch"
	mkdir "$scratch"/{logs,tools,packaging}
	go run -C packaging/build . -arch "$arch" -format image -out "$scratch/dist"
	ln -s "dist/image-$arch/usr/bin" "$scratch/programs"
	cp examples/kubernetes/*.* "$scratch"
	cp -r packaging/{container,kubernetes} "$scratch/packaging"
}

# run_isolated COMMAND... runs the command in the scratch folder and in new namespaces. All its processes and mounts
# end with it. NO_KUBELET has the reason why it cannot start a node, or is empty.
run_isolated() {
	local obstacle isolated=(unshare --net --mount --uts --ipc --cgroup --pid --mount-proc --kill-child)
	obstacle=$(missing "${control_plane_programs[@]}")
	[ -z "$obstacle" ] || skip "all steps, because $obstacle"
	[ "$(id -u)" = 0 ] || isolated+=(--map-root-user)
	obstacle=$("${isolated[@]}" true 2>&1) || skip "all steps, because they need their own namespaces: $obstacle"

	NO_KUBELET=$(kubelet_obstacle)
	export NO_KUBELET BASE_ROOT=$cache/container-base-icu
	trap clean_up EXIT
	umask 022
	echo "working in $scratch"
	fill_scratch
	[ -n "$NO_KUBELET" ] || make_base_root
	(
		[ -n "$NO_KUBELET" ] || join_cgroups
		exec "${isolated[@]}" --wd "$scratch" "$@" </dev/null
	)
	[ -z "$NO_KUBELET" ] || skip "the steps with pods, because $NO_KUBELET. The other steps have passed"
	step ok
}
