#!/bin/bash
# Plays "Three hosts" of the installed docs/without-ibm-mq.md with the deb in dist/. Each host has its own network,
# name and root folder. The hosts then live through a working day, or through the jobs of a year, and every message is
# counted. The last plays have sites without TLS: one meets strangers, and two are upgraded. As root:
#
#   make packages ARCHS=amd64
#   packaging/test/hosts.sh                  all
#   packaging/test/hosts.sh year restore     only these jobs of hosts/year.sh
#
# The test needs iproute2, openssl, curl, and the packages that the section names.
set -Eeuo pipefail
cd "$(dirname "$0")/../.."

# The test has its own network, mounts and processes, which end with it.
if [ "${1:-}" != --inside ]; then
	. packaging/test/lib.sh
	plays=(day year 'year gone' strangers upgrade 'upgrade prepared')
	[ $# = 0 ] || plays=("$*")
	build_release 7e98f8a3
	PREVIOUS=$(echo "$cache"/7e98f8a3/*.deb)
	export PREVIOUS
	for play in "${plays[@]}"; do
		unshare --net --pid --mount-proc --kill-child packaging/test/hosts.sh --inside "$scratch" "$(newest 'situationd_*_amd64.deb')" $play </dev/null
	done
	step ok
	exit
fi
scratch=$2
deb=$3

# add_host NUMBER: its root folder is this machine's, with its own changes.
add_host() {
	local host=mq$1 root=$scratch/mq$1/root
	mkdir -p "$scratch/$host"/{root,changes,work}
	mount -t overlay overlay -o "lowerdir=/,upperdir=$scratch/$host/changes,workdir=$scratch/$host/work" "$root"
	mount --rbind /dev "$root/dev"
	mount --rbind /proc "$root/proc"
	mkdir -p "$root"/{run/systemd/system,run/units,hosts,backup}
	rm -rf "$root"/{etc,var/lib}/situationd "$root/etc/hosts"
	printf '127.0.0.1 localhost\n10.0.0.1 mq1\n10.0.0.2 mq2\n10.0.0.3 mq3\n' >"$root/etc/hosts"
	install packaging/test/hosts/* "$root/usr/local/bin"
	cp "$deb" "$root/new.deb"
	cp "$PREVIOUS" "$root/previous.deb"
	ip link add "$host" type veth peer name "cable-$host"
	ip link set "$host" master switch up
	unshare --net --uts --root "$root" sleep infinity &
	local pid=$!
	echo $pid >"$scratch/pids/$host"
	mount --bind "$scratch/pids" "$root/hosts"
	until [ "/proc/$pid/root" -ef "$root" ]; do
		kill -0 $pid
		sleep 0.1
	done
	ip link set "cable-$host" netns $pid name eth0
	nsenter --target $pid --net --uts sh -ec "hostname $host; ip address add 10.0.0.$1/24 dev eth0; ip link set lo up; ip link set eth0 up"
	on "$host" dpkg -i --path-include='*' /new.deb >/dev/null
}

on() {
	env -i HOME=/root PATH=/usr/local/bin:/usr/sbin:/usr/bin nsenter --target "$(<"$scratch/pids/$1")" --net --uts --root --wd "${@:2}"
}

mount -t tmpfs -o mode=755 tmpfs "$scratch"
mkdir "$scratch/pids"
ip link add name switch type bridge
ip link set switch up
for n in 1 2 3; do add_host $n; done
on mq1 "$4.sh" "${@:5}"
