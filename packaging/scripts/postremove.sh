#!/bin/sh
# After the files were removed. deb: remove, purge or upgrade; rpm: 0, or 1 for an upgrade.
set -e

if [ -d /run/systemd/system ]; then
	systemctl daemon-reload || true
fi

# Only dpkg --purge removes data, and never queue managers, which may hold messages.
if [ "$1" = purge ]; then
	etc=/etc/situationd
	for name in situationd.yaml rules.yaml survey.yaml members.yaml peer.password web.yaml; do
		rm -f "$etc/$name"
	done
	# init-host.json, or the init.json of release 0.4.0, lists the files that situationd init has written.
	if [ -f "$etc/init.json" ] || [ -f "$etc/init-host.json" ]; then
		{ sed -sn '/^  "written": {$/,$ s/^    "\(.*\)": \[$/\1/p' "$etc"/init*.json && echo init-host.json; } | while read -r name; do
			rm -f "$etc/$name" "$etc/$name.bak" "$etc/$name".bak.[0-9]* "$etc/$name.new"
		done
		rm -f "$etc/init.json" "$etc/init.json.bak" "$etc"/init.json.bak.[0-9]* "$etc/init.json.new"
	fi
	for unit in situationd situationd-qmgr situationd-cluster; do
		rm -f /etc/systemd/system/multi-user.target.wants/"$unit"@*.service
	done
	rmdir "$etc" /etc/systemd/system/situationd.service.d /etc/systemd/system/situationd@*.service.d 2>/dev/null || true
	data=/var/lib/situationd
	rm -rf "$data/daemon"
	rmdir "$data/qmgrs" "$data" 2>/dev/null || true
	if [ -d "$data" ]; then
		echo "situationd: $data still holds queue managers or files of yours; remove it by hand" >&2
	fi
fi
