# The steps of kubernetes.sh that set up the site, and take it through faults.

# restricted_namespace NAME
restricted_namespace() {
	kubectl create namespace "$1"
	kubectl label namespace "$1" pod-security.kubernetes.io/enforce=restricted
	eventually kubectl -n "$1" get serviceaccount default
}

# with_fs_group FILE prints a manifest with its fsGroup uncommented, which this storage needs.
with_fs_group() { sed -E 's/# (fsGroup: 0|securityContext: \{fsGroup: 0\})$/\1/' "$1"; }

# pod_from prints the Pod that the controller would create for each workload of the JSON on the standard input.
pod_from() {
	jq '(.items // [.])[] | select(.spec.template)
		| [.spec.volumeClaimTemplates[]?.metadata.name | {name: ., persistentVolumeClaim: {claimName: .}}] as $claims
		| .spec.template + {apiVersion: "v1", kind: "Pod"}
		| .metadata.name = "trial"
		| .spec.volumes += $claims'
}

# rendered FLAG PATH prints the objects of a manifest or a kustomization as JSON.
rendered() { kubectl create "$@" --dry-run=client -o json; }

a_restricted_namespace() {
	kubectl create namespace monitoring
	restricted_namespace mq
	typed set-context
	define_kind mq.ibm.com v1beta1 QueueManager
	define_kind monitoring.coreos.com v1 PrometheusRule
	define_kind monitoring.coreos.com v1 ServiceMonitor
	install_runmqakm
	typed keys.sh
	typed 'generic ca-situationd'
}

a_privileged_pod_is_refused() {
	rendered -f packaging/kubernetes/deployment.yaml | pod_from | jq 'del(.spec.containers[0].securityContext.capabilities)' >bad.json
	prints 'forbidden: violates PodSecurity "restricted' kubectl create -f bad.json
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

# is_admitted FLAG PATH checks that the namespace admits the pod, and that it starts without the registry once the
# node has its images.
is_admitted() {
	rendered "$@" | pod_from | kubectl create --dry-run=server -o json -f - >admitted.json
	jq -e '[.spec.containers[].imagePullPolicy] | unique == ["IfNotPresent"]' admitted.json
}

the_manifests_are_admitted() {
	is_admitted -f packaging/kubernetes/deployment.yaml
	is_admitted -f packaging/kubernetes/sidecar.yaml
	is_admitted -k packaging/kubernetes/kustomize
}

apply_single_deployment() { with_fs_group packaging/kubernetes/deployment.yaml | kubectl apply -f -; }

a_single_deployment_runs() {
	kubectl create secret generic situationd-qm1 --from-literal=password=trial
	apply_single_deployment
	eventually in_pod situationd-qm1 situationd healthcheck
	in_pod situationd-qm1 touch /var/lib/situationd/of-the-single-deployment
}

the_site_replaces_a_single_deployment() {
	apply_single_deployment
	typed 'init --clients'
	typed 'apply -k' --warnings-as-errors
	typed prometheus-rule.yaml
	prints SituationdDown field prometheusrule/situationd '.spec.groups[0].rules[*].alert' -n monitoring
}

has_started() { prints '^true$' field "$(pod_of "$1")" '.status.containerStatuses[0].started'; }

daemons_wait_for_their_queue_managers() {
	local n
	start_alertmanager
	eventually prints '^ibmmq_qmgr_status.* 0$' scrape situationd-qm1
	eventually has_started situationd-qm1
	not is_ready situationd-qm1
	not in_pod situationd-qm1 situationd healthcheck --ready
	passes_liveness_probe situationd-qm1
	prints 401 scrape situationd-qm1 -u prometheus:wrong
	cmp keys/qm1/key.kdb <(in_pod situationd-qm1 cat /etc/situationd/key.kdb)
	in_pod situationd-qm1 test -e /var/lib/situationd/of-the-single-deployment
	typed 'secret tls'
	typed queue-managers.yaml
	for n in 1 2 3; do start_qmgr $n; done
	start_prometheus
	for n in admin qm1 qm2 qm3; do eventually is_ready situationd-$n; done
	eventually holds 'sum(up{job="situationd"}) == 3 and count(up) == 3'
}

only_the_admin_pod_protects() {
	eventually typed 'protect APP.ORDERS' --dry-run
	prints 'is read-only.*deploy/situationd-admin' in_pod situationd-qm1 situationd protect APP.ORDERS --yes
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

# connection_targets SERVICE prints the number of pods that get the Service's connections.
connection_targets() {
	kubectl get endpointslices -l "kubernetes.io/service-name=$1" -o json | jq '[.items[].endpoints[] | select(.conditions.ready)] | length'
}
has_one_pod() { [ "$(pod_of "$1" | wc -l)" = 1 ]; }

a_second_replica_crashes() {
	local first
	first=$(pod_of situationd-qm3)
	kubectl scale deploy/situationd-qm3 --replicas 2
	eventually prints 'in use by another daemon' kubectl logs -l app=situationd-qm3
	eventually prints '^2$' connection_targets situationd-qm3
	kubectl annotate "$first" controller.kubernetes.io/pod-deletion-cost=1 # the other pod goes
	kubectl scale deploy/situationd-qm3 --replicas 1
	eventually has_one_pod situationd-qm3
}

a_hanging_name_server_is_named() {
	kill -STOP "$dns_pid"
	prints 'Next: Check the name server' typed 'status --site'
	kill -CONT "$dns_pid"
	eventually typed 'status --site'
}

# move_volume CLAIM gives the volume's files other inodes, as on another node.
move_volume() {
	local folder
	folder=$(volume_of "$1")
	eventually not grep "local-volume/${folder##*/} " /proc/mounts
	cp -a "$folder" "$folder.moved"
	rm -r "$folder"
	mv "$folder.moved" "$folder"
}

a_replaced_pod_restores_the_queue() {
	kill $hanging
	eventually queue_has QM2 IPPROCS 0
	send dead
	eventually queue_has QM2 CLWLPRTY 0
	kill_pod situationd-qm2
	eventually holds 'ALERTS{alertname="SituationdDown", instance="situationd-qm2.mq.svc:9420"}'
	send replaced
	move_volume situationd-qm2
	start_pod situationd-qm2
	eventually prints APP.ORDERS in_pod situationd-qm2 situationd lowered
	eventually all_read_once
	prints 'redistribute +done' in_pod situationd-qm2 situationd actions
	start_reader 2
	eventually queue_has QM2 CLWLPRTY 5
	eventually all_read_once
}

# change_authority AUTHADD|AUTHRMV: the authority of the grant drain, which the example lacks.
change_authority() { mqsc QM2 "SET AUTHREC OBJTYPE(QMGR) PRINCIPAL('sitd') $1(CHG)"; }

an_administrator_suspends_if_the_daemon_may_not() {
	prints 'not authorized to run SUSPEND' typed 'drain --yes'
	change_authority AUTHADD
	stop_pod situationd-qm2
	kubectl set env deploy/situationd-qm2 MQSTANDIN_REFUSE=SUSPEND # as if it needed the group mqm
	start_pod situationd-qm2
	eventually is_protected situationd-qm2
	prints 'not authorized to run SUSPEND' typed 'drain --yes'
	change_authority AUTHRMV
	mqsc QM2 'SUSPEND QMGR CLUSTER(C1)'
	typed 'drain --yes' --timeout 2m
	mqsc QM2 'RESUME QMGR CLUSTER(C1)'
	typed 'drain --undo'
	eventually queue_has QM2 CLWLPRTY 5
	stop_pod situationd-qm2
	kubectl set env deploy/situationd-qm2 MQSTANDIN_REFUSE-
	start_pod situationd-qm2
	eventually is_protected situationd-qm2
}

# passes_liveness_probe NAME runs the probe's command at once, since the kubelet acts only after 90 s.
passes_liveness_probe() {
	local command
	read -ra command <<<"$(field "deploy/$1" '.spec.template.spec.containers[0].livenessProbe.exec.command[*]')"
	in_pod "$1" "${command[@]}"
}

a_drain_outlasts_the_pod_and_the_queue_manager() {
	change_authority AUTHADD
	typed 'drain --yes' --timeout 2m
	stop_qmgr 2
	send drained
	eventually all_read_once
	passes_liveness_probe situationd-qm2
	stop_pod situationd-qm2
	start_qmgr 2
	start_pod situationd-qm2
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

pods_stop_in_time() {
	stop_pod situationd-admin
	kubectl scale statefulset/qm1 --replicas 0
	kubectl wait --for delete pod/qm1-0 --timeout 50s
	grep 'daemon ended' logs/mq_qm1-0_*.situationd.*
}

only_secrets_have_secrets() {
	kubectl get configmaps,deployments,statefulsets,services,servicemonitors,pods -o json >logs/objects
	{ cat site/operator/*.password keys/*/key.sth; printf '%s\n' 'PRIVATE KEY' '$2a$' binaryData; } >secrets
	not grep -rlFf secrets logs site/kubernetes site/kustomization.yaml
}
