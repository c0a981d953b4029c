# The part of test.sh that plays "Three hosts" of docs/without-ibm-mq.md. The guest is mq1, with the real units.
# mq2 and mq3 have their own network and folders, and no systemd.

ssh() {
	ip netns exec "$1" unshare --mount --uts sh -ec '
		hostname $0
		mount --bind /srv/$0/etc /etc/situationd
		mount --bind /srv/$0/data /var/lib/situationd
		mount -t tmpfs tmpfs /run/systemd
		exec "$@"' "$@"
}

add_hosts() {
	printf '127.0.0.1 localhost\n10.0.0.1 mq1\n10.0.0.2 mq2\n10.0.0.3 mq3\n' >/etc/hosts
	ip link add name switch type bridge
	ip address add 10.0.0.1/24 dev switch
	ip link set switch up
	for n in 2 3; do
		ip netns add mq$n
		ip link add mq$n type veth peer name eth0 netns mq$n
		ip link set mq$n master switch up
		ip -n mq$n address add 10.0.0.$n/24 dev eth0
		ip -n mq$n link set eth0 up
		ip -n mq$n link set lo up
		rm -rf /srv/mq$n
		mkdir /srv/mq$n
		cp -a /etc/situationd /srv/mq$n/etc
		cp -a /var/lib/situationd /srv/mq$n/data
	done
}

# start_others does the steps that init leaves to a host without systemd.
start_others() {
	local as_service='setpriv --reuid situationd --regid situationd --init-groups env SITUATIOND_DATA=/var/lib/situationd situationd'
	for n in 2 3; do
		ssh mq$n $as_service cluster start --file /etc/situationd/cluster.yaml QM$n >/tmp/QM$n.log 2>&1 &
		eventually '^ready ' cat /tmp/QM$n.log
		ssh mq$n $as_service run --config /etc/situationd/situationd.yaml >/tmp/daemon-QM$n.log 2>&1 &
	done
	eventually '^3 of 3 ' situationd status --all --site
}

await_readers() {
	eventually '^got: first order' cat /tmp/typed
	for n in 2 3; do eventually 'IPPROCS\(1\)' ssh mq$n sh -c "echo 'DISPLAY QSTATUS(ORDERS) IPPROCS' | situationd mqsc QM$n"; done
}

three_hosts() {
	step "the first of three hosts, with TLS"
	systemctl disable --now orders@5673 orders@5674
	rm -rf /etc/situationd /var/lib/situationd
	dpkg -i /test/new.deb >/dev/null
	add_hosts
	sed -n '/^## Three hosts$/,/^## /p' /usr/share/doc/situationd/without-ibm-mq.md | sed -n '/^```sh$/,/^```$/{/^```/!p}' |
		sed -e '/^rm site.tar$/a start_others' -e '/^situationd protect/i await_readers' >/tmp/commands
	. /tmp/commands > >(tee /tmp/typed)
	eventually '^ORDERS is protected' cat /tmp/typed
	systemctl is-enabled situationd-cluster@QM1 situationd

	step "its member starts again with a damaged file of users, and its daemon reports that"
	echo ' : [' >>amqp.yaml
	systemctl restart situationd-cluster@QM1
	echo 'second order' | $client put amqps://mq1:5671 ORDERS
	eventually '^got: second order' cat /tmp/typed
	eventually 'previous users .*amqp.yaml' sh -c 'situationd status --all | tr -s "\n " " "'
	expect 'CHLTLS\(REQUIRED\)' sh -c "echo 'DISPLAY QMSTATUS CHLTLS' | situationd mqsc QM1"
}
