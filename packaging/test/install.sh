#!/bin/bash
# Installs, upgrades, removes and purges the packages in dist/ in a Debian of its own, as root:
#
#   make packages ARCHS=amd64 && packaging/test/install.sh [FOLDER]
#
# FOLDER is a Debian made by debootstrap; without it, one is made and removed again. The test needs
# debootstrap or mmdebstrap, lintian and rpm.
set -euo pipefail
cd "$(dirname "$0")/../.."
. packaging/test/lib.sh
deb=$(newest 'situationd_*_amd64.deb')
rpm=$(newest 'situationd-*.x86_64.rpm')
releases=(c6d1481 179eb48c 7e98f8a3) # the first with packages, the first with init, and the last

step "lintian"
lintian --allow-root --fail-on error "$deb"

root=${1:-$scratch/debian}
if [ ! -e "$root/etc/debian_version" ]; then
	maker=debootstrap
	if command -v mmdebstrap >/dev/null; then maker=mmdebstrap; fi # it does the same in half the time
	"$maker" --variant=minbase bookworm "$root" $mirror >"$scratch/log" 2>&1 || { tail "$scratch/log"; exit 1; }
fi

# inside runs a command in that Debian, which has processes of its own.
inside() { unshare --mount --pid --fork sh -c 'mount -t proc proc "$0/proc" && exec chroot "$0" "$@"' "$root" "$@"; }
as_user() { inside su -s /bin/sh situationd -c "$*"; }

# edited says whether the administrator's change is still there.
edit() { sed -i 's/name: QM1/name: EDITED/' "$root/etc/situationd/situationd.yaml"; }
edited() { grep -q 'name: EDITED' "$root/etc/situationd/situationd.yaml" || fail "the edited configuration is gone"; }

site_files() { (cd "$root" && find etc/situationd -type f -printf '%p %m %U %G ' -exec md5sum {} \; | sort); }

# initialized runs init beside IBM MQ, for which an embedded queue manager stands in.
initialized() {
	mkdir -p "$root/opt/mqm/bin" "$root/opt/mqm/lib64"
	touch "$root/opt/mqm/lib64/libmqm_r.so"
	printf '#!/bin/sh\necho "QMNAME(QM1) STATUS(RUNNING) INSTPATH(/opt/mqm)"\n' >"$root/opt/mqm/bin/dspmq"
	printf '#!/bin/sh\n[ "$(id -un)" = mqm ] || exit 20\nSITUATIOND_DATA=/var/mqm exec situationd mqsc "$@"\n' >"$root/opt/mqm/bin/runmqsc"
	chmod -R a+rx "$root/opt/mqm"
	inside sh -ec '
		useradd --system --user-group mqm
		install -d -o mqm /var/mqm
		ln -s /usr/bin/situationd /opt/mqm/bin/strmqm # through this link it runs in the background
		runuser -u mqm -- /opt/mqm/bin/strmqm QM1 --create --listen none --data /var/mqm
		echo "DEFINE CHANNEL(TO.QM1) CHLTYPE(CLUSRCVR) CONNAME(LOCALHOST) CLUSTER(C1)" | runuser -u mqm -- /opt/mqm/bin/runmqsc QM1
		cd /root
		umask 077
		situationd init --yes
		situationd init | grep "nothing to change"
		echo "DISPLAY QLOCAL(SITD.DAEMON)" | runuser -u mqm -- /opt/mqm/bin/runmqsc QM1
		runuser -u mqm -- situationd endmqm -w QM1 --data /var/mqm
	' || fail "init"
}

# clean removes what a purge or rpm leaves on purpose, and the stand-in for IBM MQ.
clean() {
	inside sh -c 'userdel mqm; groupdel mqm; true' 2>/dev/null # userdel keeps a group that has other members
	rm -rf "$root"/{opt/mqm,var/mqm,root/site.tar,etc/situationd,var/lib/situationd,etc/systemd/system/situationd*}
}

purged() {
	inside dpkg -P situationd
	[ -z "$(find "$root/etc" "$root/var/lib" -name 'situationd*')" ] || fail "a purge leaves files"
}

# Nobody answers a question of these commands.
install_deb() { cp "$1" "$root/root/next.deb" && inside dpkg -i /root/next.deb </dev/null; }
install_rpm() { rpm --root "$root" -U --nodeps "$1" </dev/null; }

# upgrade FORMAT RELEASE STATE: an upgrade leaves the site's files as they are: untouched, edited or initialized.
upgrade() {
	step "$1: upgrade from $2, $3"
	"install_$1" "$cache/$2"/*."$1"
	case $3 in
	edited) for file in "$root"/etc/situationd/*; do echo '# ours' >>"$file"; done ;;
	initialized) initialized ;;
	esac
	site_files >"$scratch/before"
	"install_$1" "${!1}"
	site_files | diff "$scratch/before" - || fail "the upgrade has changed the site's files"
	if [ "$2" = c6d1481 ]; then # its rules.yaml has version 1
		! as_user situationd check /etc/situationd/situationd.yaml || fail "version 1 is accepted"
		sed -i 's/^version: 1/version: 3/' "$root/etc/situationd/rules.yaml"
	fi
	as_user situationd check /etc/situationd/situationd.yaml
	[ "$3" != untouched ] || initialized # init replaces the defaults of an earlier release without --force
	if [ "$1" = deb ]; then purged; else rpm --root "$root" -e --nodeps situationd; fi
	clean
}

# working tries what a user does first.
working() {
	inside situationd version
	as_user situationd check /etc/situationd/situationd.yaml
	grep -q 'observe: true' "$root/etc/situationd/survey.yaml" || fail "the survey is missing"
	grep -q '^observe: true' "$root/etc/situationd/situationd.yaml" || fail "the shipped file acts"
	[ "$(inside stat -c '%a %U' /var/lib/situationd)" = "750 situationd" ] || fail "the data folder"
	[ "$(inside stat -c '%a %G' /etc/situationd/web.yaml)" = "640 situationd" ] || fail "web.yaml"
	[ "$(inside stat -c '%a %G' /etc/situationd/peer.password)" = "640 situationd" ] || fail "peer.password"
	# The example names other hosts, and its first step makes the certificate.
	findings=$(as_user situationd check /usr/share/doc/situationd/examples/ibm-mq/situationd.yaml 2>&1 || true)
	[[ $findings = *"has no TLS"*"1 error, 0 warnings" ]] || fail "the example for IBM MQ: $findings"
	[ -e "$root/usr/share/man/man8/situationd.8.gz" ] && [ -e "$root/usr/share/situationd/schema/rules.schema.json" ] ||
		fail "manual or schema"
	for page in "$root"/usr/share/man/man?/situationd*; do
		gzip -t "$page"
	done
	"$root/usr/libexec/situationd/situationd-mqi" --version
}

step "unit"
dpkg-deb -x "$deb" "$scratch/files"
mkdir "$scratch/units"
for unit in "$scratch"/files/usr/lib/systemd/system/*; do
	sed "s|/usr/bin/situationd|$scratch/files/usr/bin/situationd|" "$unit" >"$scratch/units/$(basename "$unit")"
done
systemd-analyze verify --man=no "$scratch"/units/*
systemd-analyze security --offline=yes --threshold=20 "$scratch/units/situationd.service" | tail -1

step "deb: install"
cp "$deb" "$root/root/new.deb"
inside dpkg -i /root/new.deb
working

step "deb: upgrade over an edited configuration, whose default changed too"
edit
dpkg-deb -R "$deb" "$scratch/next"
sed -i 's/^Version: .*/Version: 99.0-1/' "$scratch/next/DEBIAN/control"
echo '# changed' >>"$scratch/next/usr/share/situationd/defaults/situationd.yaml"
dpkg-deb -Zgzip -z1 -b "$scratch/next" "$scratch/next.deb" >/dev/null
install_deb "$scratch/next.deb"
edited

step "deb: remove, then purge"
mkdir -p "$root/var/lib/situationd/daemon/QM1"
inside dpkg -r situationd
edited
[ -d "$root/var/lib/situationd/daemon/QM1" ] || fail "the journal was removed without a purge"
purged

step "deb: an installation keeps a file that was there before"
install -D -m 0644 packaging/etc/situationd.yaml "$root/etc/situationd/situationd.yaml"
edit
install_deb "$deb"
edited
working
purged

step "deb: init, then purge"
inside dpkg -i /root/new.deb
initialized
inside id -nG situationd | grep -w mqm || fail "the daemon's user is not in mqm"
[ "$(inside stat -c '%a %U' /etc/situationd/member.pem /etc/situationd/init.json /etc/situationd/admin.password /root/site.tar | xargs)" = \
	"600 situationd 600 root 600 root 600 root" ] || fail "the keys"
[ "$(inside stat -c '%a %U %G' /etc/situationd/web.yaml)" = "640 root situationd" ] || fail "web.yaml after init"
[ -e "$root/etc/systemd/system/situationd.service.d/ibm-mq.conf" ] || fail "the drop-in"
as_user situationd check /etc/situationd/situationd.yaml
as_user situationd check /etc/situationd/client.yaml
purged
clean

step "deb: a purge keeps queue managers"
inside dpkg -i /root/new.deb
as_user env SITUATIOND_DATA=/var/lib/situationd situationd crtmqm KEPT
inside dpkg -P situationd
[ -d "$root/var/lib/situationd/qmgrs/KEPT" ] || fail "a queue manager was deleted"
rm -rf "$root/var/lib/situationd"

step "rpm: install, upgrade over an edited configuration, remove"
rpm --root "$root" -i --nodeps "$rpm"
working
edit
(cd packaging/build && go run . -arch amd64 -format rpm -version 99.0 -out "$scratch/next-rpm")
rpm --root "$root" -U --nodeps "$scratch"/next-rpm/*.rpm
inside situationd version | grep -q ' 99.0$' || fail "the upgrade"
edited
rpm --root "$root" -V --nodeps situationd | grep -v ' g /etc/situationd/' && fail "files differ from the package"
rpm --root "$root" -e --nodeps situationd
[ ! -e "$root/usr/bin/situationd" ] || fail "the program is still there"
[ "$(ls "$root/etc/situationd")" = situationd.yaml.rpmsave ] || fail "not exactly the edited file was saved"
clean

for release in "${releases[@]}"; do
	build_release "$release"
	for format in deb rpm; do
		upgrade $format "$release" untouched
		upgrade $format "$release" edited
	done
done
for format in deb rpm; do
	upgrade $format 179eb48c initialized
	upgrade $format 7e98f8a3 initialized
done
rm -rf "$root/var/lib/rpm"
step "ok"
