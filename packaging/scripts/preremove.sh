#!/bin/sh
# Before the files are removed. deb: remove or upgrade; rpm: 0, or 1 for an upgrade.
set -e

case "$1" in
remove | 0) ;;
*) exit 0 ;;
esac

if [ -d /run/systemd/system ]; then
	systemctl --no-reload disable --now situationd.service || true
	systemctl stop 'situationd@*.service' 'situationd-qmgr@*.service' 'situationd-cluster@*.service' || true
fi

# The daemons have stopped, so this list is final. Only a value with a saved one ("before") needs restoring.
export SITUATIOND_DATA=/var/lib/situationd
status=0
lowered=$(situationd lowered -o jsonl 2>/dev/null) || status=$?
if [ $status != 0 ] && [ $status != 4 ]; then # 4: no daemon has run here
	echo "situationd: WARNING: cannot check whether values stay lowered:" >&2
	situationd lowered >/dev/null || true
fi
if printf '%s\n' "$lowered" | grep -v '"back":"would"' | grep -q '"before":"'; then
	{
		echo "situationd: WARNING: these values stay lowered, and no daemon will restore them:"
		situationd lowered 2>/dev/null || true
		echo "situationd: restore the values of the column BEFORE with runmqsc"
	} >&2
fi

# rpm deletes the files that the package names. Save the edited ones, as it does for configuration files.
if [ "$1" = 0 ]; then
	for default in /usr/share/situationd/defaults/*; do
		file=/etc/situationd/${default##*/}
		if [ -f "$file" ] && [ "$(cksum <"$file")" != "$(cksum <"$default")" ]; then
			cp -p "$file" "$file.rpmsave"
			echo "situationd: $file saved as $file.rpmsave" >&2
		fi
	done
fi
