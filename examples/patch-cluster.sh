#!/bin/bash
# patch-cluster.sh HOST:QMGR... drains, patches and reboots one host after the other. It stops at the first failure.
# Adapt the three lines marked EDIT. The manual's patching.md describes what the script needs.
set -e

if (($# == 0)); then
	echo "usage: patch-cluster.sh HOST:QMGR..." >&2
	exit 2
fi

on_host() { ssh -n -o ConnectTimeout=10 -o ServerAliveInterval=10 "$host" "$1"; }

boot_id() { on_host "cat /proc/sys/kernel/random/boot_id"; }

has_rebooted() {
	new_id=$(boot_id) && [ "$new_id" != "$old_id" ] &&
		[[ $(on_host "systemctl is-system-running") =~ running|degraded ]]
}

reboot_and_wait() {
	old_id=$(boot_id)
	on_host "sudo reboot" || true # the connection may break
	deadline=$((SECONDS + 20 * 60))
	until has_rebooted; do
		if ((SECONDS > deadline)); then
			echo "$host has not rebooted within 20 minutes; $qmgr stays drained" >&2
			exit 1
		fi
		sleep 5
	done
}

for member in "$@"; do
	host=${member%:*} qmgr=${member#*:}
	on_host "situationd drain --qmgr $qmgr --yes --except 'REPLY.*'" # EDIT: the queues that may be unavailable
	on_host "endmqm -w $qmgr"
	on_host "install-patches"            # EDIT: your own command, which must not reboot the host
	reboot_and_wait                      # EDIT: remove this line if you need no reboot
	on_host "strmqm $qmgr" || [ $? = 5 ] # 5: the queue manager has started with the host
	on_host "situationd drain --qmgr $qmgr --undo --yes"
done
