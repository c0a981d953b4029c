# The images of the cluster. They go from buildah straight into containerd, so a pod that needs a registry cannot start.

pause_image=localhost/pause:1
base_image=localhost/base:1

builder() { BUILDAH_ISOLATION=chroot buildah --root "$node/buildah" --runroot /run/buildah --storage-driver overlay "$@"; }

# podman runs the two commands of the manual's step 1: build, and push to the node.
podman() {
	case $1 in
	build) builder build --quiet --pull-never --format docker "${@:2}" ;;
	push)
		builder push --quiet "$2" "docker-archive:$node/image.tar:$2"
		ctr -n k8s.io images import "$node/image.tar"
		rm "$node/image.tar"
		;;
	*) return 1 ;;
	esac
}

# build_pause_image builds the idle process that holds a pod's namespaces.
build_pause_image() {
	mkdir "$node/pause"
	cc -static -xc -o "$node/pause/pause" - <<<'int pause(void); int main(void) { for (;;) pause(); }'
	podman build -t $pause_image -f - "$node/pause" <<-END
		FROM scratch
		COPY pause /
		USER 65535
		ENTRYPOINT ["/pause"]
	END
	podman push $pause_image
}

# build_client_image follows step 1. The archive of IBM's client has the stand-in for its library.
build_client_image() {
	local client
	eval "$(manual_line client=)"
	tar -C ibm/opt/mqm -czf "dist/$client" lib64
	podman build -t situationd-ibm-mq --build-arg BASE=$base_image -f packaging/container/ibm-mq.Containerfile dist
	typed 'podman build'
	typed 'podman push'
}

# build_qmgr_image builds an idle image under the name of IBM's, with the folders and probes that the manifests use.
build_qmgr_image() {
	local name
	name=$(awk '$1 == "image:" { print $2 }' packaging/kubernetes/kustomize/queue-manager.yaml)
	mkdir ibm/opt/mqm/{gskit8,msg,licenses,samp}
	podman build -t "$name" -f - ibm <<-END
		FROM $base_image
		COPY opt /opt
		RUN ln -s /bin/true /usr/bin/chkmqready && ln -s /bin/true /usr/bin/chkmqhealthy
		USER 1001
		ENTRYPOINT ["/bin/sh", "-c", "trap exit TERM; sleep infinity & wait"]
	END
	podman push "$name"
}

build_images() {
	mkdir -p ibm/opt/mqm/lib64
	cc -std=gnu23 -O1 -shared -fPIC -o ibm/opt/mqm/lib64/libmqm_r.so "$repository"/ibmmq/mqi/mqitest/standin/*.c -lpthread
	podman build -t $base_image -f - "$BASE_ROOT" <<-END
		FROM scratch
		COPY . /
	END
	build_pause_image
	build_client_image
	build_qmgr_image
}
