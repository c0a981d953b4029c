#!/bin/bash
# Follows docs/kubernetes.md with a real kubectl and API server. kubelet.sh runs the pods as processes, and the
# queue managers are embedded ones behind the stand-in for IBM's library. It needs root. KEEP=1 keeps its folder.
set -Eeuo pipefail
repository=$(cd "$(dirname "$0")/../.." && pwd)

# prepare builds the image's files. Then it runs the test with its own network, mounts and processes, which end with it.
prepare() {
	local program
	for program in kube-apiserver kubectl etcd jq ip openssl curl python3 pgrep prometheus; do
		command -v $program >/dev/null && continue
		echo "$program is not on PATH. Install conda-forge's kubernetes-server and kubernetes-client," \
			"and Debian's etcd-server, jq, iproute2, openssl, curl, python3, procps and prometheus." >&2
		exit 1
	done
	[ "$(id -u)" = 0 ] || { echo "run it as root: each pod gets its own network, mounts and user" >&2; exit 1; }
	umask 022
	scratch=$(mktemp -d)
	[ -n "${KEEP:-}" ] || trap 'rm -rf "$scratch"' EXIT
	echo "working in $scratch"
	mkdir -p "$scratch"/{image/usr/bin,image/opt/mqm/lib64,logs,tools}
	go build -C "$repository" -o "$scratch/image/usr/bin" ./cmd/...
	cc -std=gnu11 -O1 -shared -fPIC -o "$scratch/image/opt/mqm/lib64/libmqm_r.so" "$repository"/ibmmq/mqi/mqitest/standin/*.c -lpthread
	cp "$repository"/examples/kubernetes/*.* "$scratch"
	unshare --net --pid --mount-proc --kill-child --wd "$scratch" "$repository/packaging/test/kubernetes.sh" --inside </dev/null
}
if [ "${1:-}" != --inside ]; then
	prepare
	exit
fi

. "$repository/packaging/test/kubelet.sh"
export PATH=$PWD/image/usr/bin:$PWD/tools:$PATH SITUATIOND_DATA=$PWD/data no_proxy='*' NO_PROXY='*'
declare -A qmgr_pid reader_pid
trap 'exit 130' INT TERM
trap 'echo "FAILED in ${FUNCNAME[*]:-main}, line $LINENO: $BASH_COMMAND" >&2' ERR
trap '[ $? = 0 ] || tail -n 10 logs/* >&2' EXIT

not() { ! "$@"; }

eventually() {
	local end=$((SECONDS + ${patience:-120}))
	until "$@" >last 2>&1; do
		[ $SECONDS -lt $end ] || { echo "never succeeded: $*"; grep -vE '^(# |go_|process_|ibmmq_channel)' last; return 1; }
		sleep 0.5
	done
}

# prints PATTERN COMMAND... checks the output, whatever the exit code is.
prints() {
	local output
	output=$("${@:2}" 2>&1 || true)
	grep -E -- "$1" <<<"$output" || { echo "$output"; return 1; }
}

# typed TEXT [FLAG...] runs the manual's command that contains the text.
typed() {
	local line
	line=$(grep -h '^    ' "$repository"/docs/{kubernetes,paging}.md | grep -F -- "$1") || return
	echo "\$ ${line#    }" "${@:2}"
	eval "$line" "${@:2}" 2>&1 | tee -a logs/typed
}

sync_pods() {
	local pod
	for pod in "${!launcher_of[@]}"; do sync_pod "$pod"; done
}

mqsc() { situationd mqsc "$1" <<<"$2"; }
queue_has() { prints "\b$2\($3\)" mqsc "$1" "DISPLAY QLOCAL(APP.ORDERS) $2"; }
generation() { kubectl get "deploy/$1" -o 'jsonpath={.metadata.generation}'; }
address_of() { kubectl get "service/$1" -o 'jsonpath={.spec.clusterIP}'; }

# scrape SERVICE [OPTION...] reads the metrics with the login of Prometheus.
scrape() {
	curl -fsS --resolve "$1.mq.svc:9420:$(address_of "$1")" --cacert site/operator/ca.pem \
		-u "prometheus:$(<site/operator/prometheus.password)" "${@:2}" "https://$1.mq.svc:9420/metrics"
}
is_protected() { prints '^situationd_queue_protected\{.*APP.ORDERS.* 1$' scrape "$1"; }

# start_prometheus does the Prometheus Operator's work for the stored ServiceMonitor. Only QM1 and QM3 count as
# discovered, since a member must stay a target without its pod.
start_prometheus() {
	kubectl get secret/situationd.prometheus -o json | jq '{(.metadata.name): .data | map_values(@base64d)}' >secret.json
	kubectl get servicemonitor/situationd -o json |
		jq --slurpfile secrets secret.json '.spec | walk(if type == "object" and .key then $secrets[0][.name][.key] else . end)' >monitor.json
	jq -r '.endpoints[0].tlsConfig.ca.secret' monitor.json >monitor.pem
	kubectl get services -o json | jq --slurpfile monitor monitor.json '$monitor[0] as $m
		| [.items[] | select(.metadata | .labels + $m.selector.matchLabels == .labels and .name != "situationd-qm2")] as $services
		| {global: {scrape_interval: "3s"}, rule_files: ["rules.json"], scrape_configs: [$m.endpoints | keys[] as $i | .[$i] | .port as $port | {
			job_name: "monitor/\($i)", scheme, basic_auth: .basicAuth, tls_config: {ca_file: "monitor.pem"},
			static_configs: [$services[] | select(any(.spec.ports[]; .name == $port))
				| {targets: [.spec.clusterIP], labels: (.metadata.name | {job: ., service: ., pod: .})}],
			relabel_configs: [.relabelings[] | with_entries(.key |= sub("Label"; "_label"))]}]}' >prometheus.json
	kubectl -n monitoring get prometheusrule/situationd -o json | jq '.spec | .groups[].interval = "3s"' >rules.json
	unshare --mount sh -c 'mount --bind hosts /etc/hosts && exec "$@"' - prometheus --config.file prometheus.json \
		--storage.tsdb.path /run/prometheus --web.listen-address 127.0.0.1:9090 >logs/prometheus 2>&1 &
}
holds() { curl -fsS 127.0.0.1:9090/api/v1/query --data-urlencode "query=$1" | jq -ce '.data.result[0]'; }

# start_qmgr N does the Operator's work for the stored QueueManager qmN: it runs the listed MQSC at each start.
# The cluster channels use loopback without TLS.
start_qmgr() {
	local name map item
	kubectl get "queuemanager/qm$1" -o json >qmgr.json
	name=$(jq -r .spec.queueManager.name qmgr.json)
	kubectl get secret $(jq -r '.spec.pki[][].secret.secretName' qmgr.json) -o name
	situationd strmqm "$name" --create --listen "127.0.0.$1:1414" >>"logs/$name" 2>&1 &
	qmgr_pid[$1]=$!
	eventually mqsc "$name" 'DISPLAY QMGR'
	jq -r '.spec.queueManager.mqsc[].configMap | "\(.name) \(.items[])"' qmgr.json | while read -r map item; do
		kubectl get "configmap/$map" -o json | jq -er --arg item "$item" '.data[$item]'
	done | sed -E '/CHLTYPE\(CLUS/ { s/qm(.)-ibm-mq/127.0.0.\1/; s/SSLCIPH.*\)/SHORTTMR(1) SHORTRTY(9999)/; }' >start.mqsc
	situationd mqsc "$name" <start.mqsc >last || { cat last; return 1; }
	situationd q -m "$name" -I APP.ORDERS -w -1 >>"read.$1" 2>/dev/null &
	reader_pid[$1]=$!
	eventually queue_has "$name" IPPROCS 1
}

stop_qmgr() {
	kill "${qmgr_pid[$1]}"
	wait "${qmgr_pid[$1]}" "${reader_pid[$1]}" || true
}

# send PREFIX puts 30 messages, which the cluster spreads over the instances.
send() {
	seq -f "$1-%g" 30 | tee -a sent | situationd q -m QM1 -o APP.ORDERS -ap -p 30
}
all_read_once() { diff <(sort sent) <(sort read.*); }

start_daemon() {
	start_pod "deploy/$1" "$@"
	eventually probe "$1" readiness
}

# define_kind GROUP VERSION KIND: the API server stores an operator's objects without checking them.
define_kind() {
	kubectl create -f - <<-END
		apiVersion: apiextensions.k8s.io/v1
		kind: CustomResourceDefinition
		metadata: {name: ${3,,}s.$1}
		spec:
		  group: $1
		  scope: Namespaced
		  names: {kind: $3, plural: ${3,,}s}
		  versions: [{name: $2, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]
	END
}

a_restricted_namespace() {
	start_cluster
	kubectl create namespace monitoring
	kubectl create namespace mq
	kubectl label namespace mq pod-security.kubernetes.io/enforce=restricted
	typed set-context
	kubectl create serviceaccount default
	kubectl patch serviceaccount default -p 'automountServiceAccountToken: false' # a kubelet would fetch the token
	define_kind mq.ibm.com v1beta1 QueueManager
	define_kind monitoring.coreos.com v1 PrometheusRule
	define_kind monitoring.coreos.com v1 ServiceMonitor
	cat >tools/runmqakm <<-'END'
		#!/bin/sh
		[ "$1" = -keydb ] || exit 0
		{ printf '\377\000\n'; openssl rand -hex 20; } >"$4"
		openssl rand -hex 20 >"${4%.kdb}.sth"
	END
	chmod +x tools/runmqakm
	python3 -u - $node_address >logs/alerts 2>&1 <<-'END' &
		import http.server, sys
		class Alertmanager(http.server.BaseHTTPRequestHandler):
		    def do_POST(self):
		        print(self.rfile.read(int(self.headers["Content-Length"] or 0)).decode())
		        self.send_response(200)
		        self.end_headers()
		    do_GET = do_POST
		http.server.ThreadingHTTPServer((sys.argv[1], 9093), Alertmanager).serve_forever()
	END
}

the_site_replaces_a_single_deployment() {
	kubectl apply -f "$repository/packaging/kubernetes/deployment.yaml"
	pod_from deploy/situationd-qm1 single | kubectl create --dry-run=server -f -
	typed keys.sh
	typed 'generic ca-situationd'
	typed 'init --clients'
	typed 'apply -k' --warnings-as-errors
	typed prometheus-rule.yaml
	prints SituationdDown kubectl -n monitoring get prometheusrule/situationd -o 'jsonpath={.spec.groups[0].rules[*].alert}'
}

a_privileged_pod_is_refused() {
	pod_from deploy/situationd-qm1 bad | jq 'del(.spec.containers[0].securityContext.capabilities)' >bad.json
	prints 'forbidden: violates PodSecurity "restricted' kubectl create -f bad.json
}

daemons_wait_for_their_queue_managers() {
	local n
	mkdir -p data/qmgrs
	for n in admin qm1 qm2 qm3; do start_pod deploy/situationd-$n; done
	eventually probe situationd-qm1 startup
	probe situationd-qm1 liveness
	not probe situationd-qm1 readiness
	eventually prints '^ibmmq_qmgr_status.* 0$' scrape situationd-qm1
	prints 401 scrape situationd-qm1 -u prometheus:wrong
	cmp keys/qm1/key.kdb <(in_pod situationd-qm1 cat /etc/situationd/key.kdb)
	typed 'secret tls'
	typed queue-managers.yaml
	for n in 1 2 3; do start_qmgr $n; done
	for n in 1 2 3; do eventually probe situationd-qm$n readiness; done
	start_prometheus
	eventually holds 'sum(up{job="situationd"}) == 3 and count(up) == 3'
}

only_the_admin_pod_protects() {
	eventually typed 'protect APP.ORDERS' --dry-run
	prints 'only reads.*deploy/situationd-admin' in_pod situationd-qm1 situationd protect APP.ORDERS --yes
	typed 'protect APP.ORDERS' --max-wait 12s --yes
	eventually is_protected situationd-qm2
	typed 'status --site'
	typed 'situationd doctor'
	send healthy
	eventually all_read_once
}

messages_leave_a_hanging_reader() {
	kill "${reader_pid[2]}"
	situationd q -m QM2 -I APP.ORDERS -W 3600000 -w -1 &
	hanging=$!
	wait "${reader_pid[2]}" || true
	eventually queue_has QM2 IPPROCS 1
	send hanging
	eventually queue_has QM2 CURDEPTH '[1-9][0-9]*'
	eventually queue_has QM2 CLWLPRTY 0
	eventually all_read_once
	eventually grep 'APP.ORDERS' logs/alerts
	in_pod situationd-qm2 situationd actions
}

a_replaced_pod_restores_the_queue() {
	kill $hanging
	eventually queue_has QM2 IPPROCS 0
	send dead
	eventually queue_has QM2 CLWLPRTY 0
	prints 'in use by another daemon' in_pod situationd-qm2 timeout 30 situationd run --config /etc/situationd/situationd.yaml
	stop_pod situationd-qm2 KILL
	eventually holds 'ALERTS{alertname="SituationdDown", instance="situationd-qm2.mq.svc:9420"}'
	send replaced
	# On another node, the volume has another device and inode.
	cp -a claims/situationd-qm2 claims/moved
	rm -r claims/situationd-qm2
	mv claims/moved claims/situationd-qm2
	start_daemon situationd-qm2
	eventually prints APP.ORDERS in_pod situationd-qm2 situationd lowered
	eventually all_read_once
	prints 'redistribute +done' in_pod situationd-qm2 situationd actions
	situationd q -m QM2 -I APP.ORDERS -w -1 >>read.2 2>/dev/null &
	reader_pid[2]=$!
	eventually queue_has QM2 CLWLPRTY 5
	eventually all_read_once
}

# change_authority AUTHADD|AUTHRMV: the authority of the grant drain, which the example lacks.
change_authority() { mqsc QM2 "SET AUTHREC OBJTYPE(QMGR) PRINCIPAL('sitd') $1(CHG)"; }

an_administrator_suspends_if_the_daemon_may_not() {
	prints 'may not run SUSPEND' typed 'drain --yes'
	change_authority AUTHADD
	stop_pod situationd-qm2 TERM
	refused=SUSPEND start_daemon situationd-qm2 # as if it needed the group mqm
	eventually is_protected situationd-qm2
	prints 'may not run SUSPEND' typed 'drain --yes'
	change_authority AUTHRMV
	mqsc QM2 'SUSPEND QMGR CLUSTER(C1)'
	typed 'drain --yes' --timeout 2m
	mqsc QM2 'RESUME QMGR CLUSTER(C1)'
	typed 'drain --undo'
	eventually queue_has QM2 CLWLPRTY 5
	stop_pod situationd-qm2 TERM
	start_daemon situationd-qm2
	eventually is_protected situationd-qm2
}

a_drain_outlasts_the_pod_and_the_queue_manager() {
	change_authority AUTHADD
	typed 'drain --yes' --timeout 2m
	stop_qmgr 2
	send drained
	eventually all_read_once
	probe situationd-qm2 liveness
	stop_pod situationd-qm2 TERM
	start_qmgr 2
	start_daemon situationd-qm2
	prints 'SUSPEND\(YES\)' mqsc QM2 'DISPLAY CLUSQMGR(QM2) SUSPEND'
	eventually queue_has QM2 CLWLUSEQ ANY # the MQSC has reset both
	queue_has QM2 CLWLPRTY 0
	typed 'drain --undo'
	change_authority AUTHRMV
	eventually queue_has QM2 CLWLPRTY 5
	send resumed
	eventually all_read_once
	grep -c resumed read.2
}

rules_and_certificates_change_without_a_restart() {
	local before
	before=$(generation situationd-qm3)
	echo '{version: 2, situations: [{name: OwnRule, watch: {queue: APP.ORDERS}, formula: CURDEPTH > 1000}]}' >site/members/QM3/rules.yaml
	typed 'init --clients' --renew --new-password peer
	openssl x509 -in site/members/QM3/member.pem -noout -pubkey >renewed.pem
	not scrape situationd-qm3 --pinnedpubkey renewed.pem
	typed 'apply -k'
	sync_pods
	eventually scrape situationd-qm3 --pinnedpubkey renewed.pem
	eventually prints OwnRule scrape situationd-qm3
	eventually in_pod situationd-qm3 situationd drain --dry-run
	[ "$(generation situationd-qm3)" = "$before" ]
}

a_setting_restarts_its_daemon() {
	local before
	before=$(generation situationd-qm3)
	echo 'log: {format: json}' >>site/members/QM3/situationd.yaml
	cat >>site/kustomization.yaml <<-'END'
		patches:
		  - target: {kind: Deployment, name: situationd-qm4}
		    patch: '- {op: replace, path: /spec/template/spec/containers/0/resources/limits/memory, value: 2Gi}'
	END
	typed 'apply -k'
	[ "$(generation situationd-qm3)" != "$before" ]
	before=$(generation situationd-qm3)
	sed -i 's/qm3-ibm-mq/&.mq.svc/' clients.yaml
	typed 'init --clients'
	typed 'apply -k'
	[ "$(generation situationd-qm3)" != "$before" ]
}

a_member_joins_and_leaves() {
	cp clients.yaml three.yaml
	./keys.sh qm4
	sed -n '/QM3/ { s/3/4/g; p; }' three.yaml >>clients.yaml
	typed 'init --clients'
	typed 'apply -k'
	sed 's/qm3/qm4/g; s/QM3/QM4/g; s/qm4-tls/qm3-tls/' queue-managers.yaml | kubectl apply -f -
	start_qmgr 4
	start_daemon situationd-qm4 '.spec.securityContext += {runAsUser: 1000650000, fsGroup: 1000650000}' # as OpenShift does
	prints 2Gi of_container situationd-qm4 .resources.limits.memory
	sync_pods
	eventually typed 'protect --sync'
	eventually is_protected situationd-qm4
	eventually prints 'peer.*QM4.* 1$' scrape situationd-qm1
	mqsc QM4 "ALTER QLOCAL(APP.ORDERS) CLUSTER(' ')"
	cp three.yaml clients.yaml
	typed 'init --clients'
	typed 'apply -k'
	stop_pod situationd-qm4 TERM
	typed 'app=situationd-qm4' --wait=false
	kubectl get configmap/mqsc-situationd-qm4
	sync_pods
}

a_sidecar_gets_the_same_peers() {
	stop_pod situationd-qm1 TERM
	kubectl delete deploy/situationd-qm1
	sed -i /QM1/d clients.yaml
	grep 'sidecar: qm1-0' "$repository/docs/kubernetes.md" >>clients.yaml
	typed 'init --clients'
	typed 'apply -k'
	mkdir packaging
	cp -r "$repository/packaging/kubernetes" packaging
	sed -i 's/# - path: peers/- path: peers/' packaging/kubernetes/kustomize/kustomization.yaml
	prints 'name: situationd-qm1.config' kubectl apply -k packaging/kubernetes/kustomize --dry-run=server -o yaml
	kubectl apply -f packaging/kubernetes/sidecar.yaml
	typed 'patch statefulset'
	start_pod statefulset/qm1 qm1-0 '.spec.securityContext.fsGroup = 0'
	eventually in_pod qm1-0 situationd healthcheck --ready
	probe qm1-0 liveness
	eventually typed 'protect --sync'
	eventually is_protected situationd-qm1
	eventually prints 'peer.*QM2.* 1$' scrape situationd-qm1
	stop_pod qm1-0 TERM
	stop_pod situationd-admin TERM
}

unusual_names_are_accepted() {
	cat >names.yaml <<-'END'
		kubernetes: {namespace: mq, image: "example.com:5000/a/b:1", pull_secret: "123", storage_class: "no", openshift: true}
		defaults: {queues: ["APP.**"], conname: "mq(1414)", password_file: keys/qm1/key.sth}
		members: [{qmgr: QM_A.1}, {qmgr: "9/B%"}, {qmgr: _}, {qmgr: QM_A.1.CONFIG}, {qmgr: A.VERY.LONG.NAME.OF.FORTY.EIGHT.CHARACTERS.00001}]
	END
	situationd init --clients names.yaml --out names --yes >>logs/typed
	kubectl apply -k names --dry-run=server --warnings-as-errors
}

only_secrets_have_secrets() {
	kubectl get configmaps,deployments,statefulsets,services,servicemonitors,pods -o json >logs/objects
	{ cat site/operator/*.password keys/*/key.sth; printf '%s\n' 'PRIVATE KEY' '$2a$' binaryData; } >secrets
	not grep -rlFf secrets logs site/kubernetes site/kustomization.yaml
}

for step in a_restricted_namespace the_site_replaces_a_single_deployment a_privileged_pod_is_refused unusual_names_are_accepted \
	daemons_wait_for_their_queue_managers only_the_admin_pod_protects messages_leave_a_hanging_reader \
	a_replaced_pod_restores_the_queue an_administrator_suspends_if_the_daemon_may_not a_drain_outlasts_the_pod_and_the_queue_manager \
	rules_and_certificates_change_without_a_restart a_setting_restarts_its_daemon a_member_joins_and_leaves \
	a_sidecar_gets_the_same_peers only_secrets_have_secrets all_read_once; do
	echo "--- ${SECONDS}s: ${step//_/ }"
	$step
done
echo "ok: each of $(wc -l <sent) messages was read once"
