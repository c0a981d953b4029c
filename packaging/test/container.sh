#!/bin/bash
# Builds the image without a system and starts its files as a container engine does: as process 1,
# user 1001, on a read-only root, with no shell and no time zone files. It needs buildah and bubblewrap.
set -euo pipefail
cd "$(dirname "$0")/../.."
scratch=$(mktemp -d)
pid=
finish() {
	[ -z "$pid" ] || kill "$pid" 2>/dev/null || true
	wait || true
	[ ! -e "$scratch/storage" ] || "${buildah[@]}" umount --all >/dev/null || true
	rm -rf "$scratch"
}
trap finish EXIT
fail() { echo "FAILED: $*" >&2; cat "$scratch/log" >&2 || true; exit 1; }

export BUILDAH_ISOLATION=chroot STORAGE_DRIVER=vfs
buildah=(buildah --root "$scratch/storage" --runroot "$scratch/run")
(cd packaging/build && go run . -arch amd64 -format image)
"${buildah[@]}" build --quiet --format docker --build-arg ARCH=amd64 -t situationd -f packaging/container/scratch.Containerfile dist
root=$("${buildah[@]}" mount "$("${buildah[@]}" from situationd)")
find "$root" -type f | sed "s|^$root||" | sort
[ ! -e "$root/bin/sh" ] && [ ! -e "$root/usr/share/zoneinfo" ] || fail "the image has a system"

mkdir -p "$root"/proc "$root"/dev "$root"/etc/situationd # an engine makes them, too

# What a ConfigMap and a volume bring. A rule starts a program that leaves another in the background.
mkdir "$scratch/etc" "$scratch/data"
cp -a "$root/var/lib/situationd/." "$scratch/data"
chown -R 0:0 "$scratch/data" # which bwrap shows as user 1001
cat >"$scratch/etc/situationd.yaml" <<'END'
queue_manager: {name: QM1, connect: hosted, hosted: {listen: none}}
rules: [rules.yaml]
startup_grace: 0s
exec: {allow: [/var/lib/situationd/daemon/QM1/bin, /usr/bin]}
END
cat >"$scratch/etc/rules.yaml" <<'END'
version: 3
timezone: Europe/Zurich
defaults: {sample: 1s, for: 1 sample}
situations:
  - name: Start
    watch: {qmgr: QM1}
    formula: QMGR == "QM1"
    actions:
      - exec: [strmqm, --create, --listen, none, SECOND]
END

# The engine's part: its own processes, network and devices. bwrap starts no process before ours.
bwrap --unshare-all --as-pid-1 --uid 1001 --gid 0 --clearenv --die-with-parent \
	--setenv SITUATIOND_DATA /var/lib/situationd --setenv HOME /var/lib/situationd --setenv PATH /usr/bin \
	--ro-bind "$root" / --proc /proc --dev /dev --ro-bind "$scratch/etc" /etc/situationd --bind "$scratch/data" /var/lib/situationd \
	--info-fd 5 5>"$scratch/info" \
	/usr/bin/situationd run --config /etc/situationd/situationd.yaml 2>"$scratch/log" &
pid=$!

# first is process 1 of the container, as this host numbers it.
for _ in $(seq 100); do
	first=$(sed -n 's/.*"child-pid": \([0-9]*\).*/\1/p' "$scratch/info")
	[ -z "$first" ] || break
	sleep 0.1
done
within() { env -i SITUATIOND_DATA=/var/lib/situationd /usr/bin/nsenter --target "$first" --user --preserve-credentials --mount --pid --net --ipc --root --wd "$@"; }
situationd() { within /usr/bin/situationd "$@"; }

# bwrap names its child before the child has the image as its root.
for _ in $(seq 100); do
	if situationd version >/dev/null 2>&1; then break; fi
	sleep 0.1
done
situationd status --wait 60s || fail "it does not get ready"
situationd healthcheck --ready
for _ in $(seq 300); do
	situationd dspmq -o jsonl | grep '"SECOND"' | grep -q -i running && break
	sleep 0.1
done
situationd dspmq
situationd actions -o jsonl | grep -q '"result":"done"' || fail "the rule's program"

# What that program left in the background has no parent but process 1, which has to collect its end.
left=$(ps -o pid=,args= --ppid "$first" | awk '/SECOND/ { print $1 }')
[ -n "$left" ] || fail "nothing was left in the background"
situationd endmqm -i SECOND
for _ in $(seq 100); do
	kill -0 "$left" 2>/dev/null || break
	sleep 0.1
done
! kill -0 "$left" 2>/dev/null || fail "a process that ended was not collected: $(ps -o stat=,args= -p "$left")"

kill -TERM "$first"
wait "$pid" && code=0 || code=$?
pid=
[ "$code" = 0 ] || fail "SIGTERM ended it with $code"
grep -q 'daemon ended' "$scratch/log" || fail "it did not end by itself"
echo "== ok"
