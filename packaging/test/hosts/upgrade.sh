#!/bin/bash
# Runs on mq1 of hosts.sh. A site of the last release, without tls, is upgraded, with messages after each step: upgrade.sh [prepared].
# QM1 and QM2 are members of a cluster file, and strmqm starts QM3.
set -Eeuo pipefail
. /usr/local/bin/common.sh
etc=/etc/situationd

start_qm3() {
	rm -f /tmp/qm3.log
	ssh mq3 "echo \$\$ >/tmp/qm3.pid; exec setpriv --reuid situationd --regid situationd --init-groups \
		env SITUATIOND_DATA=/var/lib/situationd situationd strmqm QM3 --create --listen mq3:1414 --mqsc $etc/qm3.mqsc $*" >/tmp/qm3.log 2>&1 &
	qm3=$!
	eventually prints '^ready' cat /tmp/qm3.log
}
restart_members() {
	for n in 1 2; do ssh mq$n systemctl restart situationd-cluster@QM$n; done
	ssh mq3 'kill $(cat /tmp/qm3.pid)'
	wait $qm3
	start_qm3 "$@"
}
restart_daemons() { for host in mq1 mq2 mq3; do ssh $host systemctl restart situationd; done; }
open_channels() { for host in mq1 mq2; do ssh $host "echo 'tls: off' >>$etc/cluster.yaml"; done; }
open_daemons() { for host in mq1 mq2 mq3; do ssh $host "sed -i 's/:9420\"/&, tls: off/' $etc/situationd.yaml"; done; }

sent=0
send() { for _ in {1..20}; do situationd q -mQM1 -oORDERS -M "order $((++sent))" >/dev/null; done; }
depth() { mqsc "$1" "DISPLAY QLOCAL($2) CURDEPTH" | sed -nE 's/.*CURDEPTH\(([0-9]+)\).*/\1/p'; }
has_all() { [ $(($(depth 2 ORDERS) + $(depth 3 ORDERS))) = $sent ]; }
delivers() {
	send
	eventually has_all
	echo "$sent messages have arrived"
}
has_refused() { ssh "$1" grep -rq AMQ9777E /var/lib/situationd/qmgrs --include='*.LOG'; }
alerts() { curl -s http://mq1:9093; }
has_no_refusal_alert() { ! alerts | grep Refused >/tmp/out; }
is_calm() { eventually prints '^3 of 3 queue managers answer.( 0 need you|$)' situationd status --all --members $etc/members.yaml; }

step "a site of the last release"
alertmanager.py 2>/tmp/alertmanager.log &
for n in 1 2 3; do
	ssh mq$n dpkg -i /previous.deb >/dev/null 2>&1
	for m in 1 2 3; do echo "- {targets: ['mq$m:9420'], labels: {__qmgr: QM$m}}"; done | write mq$n $etc/members.yaml
	echo '{version: 3, situations: []}' | write mq$n $etc/rules.yaml
	write mq$n $etc/situationd.yaml <<-END
		queue_manager: {name: QM$n}
		rules: [rules.yaml]
		http: {listen: ":9420"}
		peers: [{file: members.yaml}]
		alertmanagers: [{url: "http://mq1:9093"}]
	END
	echo 'DEFINE QLOCAL(ORDERS) CLUSTER(C1) DEFPSIST(YES) DEFBIND(NOTFIXED)' | write mq$n $etc/orders.mqsc
done
for n in 1 2; do
	write mq$n $etc/cluster.yaml <<-END
		version: 1
		cluster: C1
		members: [{name: QM1, listen: "mq1:1414", repository: full}, {name: QM2, listen: "mq2:1414", repository: full, mqsc: [orders.mqsc]}]
	END
	ssh mq$n systemctl enable --now situationd-cluster@QM$n
done
cat $etc/orders.mqsc - <<END | write mq3 $etc/qm3.mqsc
DEFINE CHANNEL(TO.QM3) CHLTYPE(CLUSRCVR) CONNAME('mq3(1414)') CLUSTER(C1)
DEFINE CHANNEL(TO.QM1) CHLTYPE(CLUSSDR) CONNAME('mq1(1414)') CLUSTER(C1)
END
start_qm3
restart_daemons
for n in 2 3; do eventually prints "CLUSQMGR\(QM$n\)" mqsc 1 'DISPLAY QCLUSTER(ORDERS) CLUSQMGR'; done
delivers
is_calm

if [ "${1:-}" = prepared ]; then
	step "the changelog's step, on the last release"
	open_channels
	open_daemons
	restart_members --tls off
	restart_daemons
	delivers
	for host in mq1 mq2 mq3; do
		step "the upgrade of $host"
		ssh $host dpkg -i /new.deb >/dev/null
		ssh $host situationd check $etc/situationd.yaml >/dev/null
		delivers
		is_calm
	done
	restart_members --tls off
	delivers
	is_calm
	step "no channel was refused, and no alert was sent"
	for host in mq1 mq2 mq3; do fails has_refused $host; done
	fails grep POST /tmp/alertmanager.log
	exit
fi

step "after the upgrade, the daemons page while the channels still run"
for host in mq1 mq2 mq3; do ssh $host dpkg -i /new.deb >/dev/null; done
for n in 1 2 3; do
	for name in ChannelsRefused PeersRefused; do eventually prints "$name.*\"QM$n\".*critical" alerts; done
done
delivers
prints 'write tls: off at the top of the file; then restart each member' eval "situationd status --all | tr -s '\n ' ' '" >/dev/null
prints 'after its next start.*strmqm --tls off' eval "ssh mq3 situationd status --all | tr -s '\n ' ' '" >/dev/null
fails situationd check $etc/cluster.yaml >/dev/null
fails situationd check $etc/situationd.yaml >/dev/null

step "the members restart all the same, and the messages wait"
restart_members
send
eventually prints 'another host needs a TLS certificate' mqsc 1 'DISPLAY CHSTATUS(TO.QM2) ALL'
fails has_all
has_refused mq2
for n in 1 2 3; do eventually prints "ChannelsRefused.*\"QM$n\"" alerts; done

step "the cures of the alerts"
open_channels
restart_members --tls off
open_daemons
restart_daemons
delivers
eventually has_no_refusal_alert
is_calm
