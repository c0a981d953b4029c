# Sets up the site on mq1 of hosts.sh, and has the functions that day.sh and year.sh share.
set -Eeuo pipefail
. /usr/local/bin/common.sh

# block NUMBER prints that block of the section's commands.
block() {
	sed -n '/^## Three hosts$/,/^## /p' /usr/share/doc/situationd/without-ibm-mq.md |
		awk -v wanted="$1" '/^```$/ { inside = 0 } inside && n == wanted; /^```sh$/ { inside = 1; n++ }'
}

has_reader() { eventually prints 'IPPROCS\(1\)' mqsc "$1" 'DISPLAY QSTATUS(ORDERS) IPPROCS'; }

start_reader() {
	$client get "amqps://mq$1:5671" ORDERS >>"/tmp/got-$1" 2>&1 &
	reader[$1]=$!
	has_reader "$1"
}
stop_reader() { kill "${reader[$1]}"; wait "${reader[$1]}"; }

# start_traffic NAME sends ten numbered messages a second.
start_traffic() {
	rm -f /tmp/enough
	for ((n = 1; n < 6000; n++)); do
		[ ! -e /tmp/enough ] || break
		echo "$1-$n"
		sleep 0.1
	done | $client put amqps://mq1:5671 ORDERS >>/tmp/sent &
	producer=$!
}

# is_served NUMBER: that member's reader gets ten more messages.
is_served() {
	local before
	before=$(wc -l <"/tmp/got-$1")
	has_more() { [ "$(wc -l <"/tmp/got-$1")" -ge $((before + 10)) ]; }
	eventually has_more "$1"
}

each_is_read_once() { diff <(sed 's/^sent: //' /tmp/sent | sort) <(sed -n 's/^got: //p' /tmp/got-? | sort) >/tmp/out; }

end_traffic() {
	touch /tmp/enough
	wait $producer
	eventually each_is_read_once
	echo "$(wc -l <"/tmp/sent") messages so far, each read once"
}

is_calm() { eventually prints "^Nothing needs you. ${1:-3} queue managers, 1 queue protected" situationd status --all --site; }

# pass_on installs the cluster's files and the bundle on the other hosts: pass_on [SED SCRIPT].
pass_on() { . <(block 1 | sed -n '/^for /,$p' | sed "${1:-}") >/dev/null; }

step "the section's commands"
. <(block 1)
. <(block 2) > >(tee /tmp/typed)
eventually prints '^got: first order' cat /tmp/typed
for n in 2 3; do has_reader $n; done
. <(block 3) | tee /tmp/protected
grep -q '^ORDERS is protected' /tmp/protected
kill $(jobs -p)
wait $(jobs -p)
for n in 2 3; do start_reader $n; done
is_calm
