package console

import (
	"fmt"
	"testing"
	"time"

	"github.com/situationd/situationd/actions/journal"
)

func TestCommandOf_IsWhatTheDaemonRan(t *testing.T) {
	t.Parallel()
	kinds := map[string]string{"A": "QALIAS", "CHANNEL(TO.QM1)": "CLUSRCVR"}
	for want, e := range map[string]journal.Entry{
		"ALTER QLOCAL(Q) PUT(DISABLED)":                       {Queue: "Q", Action: "put DISABLED"},
		"ALTER QALIAS(A) PUT(DISABLED)":                       {Queue: "A", Action: "put DISABLED"},
		"ALTER QLOCAL(Q) CLWLPRTY(0) CLWLUSEQ(ANY)":           {Queue: "Q", Action: "priority 0"},
		"ALTER QLOCAL(Q) PUT(ENABLED)":                        {Queue: "Q", Action: "revert", Attribute: "PUT"},
		"ALTER CHANNEL(TO.QM1) CHLTYPE(CLUSRCVR) CLWLWGHT(1)": {Channel: "TO.QM1", Action: "weight 1"},
		"START CHANNEL(TO.QM1)":                               {Channel: "TO.QM1", Action: "start_channel"},
		"SUSPEND QMGR CLUSTER(C1)":                            {Action: "suspend C1", Attribute: "SUSPEND(C1)"},
		"ALTER QMGR MONQ(HIGH)":                               {Action: "mqsc ALTER QMGR MONQ(HIGH)"},
		"":                                                    {Queue: "Q", Action: "exec /bin/true"},
	} {
		after := map[string]string{"put DISABLED": "DISABLED", "priority 0": "0 CLWLUSEQ(ANY)", "revert": "ENABLED", "weight 1": "1"}[e.Action]
		e.After, e.Result = &after, "done"
		if got := commandOf(&e, func(item string) string { return kinds[item] }); got != want {
			t.Errorf("%s: %q, want %q", e.Action, got, want)
		}
		e.Result = "blocked"
		if got := commandOf(&e, func(string) string { return "" }); got != "" {
			t.Errorf("%s was blocked, but shows %q", e.Action, got)
		}
	}
}

// Paging through the journal shows every attempt exactly once.
func TestActions_PagesHaveNoGapOrOverlap(t *testing.T) {
	t.Parallel()
	w := newFakeDaemon(t, testRules)
	for i := range 1000 {
		at := w.facts.At.Add(time.Duration(i-1000) * time.Second)
		w.journal(t, &journal.Entry{ID: fmt.Sprint(i), Attempt: 1, QMgr: "QM2", Queue: "Q", Action: "put DISABLED", By: "rule", Result: "started", Time: at})
		w.journal(t, &journal.Entry{ID: fmt.Sprint(i), Attempt: 1, QMgr: "QM2", Queue: "Q", Action: "put DISABLED", By: "rule", Result: "done", Time: at.Add(10 * time.Millisecond), DurationMS: 10})
	}
	seen, path := map[string]int{}, "/api/v1/actions?order=newest"
	for pages := 0; path != ""; pages++ {
		if pages > 10 {
			t.Fatal("more than 10 pages")
		}
		var v ActionsView
		w.view(t, path, &v)
		for i := range v.Actions {
			seen[v.Actions[i].ID]++
		}
		path = ""
		if v.Older != nil {
			path = "/api/v1/actions?before=" + v.Older.Format(time.RFC3339Nano)
		}
	}
	if len(seen) != 1000 {
		t.Errorf("%d attempts on all pages, want 1000", len(seen))
	}
	for id, n := range seen {
		if n != 1 {
			t.Errorf("attempt %s is there %d times", id, n)
		}
	}
}
