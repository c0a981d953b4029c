package situations

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/situationd/situationd/internal/e2e/testseed"
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/rulefile"
	"github.com/situationd/situationd/situations/sample"
)

// The letters T, F, U and G in this file stand for samples; see evaluatorBench.observation.

const pairRule = `version: 3
defaults: {sample: 5m, for: 1 sample}
situations:
  - name: idle
    watch: {queue: DCQ1, cluster: C1}
    formula: IPPROCS == 0
    actions: [{put: DISABLED}]
    severity: minor
  - name: read
    watch: {queue: DCQ1, cluster: C1}
    formula: IPPROCS > 0
    actions: [{put: ENABLED}]
    severity: minor
`

// Two situations with complementary formulas are never both true in one tick. Either both are unknown or
// neither is.
func TestProperty_ComplementaryNeverBoth(t *testing.T) {
	t.Parallel()
	testseed.Check(t, func(rt *rapid.T) {
		rules, name := inGroup(rt, pairRule)
		b := newEvaluatorBench(t, rules)
		for _, letter := range drawWalk(rt, "TFUG") {
			b.tick(letter)
			idle, read := b.evaluator.findItem(rule.Key{Situation: "idle", QMgr: "QM2", Queue: name}), b.evaluator.findItem(rule.Key{Situation: "read", QMgr: "QM2", Queue: name})
			if idle == nil || read == nil {
				continue
			}
			if idle.verdict == formula.True && read.verdict == formula.True || (idle.verdict == formula.Unknown) != (read.verdict == formula.Unknown) {
				rt.Fatalf("idle is %s and read is %s", idle.verdict, read.verdict)
			}
			open := func(it *item) bool { return it.state != nil && it.state.isOpen() }
			if open(idle) && open(read) {
				rt.Fatal("both are open")
			}
		}
	})
}

// Removing a situation at any point leaves no record and no alert. If it had acted, one intent reverts its
// actions.
func TestProperty_RemovalEndsEverything(t *testing.T) {
	t.Parallel()
	testseed.Check(t, func(rt *rapid.T) {
		rules, name := inGroup(rt, `version: 3
defaults: {sample: 5m, for: 1 sample}
situations:
  - name: idle
    watch: {queue: DCQ1, cluster: C1}
    formula: IPPROCS == 0
    actions: [{put: DISABLED}]
    on_clear: revert
    severity: minor
`)
		b := newEvaluatorBench(t, rules)
		for _, letter := range drawWalk(rt, "TFUG") {
			b.tick(letter)
		}
		it := b.evaluator.findItem(rule.Key{Situation: "idle", QMgr: "QM2", Queue: name})
		acted := it != nil && it.state != nil && it.state.Acted
		before := len(b.sent)
		b.rules = mustLoad(t, "version: 3\ndefaults: {sample: 5m, for: 1 sample}\nsituations: []\n")
		if rapid.Bool().Draw(rt, "by restart") {
			b.restart()
		} else {
			b.evaluator.reload(b.rules, b.at)
		}
		b.tick('T')
		b.tick('F')
		if len(b.store) > 0 || len(b.evaluator.alerts()) > 0 {
			rt.Fatalf("left: %d records, %d alerts", len(b.store), len(b.evaluator.alerts()))
		}
		ends := b.sent[before:]
		if acted != (len(ends) == 1) || acted && (ends[0].Edge != rule.EdgeClear || len(ends[0].Actions) != 1 || ends[0].Actions[0].Verb != sample.VerbRevert) {
			rt.Fatalf("acted %v, and the removal sent %+v", acted, ends)
		}
	})
}

// An expected queue has an item even if no sample contains it. A failed sample does not make it missing.
func TestExpect_MissingIsTrue(t *testing.T) {
	t.Parallel()
	b := newEvaluatorBench(t, `version: 3
defaults: {sample: 5m, for: 1 sample}
situations:
  - name: Missing
    watch: {queue: DCQ1, cluster: C1}
    expect: DCQ1
    alert: {severity: critical, summary: "${QUEUE} is missing, ${CURDEPTH}"}
    actions: [{exec: [/opt/define, "${QUEUE}"]}]
`)
	b.tick('F')
	b.tick('U')
	if got := b.edges(); got != "" {
		t.Fatalf("edges %q while it is there or unknown", got)
	}
	b.tick('G')
	b.tick('G')
	if got := b.edges(); got != "Missing open" {
		t.Fatalf("edges %q", got)
	}
	if in := b.sent[0]; !in.Row.Absent || in.Row.Queue != "DCQ1" {
		t.Errorf("row %+v", in.Row)
	}
	alerts := b.evaluator.alerts()
	if len(alerts) != 1 || alerts[0].Annotations["summary"] != "DCQ1 is missing, unknown" || alerts[0].Labels["cluster"] != "C1" {
		t.Errorf("alerts %+v", alerts)
	}
	b.restart()
	b.tick('G')
	b.tick('F')
	b.tick('G')
	b.restart()
	b.tick('G')
	if got := b.edges(); got != "Missing open, Missing clear, Missing open" {
		t.Errorf("edges %s", got)
	}
	row := queueRow("DCQ1", 1)
	row.Clusters = []string{"C2"}
	fresh := newEvaluatorBench(t, `version: 3
defaults: {sample: 5m, for: 1 sample}
situations:
  - name: Missing
    watch: {queue: DCQ1, cluster: C1}
    expect: DCQ1
    severity: critical
`)
	out := fresh.evaluate(completeSample(fresh.at, row))
	fresh.evaluator.apply(&out)
	if n := len(fresh.evaluator.alerts()); n != 1 {
		t.Errorf("%d alerts for a queue outside the cluster that is watched", n)
	}
}

// While neither formula nor recovery is true, the verdict is Hold. If either lacks a value, it is Unknown.
func TestRecovery_AddsHysteresis(t *testing.T) {
	t.Parallel()
	b := newEvaluatorBench(t, `version: 3
defaults: {sample: 5m, for: 1 sample}
situations:
  - name: deep
    watch: {queue: DCQ1}
    formula: CURDEPTH > 100
    recovery: CURDEPTH < 10 and MSGAGE < 60
    actions: [{event: deep}]
`)
	for _, tc := range []struct {
		depth int
		age   int // -1: no value
		want  formula.Verdict
		edges string
	}{
		{50, 0, formula.Hold, ""},
		{101, 0, formula.True, "deep open"},
		{50, 0, formula.Hold, "deep open"},
		{9, 90, formula.Hold, "deep open"},
		{9, -1, formula.Unknown, "deep open"},
		{9, 0, formula.False, "deep open, deep clear"},
		{50, 0, formula.Hold, "deep open, deep clear"},
	} {
		b.n++
		b.at = benchStart.Add(time.Duration(b.n) * 5 * minute)
		row := sample.Row{Queue: "DCQ1", Base: "DCQ1", Type: "QLOCAL", Env: sample.Attributes{QUEUE: "DCQ1", CURDEPTH: tc.depth, MSGAGE: tc.age}}
		if tc.age < 0 {
			row.Missing = []string{"MSGAGE"}
		}
		out := b.evaluate(completeSample(b.at, row))
		b.commit(&out)
		b.evaluator.apply(&out)
		if it := b.evaluator.findItem(rule.Key{Situation: "deep", QMgr: "QM2", Queue: "DCQ1"}); it.verdict != tc.want || b.edges() != tc.edges {
			t.Errorf("depth %d, age %d: %s, edges %q; want %s, %q", tc.depth, tc.age, it.verdict, b.edges(), tc.want, tc.edges)
		}
	}
}

// Outside its served hours a situation does not open, and an open one stays open.
func TestServed_DecidesWhatOpens(t *testing.T) {
	t.Parallel()
	rules, problems := rulefile.Load(yamlfile.File{Name: "r.yaml", Data: []byte(`version: 3
timezone: UTC
defaults: {sample: 1h, for: 1 sample}
situations:
  - name: Idle
    watch: {queue: Q}
    formula: IPPROCS == 0
    served: "Mon-Fri 06:00-20:00"
`)})
	if rules == nil {
		t.Fatal(problems)
	}
	s := &liveSituation{Situation: rules.Situations[0]}
	var e formula.Evaluation
	row := sample.Row{Queue: "Q", Env: sample.Attributes{QUEUE: "Q"}}
	e.Load(&row, ^uint64(0))
	for served, want := range map[bool]formula.Verdict{true: formula.True, false: formula.Hold} {
		it := &item{situation: s}
		if s.readersExpected = served; it.evaluate(&e, nil) != want {
			t.Errorf("served %v: %v, want %v", served, it.evaluate(&e, nil), want)
		}
	}
	if !strings.Contains(string(rule.PrintRedacted(rules)), `served: "Mon-Fri 06:00-20:00"`) {
		t.Errorf("printed:\n%s", rule.PrintRedacted(rules))
	}
}

// openAfter evaluates samples written as "A=5 B=7" (queue=CURDEPTH), and returns the open items as
// "situation:queue".
func openAfter(t *testing.T, rules string, samples ...string) string {
	t.Helper()
	ev := newEvaluator("QM1", mustLoad(t, "version: 3\ndefaults: {sample: 1m, for: 1 sample}\nsituations:\n"+rules), time.Unix(0, 0))
	at := time.Unix(1000, 0)
	for _, attrs := range samples {
		obs := &sample.Observation{QMgr: "QM1", At: at, Complete: true, Repository: true}
		for queue := range strings.FieldsSeq(attrs) {
			env := sample.Attributes{QUEUE: queue[:1]}
			fmt.Sscan(queue[2:], &env.CURDEPTH)
			obs.Rows = append(obs.Rows, sample.Row{Queue: env.QUEUE, Base: env.QUEUE, Env: env})
		}
		for _, s := range ev.live {
			s.due = true
		}
		out := ev.tick(obs, at)
		ev.apply(&out)
		at = at.Add(time.Minute)
	}
	var open []string
	for _, sl := range ev.slots {
		for _, it := range sl.items {
			if it.state != nil && it.state.isOpen() {
				open = append(open, it.situation.Name+":"+sl.queue)
			}
		}
	}
	slices.Sort(open)
	return strings.Join(open, " ")
}

func TestSituation_ReferencesResolveInOneTick(t *testing.T) {
	t.Parallel()
	const rules = `  - {name: Both, watch: {queue: "*"}, formula: 'SITUATION("Deep") and SITUATION("Full")', severity: minor}
  - {name: Full, watch: {queue: Z}, formula: 'CURDEPTH > 100', severity: minor}
  - {name: Deep, watch: {queue: [A, B]}, formula: 'CURDEPTH > 5', severity: minor}
  - {name: Third, watch: {queue: A}, formula: 'not SITUATION("Both")', severity: minor}
`
	for _, c := range []struct{ samples, want string }{
		{"A=9 B=1 Z=200", "Both:A Both:Z Deep:A Full:Z"}, // Deep does not watch Z, so any open item of Deep counts for Z
		{"A=9 B=1 Z=20", "Deep:A Third:A"},
		{"A=1 B=9 Z=200", "Both:B Both:Z Deep:B Full:Z Third:A"},
		{"A=9 B=1 Z=200,A=1 B=1 Z=200", "Full:Z Third:A"},
	} {
		if got := openAfter(t, rules, strings.Split(c.samples, ",")...); got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", c.samples, got, c.want)
		}
	}
}

// drawNames draws a list of queues for watch.
func drawNames(t *rapid.T, label string) []string {
	return rapid.SliceOfN(rapid.SampledFrom([]string{"A", "B", "C", "SYSTEM.X", "A*", "*", "!B", "all"}), 1, 3).Draw(t, label)
}

// For any mix of names and patterns, a queue gets an item for exactly the situations that watch it. The
// selector reports whether any situation does.
func TestWatchers_FindAllThatMatch(t *testing.T) {
	t.Parallel()
	deep, mistakes := formula.Compile(sample.QueueTable, "CURDEPTH > 5", sample.Lever{})
	if len(mistakes) > 0 {
		t.Fatal(mistakes)
	}
	testseed.Check(t, func(t *rapid.T) {
		rules := &rule.Set{}
		for i := range rapid.IntRange(0, 8).Draw(t, "situations") {
			s := &rule.Situation{Name: fmt.Sprint("S", i), Enabled: true, Distribution: rule.NewNames("all"), Formula: deep, Watch: rule.Watch{Queue: rule.NewNames(drawNames(t, "names")...)}}
			if rapid.Bool().Draw(t, "cluster") {
				s.Watch.Cluster = rule.NewNames("C1")
			}
			rules.Situations = append(rules.Situations, s)
		}
		b := newEvaluator("QM1", rules, testStart)
		selects := rules.Selector("QM1")
		for range 4 {
			name := rapid.SampledFrom([]string{"A", "B", "AB", "SYSTEM.X"}).Draw(t, "queue")
			row := sample.Row{Queue: name, System: name == "SYSTEM.X", Env: sample.Attributes{QUEUE: name}}
			if rapid.Bool().Draw(t, "clustered") {
				row.Clusters = []string{"C1"}
			}
			sl := b.ensureSlot(row.Item())
			b.matchSituations(sl, &row, testStart)
			for _, s := range b.live {
				if want := s.Watch.Match(&row); want != (sl.itemFor(s) != nil) {
					t.Fatalf("%s %v: %s has an item: %v, want %v", name, row.Clusters, s.Name, !want, want)
				}
			}
			if want := slices.ContainsFunc(b.live, func(s *liveSituation) bool { return s.Watch.Match(&row) }); selects(&row) != want {
				t.Fatalf("%s %v: selected %v, want %v", name, row.Clusters, !want, want)
			}
		}
	})
}

// distributions maps a line of a rule to whether the situation then runs on QM1.
var distributions = map[string]bool{
	"distribution: all": true, "distribution: [QM1]": true, `distribution: ["QM*"]`: true,
	"distribution: [QM2]": false, `distribution: ["QM*", "!QM1"]`: false, "enabled: false": false,
}

// A situation has an effect on a queue manager only if it runs there.
func TestDistribution_DecidesEveryEffect(t *testing.T) {
	t.Parallel()
	const (
		probes = "probes: [{name: check, command: [/opt/check.sh]}]\n"
		idle   = "watch: {queue: Q}, formula: IPPROCS == 0"
	)
	row := &sample.Row{Queue: "Q", Base: "Q", Clusters: []string{"C1"}}
	probed := func(rs *rule.Set) bool { return len(rs.ProbesOf("QM1")) > 0 }
	selected := func(rs *rule.Set) bool { return rs.Selector("QM1")(row) }
	for name, tt := range map[string]struct {
		keys   string
		effect func(*rule.Set) bool
	}{
		"a watched probe":      {`watch: {probe: check}, formula: RESULT == "FAILED"`, probed},
		"a probe in a formula": {`watch: {queue: Q}, formula: 'not PROBE("check")'`, probed},
		"a selected queue":     {idle, selected},
		"a queue's lever":      {"watch: {qmgr: QM1}, formula: CONNS == 0, actions: [{suspend: all}]", selected},
		"needs":                {idle, func(rs *rule.Set) bool { return !reflect.DeepEqual(rs.Needs("QM1"), rule.Needs{}) }},
		"a watched group":      {idle, func(rs *rule.Set) bool { return rs.Watches("QM1", sample.GroupQueue) }},
		"evaluation":           {idle, func(rs *rule.Set) bool { return len(newEvaluator("QM1", rs, time.Unix(0, 0)).live) > 0 }},
		"a missing queue":      {idle, func(rs *rule.Set) bool { return len(rs.Unfound(&sample.Observation{QMgr: "QM1", Complete: true})) > 0 }},
		"redistribute: never":  {idle + ", actions: [{redistribute: never}]", func(rs *rule.Set) bool { return rs.NeverRedistribute("QM1", row) }},
		"monitoring that is off": {"watch: {queue: Q}, formula: MSGAGE > 5", func(rs *rule.Set) bool {
			return len(rs.Unmeasured("QM1", "mqi", &sample.Observation{Rows: []sample.Row{{Queue: "Q", Missing: []string{"MSGAGE"}}}})) > 0
		}},
	} {
		for where, runs := range distributions {
			rs := mustLoad(t, "version: 3\ndefaults: {sample: 5m, for: 1 sample}\n"+probes+"situations: [{name: S, severity: minor, "+where+", "+tt.keys+"}]\n")
			if got := tt.effect(rs); got != runs {
				t.Errorf("%s with %s: %v, want %v", name, where, got, runs)
			}
		}
	}
}
