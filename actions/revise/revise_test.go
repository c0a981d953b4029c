package revise

import (
	"testing"

	"github.com/situationd/situationd/actions/statedb"
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/rulefile"
	"github.com/situationd/situationd/situations/sample"
)

func load(t *testing.T, situation string) *Rules {
	t.Helper()
	set, problems := rulefile.Load(yamlfile.File{Name: "rules.yaml", Data: []byte("version: 3\nsituations: [" + situation + "]\n")})
	if set == nil {
		t.Fatal(problems)
	}
	return NewRules("QM1", set)
}

func opening(r *Rules) *statedb.StoredIntent {
	s := r.set.Situations[0]
	in := s.IntentFor(rule.Key{Situation: s.Name, QMgr: "QM1", Queue: "Q"})
	in.Edge, in.Interval = rule.EdgeOpen, s.Schedule.Every
	return &statedb.StoredIntent{Intent: in}
}

func revised(old *statedb.StoredIntent, r *Rules) Result { return To(old, new(r.TextFor(old)), nil) }

func TestAvailability_KeepsItsStage(t *testing.T) {
	const text = "{availability: {queue: Q, by: put, redistribute: true}}"
	old := opening(load(t, text))
	if got := revised(old, load(t, text)); got.Differs {
		t.Errorf("the same text gives %+v", got.Intent)
	}
	if got := revised(old, load(t, "{availability: {queue: Q, by: put}}")).Intent.Actions; !got[1].Never {
		t.Errorf("a deleted move stays: %+v", got)
	}
	old.Intent.Actions = old.Intent.Actions[:1]
	got := revised(old, load(t, "{availability: {queue: Q, by: put, redistribute: true, allow_last: true}}")).Intent.Actions
	if len(got) != 1 || !got[0].AllowLast {
		t.Errorf("got %+v, want only the lowering, with allow_last", got)
	}
}

func TestSplitOffNotification_MatchesItsOwnPlace(t *testing.T) {
	rule := func(actions string) *Rules {
		return load(t, "{name: S, watch: {queue: Q}, formula: CURDEPTH > 0, actions: ["+actions+"]}")
	}
	whole := opening(rule("{event: first}, {exec: [/a]}, {event: last}"))
	split := *whole
	split.Intent.Actions, split.Intent.SplitOff = whole.Intent.Actions[2:], true
	edited := rule("{event: first}, {exec: [/a]}, {event: mended}")
	if got := revised(&split, edited).Intent.Actions; len(got) != 0 {
		t.Errorf("without a history: got %+v", got)
	}
	split.Progress.Edited = Subset(whole, []int{2})
	if got := revised(&split, edited).Intent.Actions; len(got) != 1 || got[0].Value != "mended" {
		t.Errorf("got %+v", got)
	}
}

func TestRestoreOfAnObservingRule_GainsNoWebhook(t *testing.T) {
	r := load(t, `{name: S, watch: {queue: Q}, formula: IPPROCS == 0, observe: true, on_clear: [{put: ENABLED}, {webhook: "http://127.0.0.1/back"}]}`)
	old := opening(r)
	old.Intent.Edge, old.Intent.Reason, old.Intent.Observer = rule.EdgeClear, situations.ReasonObserves, ""
	old.Intent.Actions = r.set.Situations[0].OnClear[:1]
	if got := r.TextFor(old).Actions; len(got) != 1 || got[0].Verb != sample.VerbPut {
		t.Errorf("got %+v", got)
	}
}
