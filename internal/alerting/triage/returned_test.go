package triage

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/internal/alerting/notify"
	"github.com/situationd/situationd/redistribute"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

func TestFormula_ThatLeavesASuspect_Pages(t *testing.T) {
	t.Parallel()
	const toggle = "formula: IPPROCS == 0, actions: [{put: DISABLED}, {redistribute: true}], on_clear: revert, alert: {summary: x}"
	const noReader = "}\n  - {name: NoReader, watch: {queue: PAY}, formula: IPPROCS == 0, for: 1m, severity: "
	suspect := journal.Left{BackedOut: 1}
	for name, c := range map[string]struct {
		keys string
		left journal.Left
		open time.Duration
		want bool
	}{
		"after a minute":          {toggle, suspect, 61 * time.Second, true},
		"at BOTHRESH":             {toggle, journal.Left{Poison: 1}, 61 * time.Second, true},
		"earlier":                 {toggle, suspect, 59 * time.Second, false},
		"it is about to move":     {toggle, journal.Left{Deferred: 1}, 61 * time.Second, false},
		"another rule pages":      {toggle + noReader + "critical", suspect, 61 * time.Second, false},
		"another rule only warns": {toggle + noReader + "warning", suspect, 61 * time.Second, true},
	} {
		s := newCustom(t, c.keys)
		s.item.Opened = s.At.Add(-c.open)
		afterRun(redistribute.Left, c.left)(s)
		if len(s.Rules.Situations) > 1 {
			s.Runner.Items = append(s.Runner.Items, situations.ItemStatus{
				Key: rule.Key{Situation: "NoReader", QMgr: "QM2", Queue: "PAY"}, Phase: situations.Open, Verdict: formula.True,
			})
		}
		alerts := s.alerts()
		i := slices.IndexFunc(alerts, func(a notify.Alert) bool { return a.Name() == notify.AlertLate })
		if i >= 0 != c.want {
			t.Errorf("%s: the alerts are %v", name, alerts)
		}
		if i >= 0 && (alerts[i].Labels["severity"] != "critical" || strings.Contains(alerts[i].Annotations["summary"], "max_wait")) {
			t.Errorf("%s: the page is %v", name, alerts[i])
		}
	}
}

// The formula stays false, because the reader is connected, or comes back between two samples.
func TestFormula_BesideAMessageThatKeepsComingBack_Pages(t *testing.T) {
	t.Parallel()
	const toggle = "formula: IPPROCS == 0, actions: [{put: DISABLED}, {redistribute: true}], on_clear: revert, alert: {summary: x}"
	for name, c := range map[string]struct {
		keys string
		time time.Duration
		want bool
	}{
		"after a minute":       {toggle, 61 * time.Second, true},
		"under an urgent rule": {toggle + ", severity: critical", 61 * time.Second, true},
		"an old message, just": {toggle, 59 * time.Second, false},
		"protect is in charge": {toggle + "}\n  - {availability: {queue: PAY, cluster: C1, by: priority}", 61 * time.Second, false},
	} {
		s := newCustom(t, c.keys)
		s.item.Phase, s.item.Verdict, s.item.Acted, s.item.Alerting = situations.Inactive, formula.False, false, false
		back := &s.Sample.Rows[0].Returning
		back.IsOn, back.Age, back.For = true, time.Hour, c.time
		if !QueuesWithLoops(s.Sample, nil)["PAY"] {
			t.Errorf("%s: the daemon would leave the item out as normal", name)
		}
		alerts := s.alerts()
		if slices.ContainsFunc(alerts, func(a notify.Alert) bool { return a.Name() == notify.AlertLate }) != c.want {
			t.Errorf("%s: the alerts are %v", name, alerts)
		}
	}
}

// The runs have met the suspect from 100 to 80 seconds ago.
func TestSuspectLoopTime_WhileTheRuleFlaps(t *testing.T) {
	t.Parallel()
	now := time.Unix(1000, 0)
	for name, c := range map[string]struct {
		flaps   bool
		env     sample.Attributes
		missing []string
		want    time.Duration
	}{
		"the message is still there": {true, sample.Attributes{CURDEPTH: 1, MSGAGE: 100}, nil, 100 * time.Second},
		"without MONQ":               {true, sample.Attributes{UNCOM: 1}, []string{"MSGAGE"}, 100 * time.Second},
		"only younger messages wait": {true, sample.Attributes{CURDEPTH: 1, MSGAGE: 90}, nil, 0},
		"the queue is empty":         {true, sample.Attributes{}, []string{"MSGAGE"}, 0},
		"the reader has settled":     {false, sample.Attributes{CURDEPTH: 1, MSGAGE: 100}, nil, 0},
	} {
		it := &Item{ItemStatus: &situations.ItemStatus{Flapping: c.flaps}, Row: &sample.Row{Env: c.env, Missing: c.missing}}
		if got := suspectLoopTime(it, now.Add(-100*time.Second), now.Add(-80*time.Second), now); got != c.want {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}

func TestSuspectLoopTime_ForgetsAnOldSuspect(t *testing.T) {
	t.Parallel()
	row := &sample.Row{Env: sample.Attributes{CURDEPTH: 1}, Missing: []string{"MSGAGE"}}
	it := &Item{ItemStatus: &situations.ItemStatus{Flapping: true}, Row: row}
	seenAt := time.Unix(1000, 0)
	if got := suspectLoopTime(it, seenAt.Add(-time.Minute), seenAt, seenAt.Add(24*time.Hour)); got != 0 {
		t.Errorf("a day later, the flapping is blamed on a message that has looped for %v", got)
	}
}
