#!/bin/sh
# After the files are unpacked. deb: configure [OLD-VERSION]; rpm: 1, or 2 for an upgrade.
set -e

case "$1:$2" in
configure: | 1:) first=yes ;;
configure:* | 2:) first=no ;;
*) exit 0 ;;
esac

getent group situationd >/dev/null || groupadd --system situationd
getent passwd situationd >/dev/null ||
	useradd --system --gid situationd --home-dir /var/lib/situationd --no-create-home \
		--shell /usr/sbin/nologin --comment "situationd" situationd

# An upgrade can unpack these files too. A group that the administrator chose stays.
for file in /etc/situationd/web.yaml /etc/situationd/peer.password; do
	[ "$(stat -c %g "$file" 2>/dev/null)" != 0 ] || chgrp situationd "$file"
done
[ -d /var/lib/situationd ] || install -d -m 0750 -o situationd -g situationd /var/lib/situationd

[ "$first" = no ] || [ -e /etc/situationd/init.json ] || echo "situationd: to set up this host, run: situationd init"

# Where systemd runs. A new installation is not started: its files are examples.
if [ -d /run/systemd/system ]; then
	systemctl daemon-reload
	[ "$first" = yes ] || systemctl try-restart situationd.service 'situationd@*.service' || true
fi
