# Stand-ins for the work of the MQ Operator, the Prometheus Operator, Alertmanager and IBM's key tool.

declare -A qmgr_pid reader_pid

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

# install_runmqakm adds a key tool that writes random key stores, which are not valid text.
install_runmqakm() {
	cat >tools/runmqakm <<-'END'
		#!/bin/sh
		[ "$1" = -keydb ] || exit 0
		{ printf '\377\000\n'; openssl rand -hex 20; } >"$4"
		openssl rand -hex 20 >"${4%.kdb}.sth"
	END
	chmod +x tools/runmqakm
}

# start_alertmanager serves both names of the manual's Alertmanagers, and writes all alerts to logs/alerts.
start_alertmanager() {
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
	kubectl -n monitoring create service clusterip alertmanager-operated --clusterip None
	kubectl -n monitoring create -f - <<-END
		apiVersion: discovery.k8s.io/v1
		kind: EndpointSlice
		metadata: {name: alertmanager, labels: {kubernetes.io/service-name: alertmanager-operated}}
		addressType: IPv4
		ports: [{port: 9093}]
		endpoints:
		  - {addresses: [$node_address], hostname: alertmanager-main-0}
		  - {addresses: [$node_address], hostname: alertmanager-main-1}
	END
}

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
	prometheus --config.file prometheus.json --storage.tsdb.path /run/prometheus --web.listen-address 127.0.0.1:9090 >logs/prometheus 2>&1 &
}

start_reader() {
	situationd q -m "QM$1" -I APP.ORDERS -w -1 >>"read.$1" 2>/dev/null &
	reader_pid[$1]=$!
}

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
	start_reader "$1"
	eventually queue_has "$name" IPPROCS 1
}

stop_qmgr() {
	kill "${qmgr_pid[$1]}"
	wait "${qmgr_pid[$1]}" "${reader_pid[$1]}" || true
}
