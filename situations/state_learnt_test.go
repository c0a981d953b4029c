package situations

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"pgregory.net/rapid"

	"github.com/situationd/situationd/internal/e2e/testseed"
	"github.com/situationd/situationd/situations/availability/availabilitytest"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

func TestAvailability_StoresNoPeriodFromAClockThatWasSetBack(t *testing.T) {
	t.Parallel()
	b := newOutageBench(t, "")
	b.play("1/0/0n")
	b.last.At = b.last.At.Add(-10 * time.Minute)
	b.play("0/0/0n 1/0/0n")
	if log, err := startFromRecords(b.rules, b.store); err != nil || log != "" {
		t.Errorf("the start reports %v %s", err, log)
	}
}

// startFromRecords returns the log and the error of a runner's start.
func startFromRecords(rules *rule.Set, records map[rule.Key][]byte) (string, error) {
	var log strings.Builder
	f := newFakeQM()
	f.records = records
	_, err := New(Options{QMgr: "QM2", Source: f, Store: f, Sink: f, Rules: rules, Logger: hclog.New(&hclog.LoggerOptions{Output: &log})})
	return log.String(), err
}

// The values of a sample are drawn independently, so they also contradict each other as those of two clocks do.
func TestAvailability_StartsFromEveryStateThatItStores(t *testing.T) {
	t.Parallel()
	seconds := func(rt *rapid.T, name string, values ...time.Duration) time.Duration {
		return rapid.SampledFrom(values).Draw(rt, name) * time.Second
	}
	testseed.Check(t, func(rt *rapid.T) {
		b := newOutageBench(t, "redistribute: true, max_wait: "+rapid.SampledFrom([]string{"6s", "1m"}).Draw(rt, "max_wait"))
		s, env := b.last.Next("0/0/0/0"), sample.Attributes{QUEUE: "Q", GET: sample.Enabled, LastGet: 1}
		for range 60 {
			s.At = s.At.Add(seconds(rt, "clock", 1, 1, 10, 10, 0, -1, -600, 600, -1e8, 1e8))
			env.IPPROCS = rapid.IntRange(0, 1).Draw(rt, "readers")
			env.CURDEPTH = rapid.IntRange(0, 3).Draw(rt, "depth")
			env.UNCOM = rapid.IntRange(0, 4).Draw(rt, "uncommitted")
			env.LastGet += rapid.IntRange(0, 1).Draw(rt, "gets")
			env.MSGAGE = rapid.SampledFrom([]int{0, 5, 40, 900, -600}).Draw(rt, "MSGAGE")
			env.LGETAGE = rapid.SampledFrom([]int{0, 1, 3, 9, 600, -1}).Draw(rt, "LGETAGE")
			env.QTIME = int(seconds(rt, "QTIME", 0, 40, -1).Microseconds())
			if rapid.Bool().Draw(rt, "move") {
				s.Row.Moved = s.At.Add(-seconds(rt, "since the move", 0, 2, 11)).UnixMilli()
			}
			s.Row.Env = env
			b.storeSample(&s)
			if log, err := startFromRecords(b.rules, b.store); err != nil || log != "" {
				rt.Fatalf("the start reports %v %s", err, log)
			}
			if rapid.IntRange(0, 20).Draw(rt, "restart") == 20 {
				b.restart()
			}
		}
	})
}

// storeSample runs one scheduled sample, and stores its changes.
func (b *outageBench) storeSample(sample *availabilitytest.Sample) {
	b.at = sample.At
	for _, s := range b.evaluator.live {
		s.due = true
	}
	out := b.evaluator.tick(completeSample(b.at, b.row(sample)), b.at)
	for _, c := range slices.Concat(b.evaluator.unstored.changes, out.changes) {
		b.store[c.Key] = c.Data
		if c.Data == nil {
			delete(b.store, c.Key)
		}
	}
	b.sent = slices.Concat(b.evaluator.unstored.intents, out.intents)
	b.evaluator.apply(&out)
}

func TestNew_DropsALearntValueThatMakesNoSense(t *testing.T) {
	t.Parallel()
	for wrong, name := range map[string]string{
		`"marks":{"period":-500000000}`: "polling period -500ms",
		`"marks":{"leftovers":-1}`:      "unselected messages -1",
		`"relapses":-1`:                 "relapses -1",
		`"restarts":-1`:                 "restarts -1",
		`"relapses":99`:                 "relapses 99",
		`"trial":{"failures":-1}`:       "failed probations -1",
		`"trial":{"failures":99}`:       "failed probations 99",
		`"trial":{"waiting":-1}`:        "messages at the start of the probation -1",
	} {
		b := newOutageBench(t, "")
		b.want("1/0 0/1 0/2 0/3", ". . L !")
		key := rule.Key{Situation: "Q.idle", QMgr: "QM2", Queue: "Q"}
		b.store[key] = []byte(strings.TrimSuffix(string(b.store[key]), "}") + "," + wrong + "}")
		log, err := startFromRecords(b.rules, b.store)
		if err != nil || strings.Count(log, "[WARN]") != 1 || !strings.Contains(log, name) {
			t.Errorf("%s: the start reports %v %s", wrong, err, log)
			continue
		}
		b.restart()
		b.want("0/3", "!")
		if log, err := startFromRecords(b.rules, b.store); err != nil || log != "" {
			t.Errorf("%s: the second start reports %v %s", wrong, err, log)
		}
		b.want("1/0 1/0", "! R")
	}
}
