package console

import (
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/internal/e2e/proctest"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations/sample"
)

// No page links to a page that the user cannot open. The journal can name deleted items and removed rules, and
// only operators can open the pages under /change.
func TestPages_HaveNoDeadLink(t *testing.T) {
	t.Parallel()
	w := nineMinuteOutage(t)
	w.queue("A/B%", func(a *sample.Attributes) { a.IPPROCS = 0 })
	w.judge()
	w.facts.Holds = []decide.PersonHold{{Queue: "A/*", By: "bob", Since: w.facts.At}}
	w.blockAction("NoReader", "A/B%", "put DISABLED", decide.HoldPerson, "on hold by bob")
	for i, e := range []journal.Entry{
		{Queue: "DELETED", Situation: "Removed", Action: "put DISABLED"}, {Queue: "DCQ1", Situation: "Removed", Action: "priority 0"},
		{Queue: "A/*", Action: "hold", By: "bob"}, {Action: "load rules"}, {Channel: "TO.QM9", Action: "start_channel"},
	} {
		e.ID, e.QMgr, e.Result = wording.Number(i), "QM2", journal.Done
		w.journal(t, &e)
	}
	for _, user := range []string{"", "alice"} {
		server := httptest.NewServer(w.handler(user))
		visited, faults, err := proctest.Crawl(t.Context(), server.Client(), server.URL+"/")
		server.Close()
		if err != nil || len(faults) > 0 || !slices.Contains(visited, "/item/QM2/A%2FB%25") {
			t.Errorf("user %q: %v\n%s\nvisited %q", user, err, strings.Join(faults, "\n"), visited)
		}
	}
}

func TestAction_ChangeNamesEachAttribute(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ action, attribute, before, after, want string }{
		{"priority 0", "", "5 CLWLUSEQ(QMGR)", "0 CLWLUSEQ(ANY)", "CLWLPRTY: 5 → 0, CLWLUSEQ: QMGR → ANY"},
		{"revert", "CLWLRANK", "0 CLWLUSEQ(ANY)", "9 CLWLUSEQ(LOCAL)", "CLWLRANK: 0 → 9, CLWLUSEQ: ANY → LOCAL"},
		{"priority 0", "", "0 CLWLUSEQ(QMGR)", "0 CLWLUSEQ(ANY)", "CLWLUSEQ: QMGR → ANY"},
		{"put DISABLED", "", "ENABLED", "DISABLED", "PUT: ENABLED → DISABLED"},
		{"suspend C1 C2", "SUSPEND(C1)", "NO SUSPEND(C2)(NO)", "YES SUSPEND(C2)(YES)", "SUSPEND(C1): NO → YES, SUSPEND(C2): NO → YES"},
		{"revert", "", "DISABLED", "ENABLED", "DISABLED → ENABLED"},
	} {
		a := Action{Entry: journal.Entry{Action: c.action, Attribute: c.attribute, Before: &c.before, After: &c.after, Result: journal.Done}}
		if got := a.Change().String(); got != c.want {
			t.Errorf("%s: %q, want %q", c.action, got, c.want)
		}
	}
	stopped := Action{Entry: journal.Entry{Action: "redistribute", Result: journal.Blocked, Moved: 40, Remaining: 2}}
	if got := stopped.Change().String(); got != "40 moved, 2 left" {
		t.Errorf("a move that was stopped: %q", got)
	}
}

func TestPages_LeaveOutIdleAttempts(t *testing.T) {
	t.Parallel()
	const idle, foreign = "situationd has no changed value to restore", "somebody else set CLWLPRTY(3), which stays"
	w := nineMinuteOutage(t)
	for _, reason := range []string{foreign, idle} {
		w.journal(t, &journal.Entry{ID: reason, QMgr: "QM2", Queue: "DCQ1", Action: "revert", By: "rule", Result: journal.NoChange, Reason: reason})
	}
	for path, shown := range map[string]bool{
		"/api/v1/overview": false, "/actions": false, "/item/QM2/DCQ1": false,
		"/actions?idle=yes": true, "/actions?result=not-needed": true, "/actions?format=csv": true, "/api/v1/actions?order=newest": true,
	} {
		if _, page := w.get(t, path); strings.Contains(page, idle) != shown || !strings.Contains(page, foreign) {
			t.Errorf("%s: the idle attempt is shown: %v, the other one: %v", path, !shown, strings.Contains(page, foreign))
		}
	}
}

func TestQueue_UnsampledValuesAreNull(t *testing.T) {
	t.Parallel()
	w := newFakeDaemon(t, testRules)
	w.queue("DCQ1", nil)
	w.facts.Sample.Rows[0].Missing = []string{"MAXDEPTH", "GET", "IPPROCS"}
	var v QueueView
	w.view(t, "/api/v1/queues/DCQ1", &v)
	if in := v.Instances[0]; in.MaxDepth != nil || in.Get != nil || in.Readers != nil || in.Messages == nil {
		t.Errorf("%+v", in)
	}
}

func TestSituation_LastResultsHaveTheCurrentValues(t *testing.T) {
	t.Parallel()
	w := newFakeDaemon(t, testRules)
	w.queue("DCQ1", func(a *sample.Attributes) { a.IPPROCS = 4 })
	w.judge()
	w.history = newHistory()
	for _, item := range []string{"DELETED", "DCQ1"} {
		w.history.Runs["NoReader"] = append(w.history.Runs["NoReader"], Run{Item: item, Result: "false", From: w.facts.Started, Values: map[string]any{"IPPROCS": 1}})
	}
	var v SituationView
	w.view(t, "/api/v1/situations/NoReader", &v)
	if len(v.Results) != 2 || v.Results[0].Now["IPPROCS"] != 4.0 || v.Results[0].Values["IPPROCS"] != 1.0 || v.Results[1].Now != nil {
		t.Errorf("%+v", v.Results)
	}
}
