package simtest

import (
	"flag"
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/ops/replay"
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/rulefile"
)

var (
	replaySpan = flag.Duration("replay.span", time.Minute, "virtual time that TestReplay records")
	replaySeed = flag.Uint64("replay.seed", 1, "seed of TestReplay")
)

// TestReplay records the samples of a simulated cluster. The same rules must replay to the live
// decisions, and changed rules must differ in exactly what was changed.
func TestReplay(t *testing.T) {
	slowtest.Mark(t)
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	w := record(t)
	rules := w.rulesText(variant{})
	// One situation gets one more action, and one never opens.
	changed := strings.NewReplacer("- priority: 0", "- event: idle\n      - priority: 0", "IPPROCS == 0\n    for:", "IPPROCS == 0 and CURDEPTH > 49999\n    for:").Replace(rules)
	edges, planted := 0, map[string]int{}
	for _, h := range w.hosts {
		var want []replay.Event
		for _, e := range replayed(t, h, rules) {
			if edges++; e.Change != replay.Same {
				t.Fatalf("the same rules decide differently: %+v", e)
			}
			other := slices.Contains(e.Actions, "priority 0")
			if other || e.Situation == "PlainDown" {
				planted[e.Situation]++
				e.Change = replay.Removed
			}
			want = append(want, e)
			if other {
				e.Change, e.Actions = replay.Added, append([]string{"event idle"}, e.Actions...)
				want = append(want, e)
			}
		}
		if diff := cmp.Diff(want, replayed(t, h, changed)); diff != "" {
			t.Errorf("%s with changed rules (-want +got):\n%s", h.name, diff)
		}
	}
	t.Logf("%s: %d edges, planted differences %v, %d daemons killed", *replaySpan, edges, planted, w.counts.DaemonKilled)
	if len(planted) != 2 {
		t.Error("the run does not reach both changed situations")
	}
}

// record runs a cluster in which readers come and go, and daemons and queue managers crash.
func record(t *testing.T) (w *world) {
	dir := diskFolder(t)
	synctest.Test(t, func(t *testing.T) {
		w = newWorld(t, *replaySeed, dir, nil)
		w.params.dieAtWrite = 0 // the simulated process would still record the sample at which it died
		for _, h := range w.hosts {
			h.samples = h.rules + ".samples"
		}
		w.build()
		for _, r := range w.readers { // so that every situation opens, whatever the seed does later
			r.stop(true)
		}
		w.runFor(10*time.Second, nil)
		gap := max(time.Second, *replaySpan/3000)
		w.faultsOff, w.params.every.put = false, gap
		w.every(gap, w.changeReader)
		w.every(20*gap, w.killDaemon)
		w.every(40*gap, w.crashQMgr)
		w.every(20*gap, w.cutSomething)
		w.keepPutting()
		w.runFor(*replaySpan, nil)
		w.finish()
		if w.failed() {
			t.Fatal(w.failures, w.cluster.Failures())
		}
	})
	return w
}

// replayed replays a host's samples with the given rules, and returns the events ordered by time and situation.
func replayed(t *testing.T, h *host, text string) (events []replay.Event) {
	t.Helper()
	rules, problems := rulefile.Load(yamlfile.File{Name: h.rules, Data: []byte(text)})
	if rules == nil {
		t.Fatal(problems)
	}
	stepper, comparison := situations.NewReplay(h.name, rules), replay.Comparison{}
	err := replay.Read(h.samples, h.name, h.w.start, time.Now(), func(r *replay.Record) error {
		decisions, err := stepper.Step(&r.Sampled)
		step := comparison.Step(r, decisions)
		slices.SortStableFunc(step, func(a, b replay.Event) int { return strings.Compare(a.Situation, b.Situation) })
		events = append(events, step...)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return events
}
