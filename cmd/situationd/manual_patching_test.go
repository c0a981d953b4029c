package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/situationd/situationd/ibmmq/mqi/mqitest"
	"github.com/situationd/situationd/internal/e2e/slowtest"
)

// patchingCluster starts QM1 to QM4 with a reader of ORDERS and a reply queue each, and the gateway QM5. QM1 and QM2 are the
// full repositories. QM6 has used ORDERS, and was then switched off. All cluster changes take two seconds.
const patchingCluster = `
top=$MANUAL_ROOT
export MQSTANDIN_QMGRS=$top/mq/qmgrs
ports=(0 @q1 @q2 @q3 @q4 @q5 @q6) http=(0 @h1 @h2 @h3 @h4 @h5)
await() { local want=$1; shift; until "$@" 2>&1 | grep -E "$want" >/dev/null; do sleep 0.2; done; }
mq() { SITUATIOND_DATA=$top/mq situationd "$@"; }
mqsc() { echo "$2" | mq mqsc $1; }
background() { local name=$1; shift; "$@" </dev/null >>$top/$name.log 2>&1 & echo $! >$top/host/run/$name.pid; }
finish() { local pid=$(cat $top/host/run/$1.pid); kill $pid; while kill -0 $pid 2>/dev/null; do sleep 0.1; done; rm $top/host/run/$1.pid; }
stamp() { while read -r line; do echo "$line $EPOCHREALTIME"; done; }
start_qmgr() {
	local n=$1; shift
	background QM$n env SITUATIOND_DATA=$top/mq situationd strmqm QM$n --listen 127.0.0.1:${ports[n]} --cluster-delay 2s "$@"
	await QMNAME mqsc QM$n 'DISPLAY QMGR QMNAME'
}
start_readers() {
	{ mq q -IORDERS -mQM$1 -w600000 </dev/null 2>/dev/null || true; } | stamp >>$top/read &
	{ mq q -IREPLY.QM$1 -mQM$1 -w600000 </dev/null >/dev/null 2>&1 || true; } &
}
start_daemon() { background daemon$1 situationd run --config $top/d$1.yaml --data $top/mq$1; await '^QM' situationd status --all --data $top/mq$1; }

cat >rules.yaml <<END
version: 3
situations:
  - availability: {queue: ORDERS, cluster: C1, by: priority, max_wait: 1m, redistribute: {backlog: true, early: true}}
END
# The shipped alerts, with times that each stop exceeds. The channels to the retired QM6 would rightly raise one.
sed -E 's/ for: [0-9]+m$/ for: 8s/; s/^situations:/defaults: {sample: 2s}\n&/; s/channel: "[*]"/channel: ["*", "!C1.QM6"]/' "$SHIPPED" >alerts.yaml
for n in 1 2 3 4 5 6; do
	to=$((n == 1 ? 2 : 1))
	{
		echo "DEFINE CHANNEL(C1.QM$n) CHLTYPE(CLUSRCVR) CONNAME('127.0.0.1(${ports[n]})') CLUSTER(C1) SHORTTMR(3) SHORTRTY(999)"
		echo "DEFINE CHANNEL(C1.QM$to) CHLTYPE(CLUSSDR) CONNAME('127.0.0.1(${ports[to]})') CLUSTER(C1) SHORTTMR(1) SHORTRTY(999)"
		echo "DEFINE QLOCAL(SITD.DAEMON)"
		[ $n -gt 2 ] || echo "ALTER QMGR REPOS(C1)"
		[ $n -gt 4 ] || echo "DEFINE QLOCAL(ORDERS) CLUSTER(C1) DEFBIND(NOTFIXED) DEFPSIST(YES) CLWLPRTY(5) MONQ(MEDIUM)"
		[ $n -gt 4 ] || echo "DEFINE QLOCAL(REPLY.QM$n) CLUSTER(C1)"
		[ $n -gt 4 ] || echo "DEFINE QLOCAL(IDLE.QM$n) CLUSTER(C1)"
	} >qm$n.mqsc
	start_qmgr $n --create --mqsc qm$n.mqsc
	[ $n -gt 4 ] || start_readers $n
	[ $n -gt 5 ] || printf -- '- targets: ["127.0.0.1:%s"]\n  labels: {__qmgr: QM%s}\n' ${http[n]} $n >>members.yaml
done
await 'CLUSQMGR\(QM4\)' mqsc QM1 'DISPLAY QCLUSTER(ORDERS) CLUSQMGR'
for n in 5 6; do
	until echo "warm$n $EPOCHREALTIME" | mq q -oORDERS -mQM$n >/dev/null 2>&1; do sleep 0.2; done
	await warm$n cat read
done
finish QM6
for n in 1 2 3 4 5; do
	cat >d$n.yaml <<END
queue_manager: {name: QM$n, connect: mqi, mqi: {library: "$LIBRARY", helper: "$HELPER"}}
observe: false
rules: [rules.yaml, alerts.yaml]
http: {listen: "127.0.0.1:${http[n]}"}
peers: [{file: members.yaml}]
alertmanagers: [{url: "$ALERTMANAGER"}]
END
	start_daemon $n
done
for n in 1 2 3 4 5; do situationd status --data mq$n --wait 1m >/dev/null; done
touch sending
{ for ((i = 0; ; i++)); do [ -e sending ] || break; echo "r$i $EPOCHREALTIME" | tee -a sent; sleep 0.1; done | mq q -oORDERS -mQM5 -ap -p1 >sender.log 2>&1; } &
sender=$!

# The commands of the manual's script.
ssh() {
	n=${host#mq}
	case ${!#} in
	situationd*) SITUATIOND_DATA=$top/mq$n eval "${!#}" ;;
	endmqm*) finish QM$n ;;
	install-patches) ;;
	*reboot) finish daemon$n; while_down; start_daemon $n ;;
	*boot_id) cat $top/host/run/daemon$n.pid ;;
	*is-system-running) echo running ;;
	strmqm*) outlast_alerts; start_qmgr $n; start_readers $n ;;
	*) return 127 ;;
	esac
}
failed_at() { situationd explain situation QueueManagerNotRunning --data $top/mq$n -o jsonl | grep -o '"sampled[a-z_]*":"[^"]*"'; }
outlast_alerts() {
	await 'is drained, so the situation' situationd explain situation QueueManagerNotRunning --data $top/mq$n
	for _ in 1 2 3 4 5 6; do
		local last=$(failed_at)
		while [ "$(failed_at)" = "$last" ]; do sleep 0.5; done
	done
}
while_down() { :; }
`

// patchingChecks stops the traffic. Nothing may stay suspended or lowered.
const patchingChecks = `
rm sending
wait $sender
await "^$(tail -1 sent) " cat read
for n in 1 2 3 4; do
	await 'SUSPEND\(NO\)' mqsc QM5 "DISPLAY CLUSQMGR(QM$n) SUSPEND"
	await 'nothing is lowered' situationd lowered --data mq$n
	mqsc QM$n 'DISPLAY QLOCAL(ORDERS) CLWLPRTY CLWLUSEQ' | tr -d ' \n' | grep -F 'CLWLPRTY(5)CLWLUSEQ(QMGR)'
	mqsc QM$n 'DISPLAY QLOCAL(ORDERS) CURDEPTH' | grep -F 'CURDEPTH(0)'
done
if mqsc QM1 'DISPLAY QLOCAL(SYSTEM.CLUSTER.TRANSMIT.QUEUE) CURDEPTH' | grep -F 'CURDEPTH(0)'; then
	echo 'nothing waits for the retired member, so the test has missed that case'
	exit 1
fi
`

const patchingExample = "../../examples/patch-cluster.sh"

// patchingScript returns the example with the arguments that docs/patching.md gives it. It runs in the test's own
// shell, whose functions replace ssh.
func patchingScript(t *testing.T) string {
	t.Helper()
	call := regexp.MustCompile(`(?m)^    bash patch-cluster\.sh (.*\n)`).FindStringSubmatch(readText(t, "../../docs/patching.md"))
	if call == nil {
		t.Fatal("docs/patching.md does not run patch-cluster.sh")
	}
	return "set -- " + call[1] + readText(t, patchingExample)
}

// patchCluster runs examples/patch-cluster.sh. before runs first and sets ALERTMANAGER, and monitor runs once the
// cluster is up.
func patchCluster(t *testing.T, m *manual, before, monitor string) {
	t.Helper()
	mqitest.NeedCompiler(t)
	library, helper, err := standIn.Make()
	if err != nil {
		t.Fatal(err)
	}
	shipped, err := filepath.Abs("../../examples/alerts.yaml")
	if err != nil {
		t.Fatal(err)
	}
	m.choosePorts("@q1", "@q2", "@q3", "@q4", "@q5", "@q6", "@h1", "@h2", "@h3", "@h4", "@h5", "@prometheus", "@alertmanager")
	m.run(m.ports.Replace(fmt.Sprintf("LIBRARY=%q HELPER=%q SHIPPED=%q\n", library, helper, shipped) + before + patchingCluster + monitor + patchingScript(t) + patchingChecks))

	lines := func(name string) []string {
		text, err := os.ReadFile(filepath.Join(m.root, name))
		if err != nil {
			t.Fatal(err)
		}
		return strings.Split(strings.TrimSpace(string(text)), "\n")
	}
	if n := strings.Count(strings.Join(lines("out"), "\n"), "is drained, and safe to stop"); n != 4 {
		t.Errorf("%d members were drained, want 4", n)
	}
	reads := map[string]int{}
	longest := 0.0
	for _, line := range lines("read") {
		var id string
		var put, got float64
		if _, err := fmt.Sscan(line, &id, &put, &got); err == nil && strings.HasPrefix(id, "r") {
			reads[id]++
			longest = max(longest, got-put)
		}
	}
	sent := lines("sent")
	if wrong := slices.DeleteFunc(slices.Clone(sent), func(line string) bool { return reads[strings.Fields(line)[0]] == 1 }); len(wrong) > 0 {
		t.Errorf("%d of %d requests were not read exactly once, such as %s", len(wrong), len(sent), wrong[0])
	}
	t.Logf("%d requests; the longest wait was %.2f s", len(sent), longest)
	if longest > 60 {
		t.Error("a request has waited longer than max_wait")
	}
}

// The script of docs/patching.md patches four members under traffic, and no daemon sends an alert.
func TestManual_Patching(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	alertmanager := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		var alerts []struct{ Labels, Annotations map[string]string }
		_ = json.NewDecoder(r.Body).Decode(&alerts) // other requests have no alerts
		for _, a := range alerts {
			t.Errorf("an alert: %v: %s", a.Labels, a.Annotations["summary"])
		}
	}))
	defer alertmanager.Close()
	m := newManual(t)
	patchCluster(t, m, "ALERTMANAGER="+alertmanager.URL+"\n", "")
	out := readText(t, filepath.Join(m.root, "out"))
	for line := range strings.Lines(fenced(t, "../../docs/patching.md", "text")[0]) { // lines of progress come between them
		if !strings.Contains(out, line) {
			t.Errorf("the page shows %q, but the output is\n%s", line, out)
		}
	}
}

// rebootingHosts simulates hosts on virtual time. After a reboot, a host goes through PHASES, one for each sleep, and
// stays in the last. The commands for MQ print the phase in which they arrive.
const rebootingHosts = `
phases=(old $PHASES) step=0 sleeps=0
sleep() {
	((++sleeps < 100)) || exit 99
	SECONDS=$((SECONDS + 120))
	((step + 1 == ${#phases[@]})) || step=$((step + 1))
}
ssh() {
	local phase=${phases[step]}
	[ $phase != down ] || return 255
	case ${!#} in
	*--undo*) echo -n "undo "; step=0 ;;
	*drain*) echo -n "drain " ;;
	endmqm*) ;;
	install-patches) return ${PATCH:-0} ;;
	*reboot) step=1; return ${REBOOT:-0} ;;
	*boot_id) if [ $phase = old ]; then echo 1; else echo 2; fi ;;
	*is-system-running) echo ${phase/old/running}; [[ $phase =~ old|running ]] ;;
	strmqm*) echo -n "strmqm:$phase "; return ${STRMQM:-0} ;;
	*) return 127 ;;
	esac
}
`

func TestManual_PatchingWaitsForTheHost(t *testing.T) {
	t.Parallel()
	const timedOut = "drain mq1 has not rebooted within 20 minutes; QM1 stays drained\n"
	patched := strings.Repeat("drain strmqm:running undo ", 4)
	for name, c := range map[string]struct {
		hosts, want string
		exit        int
	}{
		"answers before it goes down": {"PHASES='old old down starting running'", patched, 0},
		"breaks the connection":       {"PHASES='down running' REBOOT=255", patched, 0},
		"is never seen down":          {"PHASES=running", patched, 0},
		"starts MQ by itself":         {"PHASES=running STRMQM=5", patched, 0},
		"has a failed unit":           {"PHASES=degraded", strings.Repeat("drain strmqm:degraded undo ", 4), 0},
		"stays down":                  {"PHASES='old down'", timedOut, 1},
		"never finishes its start":    {"PHASES=starting", timedOut, 1},
		"refuses the reboot":          {"PHASES=old REBOOT=1", timedOut, 1},
		"is lost during the patch":    {"PHASES=running PATCH=255", "drain ", 255},
		"cannot start MQ":             {"PHASES=running STRMQM=71", "drain strmqm:running ", 1},
	} {
		cmd := exec.CommandContext(t.Context(), "bash", "-c", c.hosts+rebootingHosts+patchingScript(t))
		cmd.Env = []string{"PATH=" + t.TempDir()} // no real program may run
		out, err := cmd.CombinedOutput()
		if string(out) != c.want || cmd.ProcessState.ExitCode() != c.exit {
			t.Errorf("a host that %s: got %q (%v), want %q and exit code %d", name, out, err, c.want, c.exit)
		}
	}
}

func TestManual_PatchingNeedsMembers(t *testing.T) {
	t.Parallel()
	cmd := exec.CommandContext(t.Context(), "bash", patchingExample)
	cmd.Env = []string{"PATH=" + t.TempDir()} // no real program may run
	out, err := cmd.CombinedOutput()
	if !strings.HasPrefix(string(out), "usage: ") || cmd.ProcessState.ExitCode() != 2 {
		t.Errorf("got %q (%v), want the usage and exit code 2", out, err)
	}
}
