# The functions that all plays of hosts.sh share.
trap 'echo "FAILED: line $LINENO: $BASH_COMMAND"' ERR
trap '[ $? = 0 ] || { cat /tmp/out; for host in mq1 mq2 mq3; do ssh $host "tail -n 8 /run/units/*.log"; done; }' EXIT

step() { printf '\n== %s\n' "$*"; }
mqsc() { echo "$2" | ssh "mq$1" situationd mqsc "QM$1"; }
write() { ssh "$1" "cat >$2"; }
fails() { ! "$@"; }

# prints PATTERN COMMAND... checks the output, whatever the exit code is.
prints() {
	"${@:2}" >/tmp/out 2>&1 || true
	grep -E -- "$1" /tmp/out
}

eventually() {
	local end=$((SECONDS + 120))
	until "$@"; do
		[ $SECONDS -lt $end ] || { echo "never true: $*"; return 1; }
		sleep 0.5
	done
}
