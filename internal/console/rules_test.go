package console

import (
	"testing"
	"time"

	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
)

func TestSituations_ListAndPageAgreeDuringClearFor(t *testing.T) {
	t.Parallel()
	w := newFakeDaemon(t, "version: 3\nsituations:\n  - {name: Deep, watch: {queue: Q}, formula: CURDEPTH > 9, clear_for: 10m, alert: {summary: deep}}")
	w.queue("Q", nil)
	opened := w.facts.At.Add(-time.Hour)
	w.facts.Runner.Items = []situations.ItemStatus{{
		Key: rule.Key{Situation: "Deep", QMgr: w.facts.QMgr, Queue: "Q"}, Phase: situations.Recovering, Verdict: formula.False,
		Opened: opened, Since: w.facts.At.Add(-time.Minute), Alerting: true,
	}}
	snap := newSnapshot(w.Judgement(), nil)
	page, err := snap.situation(&query{}, "Deep")
	if err != nil {
		t.Fatal(err)
	}
	if row := snap.situationRows()[0]; row.Open != 1 || row.Pending != 0 || page.Summary() != "1 open on QM2." || !page.Items[0].Since.Equal(opened) {
		t.Errorf("the list has %+v, and the page %q since %v", row, page.Summary(), page.Items[0].Since)
	}
}

func TestSituations_NameTheRulesThatOnlyObserve(t *testing.T) {
	t.Parallel()
	const rule = "version: 3\nsituations:\n  - {name: R, watch: {queue: Q}, formula: IPPROCS == 0, "
	for _, c := range []struct {
		keys           string
		daemonObserves bool
		want           string
	}{
		{"actions: [put: DISABLED], on_clear: revert", false, "disable put"},
		{"actions: [put: DISABLED], on_clear: revert, observe: true", false, "only observes; would disable put"},
		{"actions: [put: DISABLED], on_clear: revert, alert: {summary: s}", true, "only observes; would disable put; alerts"},
		{"alert: {summary: s}", true, "alert"},
	} {
		w := newFakeDaemon(t, rule+c.keys+"}")
		w.facts.Observe = c.daemonObserves
		if got := newSnapshot(w.Judgement(), nil).situationRows()[0].Plan(); got != c.want {
			t.Errorf("%s: %q, want %q", c.keys, got, c.want)
		}
	}
}
