# The steps of kubernetes.sh that follow "Changing the site".

generation() { field "deploy/$1" .metadata.generation; }

rules_and_certificates_change_without_a_restart() {
	local before daemon
	before=$(generation situationd-qm3)
	daemon=$(process_of "$(pod_of situationd-qm3)")
	echo '{version: 3, situations: [{name: OwnRule, watch: {queue: APP.ORDERS}, formula: CURDEPTH > 1000}]}' >site/members/QM3/rules.yaml
	typed 'init --clients' --renew --new-password peer
	openssl x509 -in site/members/QM3/member.pem -noout -pubkey >renewed.pem
	not scrape situationd-qm3 --pinnedpubkey renewed.pem
	typed 'apply -k'
	eventually scrape situationd-qm3 --pinnedpubkey renewed.pem
	eventually prints OwnRule scrape situationd-qm3
	eventually in_pod situationd-qm3 situationd drain --dry-run
	[ "$(generation situationd-qm3)" = "$before" ]
	kill -0 "$daemon"
}

a_setting_restarts_its_daemon() {
	local before
	before=$(generation situationd-qm3)
	echo 'log: {format: json}' >>site/members/QM3/situationd.yaml
	cat >>site/kustomization.yaml <<-'END'
		patches:
		  - target: {kind: Deployment, name: situationd-qm4}
		    patch: |
		      - {op: replace, path: /spec/template/spec/containers/0/resources/limits/memory, value: 2Gi}
		      # OpenShift assigns such a user and group.
		      - {op: add, path: /spec/template/spec/securityContext/runAsUser, value: 1000650000}
		      - {op: replace, path: /spec/template/spec/securityContext/fsGroup, value: 1000650000}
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
	eventually is_ready situationd-qm4
	prints 1000650000 in_pod situationd-qm4 id -u
	prints 2Gi field "$(pod_of situationd-qm4)" '.spec.containers[0].resources.limits.memory'
	eventually in_pod situationd-admin grep QM4 /etc/situationd/members.yaml
	eventually typed 'protect --sync'
	eventually is_protected situationd-qm4
	eventually prints 'peer.*QM4.* 1$' scrape situationd-qm1
	mqsc QM4 "ALTER QLOCAL(APP.ORDERS) CLUSTER(' ')"
	cp three.yaml clients.yaml
	typed 'init --clients'
	typed 'apply -k'
	in_pod situationd-qm4 situationd revert --all
	typed 'app=situationd-qm4' --timeout 50s
	has_no_pod situationd-qm4
	kubectl get configmap/mqsc-situationd-qm4
}
