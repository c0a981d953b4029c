#!/bin/bash
# The life of one host, in three boots. It ends with the line "guest: ok", and turns the guest off.
set -Eeuo pipefail
cd /root
export HOME=/root
trap 'echo "FAILED: line $LINENO: $BASH_COMMAND"' ERR
trap 'journalctl --no-pager -n 40 -u "situationd*" -u other-host; systemctl poweroff --force' EXIT

step() { printf '\n== %s\n' "$*"; }
mqsc() { echo "$2" | runuser -u mqm -- /opt/mqm/bin/runmqsc "$1"; }
other_host() { /opt/copy/usr/bin/situationd "$@" --root /srv/mq2; }
main_process() { systemctl show --value -p MainPID "$1"; }
site_files() { find /etc/situationd -type f -printf '%p %m %u %g ' -exec md5sum {} \; | sort; }

# prints PATTERN COMMAND...: the command succeeds, and its output matches. The output stays in /tmp/out.
prints() { "${@:2}" >/tmp/out 2>&1 && grep -Eq -- "$1" /tmp/out; }

# expect is prints, and shows the output.
expect() {
	local status=0
	prints "$@" || status=$?
	cat /tmp/out
	return $status
}

# eventually is expect, repeated for two minutes.
eventually() {
	local end=$((SECONDS + 120))
	until prints "$@"; do
		[ $SECONDS -lt $end ] || { cat /tmp/out; return 1; }
		sleep 2
	done
}

refused() { ! "$@"; }

priority() { mqsc QM1 'DISPLAY QLOCAL(ORDERS) CLWLPRTY'; }
suspension() { mqsc QM2 'DISPLAY CLUSQMGR(QM1) SUSPEND'; }

# may_write UNIT QMGR: the unit can write into a folder that the queue manager shares with the group mqm.
may_write() {
	install -d -o mqm -g mqm -m 2770 "/MQHA/qmgrs/$2/shmem"
	nsenter --mount --target "$(main_process "$1")" runuser -u situationd -- touch "/MQHA/qmgrs/$2/shmem/written"
}

protect() { eventually '^ORDERS is (already )?protected' situationd protect ORDERS --move --max-wait 12s --yes; }

# strand NAME: kills the reader on QM1, and puts ten messages there.
strand() {
	systemctl kill --signal KILL reader@QM1
	eventually 'IPPROCS\(0\)' mqsc QM1 'DISPLAY QSTATUS(ORDERS) IPPROCS'
	seq -f "$1-%g" 10 >/tmp/messages
	SITUATIOND_DATA=/MQHA /opt/mqm/bin/q -oORDERS -mQM1 -p10 -f/tmp/messages
}

first_day() {
	step "the last release: install, init, protect"
	dpkg -i /test/previous.deb >/dev/null
	eventually 'CLUSQMGR\(QM2\)' mqsc QM1 'DISPLAY CLUSQMGR(QM2)'
	situationd init --yes --member QM1=127.0.0.1:9420 --member QM2=127.0.0.1:9421
	other_host init --yes --from site.tar >/dev/null
	systemctl enable --now other-host
	eventually '^2 of 2 ' situationd status --all --site
	protect
}

upgrade() {
	step "an unattended upgrade keeps the site's files, and restarts the daemon"
	echo '# ours' >>/etc/situationd/rules.yaml
	site_files >/tmp/before
	dpkg -i /test/new.deb </dev/null
	site_files | diff /tmp/before -
	[ "/proc/$(main_process situationd)/exe" -ef /usr/bin/situationd ]
	expect '^situationd [0-9]+\.[1-9]' situationd version
	eventually '^QM1: ready' situationd status --all

	step "after init, the service can write the queue manager's data outside /var/mqm"
	situationd init --yes
	may_write situationd QM1
}

readers_death() {
	step "a reader dies, and its messages move"
	protect
	strand moved
	eventually '^10$' grep -c moved- /var/mqm/QM2.read
	eventually '"moved":[1-9]' situationd actions --result done -o jsonl
	expect 'CLWLPRTY\(0\)' priority
	systemctl start reader@QM1
	eventually '^nothing is lowered' situationd lowered
}

drain_as_mqm() {
	step "mqm finds the daemon without a variable, and drains"
	expect 'usermod -aG situationd mqm' refused runuser -u mqm -- situationd status --all
	usermod -aG situationd mqm
	expect '^QM1: ready' runuser -u mqm -- situationd status --all
	expect 'the daemon made these checks as situationd' runuser -u mqm -- situationd doctor
	systemctl stop situationd
	expect "^note: data folder: .* belongs to the service's user" refused runuser -u mqm -- situationd doctor
	systemctl start situationd
	eventually '^QM1: ready' situationd status --all
	runuser -u mqm -- situationd drain --yes --timeout 3m
	eventually 'SUSPEND\(YES\)' suspension
}

undo() {
	step "the drain outlasts the reboot, and --undo ends it"
	eventually '^QM1: ready' situationd status --all
	eventually 'SUSPEND\(YES\)' suspension
	situationd drain --undo --yes
	eventually 'SUSPEND\(NO\)' suspension
	eventually '^ORDERS +\w+ +protected ' situationd status --all
}

second_queue_manager() {
	step "a second queue manager gets its own daemon, and both reload"
	systemctl start qmgr@QM3
	echo QM3 >>/opt/mqm/qmgrs
	eventually 'CLUSQMGR\(QM3\)' mqsc QM1 'DISPLAY CLUSQMGR(QM3)'
	situationd init --yes --member QM3=127.0.0.1:9422
	other_host init --yes --from site.tar >/dev/null
	eventually '^3 of 3 ' situationd status --all --site
	may_write situationd@QM3 QM3
	systemctl reload situationd
	systemctl reload situationd@QM3
}

purge() {
	step "lowered and revert name the stopped daemon"
	strand left
	eventually 'CLWLPRTY\(0\)' priority
	systemctl stop situationd
	expect '^ORDERS +QM1 +CLWLPRTY\(0\)' situationd lowered
	expect 'run: situationd revert --all --qmgr QM1$' situationd revert --all

	step "a purge warns of the lowered value, and leaves nothing"
	expect '^ORDERS +QM1 +CLWLPRTY\(0\)' dpkg -P situationd
	refused systemctl is-active --quiet situationd situationd@QM3
	find /etc /var/lib -name 'situationd*' | diff /dev/null -
}

. /test/embedded.sh
. /test/restart.sh
. /test/three-hosts.sh

if [ ! -e /test/rebooted ]; then
	first_day
	upgrade
	readers_death
	drain_as_mqm
	step "reboot"
	touch /test/rebooted
	trap 'systemctl reboot' EXIT
elif [ ! -e /test/rebooted-again ]; then
	undo
	second_queue_manager
	purge
	embedded_site
	step "reboot"
	touch /test/rebooted-again
	trap 'systemctl reboot' EXIT
else
	embedded_site_returns
	three_hosts
	echo "guest: ok"
	trap 'systemctl poweroff --force' EXIT
fi
