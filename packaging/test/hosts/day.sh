#!/bin/bash
# Runs on mq1 of hosts.sh, as its administrator and its applications.
set -Eeuo pipefail
trap 'echo "FAILED: line $LINENO: $BASH_COMMAND"' ERR
trap '[ $? = 0 ] || { cat /tmp/out; for host in mq1 mq2 mq3; do ssh $host "tail -n 8 /run/units/*.log"; done; }' EXIT

step() { printf '\n== %s\n' "$*"; }
mqsc() { echo "$2" | ssh "mq$1" situationd mqsc "QM$1"; }

# prints PATTERN COMMAND... checks the output, whatever the exit code is.
prints() {
	"${@:2}" >/tmp/out 2>&1 || true
	grep -E -- "$1" /tmp/out
}

eventually() {
	local end=$((SECONDS + 120))
	until "$@"; do
		[ $SECONDS -lt $end ] || { echo "never true: $*"; return 1; }
		sleep 0.5
	done
}

# block NUMBER prints that block of the section's commands.
block() {
	sed -n '/^## Three hosts$/,/^## /p' /usr/share/doc/situationd/without-ibm-mq.md |
		awk -v wanted="$1" '/^```$/ { inside = 0 } inside && n == wanted; /^```sh$/ { inside = 1; n++ }'
}

has_reader() { eventually prints 'IPPROCS\(1\)' mqsc "$1" 'DISPLAY QSTATUS(ORDERS) IPPROCS'; }

start_reader() {
	$client get "amqps://mq$1:5671" ORDERS >>"/tmp/got-$1" 2>&1 &
	reader[$1]=$!
	has_reader "$1"
}
stop_reader() { kill "${reader[$1]}"; wait "${reader[$1]}"; }

# start_traffic NAME sends ten numbered messages a second.
start_traffic() {
	rm -f /tmp/enough
	for ((n = 1; n < 6000; n++)); do
		[ ! -e /tmp/enough ] || break
		echo "$1-$n"
		sleep 0.1
	done | $client put amqps://mq1:5671 ORDERS >>/tmp/sent &
	producer=$!
}

# is_served NUMBER: that member's reader gets ten more messages.
is_served() {
	local before
	before=$(wc -l <"/tmp/got-$1")
	has_more() { [ "$(wc -l <"/tmp/got-$1")" -ge $((before + 10)) ]; }
	eventually has_more "$1"
}

each_is_read_once() { diff <(sed 's/^sent: //' /tmp/sent | sort) <(sed -n 's/^got: //p' /tmp/got-? | sort) >/tmp/out; }

end_traffic() {
	touch /tmp/enough
	wait $producer
	eventually each_is_read_once
	echo "$(wc -l <"/tmp/sent") messages so far, each read once"
}

is_calm() { eventually prints '^Nothing needs you. 3 queue managers, 1 queue protected' situationd status --site; }
members() { for n in 1 2 3; do ssh mq$n cat /run/units/situationd-cluster@QM$n.pid; done; }

step "the section's commands"
. <(block 1)
. <(block 2) > >(tee /tmp/typed)
eventually prints '^got: first order' cat /tmp/typed
for n in 2 3; do has_reader $n; done
. <(block 3) | tee /tmp/protected
grep -q '^ORDERS is protected' /tmp/protected
kill $(jobs -p)
wait $(jobs -p)
for n in 2 3; do start_reader $n; done
is_calm
for n in 1 2 3; do
	[ "$(stat -c %U "/proc/$(members | sed -n ${n}p)")" = situationd ]
	prints '^ok\W+tls' ssh mq$n situationd doctor
	if grep -E '^(missing|warning)\W+(tls|cluster_file|web_config|certificate|peer)' /tmp/out; then false; fi
	prints 'SECPROT\(TLSV13\)' mqsc $n 'DISPLAY CHSTATUS(*) SECPROT' >/dev/null
	if grep 'SECPROT(NONE)' /tmp/out; then false; fi
done
prints 'unauthorized-access' env MQ_PASSWORD=wrong $client get amqps://mq2:5671 ORDERS
prints 'QM1 has no instance .*: QM2, QM3' $client get amqps://mq1:5671 ORDERS

step "a reader stops in good order, and its messages move"
start_traffic stop
is_served 2
stop_reader 2
echo stranded | $client put amqps://mq2:5671 ORDERS >>/tmp/sent
end_traffic
start_reader 2
is_calm

step "a drain with a restart"
start_traffic drain
is_served 3
ssh mq3 situationd drain --yes
stop_reader 3
ssh mq3 systemctl restart situationd-cluster@QM3
start_reader 3
ssh mq3 situationd drain --undo --yes
is_served 3
end_traffic
is_calm

step "a pulled cable"
start_traffic cable
is_served 2
ssh mq2 ip link set eth0 down
eventually prints 'STATUS\(RETRYING\)' mqsc 1 'DISPLAY CLUSQMGR(QM2) STATUS'
is_served 3
ssh mq2 ip link set eth0 up
is_served 2
end_traffic
is_calm

step "a renewal restarts no member"
members >/tmp/members
start_traffic renewal
fingerprint() { openssl s_client -connect "mq2:$1" -alpn "$2" </dev/null 2>/dev/null | openssl x509 -noout -fingerprint || true; }
old=$(fingerprint 1414 situationd-member)
situationd init --yes --renew >/dev/null
. <(block 1 | sed -n '/^for /,$p') >/dev/null
new=$(ssh mq2 openssl x509 -noout -fingerprint -in /etc/situationd/member.pem)
[ "$new" != "$old" ]
[ "$(fingerprint 1414 situationd-member)" = "$new" ]
[ "$(fingerprint 5671 amqp)" = "$new" ]
is_served 2
end_traffic
members | diff /tmp/members -

step "a fourth member joins without a restart, and its removal ends its connections"
echo '  - {name: QM4, listen: "mq3:1415"}' >>cluster.yaml
situationd init --yes >/dev/null
. <(block 1 | sed -n '/^for /,$p') >/dev/null
eventually prints 'CHANNEL\(TO.QM4\)' mqsc 1 'DISPLAY CLUSQMGR(QM4)'
members | diff /tmp/members -
sed -i /QM4/d cluster.yaml
eventually prints "ended for the certificate of 'CN=QM4'" cat /var/lib/situationd/qmgrs/QM1/errors/AMQERR01.LOG
eventually prints "QM1 has refused .*'CN=QM4'" situationd status
