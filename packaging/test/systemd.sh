#!/bin/bash
# Boots a Debian with systemd and without a network, in which guest/test.sh upgrades the last release to the deb
# in dist/, uses it and purges it. It then sets up a site without IBM MQ, and the first of three hosts. As root:
#
#   make packages ARCHS=amd64 && packaging/test/systemd.sh
#
# The test needs debootstrap, e2fsprogs, qemu-system-x86 and a C compiler.
set -euo pipefail
cd "$(dirname "$0")/../.."
. packaging/test/lib.sh
previous=7e98f8a3
root=$scratch/root
packages=systemd,systemd-sysv,udev,dbus,libpam-systemd,polkitd,linux-image-cloud-amd64,procps,curl,sudo,iproute2,openssl,apache2-utils,python3-qpid-proton,libsasl2-modules
guest=$cache/guest-$(cksum <<<$packages | cut -d' ' -f1)

step "the release $previous and the guest's Debian, kept in $cache"
build_release $previous
if [ ! -d "$guest" ]; then
	rm -rf "$guest.part"
	debootstrap --variant=minbase --include=$packages bookworm "$guest.part" $mirror >"$scratch/log" 2>&1 || { tail "$scratch/log"; exit 1; }
	mv "$guest.part" "$guest"
fi

step "the disk"
cp -a "$guest" "$root"
rm -rf "$root"/var/cache/apt/archives/*.deb "$root"/var/lib/apt/lists/*
mkdir -p "$root/test" "$root/opt/mqm/bin" "$root/opt/mqm/lib64"
cp packaging/test/guest/*.sh "$root/test"
cp packaging/test/guest/*.service "$root/etc/systemd/system"
cp "$cache/$previous"/*.deb "$root/test/previous.deb"
cp "$(newest 'situationd_*_amd64.deb')" "$root/test/new.deb"
# The queue managers and the second host run a copy of the programs, which outlasts the package.
dpkg-deb -x "$root/test/new.deb" "$root/opt/copy"
cc -std=gnu23 -O1 -shared -fPIC -o "$root/opt/mqm/lib64/libmqm_r.so" ibmmq/mqi/mqitest/standin/*.c -lpthread
CGO_ENABLED=0 go build -o "$root/test/amqp-client" ./examples/amqp
chroot "$root" /test/prepare.sh
mke2fs -q -t ext4 -d "$root" "$scratch/disk" 1500M

step "the guest"
# -icount ties the guest's clock to its instructions, so a busy host causes no timeouts.
qemu-system-x86_64 -accel tcg -icount shift=0 -smp 1 -m 1536 -nic none -display none -monitor none \
	-kernel "$root"/boot/vmlinuz-* -initrd "$root"/boot/initrd.img-* \
	-append 'root=/dev/vda rw console=ttyS0 mitigations=off fsck.mode=skip cryptomgr.notests' \
	-drive "file=$scratch/disk,format=raw,if=virtio,cache=unsafe" -device virtio-rng-pci \
	-serial "file:$scratch/console" -serial stdio </dev/null | tee "$scratch/test"
if ! grep -q '^guest: ok' "$scratch/test"; then
	tail -n 20 "$scratch/console"
	fail "the guest has not passed"
fi
step "ok"
