# The part of test.sh that follows docs/without-ibm-mq.md, on a host without IBM MQ.

# page HEADING: runs the commands under that heading of the installed page.
page() {
	sed -n "/^## $1\$/,/^## /p" /usr/share/doc/situationd/without-ibm-mq.md | sed -n '/^```sh$/,/^```$/{/^```/!p}' >/tmp/commands
	[ -s /tmp/commands ]
	. /tmp/commands
}

read_by() { journalctl -b -o cat -u "orders@$1"; }

embedded_site() {
	step "a site without IBM MQ, as its page describes it"
	systemctl disable --now other-host reader@QM{1,2} qmgr@QM{1,2,3}
	rm -rf /opt/mqm /var/mqm site.tar
	dpkg -i /test/new.deb >/dev/null
	ln -s /usr/share/doc/situationd/examples examples
	install -D /test/amqp-client bin/amqp-client # the guest has no Go
	page 'Describe the cluster'
	page 'Start the services'
	page 'Protect the queue'
	eventually '^got: first order' read_by '*'
	page 'Add a queue'
	echo 'before the reboot' | amqp-client put amqp://localhost:5673 CARTS
	restore_on_a_new_disk
}

# block PAGE HEADING [SED SCRIPT]: runs the first indented block under that heading of the installed page.
block() {
	sed -n "/^## $2\$/,/^## /p" "/usr/share/doc/situationd/$1" | awk '/^    / && !ended { print; seen = 1; next } seen { ended = 1 }' | sed "${3:-}" >/tmp/commands
	[ -s /tmp/commands ]
	. /tmp/commands
}

# each_unit VERB: systemctl succeeds for every unit. For several units at once, one success would be enough.
each_unit() { for unit in situationd{,-cluster}@QM{1..4}; do systemctl "$1" --quiet "$unit"; done; }

restore_on_a_new_disk() {
	step "a restore on a new disk enables the units, and the next backup starts them again"
	each_unit is-enabled
	mkdir -p /backup
	block site.md 'Backup and restore'
	dpkg -P situationd >/dev/null
	rm -rf /etc/situationd /var/lib/situationd
	dpkg -i /test/new.deb >/dev/null
	refused systemctl is-enabled --quiet situationd-cluster@QM{1..4}
	block hosts.md 'Restore a host' 's/situationd-cluster@QM3 situationd$/situationd{,-cluster}@QM{1..4}/' # this host has all members
	for qmgr in QM1 QM2 QM4; do echo 'REFRESH CLUSTER(C1)' | situationd mqsc $qmgr; done
	block site.md 'Backup and restore'
	each_unit is-active
}

embedded_site_returns() {
	step "its units, rule and messages outlast the reboot"
	eventually '^4 of 4 ' situationd status --all --site
	eventually '^ORDERS +\w+ +protected ' situationd status --all --config /etc/situationd/QM2.yaml
	expect '^before the reboot' situationd q -mQM2 -iCARTS
	eventually 'IPPROCS\(1\)' sh -c "echo 'DISPLAY QSTATUS(ORDERS) IPPROCS' | situationd mqsc QM3"
	systemctl stop orders@5673
	echo stranded | amqp-client put amqp://localhost:5673 ORDERS
	eventually '^got: stranded' read_by 5674
	systemctl start orders@5673
	eventually '^nothing is lowered' situationd lowered

	step "systemd restarts a killed member and its reader"
	systemctl kill --signal KILL situationd-cluster@QM3
	eventually '^sent: again' sh -c 'echo again | amqp-client put amqp://localhost:5674 ORDERS'
	eventually '^got: again' read_by 5674

	step "the manual's backup stops the members, and its restore brings back their messages"
	tar() { refused systemctl is-active --quiet situationd{,-cluster}@QM{1..4}; command tar "$@"; }
	sed -n '/^## Backup and restore$/,/^## /s/^    //p' /usr/share/doc/situationd/site.md >/tmp/commands
	. /tmp/commands
	unset -f tar
	eventually '^4 of 4 ' situationd status --all --site
	expect '^before the reboot' situationd q -mQM2 -iCARTS

	restart_recipe

	step "a purge stops the members, and keeps their messages"
	expect 'still holds queue managers' dpkg -P situationd
	refused systemctl is-active --quiet situationd-cluster@QM{1..4}
	find /etc/systemd -name 'situationd*' | diff /dev/null -
}
