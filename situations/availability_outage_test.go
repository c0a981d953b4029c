package situations

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/situations/availability"
	"github.com/situationd/situationd/situations/availability/availabilitytest"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

const sampleGap = availabilitytest.Interval

// outageBench plays samples of one queue, ten seconds apart, against an availability rule.
type outageBench struct {
	*evaluatorBench
	t     *testing.T
	last  availabilitytest.Sample
	other sample.Instance
	edit  func(*sample.Row)
}

func newOutageBench(t *testing.T, keys string) *outageBench {
	rules := fmt.Sprintf("version: 3\nsituations:\n  - availability: {queue: Q, by: priority, %s}\n", keys)
	return &outageBench{
		evaluatorBench: newEvaluatorBench(t, rules), t: t,
		other: sample.Instance{QMgr: "QM3", Put: true, Reachable: true, ClwlPrty: 5},
	}
}

// row adds the cluster to a sample.
func (b *outageBench) row(scripted *availabilitytest.Sample) sample.Row {
	row := scripted.Row
	row.Clusters = []string{"C1"}
	row.InstancesKnown = true
	row.Instances = []sample.Instance{{QMgr: "QM2", Local: true, Put: true, Reachable: true, ClwlPrty: 5}, b.other}
	if b.edit != nil {
		b.edit(&row)
	}
	return row
}

// play evaluates a series of samples (see availabilitytest) and returns one word per sample, made of these letters:
//
//	L  lower the instance
//	M  move its messages
//	R  restore the instance
//	t  not lowered, because it is on trial
//	s  not lowered, because no other instance is served
//	k  not lowered, because no other instance keeps up
//	!  an alert is open
//	.  none of these
func (b *outageBench) play(samples string) string {
	b.t.Helper()
	var words []string
	for _, text := range expandSeries(samples) {
		b.last = b.last.Next(text)
		b.storeSample(&b.last)
		word := ""
		for _, in := range b.sent {
			for _, a := range in.Actions {
				word += map[string]string{"priority 0": "L", "redistribute": "M", "revert": "R", "priority 1": "R"}[a.String()]
			}
		}
		if it := b.evaluator.slots[0].items[0]; it.verdict == formula.True && it.state.isOpen() {
			word += map[string]string{availability.SparedOnTrial: "t", availability.SparedNoneServed: "s", availability.SparedNoneKeepsUp: "k"}[b.evaluator.spared(b.evaluator.key(it.situation, "Q"))]
		}
		if len(b.evaluator.alerts()) > 0 {
			word += "!"
		}
		if word == "" {
			word = "."
		}
		words = append(words, word)
	}
	return strings.Join(words, " ")
}

// want plays the samples and checks the resulting words. The suffix xN repeats a word in either series.
func (b *outageBench) want(samples, want string) {
	b.t.Helper()
	if got, want := b.play(samples), strings.Join(expandSeries(want), " "); got != want {
		b.t.Errorf("samples %s\n got %s\nwant %s", samples, got, want)
	}
}

func TestAvailability_Stages(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct{ name, keys, samples, want string }{
		{"a reader dies", "redistribute: true", "1/0 0/1 0/2 0/3 0/0m 1/0 1/0", ". . L LM! ! ! R"},
		{"nothing moves without redistribute", "", "1/0 0/1 0/2 0/3 1/0 1/0", ". . L ! ! R"},
		{"redistribute and alert are never", "redistribute: never, alert: never", "1/0 0/1x4", ". . L . ."},
		{"a reader's restart causes no move and no alert", "redistribute: true", "1/0 0/1 0/2 1/0 1/0", ". . L . R"},
		{"one sample without a reader", "redistribute: true", "1/0 0/1 1/0 0/1 1/0", ".x5"},
		{"behind at once", "redistribute: true", "1/9/25g 0/12/35", ". LM!"},
		{"behind while lowered", "redistribute: true, for: 1 sample", "1/9/15g 0/12/25 0/14/35", ". L LM!"},
		{"behind is ignored", "behind: ignore", "1/2/40 1/4/50 1/6/60 1/8/70", ".x4"},
		{"a relapse during the wait", "redistribute: true", "1/0 0/1x3 1/0 0/1", ". . L LM! ! LM!"},
		{"a trigger", "", "0/5/59tx5 0/5/60t", ".x5 L!"},
		{"a trigger below its depth", "", "0/5/900tbx5", ".x5"},
		{"outside the served hours", `served: "Mon 00:00-00:01"`, "0/5/90x5", ".x5"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			t.Parallel()
			newOutageBench(t, tc.keys).want(tc.samples, tc.want)
		})
	}
}

func TestAvailability_IntentsAndService(t *testing.T) {
	t.Parallel()
	b := newOutageBench(t, "max_wait: 1m, redistribute: {address: true, confirm: peer}")
	if b.play("1/1/1g 1/2/1g"); b.evaluator.service("Q").Growing {
		t.Error("one rise is no backlog")
	}
	b.play("1/3/1g")
	if got := b.evaluator.service("Q"); got != (sample.ServiceReport{Service: sample.ServiceServed, State: sample.StateKeepsUp, Growing: true, Unsteady: true}) {
		t.Errorf("a growing queue: %+v", got)
	}
	b.play("0/3/31")
	if got := b.evaluator.service("Q"); got != (sample.ServiceReport{Service: sample.ServiceBehind, State: sample.StateUnserved, Unsteady: true, Unread: true}) {
		t.Errorf("an abandoned queue: %+v", got)
	}
	in := b.sent[0]
	if !strings.HasPrefix(in.Reason, "the oldest message has waited 31s") {
		t.Errorf("reason for the journal: %q", in.Reason)
	}
	if move := in.Actions[1]; in.Origin != rule.BuiltInRule || in.MaxWait != time.Minute || in.Interval != sampleGap || !move.Address || !move.Confirm || in.Actions[0].UseQ != "any" {
		t.Errorf("intent: %+v", in)
	}
	if got := b.evaluator.explain(b.evaluator.slots[0].items[0], b.at).Parts[0].Values; got != "unserved: the oldest message has waited 31s, and no application reads" {
		t.Errorf("explanation: %s", got)
	}
}

// An attribute that could not be read is zero in the row. That zero must neither start nor end an outage.
func TestAvailability_UnknownValuesDecideNothing(t *testing.T) {
	t.Parallel()
	for _, attribute := range []string{"IPPROCS", "CURDEPTH"} {
		b := newOutageBench(t, "alert: never")
		hide := func(row *sample.Row) { row.Missing = append(row.Missing, attribute) }
		b.edit = hide
		b.want("0/0x4", ".x4")
		b.edit = nil
		b.want("0/0x2", ". L")
		b.edit = hide
		b.want("1/0x4", ".x4")
		if got := b.evaluator.service("Q"); got.State != "" || got.Service != sample.ServiceUnknown {
			t.Errorf("without %s the report is %+v", attribute, got)
		}
	}
}

func TestAvailability_Alias(t *testing.T) {
	t.Parallel()
	b := newOutageBench(t, "")
	baseDisabled := false
	b.edit = func(row *sample.Row) {
		env := row.Env.(sample.Attributes)
		env.GET = sample.Disabled // the alias is for putters only
		row.Env, row.Type, row.Base, row.BaseGetDisabled = env, "QALIAS", "BASE", baseDisabled
	}
	b.want("1/0x3", ".x3")
	baseDisabled = true
	b.want("1/0x2", ". L")
}

func TestAvailability_RestartKeepsTheOutage(t *testing.T) {
	t.Parallel()
	b := newOutageBench(t, "redistribute: true")
	b.want("1/0 0/1 0/2", ". . L")
	b.restart()
	b.want("0/3", "LM!")
	b.restart()
	b.want("0/3", "!")
	want := "Q on QM2 is not served; 3 messages are waiting; last reader: pay, user app1, host 10.0.0.7"
	if a := b.evaluator.alerts()[0]; a.Annotations["summary"] != want || a.Labels["severity"] != "warning" {
		t.Errorf("alert: %+v", a)
	}
	b.want("0/1", "!")
	if got := b.evaluator.alerts()[0].Annotations["summary"]; !strings.Contains(got, "; 1 message is waiting;") {
		t.Errorf("the summary is %q", got)
	}

	polling := newOutageBench(t, "")
	polling.want("0/0/0 0/0/0g", ". .")
	polling.restart()
	polling.want("0/0/0x9", ".x9")
}

func TestAvailability_RelapsesDoubleTheWait(t *testing.T) {
	t.Parallel()
	b := newOutageBench(t, "alert: never")
	b.want("0/0x2 1/0x2", ". L . R")
	b.want("0/0x2 1/0x4", ". L .x3 R")
	b.want("0/0x2 1/0x3", ". L .x3")
	b.restart()
	b.want("1/0x5", ".x4 R")
	for _, samples := range []int{16, 32, 64, 128, 180, 180} { // 180 samples are 30 minutes
		b.want(fmt.Sprintf("0/0x2 1/0x%d", samples), fmt.Sprintf(". L .x%d R", samples-1))
	}
	if b.want("1/0x181", ".x181"); len(b.store) > 0 {
		t.Errorf("a quiet item has a stored state: %q", b.store)
	}
	b.want("0/0x2 1/0x2", ". L . R")
}

func TestAvailability_IsLoweredWhileFlapping(t *testing.T) {
	t.Parallel()
	b := newOutageBench(t, "sample: 10s, for: 1 sample")
	b.play("0/0")
	key := b.evaluator.key(b.evaluator.live[0], "Q")
	state := b.evaluator.findItem(key).state
	state.Flapping, state.flaps.steadySamples = true, 0
	if !state.delaysLowering() || b.evaluator.isFlapping(key) {
		t.Error("want a state that would delay a custom rule, and a lowering that is not blocked")
	}
}

func TestAvailability_RelapseWaitEndsEarly(t *testing.T) {
	t.Parallel()
	report := func(r sample.ServiceReport) func(*outageBench) {
		return func(b *outageBench) { b.other.Peer = sample.PeerReport{ServiceReport: r, Known: true} }
	}
	for name, event := range map[string]func(*outageBench){
		"revert":                   func(b *outageBench) { b.evaluator.markReverted("Q") },
		"the other is unserved":    report(sample.ServiceReport{Service: sample.ServiceUnserved}),
		"the other has a backlog":  report(sample.ServiceReport{Service: sample.ServiceServed, Growing: true}),
		"the other is lowered":     func(b *outageBench) { b.other.ClwlPrty = 0 },
		"the other is unreachable": func(b *outageBench) { b.other.Reachable = false },
	} {
		b := newOutageBench(t, "sample: 10s, for: 1 sample")
		b.play("0/0 1/0x2 0/0 1/0x4 0/0 1/0")
		event(b)
		if got := b.play("1/0"); got != "R" {
			t.Errorf("%s: %s, want R", name, got)
		}
	}
}

func TestAvailability_UpgradeDuringAnOutage(t *testing.T) {
	t.Parallel()
	const version1 = "version: 3\ndefaults: {for: 1 sample}\nsituations:\n" + // its situation NAME.idle had a formula
		"  - {name: Q.idle, watch: {queue: Q}, formula: IPPROCS == 0, actions: [{priority: 0}]}\n"
	b := newOutageBench(t, "")
	rules := b.rules
	b.evaluator.reload(mustLoad(t, version1), b.at)
	b.want("1/0 0/0", ". L")
	b.evaluator.reload(rules, b.at)
	b.want("0/0 1/0x2", "L . R")
}

func TestAvailability_ChangedRuleAppliesDuringAnOutage(t *testing.T) {
	t.Parallel()
	b := newOutageBench(t, "")
	b.want("1/0 0/1x4", ". . L ! !")
	for _, step := range []struct{ keys, want string }{
		{"redistribute: true", "LM! !"},
		{"redistribute: true, clear_for: 1m", "! !"},
		{"redistribute: {address: true}", "LM! !"},
		{"redistribute: never", "L! !"},
	} {
		b.rules = newOutageBench(t, step.keys).rules
		b.evaluator.reload(b.rules, b.at)
		b.want("0/1x2", step.want)
		b.restart()
		b.want("0/1", "!")
	}
}

func TestAvailability_EditRepeatsNothingAfterAnOperator(t *testing.T) {
	t.Parallel()
	for _, keys := range []string{"by: priority, redistribute: true", "by: put"} {
		b := newOutageBench(t, "")
		b.want("1/0 0/1x3", ". . L !")
		(&Runner{evaluator: b.evaluator}).Overrule([]rule.Key{{QMgr: "QM2", Queue: "Q"}})
		b.want("0/1", "!")
		b.rules = mustLoad(t, "version: 3\nsituations:\n  - availability: {queue: Q, "+keys+"}\n")
		b.restart()
		b.want("0/1x3 1/0x2", "!x4 R")
		b.play("0/1x3")
		if st := b.evaluator.slots[0].items[0].state; !st.Acted || st.overruled {
			t.Errorf("%s: the next outage has the state %+v", keys, st)
		}
	}
}

func TestAvailability_NewLeverRestoresTheOldOne(t *testing.T) {
	t.Parallel()
	b := newOutageBench(t, "")
	b.want("1/0 0/1x3", ". . L !")
	b.evaluator.reload(newEvaluatorBench(t, "version: 3\nsituations:\n  - availability: {queue: Q, by: put}\n").evaluator.rules, b.at)
	b.want("0/1x3", "R . !")
	if len(b.sent) != 1 || b.sent[0].Actions[0].Verb != sample.VerbPut {
		t.Errorf("intents: %+v", b.sent)
	}
	b.want("1/0x2", "! R") // the change of lever does not count as a relapse
}

func TestAvailability_QuietTickAllocatesNothingPerQueue(t *testing.T) {
	ev := newEvaluator("QM1", mustLoad(t, "version: 3\nsituations:\n  - availability: {queue: \"*\", by: priority}\n"), benchStart)
	obs := &sample.Observation{QMgr: "QM1", At: benchStart, Complete: true, Rows: benchRows(200)}
	ev.live[0].due = true
	ev.tick(obs, obs.At)
	if n := testing.AllocsPerRun(20, func() { obs.At = obs.At.Add(sampleGap); ev.tick(obs, obs.At) }); n > 5 {
		t.Errorf("a tick of 200 queues allocates %v times", n)
	}
}

func TestAvailability_Wait(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		name, keys, samples string
		want                int // seconds
	}{
		{"the age of the oldest message", "", "1/0/0g 0/3/8 0/5/18", 18},
		{"behind a slow reader", "", "1/9/60g 1/9/70g", 70},
		{"an empty queue", "", "1/9/60g 1/0/0g", 0},
		{"leftovers", "", "1/2/500/0g 1/2/510/0g", 0},
		{"the mover skipped the oldest message before a restart", "", "0/5/70/0G", 70},
		{"uncommitted puts", "", "1/0/0g 1/2/5U 1/2/15U", 0},
		{"an uncommitted get is older than the waiting messages", "", "1/0/0g 1/0/10u 1/0/20u 1/0/70u 1/3/80u", 10},
		{"no MONQ: the reader died", "", "1/4 0/4x8", 70},
		{"no MONQ: a message arrives in a long outage", "", "1/0 0/0x20 0/1x2", 10},
		{"no MONQ: a connected reader", "", "1/4x9", 0},
		{"behind: ignore, with a reader", "behind: ignore", "1/9/600 1/9/610", 0},
		{"behind: ignore, and the reader died", "behind: ignore", "1/9/600 0/9/610 0/9/620 0/9/630", 20},
		{"behind: ignore, and the old messages were moved", "behind: ignore", "1/9/600 0/9/610 0/9/620 0/2/5", 5},
		{"outside the served hours", `served: ["Sat 08:00-12:00"]`, "0/9/600 0/9/610", 0},
	} {
		b := newOutageBench(t, tc.keys)
		b.play(tc.samples)
		if got := b.evaluator.slots[0].items[0].longestWait(); got != time.Duration(tc.want)*time.Second {
			t.Errorf("%s: the wait is %s, want %ds", tc.name, got, tc.want)
		}
	}
}
