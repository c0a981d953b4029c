# Shared by .ci/run and .ci/soak.
logs=$(mktemp -d)
trap 'rm -rf "$logs"' EXIT
trap 'exit 130' INT

# With the detector in blowfish, a password comparison takes ten times as long, and first logins time out.
# The detector can crash if two processors fire timers on virtual time: go.dev/issue/78156.
race_flags=(-race -cpu=1 -vet=off -tags pebblegozstd -gcflags=golang.org/x/crypto/blowfish=-race=false)
# By default the detector delays the exit of each process by a second.
export GORACE=${GORACE:-atexit_sleep_ms=0}

# The gate leaves these to the soak: the race runs of the engine and its clients, and the engine's tests in killtest.
engine_packages='^\./(mqengine|examples/orders|internal/cli/q)(/|$)'
engine_process_tests='^Test(Kill_(ChannelDeliversExactlyOnce|MessagesCross|RestartLosesNonpersistentMessages)|Disk_.*|Scenarios_OnProcesses)$'

# section NAME COMMAND...: runs the command, and notes its verdict and times for the table.
section() {
	local name=$1 began=$SECONDS verdict
	shift
	printf '\n=== %s\n' "$name"
	# Not in front of ||, where a function would go on after a failed command.
	set +e
	(
		# In a subshell, times counts only this section's processes.
		trap 'LC_ALL=C times >"$logs/times"' EXIT
		set -e
		"$@"
	)
	verdict=$(verdict_of $?)
	set -e
	add_row "$((SECONDS - began))" "$(processor_seconds)" "$verdict" "$name"
}

# verdict_of STATUS: a section exits with 200 if this machine cannot run all of it. The usual 77 is also an error of curl.
verdict_of() {
	case $1 in
	0) echo ok ;;
	200) echo SKIP ;;
	*) echo FAILED ;;
	esac
}

# processor_seconds adds up the user and system times of the last section, which look like 1m2.345s.
processor_seconds() {
	LC_ALL=C awk -F '[ms] *' '{ sum += ($1 + $3) * 60 + $2 + $4 } END { printf "%.0f", sum }' "$logs/times"
}

# add_row ELAPSED PROCESSOR VERDICT NAME
add_row() {
	printf '%6ds  %8ds  %-6s  %s\n' "$@" >>"$logs/table"
}

# table prints all sections, and fails if one did.
table() {
	printf '\n=== %dm%02ds, with %ds of processor time\n' "$((SECONDS / 60))" "$((SECONDS % 60))" "$(awk '{ sum += $2 } END { print sum }' "$logs/table")"
	echo 'elapsed  processor'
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

slow_packages() {
	packages_with '^\sslowtest\.Mark\(t\)'
}

# concurrent_packages prints the packages that start a goroutine, or whose fixtures do.
concurrent_packages() {
	packages_with '^\s*go [A-Za-z_.]+\(|\.Go\(|backendtest\.New'
}
