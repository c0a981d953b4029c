#!/bin/bash
# Runs on mq1 of hosts.sh. It plays hosts and users without a login, also beside a dead name server.
set -Eeuo pipefail
. /usr/local/bin/common.sh

# run HOST NAME ARGUMENT... starts the program in the background.
run() {
	rm -f "/tmp/$2.log"
	ssh "$1" "echo \$\$ >/tmp/$2.pid; cd /tmp; exec situationd ${*:3}" >"/tmp/$2.log" 2>&1 &
	jobs[$2]=$!
	eventually prints '^ready|daemon started' cat "/tmp/$2.log"
}
end() {
	ssh "$1" "kill \$(cat /tmp/$2.pid)"
	wait "${jobs[$2]}"
}
declare -A jobs

# cluster_file [KEY]: QM2 listens on the second address of its host, and QM3 on the second one of mq1.
cluster_file() {
	cat <<END
version: 1
cluster: C1
${1:-}
members:
  - {name: QM1, listen: "mq1:1414", repository: full}
  - {name: QM2, listen: "second.test:1414"}
  - {name: QM3, listen: "10.0.0.11:1414"}
END
}
start_members() {
	for host in mq1 mq2; do cluster_file "${1:-}" | write $host /tmp/cluster.yaml; done
	run mq1 QM1 cluster start --file cluster.yaml QM1
	run mq2 QM2 cluster start --file cluster.yaml QM2
	run mq1 QM3 cluster start --file cluster.yaml QM3
}

ip address add 10.0.0.11/24 dev eth0
ssh mq2 ip address add 10.0.0.12/24 dev eth0
ssh mq3 ip address add 10.0.0.53/24 dev eth0
ssh mq3 names.py 10.0.0.53 10.0.0.3 10.0.0.12 &
for host in mq1 mq2; do
	ssh $host rm -f /etc/resolv.conf
	printf 'nameserver 10.0.0.53\nnameserver 10.0.0.3\n' | write $host /etc/resolv.conf
	echo 'hosts: files dns' | write $host /etc/nsswitch.conf
done

step "without tls, check and init refuse the file, and a member serves only its own host"
start_members
prints 'error.*no TLS, and tls: off is not set' fails situationd check /tmp/cluster.yaml
cp /tmp/cluster.yaml /etc/situationd
prints 'tls: required.*write tls: off' fails situationd init --yes
rm /etc/situationd/cluster.yaml
eventually prints 'CHANNEL\(TO.QM3\)' mqsc 1 'DISPLAY CLUSQMGR(QM3)'
eventually prints 'another host needs a TLS certificate' mqsc 2 'DISPLAY CHSTATUS(TO.QM1) ALL'
prints "refused 'QM2' at 10.0.0.2" mqsc 1 'DISPLAY QMSTATUS TLSERR'
prints 'not found' mqsc 1 'DISPLAY CLUSQMGR(QM2)'

step "another user of a member's host is refused"
install -d -o nobody /tmp/nobody
printf '%s\n' 'DEFINE QLOCAL(X) USAGE(XMITQ)' "DEFINE CHANNEL(ONE.WAY) CHLTYPE(SDR) CONNAME('mq1(1414)') XMITQ(X)" >/tmp/qm9.mqsc
mqsc 1 'DEFINE CHANNEL(ONE.WAY) CHLTYPE(RCVR)'
as_nobody() { runuser -u nobody -- env SITUATIOND_DATA=/tmp/nobody situationd "$@"; }
pings() { echo 'PING CHANNEL(ONE.WAY)' | as_nobody mqsc QM9; }
as_nobody strmqm QM9 --create --mqsc /tmp/qm9.mqsc &
eventually prints 'the user nobody may not open qm.sock' pings

step "the sender of a refused one-way channel needs a person"
printf '%s\n' 'DEFINE QLOCAL(X) USAGE(XMITQ)' "DEFINE CHANNEL(ONE.WAY) CHLTYPE(SDR) CONNAME('mq1(1414)') XMITQ(X)" | write mq3 /tmp/qm8.mqsc
echo '{version: 3, situations: []}' | write mq3 /tmp/rules.yaml
echo '{queue_manager: {name: QM8, connect: hosted, hosted: {listen: none, mqsc: [qm8.mqsc]}}, rules: [rules.yaml]}' | write mq3 /tmp/sender.yaml
run mq3 sender run --config sender.yaml
echo 'START CHANNEL(ONE.WAY)' | ssh mq3 situationd mqsc QM8
eventually prints 'NEEDS YOU.*ONE.WAY.*does not run.*tls: off' eval "ssh mq3 situationd status --config /tmp/sender.yaml | tr -s '\n ' ' '"
end mq3 sender

step "with tls: off, the cluster forms while its first name server is dead, and every user is admitted"
end mq1 QM1
end mq2 QM2
end mq1 QM3
start_members 'tls: off'
situationd check /tmp/cluster.yaml
eventually prints 'CHANNEL\(TO.QM2\)' mqsc 1 'DISPLAY CLUSQMGR(QM2)'
eventually prints 'QMTYPE\(REPOS\)' mqsc 2 'DISPLAY CLUSQMGR(QM1) QMTYPE'
pings

step "the daemon's port admits only monitoring, and a stranger's call raises nothing"
echo '{version: 3, situations: []}' >/tmp/rules.yaml
daemon_file() { printf 'queue_manager: {name: QM1}\nrules: [rules.yaml]\nhttp: {listen: ":9420"%s}\n' "${1:-}" >/tmp/daemon.yaml; }
daemon_file
run mq1 daemon run --config daemon.yaml
for host in mq2 mq3; do prints 'write tls: off under http' ssh $host curl -s http://mq1:9420/api/v1/status; done
eventually prints '"qmgr"' curl -s http://10.0.0.11:9420/api/v1/status >/dev/null
eventually prints '^situationd_needs_person.* 0$' ssh mq3 curl -s http://mq1:9420/metrics
situationd check /tmp/daemon.yaml
for verb in 'status --config' 'doctor --config' check; do
	prints 'tls: off under http' eval "situationd $verb /tmp/daemon.yaml | tr -s '\n ' ' '" >/dev/null
done
end mq1 daemon
daemon_file ', tls: off'
run mq1 daemon run --config daemon.yaml
prints '"qmgr"' ssh mq3 curl -s http://mq1:9420/api/v1/status >/dev/null
