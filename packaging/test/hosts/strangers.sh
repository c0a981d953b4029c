#!/bin/bash
# Runs on mq1 of hosts.sh. mq1 and mq2 are a site without TLS, and mq3 is a host that the site does not name.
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
write() { ssh "$1" "cat >/tmp/$2"; }
declare -A jobs

cluster_file() {
	cat <<END
version: 1
cluster: C1
${1:-}
members:
  - {name: QM1, listen: "mq1:1414", repository: full}
  - {name: QM2, listen: "mq2:1414"}
END
}

step "members that the cluster file names need no TLS"
for n in 1 2; do
	cluster_file | write mq$n cluster.yaml
	run mq$n QM$n cluster start --file cluster.yaml QM$n
done
eventually prints 'CHANNEL\(TO.QM2\)' mqsc 1 'DISPLAY CLUSQMGR(QM2)'
prints 'by its address.*tls: off' eval "mqsc 1 'DISPLAY QMSTATUS TLSERR' | tr -d '\n'"

step "a stranger cannot join, and both ends name the cure"
write mq3 qm3.mqsc <<END
DEFINE CHANNEL(TO.QM3) CHLTYPE(CLUSRCVR) CONNAME('mq3(1414)') CLUSTER(C1)
DEFINE CHANNEL(TO.QM1) CHLTYPE(CLUSSDR) CONNAME('mq1(1414)') CLUSTER(C1)
END
run mq3 QM3 strmqm QM3 --create --listen :1414 --mqsc qm3.mqsc
eventually prints 'add 10.0.0.3 to the receiver' mqsc 3 'DISPLAY CHSTATUS(TO.QM1) ALL'
prints "refused 'QM3' at 10.0.0.3" mqsc 1 'DISPLAY QMSTATUS TLSERR'
prints 'not found' mqsc 1 'DISPLAY CLUSQMGR(QM3)'

step "the daemon's port admits the site's hosts, and monitoring"
echo '{version: 3, situations: []}' | write mq1 rules.yaml
daemon_file() { printf 'queue_manager: {name: QM1}\nrules: [rules.yaml]\nhttp: {listen: ":9420"%s}\n' "${1:-}" | write mq1 daemon.yaml; }
daemon_file
run mq1 daemon run --config daemon.yaml
eventually prints '"qmgr"' ssh mq2 curl -s http://mq1:9420/api/v1/status
prints 'write tls: off under http' ssh mq3 curl -s http://mq1:9420/api/v1/status
prints '^situationd_build_info' ssh mq3 curl -s http://mq1:9420/metrics
for verb in 'status --config' 'doctor --config' check; do
	prints 'tls: off under http' eval "situationd $verb /tmp/daemon.yaml | tr -s '\n ' ' '" >/dev/null
done
end mq1 daemon
daemon_file ', tls: off'
run mq1 daemon run --config daemon.yaml
prints '"qmgr"' ssh mq3 curl -s http://mq1:9420/api/v1/status >/dev/null

step "a new line in the cluster file admits the stranger without a restart"
echo '  - {name: QM3, listen: "mq3:1414"}' >>/tmp/cluster.yaml
mqsc 3 'START CHANNEL(TO.QM1)'
eventually prints 'CHANNEL\(TO.QM3\)' mqsc 1 'DISPLAY CLUSQMGR(QM3)'
eventually prints 'CHANNEL\(TO.QM1\)' mqsc 3 'DISPLAY CLUSQMGR(QM1)'

step "another user of a member's host is refused at the member's own address, unless the file has tls: off"
install -d -o nobody /tmp/nobody
printf '%s\n' 'DEFINE QLOCAL(X) USAGE(XMITQ)' "DEFINE CHANNEL(ONE.WAY) CHLTYPE(SDR) CONNAME('mq1(1414)') XMITQ(X)" >/tmp/qm9.mqsc
mqsc 1 'DEFINE CHANNEL(ONE.WAY) CHLTYPE(RCVR)'
as_nobody() { runuser -u nobody -- env SITUATIOND_DATA=/tmp/nobody situationd "$@"; }
pings() { echo 'PING CHANNEL(ONE.WAY)' | as_nobody mqsc QM9; }
as_nobody strmqm QM9 --create --mqsc /tmp/qm9.mqsc &
eventually prints 'the user nobody may not open qm.sock' pings
end mq1 QM1
cluster_file 'tls: off' | write mq1 cluster.yaml
run mq1 QM1 cluster start --file cluster.yaml QM1
pings
