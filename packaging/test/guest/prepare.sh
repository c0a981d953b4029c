#!/bin/bash
# Runs in the guest's root folder before the first boot. It imitates two hosts with IBM MQ, for which embedded
# queue managers stand in. This host has QM1, and later QM3. The host of QM2 is the folder /srv/mq2.
set -euo pipefail
umask 022
program=/opt/copy/usr/bin/situationd

echo mq1 >/etc/hostname
echo '127.0.0.1 localhost mq1' >/etc/hosts
useradd --system --user-group --home-dir /var/mqm mqm
install -d -o mqm -g mqm -m 2775 /var/mqm /MQHA /MQHA/qmgrs

# installation ROOT QMGR: writes IBM's commands for one host. The file qmgrs lists its queue managers.
installation() {
	local mqm=$1/opt/mqm
	mkdir -p "$mqm/bin"
	echo "$2" >"$mqm/qmgrs"
	printf '#!/bin/sh\nsed "s|.*|QMNAME(&) STATUS(RUNNING) INSTPATH(%s)|" %s/qmgrs\n' "$mqm" "$mqm" >"$mqm/bin/dspmq"
	printf '#!/bin/sh\nSITUATIOND_DATA=/MQHA exec %s mqsc "$@"\n' $program >"$mqm/bin/runmqsc"
	chmod +x "$mqm"/bin/*
}
installation "" QM1
installation /srv/mq2 QM2
ln -s /opt/mqm/lib64 /srv/mq2/opt/mqm/lib64
ln -s /opt/copy/usr /srv/mq2/usr
ln -s $program /opt/mqm/bin/q

for n in 1 2 3; do
	repository=$((n == 1 ? 2 : 1))
	{
		echo "SET AUTHREC OBJTYPE(QMGR) GROUP('situationd') AUTHADD(ALL)" # the engine knows no groups of the system
		[ $n = 3 ] || echo "ALTER QMGR REPOS(C1)"
		echo "DEFINE CHANNEL(C1.QM$n) CHLTYPE(CLUSRCVR) CONNAME('127.0.0.1(141$n)') CLUSTER(C1) SHORTTMR(2)"
		echo "DEFINE CHANNEL(C1.QM$repository) CHLTYPE(CLUSSDR) CONNAME('127.0.0.1(141$repository)') CLUSTER(C1) SHORTTMR(2)"
		[ $n = 3 ] || echo "DEFINE QLOCAL(ORDERS) CLUSTER(C1) DEFPSIST(YES)"
		[ $n != 2 ] || echo "DEFINE QLOCAL(SITD.DAEMON)" # init only prints this step for a host in a folder
	} >/var/mqm/QM$n.mqsc
	echo "PORT=141$n" >/var/mqm/QM$n.env
	[ $n = 2 ] || printf 'QueueManager:\n   Name=QM%s\n   Prefix=/var/mqm\n   Directory=QM%s\n   DataPath=/MQHA/qmgrs/QM%s\n' $n $n $n >>/var/mqm/mqs.ini
done

# The stand-in for IBM's library finds the queue managers by this variable.
mkdir /etc/systemd/system.conf.d
printf '[Manager]\nDefaultEnvironment=MQSTANDIN_QMGRS=/MQHA/qmgrs\n' >/etc/systemd/system.conf.d/stand-in.conf
systemctl -q enable qmgr@QM1 qmgr@QM2 reader@QM1 reader@QM2 guest-test
# The guest boots in half the time without these.
systemctl -q mask systemd-udevd.service systemd-udevd-control.socket systemd-udevd-kernel.socket systemd-udev-trigger.service \
	getty.target serial-getty@ttyS0.service timers.target e2scrub_reap.service
