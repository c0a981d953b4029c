#!/bin/bash
# Runs on mq1 of hosts.sh, as its administrator and its applications.
. /usr/local/bin/site.sh

members() { for n in 1 2 3; do ssh mq$n cat /run/units/situationd-cluster@QM$n.pid; done; }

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
pass_on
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
pass_on
eventually prints 'CHANNEL\(TO.QM4\)' mqsc 1 'DISPLAY CLUSQMGR(QM4)'
members | diff /tmp/members -
sed -i /QM4/d cluster.yaml
eventually prints "ended for the certificate of 'CN=QM4'" cat /var/lib/situationd/qmgrs/QM1/errors/AMQERR01.LOG
eventually prints "QM1 has refused .*'CN=QM4'" situationd status --all
