# The words in which the steps of kubernetes.sh are written.

not() { ! "$@"; }

# eventually COMMAND... repeats the command until it succeeds. The limit only ends a hang.
eventually() {
	local end=$((SECONDS + 180))
	until "$@" >last 2>&1; do
		if [ $SECONDS -ge $end ]; then
			echo "never succeeded: $*"
			grep -vE '^(# |go_|process_|ibmmq_channel)' last
			return 1
		fi
		sleep 1
	done
}

# prints PATTERN COMMAND... checks the output, whatever the exit code is.
prints() {
	local output
	output=$("${@:2}" 2>&1 || true)
	grep -E -- "$1" <<<"$output" || { echo "$output"; return 1; }
}

# manual_line TEXT prints the manual's command that contains the text.
manual_line() {
	sed -n 's/^    //p' "$repository"/docs/{kubernetes,paging}.md | grep -F -- "$1"
}

# typed TEXT [FLAG...] runs that command.
typed() {
	local line
	line=$(manual_line "$1") || return
	echo "\$ $line" "${@:2}"
	eval "$line" "${@:2}" 2>&1 | tee -a logs/typed
}

# field OBJECT PATH [FLAG...] prints a field of a stored object.
field() { kubectl get "$1" -o "jsonpath={$2}" "${@:3}"; }

# pod_of NAME prints the pod of a Deployment, as pod/NAME.
pod_of() { kubectl get pods -l "app=$1" -o name; }

# in_pod NAME COMMAND... runs the command in the pod of a Deployment.
in_pod() { kubectl exec "deploy/$1" -- "${@:2}"; }

is_ready() { prints '^1$' field "deploy/$1" .status.readyReplicas; }
has_no_pod() { [ -z "$(pod_of "$1")" ]; }

# process_of POD [FLAG...] prints the node's id of the first process in the container situationd.
process_of() {
	local container
	container=$(field "$1" '.status.containerStatuses[?(@.name=="situationd")].containerID' "${@:2}")
	ctr -n k8s.io tasks list | awk -v id="${container#containerd://}" '$1 == id { print $2 }'
}

# start_pod NAME returns when the Deployment's pod is ready.
start_pod() {
	kubectl scale "deploy/$1" --replicas 1
	eventually is_ready "$1"
}

# stop_pod NAME fails if the pod needs most of its grace period of 60 s, after which the kubelet would kill it.
stop_pod() {
	local pod
	pod=$(pod_of "$1")
	kubectl scale "deploy/$1" --replicas 0
	kubectl wait --for delete "$pod" --timeout 50s
}

# kill_pod NAME ends the daemon without a chance to clean up. It is frozen first, or it would act on the kubelet's SIGTERM.
kill_pod() {
	local daemon
	daemon=$(process_of "$(pod_of "$1")")
	kill -STOP "$daemon"
	kubectl scale "deploy/$1" --replicas 0
	eventually prints . field "$(pod_of "$1")" .metadata.deletionTimestamp
	kill -KILL "$daemon"
	eventually has_no_pod "$1"
}

# scrape SERVICE [OPTION...] reads the metrics with the login of Prometheus.
scrape() {
	curl -fsS --max-time 10 --cacert site/operator/ca.pem -u "prometheus:$(<site/operator/prometheus.password)" \
		"${@:2}" "https://$1.mq.svc:9420/metrics"
}
is_protected() { prints '^situationd_queue_protected\{.*APP.ORDERS.* 1$' scrape "$1"; }

# holds QUERY checks that Prometheus has a result.
holds() { curl -fsS 127.0.0.1:9090/api/v1/query --data-urlencode "query=$1" | jq -ce '.data.result[0]'; }

mqsc() { situationd mqsc "$1" <<<"$2"; }
queue_has() { prints "\b$2\($3\)" mqsc "$1" "DISPLAY QLOCAL(APP.ORDERS) $2"; }

# send PREFIX puts 30 messages, which the cluster spreads over the instances.
send() { seq -f "$1-%g" 30 | tee -a sent | situationd q -m QM1 -o APP.ORDERS -ap -p 30; }
all_read_once() { diff <(sort sent) <(sort read.*); }
