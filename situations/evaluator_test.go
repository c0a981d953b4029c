package situations

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/e2e/testseed"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// evaluatorBench is an evaluator with an in-memory store, for tests that check the stored state and the intents.
type evaluatorBench struct {
	t         testing.TB
	group     sample.Group
	rules     *rule.Set
	evaluator *evaluator
	store     map[rule.Key][]byte
	sent      []rule.Intent
	at        time.Time
	n         int
}

var benchStart = time.Unix(2_000_000_000, 0).UTC()

func newEvaluatorBench(t testing.TB, rules string) *evaluatorBench {
	b := &evaluatorBench{t: t, group: sample.GroupQueue, rules: mustLoad(t, rules), store: map[rule.Key][]byte{}, at: benchStart}
	if len(b.rules.Situations) > 0 {
		b.group = rule.WatchedGroup(&b.rules.Situations[0].Watch)
	}
	b.restart()
	return b
}

func (b *evaluatorBench) restart() {
	b.evaluator = newEvaluator("QM2", b.rules, b.at)
	var records []ItemRecord
	for k, v := range b.store {
		records = append(records, ItemRecord{k, v})
	}
	if err := b.evaluator.loadRecords(records); err != nil {
		b.t.Fatal(err)
	}
}

// queueRow returns the row of a queue with the given number of readers; -1 leaves the count unknown.
func queueRow(name string, readers int) sample.Row {
	r := sample.Row{
		Queue: name, Base: name, Type: "QLOCAL", Clusters: []string{"C1"}, InstancesKnown: true,
		Env: sample.Attributes{QUEUE: name, QMGR: "QM2", CLUSTER: "C1", IPPROCS: readers, CURDEPTH: 7, PUT: "ENABLED"},
	}
	if readers < 0 {
		r.Missing = []string{"IPPROCS"}
	}
	return r
}

func completeSample(at time.Time, rows ...sample.Row) *sample.Observation {
	return &sample.Observation{QMgr: "QM2", QMID: "QM2", At: at, Complete: true, Repository: true, Rows: rows}
}

// observation returns the sample for a letter: T (no reader, so the formula is true), F (one reader),
// U (the sample failed) or G (the queue is gone).
func (b *evaluatorBench) observation(letter rune) *sample.Observation {
	other := queueRow("OTHER.A", 1)
	third := queueRow("OTHER.B", 1)
	switch letter {
	case 'U':
		return &sample.Observation{QMgr: "QM2", At: b.at, Err: errors.New("no answer")}
	}
	if b.group != sample.GroupQueue {
		obs := completeSample(b.at, other, third)
		obs.Others = otherRows(b.group, letter)
		return obs
	}
	switch letter {
	case 'G':
		return completeSample(b.at, other, third)
	case 'T':
		return completeSample(b.at, queueRow("DCQ1", 0), other, third)
	}
	return completeSample(b.at, queueRow("DCQ1", 1), other, third)
}

// otherRows returns the channel or queue manager rows for a letter: T (the formula is true), F (it is false)
// or G (the item is gone). A queue manager that is gone cannot be sampled, so G returns no rows for that group.
func otherRows(g sample.Group, letter rune) []sample.Row {
	if g == sample.GroupQMgr {
		if letter == 'G' {
			return nil
		}
		env := sample.QMgrAttributes{QMGR: "QM2", CLUSTER: "C1", CHINIT: map[rune]string{'T': "STOPPED", 'F': "RUNNING"}[letter], SUSPEND: sample.No}
		return []sample.Row{{Queue: sample.QMgrItem("QM2").String(), Clusters: []string{"C1"}, Env: env}}
	}
	var rows []sample.Row
	for _, name := range []string{"OTHER.A", "OTHER.B", "TO.QM1"} {
		env := sample.ChannelAttributes{CHANNEL: name, QMGR: "QM2", CLUSTER: "C1", CHLTYPE: "CLUSRCVR", STATUS: "RUNNING", CLWLWGHT: 50}
		if name == "TO.QM1" && letter == 'G' {
			continue
		}
		if name == "TO.QM1" && letter == 'T' {
			env.STATUS = "RETRYING"
		}
		rows = append(rows, sample.Row{Queue: sample.Item{Group: g, Name: name}.String(), Clusters: []string{"C1"}, Env: env})
	}
	return rows
}

// inGroup calls groupRule with a random group.
func inGroup(rt *rapid.T, rules string) (string, string) {
	return groupRule(rapid.SampledFrom(sample.Groups()).Draw(rt, "group"), rules)
}

// groupRule rewrites rules about the queue DCQ1 to watch an item of group g. It returns the rules and the
// item's name.
func groupRule(g sample.Group, rules string) (string, string) {
	name, watch := "DCQ1", ""
	var pairs []string
	switch g {
	case sample.GroupChannel:
		name, watch = "TO.QM1", "channel: TO.QM1"
		pairs = []string{"IPPROCS == 0", `STATUS == "RETRYING"`, "IPPROCS > 0", `STATUS != "RETRYING"`,
			"put: DISABLED", "weight: 1", "put: ENABLED", "weight: 50"}
	case sample.GroupQMgr:
		name, watch = "QM2", "qmgr: QM2"
		pairs = []string{"IPPROCS == 0", `CHINIT != "RUNNING"`, "IPPROCS > 0", `CHINIT == "RUNNING"`,
			"put: DISABLED", "suspend: C1", "put: ENABLED", "resume: C1"}
	case sample.GroupQueue:
		return rules, name
	}
	return strings.NewReplacer(append(pairs, "queue: DCQ1", watch)...).Replace(rules), sample.Item{Group: g, Name: name}.String()
}

// evaluate runs a tick in which every situation is due, and returns the batch without storing or applying it.
func (b *evaluatorBench) evaluate(obs *sample.Observation) batch {
	for _, s := range b.evaluator.live {
		s.due = true
	}
	return b.evaluator.tick(obs, b.at)
}

func (b *evaluatorBench) commit(out *batch) {
	for _, c := range slices.Concat(b.evaluator.unstored.changes, out.changes) {
		if c.Data == nil {
			delete(b.store, c.Key)
		} else {
			b.store[c.Key] = c.Data
		}
	}
	b.sent = append(b.sent, slices.Concat(b.evaluator.unstored.intents, out.intents)...)
}

// tick advances five minutes, evaluates the sample for a letter (see observation) and commits the result.
func (b *evaluatorBench) tick(letter rune) {
	b.n++
	b.at = benchStart.Add(time.Duration(b.n) * 5 * time.Minute)
	out := b.evaluate(b.observation(letter))
	b.commit(&out)
	b.evaluator.apply(&out)
}

func (b *evaluatorBench) edges() string {
	var s []string
	for _, in := range b.sent {
		s = append(s, in.Key.Situation+" "+string(in.Edge))
	}
	return strings.Join(s, ", ")
}

const idleRule = `version: 3
defaults: {sample: 5m, for: 1 sample}
situations:
  - name: idle
    watch: {queue: DCQ1, cluster: C1}
    formula: IPPROCS == 0
    for: %d samples
    clear_for: %d samples
    actions: [{put: DISABLED}]
    on_clear: revert
`

// A crash before or after a tick is stored changes neither the edges nor their order, and no intent id repeats.
func TestProperty_CrashLosesAndRepeatsNoIntent(t *testing.T) {
	t.Parallel()
	testseed.Check(t, func(rt *rapid.T) {
		rules, _ := inGroup(rt, fmt.Sprintf(idleRule, rapid.IntRange(1, 3).Draw(rt, "for"), rapid.IntRange(1, 3).Draw(rt, "clear")))
		walk := drawWalk(rt, "TFUG")
		steady, crashing := newEvaluatorBench(t, rules), newEvaluatorBench(t, rules)
		for _, letter := range walk {
			steady.tick(letter)
			switch rapid.IntRange(0, 3).Draw(rt, "crash") {
			case 0: // crash before the commit; the new process samples again
				crashing.n++
				crashing.at = benchStart.Add(time.Duration(crashing.n) * 5 * time.Minute)
				crashing.evaluate(crashing.observation(letter))
				crashing.restart()
				crashing.n--
				crashing.tick(letter)
			case 1: // crash right after the commit
				crashing.n++
				crashing.at = benchStart.Add(time.Duration(crashing.n) * 5 * time.Minute)
				out := crashing.evaluate(crashing.observation(letter))
				crashing.commit(&out)
				crashing.restart()
			default:
				crashing.tick(letter)
			}
		}
		if steady.edges() != crashing.edges() {
			rt.Fatalf("walk %s\nwithout crashes:   %s\nwith crashes: %s", string(walk), steady.edges(), crashing.edges())
		}
		for _, b := range []*evaluatorBench{steady, crashing} {
			ids := map[string]bool{}
			for _, in := range b.sent {
				if ids[in.ID] {
					rt.Fatalf("the id %s came twice", in.ID)
				}
				ids[in.ID] = true
			}
		}
	})
}

// Reloading unchanged rules leaves the store unchanged and produces no edge.
func TestProperty_SameRulesReloaded_ChangeNothing(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	testseed.Check(t, func(rt *rapid.T) {
		rules, _ := inGroup(rt, fmt.Sprintf(idleRule, 2, 2))
		b, plain := newEvaluatorBench(t, rules), newEvaluatorBench(t, rules)
		for _, letter := range drawWalk(rt, "TFUG") {
			b.tick(letter)
			plain.tick(letter)
			if rapid.Bool().Draw(rt, "reload") {
				before := maps.Clone(b.store)
				b.evaluator.reload(mustLoad(t, rules), b.at)
				if len(b.evaluator.unstored.changes) > 0 || len(b.evaluator.unstored.intents) > 0 {
					rt.Fatalf("the reload left changes to store: %v", b.evaluator.unstored)
				}
				if !maps.EqualFunc(before, b.store, func(a, b []byte) bool { return string(a) == string(b) }) {
					rt.Fatal("the reload changed the store")
				}
			}
		}
		if b.edges() != plain.edges() || !maps.EqualFunc(b.store, plain.store, func(a, b []byte) bool { return string(a) == string(b) }) {
			rt.Fatalf("with reloads %s, without %s", b.edges(), plain.edges())
		}
	})
}

// Editing for, clear_for or severity does not by itself trigger an action.
func TestProperty_EditedNumbers_DoNotAct(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	testseed.Check(t, func(rt *rapid.T) {
		g := rapid.SampledFrom(sample.Groups()).Draw(rt, "group")
		first, _ := groupRule(g, fmt.Sprintf(idleRule, 1, 1))
		b := newEvaluatorBench(t, first)
		last := 'F'
		for _, letter := range drawWalk(rt, "TFU") {
			b.tick(letter)
			if letter != 'U' {
				last = letter
			}
			open := strings.HasSuffix(b.edges(), "open")
			text, _ := groupRule(g, fmt.Sprintf(idleRule, rapid.IntRange(1, 3).Draw(rt, "for"), rapid.IntRange(1, 3).Draw(rt, "clear")))
			b.rules = mustLoad(t, text+"    severity: "+rapid.SampledFrom([]string{"fatal", "critical", "major", "minor", "warning", "harmless", "informational", "info"}).Draw(rt, "severity")+"\n")
			b.evaluator.reload(b.rules, b.at)
			n := len(b.sent)
			if open && last == 'T' {
				b.tick('T') // still true: nothing to do
				if len(b.sent) != n {
					rt.Fatalf("an edit of an open situation acted: %s", b.edges())
				}
			}
		}
	})
}

func TestEvaluator_RemovedRule_RevertsOnce(t *testing.T) {
	t.Parallel()
	b := newEvaluatorBench(t, fmt.Sprintf(idleRule, 1, 1))
	b.tick('F')
	b.tick('T')
	b.rules = mustLoad(t, "version: 3\ndefaults: {sample: 5m, for: 1 sample}\nsituations: []\n")
	b.evaluator.reload(b.rules, b.at)
	b.tick('T')
	b.tick('T')
	if got, want := b.edges(), "idle open, idle clear"; got != want {
		t.Fatalf("edges %s, want %s", got, want)
	}
	last := b.sent[len(b.sent)-1]
	if len(last.Actions) != 1 || last.Actions[0].Verb != sample.VerbRevert || last.Reason == "" || last.Row.Env != nil {
		t.Errorf("the removal's intent is %+v", last)
	}
	if len(b.store) != 0 {
		t.Errorf("records are left: %v", b.store)
	}
}

// Removing a rule without claims must still clear its open items, so that waiting and retried actions stop.
func TestEvaluator_RemovedPlainRule_ClearsOpenItems(t *testing.T) {
	t.Parallel()
	plain := strings.Replace(fmt.Sprintf(idleRule, 1, 1), "    on_clear: revert\n", "", 1)
	none := mustLoad(t, "version: 3\ndefaults: {sample: 5m, for: 1 sample}\nsituations: []\n")
	for _, tt := range []struct{ name, walk, want string }{
		{"open", "FT", "idle open, idle clear"},
		{"already cleared", "FTF", "idle open, idle clear"},
		{"never open", "FF", ""},
	} {
		for _, down := range []bool{false, true} {
			b := newEvaluatorBench(t, plain)
			for _, v := range tt.walk {
				b.tick(v)
			}
			b.rules = none
			if down {
				b.restart()
			} else {
				b.evaluator.reload(b.rules, b.at)
			}
			b.tick('T')
			b.tick('T')
			if got := b.edges(); got != tt.want {
				t.Errorf("%s, down %v: edges %q, want %q", tt.name, down, got, tt.want)
			}
			if n := len(b.sent); tt.name == "open" && n > 0 && (len(b.sent[n-1].Actions) != 0 || b.sent[n-1].Reason == "") {
				t.Errorf("down %v: the removal's intent is %+v", down, b.sent[n-1])
			}
		}
	}
}

func TestEvaluator_RuleRemovedWhileDown_Reverts(t *testing.T) {
	t.Parallel()
	b := newEvaluatorBench(t, fmt.Sprintf(idleRule, 1, 1))
	b.tick('T')
	b.rules = mustLoad(t, "version: 3\ndefaults: {sample: 5m, for: 1 sample}\nsituations: []\n")
	b.restart()
	b.tick('T')
	if got, want := b.edges(), "idle open, idle clear"; got != want {
		t.Fatalf("edges %s, want %s", got, want)
	}
}

func TestEvaluator_DisabledRule_KeepsItsState(t *testing.T) {
	t.Parallel()
	on := fmt.Sprintf(idleRule, 1, 1)
	off := strings.Replace(on, "    formula", "    enabled: false\n    formula", 1)
	b := newEvaluatorBench(t, on)
	b.tick('T')
	for _, text := range []string{off, on} {
		b.rules = mustLoad(t, text)
		b.evaluator.reload(b.rules, b.at)
		b.tick('T')
		b.restart()
		b.tick('T')
	}
	if got, want := b.edges(), "idle open"; got != want {
		t.Fatalf("edges %s, want %s", got, want)
	}
	b.tick('F')
	if got, want := b.edges(), "idle open, idle clear"; got != want {
		t.Fatalf("edges %s, want %s", got, want)
	}
}

func TestEvaluator_EditedFormula_DoesNotActAgain(t *testing.T) {
	t.Parallel()
	b := newEvaluatorBench(t, fmt.Sprintf(idleRule, 1, 1))
	b.tick('T')
	b.rules = mustLoad(t, strings.Replace(fmt.Sprintf(idleRule, 1, 1), "IPPROCS == 0", "IPPROCS < 1", 1))
	b.evaluator.reload(b.rules, b.at)
	b.tick('T')
	if got, want := b.edges(), "idle open"; got != want {
		t.Fatalf("edges %s, want %s", got, want)
	}
	b.tick('F')
	if got, want := b.edges(), "idle open, idle clear"; got != want {
		t.Fatalf("edges %s, want %s", got, want)
	}
}

// Samples counted under the old formula do not count for the edited one.
func TestEvaluator_EditedFormula_RestartsTheCount(t *testing.T) {
	t.Parallel()
	edited := strings.Replace(fmt.Sprintf(idleRule, 2, 2), "IPPROCS == 0", "IPPROCS < 1", 1)
	for _, restart := range []bool{false, true} {
		b := newEvaluatorBench(t, fmt.Sprintf(idleRule, 2, 2))
		b.tick('T')
		b.rules = mustLoad(t, edited)
		if restart {
			b.restart()
		} else {
			b.evaluator.reload(b.rules, b.at)
		}
		b.tick('T')
		if got := b.edges(); got != "" {
			t.Errorf("restart %v: edges %q after one sample of the new formula", restart, got)
		}
		b.tick('T')
		if got := b.edges(); got != "idle open" {
			t.Errorf("restart %v: edges %q after two", restart, got)
		}
	}
}

func TestEvaluator_AvailabilityRemoved_RevertsOnce(t *testing.T) {
	t.Parallel()
	b := newEvaluatorBench(t, "version: 3\ndefaults: {sample: 5m, for: 1 sample}\nsituations:\n  - availability: {queue: DCQ1, cluster: C1, by: rank}\n")
	b.tick('T')
	n := len(b.sent)
	b.rules = mustLoad(t, "version: 3\ndefaults: {sample: 5m, for: 1 sample}\nsituations: []\n")
	b.evaluator.reload(b.rules, b.at)
	b.tick('T')
	if len(b.sent) != n+1 || b.sent[n].Actions[0].ClaimName != "DCQ1" || b.sent[n].Actions[0].Verb != sample.VerbRevert {
		t.Errorf("the removal gave %+v after %s", b.sent[n:], b.edges())
	}
}

// A queue that reappears is evaluated again by every situation, including those that had dropped its item.
func TestEvaluator_QueueComesBack_ForAllSituations(t *testing.T) {
	t.Parallel()
	for _, openFast := range []bool{false, true} {
		b := newEvaluatorBench(t, `version: 3
defaults: {sample: 5m, for: 1 sample}
situations:
  - {name: fast, watch: {queue: DCQ1}, formula: IPPROCS == 0, actions: [{event: x}]}
  - {name: slow, watch: {queue: DCQ1}, sample: 1h, formula: CURDEPTH == 7, actions: [{event: x}]}
`)
		first := 'F'
		if openFast {
			first = 'T'
		}
		b.tick(first) // both are due; slow opens
		for _, v := range "GGT" {
			b.n++
			b.at = benchStart.Add(time.Duration(b.n) * 5 * time.Minute)
			for _, s := range b.evaluator.live {
				s.due = s.Name == "fast"
			}
			out := b.evaluator.tick(b.observation(v), b.at)
			b.commit(&out)
			b.evaluator.apply(&out)
		}
		last := b.sent[len(b.sent)-1]
		if last.Key.Situation != "fast" || last.Edge != rule.EdgeOpen || !last.At.Equal(b.at) {
			t.Errorf("open before %v: the last intent is %+v", openFast, last)
		}
	}
}

func TestEvaluator_ManyMissing_AreUnknownUntilConfirmed(t *testing.T) {
	t.Parallel()
	b := newEvaluatorBench(t, "version: 3\ndefaults: {sample: 5m, for: 1 sample}\nsituations:\n  - name: idle\n    watch: {queue: 'Q*'}\n    formula: IPPROCS == 0\n    actions: [{put: DISABLED}]\n    on_clear: revert\n")
	all := func() *sample.Observation {
		return completeSample(b.at, queueRow("Q1", 0), queueRow("Q2", 0), queueRow("Q3", 0))
	}
	one := func() *sample.Observation { return completeSample(b.at, queueRow("Q3", 0)) }
	feed := func(o *sample.Observation) {
		b.n++
		b.at = benchStart.Add(time.Duration(b.n) * 5 * time.Minute)
		o.At = b.at
		out := b.evaluate(o)
		b.commit(&out)
		b.evaluator.apply(&out)
	}
	verdict := func(q string) string {
		it := b.evaluator.findItem(rule.Key{Situation: "idle", QMgr: "QM2", Queue: q})
		if it == nil {
			return "none"
		}
		return it.verdict.String()
	}
	feed(all())
	feed(one())
	if got := verdict("Q1"); got != "unknown" {
		t.Errorf("two of three missing at once: %s, want unknown", got)
	}
	feed(one())
	if got := verdict("Q1"); got != "gone" {
		t.Errorf("the next sample agrees: %s, want gone", got)
	}
	feed(one())
	if got := verdict("Q1"); got != "none" {
		t.Errorf("gone for two samples: %s, want none", got)
	}
	for range 3 {
		feed(&sample.Observation{})
		if got := verdict("Q3"); got != "unknown" {
			t.Errorf("an incomplete, empty reply: %s, want unknown", got)
		}
	}
	for _, want := range []string{"unknown", "gone", "none"} {
		feed(&sample.Observation{Complete: true})
		if got := verdict("Q3"); got != want {
			t.Errorf("the last queue is deleted: %s, want %s", got, want)
		}
	}
	feed(all())
	if got := verdict("Q1"); got != "true" {
		t.Errorf("back again: %s, want true", got)
	}
}

func TestEvaluator_Verdicts(t *testing.T) {
	t.Parallel()
	rules := "version: 3\ndefaults: {sample: 5m, for: 1 sample}\nsituations:\n  - name: idle\n    watch: {queue: 'Q*'}\n    formula: IPPROCS == 0\n    severity: minor\n"
	cases := []struct {
		name string
		obs  func(at time.Time) *sample.Observation
		want string
	}{
		{"true", func(at time.Time) *sample.Observation { return completeSample(at, queueRow("Q1", 0)) }, "true"},
		{"false", func(at time.Time) *sample.Observation { return completeSample(at, queueRow("Q1", 2)) }, "false"},
		{"a missing attribute", func(at time.Time) *sample.Observation { return completeSample(at, queueRow("Q1", -1)) }, "unknown"},
		{"two rows", func(at time.Time) *sample.Observation {
			return completeSample(at, queueRow("Q1", 0), queueRow("Q1", 0))
		}, "unknown"},
		{"no row in a partial reply", func(at time.Time) *sample.Observation {
			o := completeSample(at, queueRow("Q2", 0))
			o.Complete = false
			return o
		}, "unknown"},
		{"no row in a complete reply", func(at time.Time) *sample.Observation { return completeSample(at, queueRow("Q2", 0)) }, "gone"},
		{"an error", func(at time.Time) *sample.Observation { return &sample.Observation{At: at, Err: errors.New("x")} }, "unknown"},
		{"an old sample", func(at time.Time) *sample.Observation {
			return completeSample(at.Add(-11*time.Minute), queueRow("Q1", 0))
		}, "unknown"},
		{"rows out of order", func(at time.Time) *sample.Observation {
			return completeSample(at, queueRow("Q2", 0), queueRow("Q1", 0))
		}, "true"},
		{"an environment of another type", func(at time.Time) *sample.Observation {
			r := queueRow("Q1", 0)
			r.Env = map[string]any{"IPPROCS": 0}
			return completeSample(at, r)
		}, "unknown"},
	}
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			b := newEvaluatorBench(t, rules)
			out := b.evaluate(completeSample(b.at, queueRow("Q1", 1), queueRow("Q2", 1)))
			b.evaluator.apply(&out)
			b.at = b.at.Add(5 * time.Minute)
			out = b.evaluate(c.obs(b.at))
			b.evaluator.apply(&out)
			if got := b.evaluator.findItem(rule.Key{Situation: "idle", QMgr: "QM2", Queue: "Q1"}).verdict.String(); got != c.want {
				t.Errorf("verdict %s, want %s", got, c.want)
			}
		})
	}
}

func TestEvaluator_FirstItem_OneEventAtATime(t *testing.T) {
	t.Parallel()
	b := newEvaluatorBench(t, "version: 3\ndefaults: {sample: 5m, for: 1 sample}\nsituations:\n  - name: idle\n    watch: {queue: 'Q*'}\n    act_on: first_item\n    formula: IPPROCS == 0\n    actions: [{event: x}]\n")
	feed := func(readers ...int) {
		b.n++
		b.at = benchStart.Add(time.Duration(b.n) * 5 * time.Minute)
		var rows []sample.Row
		for i, n := range readers {
			rows = append(rows, queueRow(fmt.Sprintf("Q%d", i+1), n))
		}
		out := b.evaluate(completeSample(b.at, rows...))
		b.commit(&out)
		b.evaluator.apply(&out)
	}
	queues := func() string {
		var s []string
		for _, in := range b.sent {
			s = append(s, in.Key.Queue+" "+string(in.Edge))
		}
		return strings.Join(s, ", ")
	}
	feed(1, 0, 0)
	feed(0, 0, 0)
	b.restart()
	feed(0, 0, 0)
	if got, want := queues(), "Q2 open"; got != want {
		t.Fatalf("%s, want %s", got, want)
	}
	feed(0, 1, 0) // Q2 clears, and the next queue in order opens in the same sample
	feed(0, 1, 0)
	if got, want := queues(), "Q2 open, Q2 clear, Q3 open"; got != want {
		t.Fatalf("%s, want %s", got, want)
	}
}

func TestEvaluator_NeverRedistribute_MarksTheIntent(t *testing.T) {
	t.Parallel()
	b := newEvaluatorBench(t, `version: 3
defaults: {sample: 5m, for: 1 sample}
situations:
  - name: idle
    watch: {queue: "DCQ*"}
    formula: IPPROCS == 0
    actions: [{put: DISABLED}, {redistribute: true}]
    on_clear: revert
  - name: keep
    watch: {queue: DCQ1}
    formula: CURDEPTH > 100000
    actions: [{redistribute: never}]
`)
	b.tick('T')
	if len(b.sent) != 1 || !b.sent[0].Actions[1].Never {
		t.Fatalf("intents: %+v", b.sent)
	}
	if b.rules.Situations[0].Actions[1].Never {
		t.Error("the rule itself was changed")
	}
}

// An item that was open when its state was lost clears if its formula is false, and opens again if it is true.
func TestEvaluator_AssumedOpenItem_ClearsOrReopens(t *testing.T) {
	t.Parallel()
	for walk, want := range map[string]string{
		"F": "idle clear", "FF": "idle clear", "UF": "idle clear", "T": "idle open", "TF": "idle open, idle clear", "G": "",
	} {
		b := newEvaluatorBench(t, fmt.Sprintf(idleRule, 1, 1))
		b.evaluator.assumedOpen = map[rule.Key]bool{{Situation: "idle", QMgr: "QM2", Queue: "DCQ1"}: true}
		for _, letter := range walk {
			b.tick(letter)
		}
		if got := b.edges(); got != want {
			t.Errorf("%s: %q, want %q", walk, got, want)
		}
	}
}

// After Reapply, an open item acts once more at the next sample in which its formula is true.
func TestRunner_Reapply_ActsOnceMoreWhileOpen(t *testing.T) {
	t.Parallel()
	b := newEvaluatorBench(t, fmt.Sprintf(idleRule, 1, 1))
	r := &Runner{evaluator: b.evaluator}
	for _, step := range []struct {
		letters string
		reapply bool
		want    string
	}{
		{"T", false, "idle open"},
		{"TT", false, "idle open"},
		{"UT", true, "idle open, idle repeat"},
		{"T", false, "idle open, idle repeat"},
		{"F", true, "idle open, idle repeat, idle clear"},
		{"T", true, "idle open, idle repeat, idle clear, idle open"},
	} {
		if step.reapply {
			r.Reapply("idle", "DCQ1")
		}
		for _, letter := range step.letters {
			b.tick(letter)
		}
		if got := b.edges(); got != step.want {
			t.Errorf("%s: %q, want %q", step.letters, got, step.want)
		}
	}
}

func TestRunner_Redo_OnlyForAvailability(t *testing.T) {
	t.Parallel()
	for rule, want := range map[string]bool{
		"availability: {queue: DCQ1, by: put}": true,
		"{name: DCQ1, watch: {queue: DCQ1}, formula: IPPROCS == 0, actions: [{put: DISABLED}], on_clear: revert}": false,
	} {
		b := newEvaluatorBench(t, "version: 3\ndefaults: {sample: 1s, for: 1 sample}\nsituations:\n  - "+rule+"\n")
		r := &Runner{evaluator: b.evaluator}
		b.tick('T')
		b.tick('T')
		accepted := r.Redo("DCQ1", "DCQ1")
		b.tick('T')
		if accepted != want || strings.Contains(b.edges(), "repeat") != want {
			t.Errorf("%s: accepted %v, edges %q", rule, accepted, b.edges())
		}
	}
}

// A channel is gone once two complete samples lack it. The queue manager is never gone. The items of a group
// that was not sampled at all are unknown.
func TestEvaluator_GoneByGroup(t *testing.T) {
	t.Parallel()
	for _, g := range sample.Groups() {
		rules, name := groupRule(g, strings.Replace(idleRule, "%d samples", "1 sample", 2))
		b := newEvaluatorBench(t, rules)
		for _, letter := range "TTGG" {
			b.tick(letter)
		}
		it := b.evaluator.findItem(rule.Key{Situation: "idle", QMgr: "QM2", Queue: name})
		if gone := it == nil; gone == (g == sample.GroupQMgr) {
			t.Errorf("%s: gone is %v", name, gone)
		}
		if g == sample.GroupQMgr && it.verdict != formula.Unknown {
			t.Errorf("%s is %s", name, it.verdict)
		}
		if g != sample.GroupChannel {
			continue
		}
		b = newEvaluatorBench(t, rules)
		b.tick('T')
		for range 4 { // queues were sampled, channels were not
			b.n++
			b.at = benchStart.Add(time.Duration(b.n) * 5 * time.Minute)
			out := b.evaluate(completeSample(b.at, queueRow("OTHER.A", 1)))
			b.commit(&out)
			b.evaluator.apply(&out)
		}
		if it := b.evaluator.findItem(rule.Key{Situation: "idle", QMgr: "QM2", Queue: name}); it == nil || it.verdict != formula.Unknown || it.unknownSamples < unknownSamplesToBlind {
			t.Errorf("channels were not sampled: %+v", it)
		}
		if b.edges() != "idle open" {
			t.Errorf("edges %s", b.edges())
		}
	}
}
