#!/usr/bin/env bash
# Compares the processor time of one sample of N clustered queues with that of an earlier commit,
# for each way to connect to IBM MQ. The two builds run in turns, each with its own embedded queue
# manager behind the REST API, runmqsc or the stand-in for IBM's library (needs cc). The time is that of the daemon and
# its helper or runmqsc, and in brackets that of the daemon alone. Every queue has a reader, or with
# READERS=0 none has: all situations are open then, and their actions are held.
#
#   [READERS=0] [ROUNDS=3] [WARMUP=3] [SAMPLES=8] [PORT=21443] bench/sample-cost.sh COMMIT [N] [WAY...]
set -euo pipefail
cd "$(dirname "$0")/.."
commit=${1:?the commit to compare with} n=${2:-5000} rounds=${ROUNDS:-3} warmup=${WARMUP:-3} samples=${SAMPLES:-8} port=${PORT:-21443}
ways=("${@:3}")
[ ${#ways[@]} != 0 ] || ways=(mqi runmqsc mqweb)
work=$(mktemp -d "${BENCH_DIR:-/tmp}/bench.XXXXXX")
trap 'kill $(jobs -p) 2>/dev/null || true; wait 2>/dev/null || true; rm -rf "$work"' EXIT
declare -A rest=([old]=$((port + 1)) [new]=$((port + 2)))
rules='{version: 3, defaults: {sample: 2s}, situations: [availability: {queue: "APP.*", cluster: C1, by: priority}]}'

ready() {
	for _ in {1..600}; do "$@" >/dev/null 2>&1 && return; sleep 0.1; done
	echo "not ready: $*" >&2
	return 1
}

# start SIDE SOURCE: builds the programs and starts the queue manager.
start() {
	local dir=$work/$1
	mkdir -p "$dir/lib64"
	(cd "$2" && CGO_ENABLED=0 go build -o "$dir/" ./cmd/situationd ./cmd/situationd-mqi)
	cc -std=gnu23 -O2 -shared -fPIC -o "$dir/lib64/libmqm_r.so" "$2"/ibmmq/mqi/mqitest/standin/*.c -lpthread
	echo "$rules" >"$dir/rules.yaml"
	"$dir/situationd" strmqm QM1 --create --data "$dir/qm" --mqsc "$work/q.mqsc" --listen none --rest "127.0.0.1:${rest[$1]}" >"$dir/qm.out" 2>&1 &
	ready grep -q '^ready' "$dir/qm.out"
	[ "${READERS:-1}" != 0 ] || return 0
	"$work/readers" "$dir/qm" QM1 "$n" >"$dir/readers.out" &
	ready grep -q '^ready' "$dir/readers.out"
}

# ticks PID: the processor time of a daemon with its helper and ended children, and without them.
ticks() {
	for pid in "$1" $(pgrep -P "$1" situationd-mqi); do cat "/proc/$pid/stat"; done |
		awk '{all += $14 + $15 + $16 + $17} NR == 1 {own = $14 + $15} END {print all, own}'
}

# await N: returns when the daemon has finished N more samples. The age in its answer to peers drops then.
await() {
	local left=$1 age last=0
	while [ "$left" != 0 ]; do
		sleep 0.1
		[[ $(curl -sf "http://127.0.0.1:$port/api/v1/peer?queue=APP.Q1") =~ \"age_s\":\ *([0-9.e-]+) ]]
		printf -v age %.3f "${BASH_REMATCH[1]}"
		age=$((10#${age/./}))
		[ $age -ge $last ] || left=$((left - 1))
		last=$age
	done
}

# measure SIDE WAY: runs a daemon, and appends its ticks before and after the samples to the results.
measure() {
	local dir=$work/$1 options daemon before after taken
	case $2 in
	mqweb) options="{url: \"http://127.0.0.1:${rest[$1]}\"}" ;;
	runmqsc) options="{command: [$work/runmqsc, -e]}" ;;
	mqi) options="{library: $dir/lib64/libmqm_r.so}" ;;
	*) echo "the way is mqweb, runmqsc or mqi, not $2" >&2; exit 2 ;;
	esac
	rm -rf "$dir/data"
	printf '%s\n' "queue_manager: {name: QM1, connect: $2, $2: $options}" "rules: [rules.yaml]" "data: $dir/data" \
		"startup_grace: 1h" "http: {listen: \"127.0.0.1:$port\"}" >"$dir/situationd.yaml"
	SITUATIOND_DATA=$dir/qm "$dir/situationd" run --config "$dir/situationd.yaml" >"$dir/out" 2>&1 &
	daemon=$!
	ready curl -sf "http://127.0.0.1:$port/-/ready" || { cat "$dir/out" >&2; exit 1; }
	await "$warmup"
	before=$(ticks $daemon)
	await "$samples"
	after=$(ticks $daemon)
	# On a busy machine await may miss a sample. A scrape makes later samples ask for more, so it comes last.
	taken=$(curl -s "http://127.0.0.1:$port/metrics" | awk '/^situationd_samples_total.*"ok"/ {print $NF}')
	[ "$taken" = $((1 + warmup + samples)) ] || echo "$2, $1: $taken samples instead of $((1 + warmup + samples))" >&2
	kill $daemon
	wait $daemon
	echo "$2 $1 $before $after" >>"$work/results"
}

{
	echo "ALTER QMGR REPOS(C1) MONQ(LOW) MAXHANDS(999999)"
	echo "DEFINE CHANNEL(C1.QM1) CHLTYPE(CLUSRCVR) CONNAME('127.0.0.1(21417)') CLUSTER(C1)"
	# With these values the rule of version 1 has nothing to change while a queue is read.
	for i in $(seq "$n"); do echo "DEFINE QLOCAL(APP.Q$i) CLUSTER(C1) DEFBIND(NOTFIXED) CLWLPRTY(1) CLWLUSEQ(ANY)"; done
} >"$work/q.mqsc"
(cd bench && CGO_ENABLED=0 go build -o "$work/" ./readers)
mkdir "$work/source"
git archive "$commit" | tar -x -C "$work/source"
start old "$work/source"
start new .
ln -s new/situationd "$work/runmqsc" # it stands for IBM's, so both daemons run the same
for way in "${ways[@]}"; do
	for _ in $(seq "$rounds"); do
		measure old "$way"
		measure new "$way"
	done
	awk -v way="$way" -v hz="$(getconf CLK_TCK)" -v samples=$((rounds * samples)) -v commit="$commit" '
		$1 == way { all[$2] += ($5 - $3) * 1000 / hz / samples; own[$2] += ($6 - $4) * 1000 / hz / samples }
		END {
			printf "%-8s ms a sample: %s %.0f (%.0f), checkout %.0f (%.0f), ratio %.2f (%.2f)\n", way, commit,
				all["old"], own["old"], all["new"], own["new"], all["new"] / all["old"], own["new"] / own["old"]
		}' "$work/results"
done
