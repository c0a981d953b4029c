#!/usr/bin/env bash
# A daemon samples N queues as it does on IBM MQ, from an embedded queue manager: the
# processor time and memory of both, and how long a sample takes. The way is mqweb,
# runmqsc or mqi: that has the tests' stand-in for IBM's library (needs cc), and tells
# what its helper program takes and which calls of the library there were in all.
# With SCRAPE, /metrics is read at each sample, so the daemon also asks for all metrics.
#
#   [EVERY=10] [SAMPLES=12] [PORT=21443] [SCRAPE=1] bench/ibm.sh [N] [WAY]
set -euo pipefail
cd "$(dirname "$0")"
n=${1:-5000} way=${2:-mqweb} every=${EVERY:-10} samples=${SAMPLES:-12} port=${PORT:-21443}
work=$(mktemp -d "${BENCH_DIR:-/tmp}/bench.XXXXXX")
trap 'kill $(jobs -p) 2>/dev/null || true; wait 2>/dev/null || true; rm -rf "$work"' EXIT
(cd .. && CGO_ENABLED=0 go build -o "$work/situationd" ./cmd/situationd)
ready() { for _ in $(seq "$samples"00); do "$@" >/dev/null 2>&1 && return 0; sleep 0.1; done; echo "not ready: $*" >&2; return 1; }
{ echo "DEFINE CHANNEL(C1.QM1) CHLTYPE(CLUSRCVR) CONNAME('127.0.0.1(21417)') CLUSTER(C1)"; echo "ALTER QMGR REPOS(C1)"
  for i in $(seq "$n"); do echo "DEFINE QLOCAL(APP.Q$i) CLUSTER(C1) DEFBIND(NOTFIXED)"; done; } >"$work/q.mqsc"
case $way in
  mqweb) options="mqweb: {url: \"http://127.0.0.1:$port\"}" ;;
  runmqsc) ln -s situationd "$work/runmqsc"; options="runmqsc: {command: [$work/runmqsc, -e]}"; export SITUATIOND_DATA=$work/qm ;;
  mqi) options="mqi: {library: $work/lib64/libmqm_r.so}"; export SITUATIOND_DATA=$work/qm MQSTANDIN_COUNTS=$work/calls
    mkdir "$work/lib64" && cc -std=gnu23 -O2 -shared -fPIC -o "$work/lib64/libmqm_r.so" ../ibmmq/mqi/mqitest/standin/*.c -lpthread
    (cd .. && CGO_ENABLED=0 go build -o "$work/situationd-mqi" ./cmd/situationd-mqi) ;;
  *) echo "the way is mqweb, runmqsc or mqi, not $way" >&2; exit 2 ;;
esac
cat >"$work/rules.yaml" <<R
version: 3
defaults: {sample: ${every}s}
situations:
  - availability: {queue: "APP.*", cluster: C1, by: priority}
R
cat >"$work/situationd.yaml" <<R
queue_manager: {name: QM1, connect: $way, $options}
rules: [rules.yaml]
data: $work/data
http: {listen: "127.0.0.1:$((port + 1))"}
R
"$work/situationd" strmqm QM1 --create --data "$work/qm" --mqsc "$work/q.mqsc" --listen none --rest 127.0.0.1:$port >"$work/qm.out" 2>&1 & qm=$!
ready grep -q '^ready' "$work/qm.out"
"$work/situationd" run --config "$work/situationd.yaml" >"$work/out" 2>&1 & daemon=$!
ready curl -sf http://127.0.0.1:$((port + 1))/-/ready
hz=$(getconf CLK_TCK)
ticks() { awk '{print $14+$15+$16+$17}' "/proc/$1/stat"; }
percent() { awk -v a="$1" -v b="$2" -v h="$hz" -v s=$((samples * every)) 'BEGIN{printf "%.2f", (b-a)/h/s*100}'; }
sleep "${SETTLE:-30}"
memory() { awk '/VmRSS/{printf "%d", $2/1024}' "/proc/$1/status"; }
helper=$(pgrep -P "$daemon" situationd-mqi || true)
[ -z "$helper" ] || h0=$(ticks "$helper") hm=$(memory "$helper")
took() { curl -s "http://127.0.0.1:$((port + 1))/metrics" | awk '/^[^#].*last_sample_duration_seconds/{print $NF}'; }
taken() { curl -s "http://127.0.0.1:$((port + 1))/metrics" | awk '/^situationd_samples_total.*"ok"/{print $NF}'; }
m0=$(memory $daemon) d0=$(ticks $daemon) q0=$(ticks $qm) times=()
for _ in $(seq "$samples"); do
  sleep "$every"
  [ -z "${SCRAPE:-}" ] || times+=("$(took)")
done
[ -z "$helper" ] || echo "helper: percent of a processor $(percent "$h0" "$(ticks "$helper")"), VmRSS in MiB $hm, at the end $(memory "$helper")"
d1=$(ticks $daemon) q1=$(ticks $qm)
echo "$way queues=$n every=${every}s samples=$samples: percent of a processor: daemon $(percent "$d0" "$d1"), queue manager $(percent "$q0" "$q1");" \
  "VmRSS in MiB: daemon $m0, at the end $(memory $daemon), queue manager $(memory $qm)"
times+=("$(took)")
echo "good samples since the start: $(taken)"
printf '%s\n' "${times[@]}" | sort -g | awk '{t[NR]=$1} END {printf "seconds of a sample: least %.3f, median %.3f, longest %.3f\n", t[1], t[int((NR+1)/2)], t[NR]}'
[ -z "$helper" ] || { kill $daemon; wait $daemon || true; cat "$work/calls"; }
