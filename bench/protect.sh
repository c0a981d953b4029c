#!/usr/bin/env bash
# Measures situationd protect and unprotect of N queues on three members, over the stand-in for IBM's library (needs cc).
# READERS lists the members whose instances have a reader. Beside one of them, the others are lowered.
# The processor time is that of the command, the daemons and their helpers.
#
#   [PORT=21450] [READERS='1 2 3'] bench/protect.sh [N]
set -euo pipefail
cd "$(dirname "$0")/.."
n=${1:-1000} port=${PORT:-21450}
work=$(mktemp -d "${BENCH_DIR:-/tmp}/bench.XXXXXX")
trap 'kill $(jobs -p) 2>/dev/null || true; wait 2>/dev/null || true; rm -rf "$work"' EXIT
mq=$work/root/opt/mqm
mkdir -p "$mq/bin" "$mq/lib64"
CGO_ENABLED=0 go build -o "$work/" ./cmd/situationd ./cmd/situationd-mqi
(cd bench && CGO_ENABLED=0 go build -o "$work/" ./readers)
cc -std=gnu23 -O2 -shared -fPIC -o "$mq/lib64/libmqm_r.so" ibmmq/mqi/mqitest/standin/*.c -lpthread
cd "$work"
export PATH=$work:$PATH SITUATIOND_DATA=$work/data MQSTANDIN_QMGRS=$work/data/qmgrs SITUATIOND_CONFIG_DIR=$work/root/etc/situationd
ln -s "$work/situationd" "$mq/bin/runmqsc"
printf '#!/bin/sh\nseq -f "QMNAME(QM%%g) STATUS(RUNNING)" 3\n' >"$mq/bin/dspmq"
chmod +x "$mq/bin/dspmq"

# await PATTERN FILE
await() { timeout 60 sh -c 'until grep -qs "$0" "$1"; do sleep 0.1; done' "$@"; }

# ticks: the processor time of the daemons, their helpers, and the commands that this script has waited for.
ticks() {
	for pid in "${daemons[@]}"; do
		for process in "$pid" $(pgrep -P "$pid"); do cat "/proc/$process/stat"; done
	done | awk -v own="$(awk '{print $16 + $17}' /proc/$$/stat)" '{all += $14 + $15 + $16 + $17} END {print all + own}'
}

members=() daemons=()
for i in 1 2 3; do
	{
		echo "ALTER QMGR MAXHANDS(999999)"
		echo "DEFINE CHANNEL(C1.QM$i) CHLTYPE(CLUSRCVR) CONNAME('127.0.0.1($((port + i)))') CLUSTER(C1)"
		if [ $i = 1 ]; then
			echo "ALTER QMGR REPOS(C1)"
		else
			echo "DEFINE CHANNEL(C1.QM1) CHLTYPE(CLUSSDR) CONNAME('127.0.0.1($((port + 1)))') CLUSTER(C1)"
		fi
		echo "DEFINE QLOCAL(SITD.DAEMON)"
		seq -f 'DEFINE QLOCAL(APP.Q%g) CLUSTER(C1) DEFPSIST(YES)' "$n"
	} >qm$i.mqsc
	situationd strmqm QM$i --create --listen 127.0.0.1:$((port + i)) --mqsc qm$i.mqsc >qm$i.out 2>&1 &
	await ^ready qm$i.out
	if [[ ${READERS-1 2 3} = *$i* ]]; then
		readers "$SITUATIOND_DATA" QM$i "$n" >readers$i.out &
		await ^ready readers$i.out
	fi
	members+=(--member QM$i=127.0.0.1:$((port + 3 + i)))
done
situationd init --root root --yes "${members[@]}" >init.out
for i in 1 2 3; do
	situationd run --config "$SITUATIOND_CONFIG_DIR/QM$i.yaml" >d$i.out 2>&1 &
	daemons+=($!)
	await 'this daemon acts' d$i.out
done

# measure VERB [FLAG...]
measure() {
	before=$(ticks) begin=$(date +%s%3N)
	situationd "$@" 'APP.*' --yes >"$1.out"
	took=$(($(date +%s%3N) - begin)) used=$((($(ticks) - before) * 1000 / $(getconf CLK_TCK)))
	echo "$1 of $n queues took $took ms, with $used ms of processor time"
}

measure protect --move
echo "$(grep -c ' is protected' protect.out) queues are protected"
sleep 40 # by then the rules have found the instances without a reader
measure unprotect
