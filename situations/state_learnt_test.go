package situations

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"pgregory.net/rapid"

	"github.com/situationd/situationd/internal/e2e/testseed"
)

func TestAssess_LearnsThePeriodDespiteAnUnreliableGetTime(t *testing.T) {
	t.Parallel()
	for name, distort := range map[string]func(*queueReading){
		"the get follows a move at once": func(r *queueReading) {
			r.movedAt = r.at.Add(-sampleGap - time.Millisecond)
			r.sinceGet = sampleGap - time.Second
		},
		"the queue manager's clock is ten minutes behind": func(r *queueReading) { r.sinceGet += 10 * time.Minute },
	} {
		previous := assessAll(t, "1/0/0g 0/1/5 0/1/15")[2]
		current := parseReading(t, "0/0/0g", &previous.latest)
		distort(&current)
		a := assess(&previous, &current, time.Minute)
		if a.Period < 20*time.Second || a.Period > 35*time.Second {
			t.Errorf("%s: the reader was away for 20 to 30 s, but its period is %v", name, a.Period)
		}
		if a.seenAt.Before(previous.latest.at) || a.activeAt.Before(previous.latest.at) {
			t.Errorf("%s: the get is dated before the previous sample: %v and %v", name, a.seenAt, a.activeAt)
		}
	}
}

func TestAvailability_StoresNoPeriodFromAClockThatWasSetBack(t *testing.T) {
	t.Parallel()
	b := newOutageBench(t, 2, "")
	b.play("1/0/0n")
	b.last.at = b.last.at.Add(-10 * time.Minute)
	b.play("0/0/0n 1/0/0n")
	if log, err := startFromRecords(b.rules, b.store); err != nil || log != "" {
		t.Errorf("the start reports %v %s", err, log)
	}
}

// startFromRecords returns the log and the error of a runner's start.
func startFromRecords(rules *RuleSet, records map[Key][]byte) (string, error) {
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
		b := newOutageBench(t, 2, "redistribute: true, max_wait: "+rapid.SampledFrom([]string{"6s", "1m"}).Draw(rt, "max_wait"))
		r := queueReading{at: benchStart, monitored: true, lastGet: 1}
		for range 60 {
			r.at = r.at.Add(seconds(rt, "clock", 1, 1, 10, 10, 0, -1, -600, 600, -1e8, 1e8))
			r.readers = rapid.IntRange(0, 1).Draw(rt, "readers")
			r.depth = rapid.IntRange(0, 3).Draw(rt, "depth")
			r.uncommitted = rapid.IntRange(0, 4).Draw(rt, "uncommitted")
			r.lastGet += rapid.IntRange(0, 1).Draw(rt, "gets")
			r.oldestAge = seconds(rt, "MSGAGE", 0, 5, 40, 900, -600)
			r.sinceGet = seconds(rt, "LGETAGE", 0, 1, 3, 9, 600, -1)
			r.queueTime = seconds(rt, "QTIME", 0, 40, -1)
			if rapid.Bool().Draw(rt, "move") {
				r.movedAt = r.at.Add(-seconds(rt, "since the move", 0, 2, 11))
			}
			b.storeSample(&r)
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
func (b *outageBench) storeSample(r *queueReading) {
	b.at = r.at
	for _, s := range b.evaluator.live {
		s.due = true
	}
	out := b.evaluator.tick(completeSample(b.at, b.row(r)), b.at)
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
		`"marks":{"leftovers":-1}`:      "leftovers -1",
		`"relapses":-1`:                 "relapses -1",
		`"relapses":99`:                 "relapses 99",
		`"trial":{"failures":-1}`:       "failed trials -1",
		`"trial":{"failures":99}`:       "failed trials 99",
		`"trial":{"waiting":-1}`:        "messages at the start of the trial -1",
	} {
		b := newOutageBench(t, 2, "")
		b.want("1/0 0/1 0/2 0/3", ". . L !")
		key := Key{Situation: "Q.idle", QMgr: "QM2", Queue: "Q"}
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
