#!/bin/bash
# Runs on mq1 of hosts.sh: year.sh [JOB...]. It plays docs/hosts.md and docs/certificates.md from their installed text.
. /usr/local/bin/site.sh

section() {
	sed -n "/^## $2\$/,/^## /p" "/usr/share/doc/situationd/$1" >/tmp/section
	[ -s /tmp/section ]
}

# says TEXT ties the next step to a sentence of the section.
says() { grep -qF -- "$1" /tmp/section; }

# follow NUMBER PATTERN [SED SCRIPT] runs the section's one indented block or inline code that matches, on that host.
follow() {
	local commands
	readarray -d '' commands < <({
		awk '/^    / { sub(/^ +/, ""); sub(/  #.*/, ""); print; inside = 1; next } inside { printf "%c", 0; inside = 0 } END { printf "%c", 0 }' /tmp/section
		grep -o '`[^`]*`' /tmp/section | tr -d '`' | tr '\n' '\0' || true # a section may have none
	} | grep -zE -- "$2" | sed -z "${3:-}")
	[ ${#commands[@]} = 1 ] || { echo "$2 matches ${#commands[@]} commands"; return 1; }
	echo "mq$1# ${commands[0]}"
	case ${commands[0]} in
	[[:upper:]]*) mqsc "$1" "${commands[0]}" ;;
	*) ssh "mq$1" "set -eo pipefail; ${commands[0]}" </dev/null ;;
	esac
}

# faults NUMBER... prints all that is not in order on these hosts, as the closing check of TestProcedures does.
faults() {
	curl -sS --noproxy '*' http://mq1:9093 2>&1 | grep -v SituationdTest # init's test expires by itself
	for n; do
		[[ $(mqsc "$n" 'DISPLAY QLOCAL(SYSTEM.DEAD.LETTER.QUEUE) CURDEPTH') = *'CURDEPTH(0)'* ]] || echo "QM$n has dead letters"
		[[ $n = 1 || $(mqsc "$n" 'DISPLAY QLOCAL(ORDERS) WHERE(CLWLPRTY EQ 5) PUT') = *'PUT(ENABLED)'* ]] || echo "ORDERS is lowered on QM$n"
		ssh "mq$n" situationd lowered 2>&1 | grep -v '^nothing is lowered'
		ssh "mq$n" situationd status -o json | python3 -c '
import json, sys
status = json.load(sys.stdin)
if not status["ready"] or status.get("holds") or status.get("drained"):
    print("the daemon is not ready, or holds a queue, or is drained")' 2>&1
		ssh "mq$n" situationd status --all | grep -E '^(NEEDS YOU|WARNING|PENDING|HANDLED)  '
		ssh "mq$n" situationd doctor >/tmp/doctor 2>&1 || echo "doctor fails on mq$n"
		grep -E '^(missing|warning)' /tmp/doctor | grep -v 'Prometheus: no scrape' # this site has none
	done
}
has_no_faults() { faults "$@" >/tmp/out || true; [ ! -s /tmp/out ]; }

# closing NUMBER... ends the traffic once each reader is served, and waits until the site of these hosts is in order.
closing() {
	for n in "${@:2}"; do is_served "$n"; done
	end_traffic
	is_calm $#
	eventually has_no_faults "$@"
}

# pull_cable NUMBER needs empty queues, because the messages on a lost disk are lost.
pull_cable() {
	stop_reader "$1"
	ssh "mq$1" ip link set eth0 down
}

power_off() { ssh "mq$1" 'kill -KILL $(cat /run/units/*.pid); systemctl stop "situationd*"; rm /run/units/*.pid'; }

# new_disk NUMBER leaves a host on which the package has just been installed.
new_disk() {
	power_off "$1"
	ssh "mq$1" 'rm -r /etc/situationd /var/lib/situationd /etc/systemd/system/*.wants/situationd*
		/var/lib/dpkg/info/situationd.postinst configure && ip link set eth0 up'
}

is_retrying() { eventually prints 'STATUS\(RETRYING\)' mqsc 1 "DISPLAY CLUSQMGR(QM$1) STATUS"; }
is_in_doubt() { eventually prints 'INDOUBT\(YES\)' mqsc 1 "DISPLAY CHSTATUS(TO.QM$1) INDOUBT"; }
site_status() { situationd status --all --site | tr -s '\n ' ' '; }

# replace NUMBER runs the section's commands for that host.
replace() {
	new_disk "$1"
	section hosts.md 'Replace a host'
	follow 1 'init --yes --from' "s/mq3/mq$1/g"
}

# remove_old_qmid NUMBER follows the section's last steps.
remove_old_qmid() {
	section hosts.md 'Replace a host'
	says 'start its readers'
	start_reader "$1"
	qmids() { follow 1 '^DISPLAY CLUSQMGR' "s/QM3/QM$1/" | grep -oP 'QMID\(\K[^)]+' | sort; }
	has_two() { [ "$(qmids "$1" | wc -l)" = 2 ]; }
	eventually has_two "$1"
	says 'it has the earlier date'
	follow 1 '^RESET CLUSTER' "s/old QMID/$(qmids "$1" | sed -n 1p)/"
}

# lose_with_a_record NUMBER OTHER replaces a host for which only a change of the other's queue is in doubt.
lose_with_a_record() {
	pull_cable "$1"
	mqsc "$2" "ALTER QLOCAL(ORDERS) DESCR('QM$1 is lost')"
	is_in_doubt "$1"
	is_retrying "$1"
	start_traffic "lost-QM$1"
	is_served "$2"
	replace "$1"
	remove_old_qmid "$1"
	closing 1 2 3
}

job_lost_disk() {
	step "a lost disk, without messages in doubt"
	lose_with_a_record 3 2
}

job_lost_repository() {
	step "a lost full repository"
	lose_with_a_record 2 3
	prints 'QMTYPE\(REPOS\)' mqsc 3 'DISPLAY CLUSQMGR(QM2) QMTYPE'
}

# lose_with_messages pulls mq3's cable, and sends until messages for it are in doubt.
lose_with_messages() {
	mqsc 2 'ALTER QLOCAL(ORDERS) CLWLPRTY(4)' # the first messages must go to QM3
	eventually prints 'CLUSQMGR\(QM2\)' mqsc 1 'DISPLAY QCLUSTER(ORDERS) WHERE(CLWLPRTY EQ 4) CLUSQMGR'
	start_traffic "before-$1"
	is_served 3
	end_traffic
	ssh mq3 ip link set eth0 down
	start_traffic "$1"
	kill -KILL "${reader[3]}"
	is_in_doubt 3
	is_retrying 3
	mqsc 2 'ALTER QLOCAL(ORDERS) CLWLPRTY(5)'
	is_served 2
}

free_messages() {
	says '(#free-the-messages-in-doubt)'
	section hosts.md 'Free the messages in doubt'
	eventually prints "in doubt.*RESOLVE CHANNEL\('TO.QM3'\) on QM1" site_status
	follow 1 '^RESOLVE'
}

job_in_doubt() {
	step "a lost disk, with messages in doubt"
	lose_with_messages doubt
	replace 3
	free_messages
	remove_old_qmid 3
	closing 1 2 3
}

back_up() {
	stop_reader 3
	section site.md 'Backup and restore'
	follow 3 ' -czf '
	start_reader 3
}

job_restore() {
	step "a restore on a new disk"
	back_up
	start_traffic since-backup
	closing 1 2 3
	pull_cable 3
	new_disk 3
	is_retrying 3
	start_traffic restore
	is_served 2
	section hosts.md 'Restore a host'
	follow 3 ' -xpzf '
	start_reader 3
	is_served 3

	step "the restored host outlasts the next backup, and a reboot"
	back_up
	is_served 3
	stop_reader 3
	power_off 3
	ssh mq3 'systemctl start $(ls /etc/systemd/system/multi-user.target.wants | grep ^situationd)'
	start_reader 3
	closing 1 2 3

	step "doctor notices a unit that is not enabled"
	ssh mq3 systemctl disable situationd-cluster@QM3
	prints 'situationd-cluster@QM3 is not enabled' ssh mq3 situationd doctor
	ssh mq3 "$(grep -o 'systemctl enable [^ ]*' /tmp/out)"
	eventually has_no_faults 3
}

# issue NUMBER NAME leaves the company's certificate for that name on the host.
issue() {
	openssl req -x509 $new_key -CA /root/company-root.pem -CAkey /root/company-root.key -subj "/CN=$2" -keyout - \
		-addext "subjectAltName=DNS:$2" -addext basicConstraints=CA:FALSE 2>/dev/null | ssh "mq$1" 'cat >company.pem'
}
new_key='-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90'

# all_reconnect NAME gives each program and each channel of the gateway a new connection.
all_reconnect() {
	for n in 2 3; do
		stop_reader $n
		start_reader $n
		mqsc 1 "STOP CHANNEL(TO.QM$n)" >/dev/null
		eventually prints 'STATUS\(STOPPED\)' mqsc 1 "DISPLAY CHSTATUS(TO.QM$n)" >/dev/null
		mqsc 1 "START CHANNEL(TO.QM$n)" >/dev/null
		is_served $n
	done
	echo "$1" | $client put amqps://mq1:5671 ORDERS >>/tmp/sent
}

is_from_company() { prints 'issuer=CN ?= ?Company' openssl s_client -connect "mq$1:5671" </dev/null; }

job_company() {
	step "the change to a company's CA"
	openssl req -x509 $new_key -subj /CN=Company -keyout /root/company-root.key -out /root/company-root.pem 2>/dev/null
	start_traffic company
	section certificates.md "The company's certificates"
	follow 1 '^situationd init --ca company' 's/$/ --yes/'
	mv /root/site.tar .
	pass_on
	says 'give Prometheus and your AMQP programs the new `ca.pem`'
	cp ca.pem "$SSL_CERT_FILE"
	all_reconnect step-1

	local install='s/FILE/company.pem/g; s/$/ --yes/'
	issue 2 other
	prints "lacks the name mq2 .the host of QM2's listen" follow 2 '^situationd init --cert FILE' "$install"
	for host in 1 2 3; do
		issue $host mq$host
		follow $host '^situationd init --cert FILE' "$install"
		eventually is_from_company $host
		all_reconnect step-2-mq$host
	done

	follow 1 '^situationd init --ca-only' 's/$/ --yes/'
	mv /root/site.tar .
	pass_on
	cmp ca.pem /root/company-root.pem
	all_reconnect step-3
	closing 1 2 3
}

# leave_site gives ORDERS an instance on QM1, and follows the last steps of a retirement on the other hosts.
leave_site() {
	section hosts.md 'Retire a host'
	says 'A protected queue must keep two instances'
	sed 's/MONQ/CLWLUSEQ(ANY) MONQ/' orders.mqsc | situationd mqsc QM1 >/dev/null
	start_reader 1
	eventually prints 'CLUSQMGR\(QM1\)' mqsc 2 'DISPLAY QCLUSTER(ORDERS) CLUSQMGR'
	says "Delete QM3's line from"
	for n in 1 2; do ssh mq$n sed -i /QM3/d /etc/situationd/cluster.yaml; done
	follow 1 ' --without '
	mv /root/site.tar .
	pass_on 's/ mq3//'
}

job_retire() {
	step "a retirement with waiting messages"
	situationd unprotect ORDERS --yes # otherwise the rule would move them
	start_traffic retire
	is_served 3
	stop_reader 3
	eventually prints 'CURDEPTH\([0-9]{2,}\)' mqsc 3 'DISPLAY QLOCAL(ORDERS) CURDEPTH'
	section hosts.md 'Retire a host'
	follow 3 '^situationd drain' >/tmp/drain 2>&1 &
	local drain=$!
	eventually prints 'waiting: ORDERS has' cat /tmp/drain
	says 'while its readers work'
	start_reader 3
	wait $drain
	prints 'safe to stop' cat /tmp/drain
	stop_reader 3
	follow 3 '^ALTER QMGR'
	leave_site
	follow 3 '^systemctl disable'
	situationd protect ORDERS --move --yes
	closing 1 2
}

job_gone() {
	step "a host that is gone for good"
	lose_with_messages gone
	power_off 3
	section hosts.md 'Retire a host'
	follow 1 '^RESET CLUSTER'
	free_messages
	leave_site
	closing 1 2
}

step "alerts go to a stand-in, and the programs get their own copy of ca.pem"
alertmanager.py 2>/dev/null &
eventually curl -s --noproxy '*' http://mq1:9093
situationd init --yes --alertmanager http://mq1:9093 >/dev/null
pass_on
SSL_CERT_FILE=/tmp/programs-ca.pem
cp ca.pem "$SSL_CERT_FILE"
eventually has_no_faults 1 2 3

# The job gone needs mq3 as much as retire does, so it gets its own hosts.
[ $# != 0 ] || set -- lost_disk in_doubt lost_repository restore company retire
for job; do "job_$job"; done
