package situations

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"pgregory.net/rapid"

	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/e2e/testseed"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// scriptedDay is a source whose readers and queue depth depend on the time since begun.
type scriptedDay struct {
	*fakeQM
	begun time.Time
}

func (d *scriptedDay) Sample(context.Context) (*sample.Observation, error) {
	since := time.Since(d.begun)
	minute := int(since / time.Minute)
	time.Sleep(time.Duration(minute%7) * 30 * time.Millisecond) // vary the response time
	if minute%97 == 50 {
		return nil, errors.New("no answer")
	}
	readers := 1
	if minute%120 >= 100 || minute%17 == 3 { // a 20-minute outage, and one-minute gaps that are too short for NoReader
		readers = 0
	}
	row := queueRow("DCQ1", readers)
	env := row.Env.(sample.Attributes)
	env.CURDEPTH = minute % 60
	row.Env = env
	return completeSample(time.Now(), row, queueRow("OTHER", 1)), nil
}

const dayRules = `version: 3
timezone: UTC
defaults: {sample: 1m, for: 1 sample}
situations:
  - name: NoReader
    watch: {queue: DCQ1}
    formula: IPPROCS == 0
    for: 3 samples
    actions: [{put: DISABLED}]
    on_clear: revert
    act_again: {after: 5m}
  - name: Deep
    watch: {queue: DCQ1}
    formula: CURDEPTH > 40
    sample: 5m
    for: 10m
    alert: {severity: minor, summary: deep}
  - name: Rising
    watch: {queue: "*"}
    formula: CHANGE(CURDEPTH) < 0
    sample: "*/7 * * * *"
    act_again: every_sample
    actions: [{event: "less on ${QUEUE}"}]
  - name: Serviced
    watch: {queue: DCQ1}
    formula: IPPROCS == 0
    maintenance: [{cron: "0 8 * * *", for: 3h}]
    actions: [{put: DISABLED}]
`

// recordLive runs a Runner for the given time and returns the samples that it recorded.
func recordLive(t *testing.T, day *scriptedDay, rules *rule.Set, lasting time.Duration, during func(*Runner)) []Sampled {
	t.Helper()
	var (
		mu  sync.Mutex
		out []Sampled
	)
	runner, err := New(Options{QMgr: "QM2", Source: day, Store: day, Sink: day, Rules: rules, Record: func(s *Sampled) {
		mu.Lock()
		defer mu.Unlock()
		out = append(out, *s)
	}})
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithTimeout(t.Context(), lasting)
	defer stop()
	if during != nil {
		go during(runner)
	}
	if err := runner.Run(ctx); err != nil {
		t.Fatal(err)
	}
	mu.Lock()
	defer mu.Unlock()
	return out
}

func replayed(t *testing.T, rules *rule.Set, samples []Sampled) (differing int, decisions [][]Decision) {
	t.Helper()
	r := NewReplay("QM2", rules)
	for i := range samples {
		got, err := r.Step(&samples[i])
		if err != nil {
			t.Fatal(err)
		}
		if !cmp.Equal(got, samples[i].Decisions) && len(got)+len(samples[i].Decisions) > 0 {
			differing++
		}
		decisions = append(decisions, got)
	}
	return differing, decisions
}

// The recorded day has failed samples, short gaps without a reader, extra samples and a restart. Replaying it
// yields the live decisions. With one rule changed, only the decisions of that rule differ.
func TestReplay_MatchesLiveDecisions(t *testing.T) {
	t.Parallel()
	rules := mustLoad(t, dayRules)
	var samples []Sampled
	synctest.Test(t, func(t *testing.T) {
		day := &scriptedDay{fakeQM: newFakeQM(), begun: time.Now()}
		samples = recordLive(t, day, rules, 13*time.Hour+40*time.Minute+20*time.Second, func(r *Runner) {
			time.Sleep(100*time.Minute + 10*time.Second)
			r.SampleSoon()
		})
		time.Sleep(10 * time.Minute)
		samples = append(samples, recordLive(t, day, rules, 10*time.Hour, nil)...)
	})
	counts := map[string]int{}
	for i := range samples {
		for _, d := range samples[i].Decisions {
			counts[d.Key.Situation+" "+string(d.Edge)]++
			if d.Held {
				counts["held"]++
			}
		}
	}
	for _, want := range []string{"NoReader open", "NoReader clear", "Deep open", "Deep clear", "Rising open", "NoReader repeat", "Serviced open", "held"} {
		if counts[want] == 0 {
			t.Errorf("the day has no decision %q: %v", want, counts)
		}
	}
	if differing, _ := replayed(t, rules, samples); differing > 0 {
		t.Errorf("the replay differs from the live run in %d of %d samples", differing, len(samples))
	}

	changed := mustLoad(t, strings.Replace(dayRules, "for: 3 samples", "for: 15 samples", 1))
	differing, decisions := replayed(t, changed, samples)
	if differing == 0 {
		t.Error("a changed rule makes no difference")
	}
	for i, list := range decisions {
		isChangedRule := func(d Decision) bool { return d.Key.Situation == "NoReader" }
		if diff := cmp.Diff(slices.DeleteFunc(slices.Clone(samples[i].Decisions), isChangedRule), slices.DeleteFunc(list, isChangedRule), cmpopts.EquateEmpty()); diff != "" {
			t.Fatalf("%s: the decisions of an unchanged rule differ:\n%s", samples[i].Now, diff)
		}
	}
}

const steadyRules = `version: 3
defaults: {sample: 1m, for: 1 sample}
situations:
  - availability: {queue: "Q*", by: put, name: A}
  - {name: Deep, watch: {queue: "Q*"}, formula: CURDEPTH > 2, recovery: CURDEPTH == 0, for: 3 samples, actions: [{event: deep}]}
  - {name: Long, watch: {queue: Q1}, formula: CURDEPTH > 1, sample: 3m, for: 7m, clear_for: 2 samples, actions: [{event: long}]}
  - {name: Less, watch: {queue: Q2}, formula: CHANGE(CURDEPTH) < 0, actions: [{event: less}]}
  - {name: Also, watch: {queue: Q3}, formula: 'SITUATION("Deep")', actions: [{event: also}]}
`

// With Sampled.Fresh set, a replay skips the unchanged rows and still makes the same decisions.
func TestReplay_SkipsUnchangedRows(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	rules := mustLoad(t, steadyRules)
	decided := 0
	testseed.Check(t, func(t *rapid.T) {
		all, some := NewReplay("QM2", rules), NewReplay("QM2", rules)
		begun := time.Unix(1_700_000_000, 0)
		var rows []sample.Row // rows of the last successful sample; updated in place until the set of queues changes
		for n := range rapid.IntRange(20, 60).Draw(t, "samples") {
			at := begun.Add(time.Duration(n) * time.Minute)
			s := Sampled{Now: at, Due: at, Anchor: begun, Every: time.Minute, Observation: &sample.Observation{QMgr: "QM2", At: at, Complete: true}}
			event := rapid.IntRange(0, 30).Draw(t, "event")
			if event == 0 {
				s.Observation.Err = errors.New("no answer")
			}
			if rows == nil || event == 1 { // queues come and go
				rows = nil
				for i := range 5 {
					if event != 1 || rapid.Bool().Draw(t, "there") {
						rows = append(rows, queueRow(fmt.Sprint("Q", i), 1))
					}
				}
				for range rows {
					s.Fresh = append(s.Fresh, true)
				}
			}
			if s.Fresh == nil {
				s.Fresh = make([]bool, len(rows))
			}
			if event > 1 && len(rows) > 0 {
				i := rapid.IntRange(0, len(rows)-1).Draw(t, "row")
				env := rows[i].Env.(sample.Attributes)
				env.IPPROCS, env.CURDEPTH = rapid.IntRange(0, 1).Draw(t, "readers"), rapid.IntRange(0, 4).Draw(t, "depth")
				rows[i].Env, s.Fresh[i] = env, true
			}
			if s.Observation.Err == nil {
				s.Observation.Rows = rows
			}
			got, err := some.Step(&s)
			if err != nil {
				t.Fatal(err)
			}
			whole := s
			copied := *s.Observation
			copied.Rows, whole.Observation, whole.Fresh = slices.Clone(copied.Rows), &copied, nil
			want, err := all.Step(&whole)
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(want, got, cmpopts.EquateEmpty()); diff != "" {
				t.Fatalf("sample %d: -all rows +changed rows:\n%s", n, diff)
			}
			decided += len(want)
		}
	})
	if decided < 1000 {
		t.Errorf("only %d decisions", decided)
	}
}

// A rule still opens if its sample interval is shorter than that of the recording.
func TestReplay_CoarseSamples(t *testing.T) {
	t.Parallel()
	var samples []Sampled
	synctest.Test(t, func(t *testing.T) {
		day := &scriptedDay{fakeQM: newFakeQM(), begun: time.Now()}
		samples = recordLive(t, day, mustLoad(t, dayRules), 3*time.Hour, nil)
	})
	quick := mustLoad(t, `version: 3
defaults: {sample: 5m, for: 1 sample}
situations:
  - {name: Quick, watch: {queue: DCQ1}, formula: IPPROCS == 0, sample: 1s, for: 2 samples, actions: [{put: DISABLED}]}
`)
	_, decisions := replayed(t, quick, samples)
	if n := len(slices.Concat(decisions...)); n < 2 || n > 4 {
		t.Errorf("%d decisions, want one or two pairs of open and clear: %v", n, slices.Concat(decisions...))
	}
}
