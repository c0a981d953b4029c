# The part of test.sh that follows docs/without-ibm-mq.md, on a host without IBM MQ.

# page HEADING: runs the commands under that heading of the installed page.
page() {
	sed -n "/^## $1\$/,/^## /p" /usr/share/doc/situationd/without-ibm-mq.md | sed -n '/^```sh$/,/^```$/{/^```/!p}' >/tmp/commands
	[ -s /tmp/commands ]
	. /tmp/commands
}

# The guest has neither Go nor Python.
go() { cp /test/mq-client "$3"; }
python3() {
	curl -fsS -H 'ibm-mq-rest-csrf-token: x' -H 'Content-Type: text/plain' -d @- "$3/ibmmq/rest/v3/messaging/qmgr/$4/queue/$5/message"
}

read_by() { journalctl -b -o cat -u "orders@$1"; }

embedded_site() {
	step "a site without IBM MQ, as its page describes it"
	systemctl disable --now other-host reader@QM{1,2} qmgr@QM{1,2,3}
	rm -rf /opt/mqm /var/mqm site.tar
	dpkg -i /test/new.deb >/dev/null
	ln -s /usr/share/doc/situationd/examples examples
	page 'Describe the cluster'
	page 'Start the services'
	page 'Protect the queue'
	eventually '^from Python' read_by '*'
	page 'Add a queue'
	echo 'before the reboot' | ./mq-client put QM2 INVOICES
}

embedded_site_returns() {
	step "its units, rule and messages outlast the reboot"
	eventually '^3 of 3 ' situationd status --site
	eventually '^protected +ORDERS ' situationd status --config /etc/situationd/QM2.yaml
	expect '^before the reboot' curl -fsS http://127.0.0.1:9444/ibmmq/rest/v3/messaging/qmgr/QM2/queue/INVOICES/message
	page 'Try an outage'
	eventually '^stranded' read_by QM3
	eventually '^nothing is lowered' situationd lowered

	step "systemd restarts a killed member and its reader"
	systemctl kill --signal KILL situationd-cluster@QM3
	eventually sent sh -c 'echo again | ./mq-client put QM3 ORDERS && echo sent'
	eventually '^again' read_by QM3

	step "a purge stops the members, and keeps their messages"
	expect 'still holds queue managers' dpkg -P situationd
	refused systemctl is-active --quiet situationd-cluster@QM{1,2,3}
	find /etc/systemd -name 'situationd*' | diff /dev/null -
}
