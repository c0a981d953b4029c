# Shared by .ci/run and .ci/soak.
logs=$(mktemp -d)
trap 'rm -rf "$logs"' EXIT
trap 'exit 130' INT

# With the detector in blowfish, a password comparison takes ten times as long, and first logins time out.
# The detector of Go 1.26 can crash if two processors fire timers on virtual time: go.dev/issue/78156.
race_flags=(-race -cpu=1 -vet=off -tags pebblegozstd -gcflags=golang.org/x/crypto/blowfish=-race=false)
# By default the detector delays the exit of each process by a second.
export GORACE=${GORACE:-atexit_sleep_ms=0}

# section NAME COMMAND...: runs the command, and notes its verdict and time for the table.
section() {
	local name=$1 began=$SECONDS verdict=ok
	shift
	printf '\n=== %s\n' "$name"
	# Not in front of ||, where a function would go on after a failed command.
	set +e
	(set -e; "$@")
	[ $? = 0 ] || verdict=FAILED
	set -e
	printf '%6ds  %-6s  %s\n' "$((SECONDS - began))" "$verdict" "$name" >>"$logs/table"
}

# table prints all sections, and fails if one did.
table() {
	printf '\n=== %dm%02ds\n' "$((SECONDS / 60))" "$((SECONDS % 60))"
	cat "$logs/table"
	! grep -q ' FAILED ' "$logs/table"
}

# tests ARG...: go test, with its output also in $logs/test. A name that matches no test
# fails, or a renamed test would leave its section empty.
tests() {
	go test "$@" 2>&1 | tee "$logs/test" || return 1
	if grep -q '^ok.*no tests to run' "$logs/test"; then
		echo "no test ran: go test $*" >&2
		return 1
	fi
}

# packages_with PATTERN: the packages of this module that have a Go file with a matching line.
packages_with() {
	go list -tags integration,browser -f '{{.Dir}}' ./... | while read -r dir; do
		if grep -qE "$1" "$dir"/*.go; then echo ".${dir#"$PWD"}"; fi
	done
}
