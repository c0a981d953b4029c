package triage

import (
	"strings"
	"testing"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/redistribute"
	"github.com/situationd/situationd/situations/sample"
)

func TestRemedy_LateMessages_PageAndStatusAgree(t *testing.T) {
	t.Parallel()
	suspended := func(readers int, drained ...string) func(*fixture) {
		return func(s *fixture) {
			s.Sample.Rows[0].Instances = []sample.Instance{{QMgr: "QM3", Cluster: "C1", Suspended: true, ReadersKnown: true, Readers: readers}}
			s.DrainedPeers = map[string][]string{"PAY": drained}
		}
	}
	afterRun := func(state redistribute.Outcome, left journal.Left) func(*fixture) {
		return func(s *fixture) {
			s.LastReader = func(string) *apitype.LastReader { return &apitype.LastReader{} }
			s.Actions.Jobs = []actions.Job{{Target: decide.Target{Queue: "PAY"}, State: actions.RunState(state), Left: left}}
		}
	}
	mayBePoison := adviceOf(incident.Remark{Code: incident.MayBePoison})
	for name, c := range map[string]struct {
		change     func(*fixture)
		has, lacks string
	}{
		"a command":         {func(s *fixture) { s.Holds = []decide.PersonHold{{Queue: "*"}} }, "--qmgr QM2 on QM2's host.", "QM3"},
		"drained":           {suspended(1, "QM3"), "drain --undo --qmgr QM3 on its host.", "RESUME"},
		"suspended":         {suspended(1), "RESUME QMGR CLUSTER(C1) on QM3", "drain"},
		"suspended, unread": {suspended(0), incident.ReaderNone.Step("QM2"), "QM3"},
		"backed out":        {afterRun(redistribute.Left, journal.Left{BackedOut: 1}), "situationd redistribute PAY", mayBePoison},
		"a put-only alias": {func(s *fixture) {
			row := &s.Sample.Rows[0]
			row.Type, row.Base, row.BaseGetDisabled = "QALIAS", "BASE", true
		}, "Enable get for the base queue BASE", incident.ReaderNone.Step("QM2")},
		"beyond BOTHRESH":    {afterRun(redistribute.Left, journal.Left{Poison: 2}), adviceOf(incident.Remark{Code: incident.Poison, Count: 2}), mayBePoison},
		"none is backed out": {afterRun(redistribute.Left, journal.Left{Grouped: 5}), incident.ReaderNone.Step("QM2"), "poison"},
		"backouts unknown":   {afterRun(redistribute.Refused, journal.Left{}), mayBePoison, "backed out"},
		"a run ended early":  {afterRun(redistribute.Left, journal.Left{}), mayBePoison, "backed out"},
	} {
		s := newFixture(t, "redistribute: true")
		c.change(s)
		page := s.alerts()[0].Annotations["next_step"]
		if !strings.Contains(page, c.has) || strings.Contains(page, c.lacks) {
			t.Errorf("%s: got %q, want %q without %q", name, page, c.has, c.lacks)
		}
		if status := Judge(&s.Facts, nil).Attention().Problems[0].Helps; status != page {
			t.Errorf("%s: the status has %q, and the page %q", name, status, page)
		}
	}
}

// adviceOf returns a remark's step on QM2 without its first letter, whose case depends on the step before it.
func adviceOf(r incident.Remark) string { return r.Step("QM2").Text[1:] }

func TestRemedy_OfAnEarlierRelease_GetsItsHost(t *testing.T) {
	t.Parallel()
	var site Site
	site.addProblem(Place{QMgr: "QM3"}, &apitype.Concern{Helps: "Move them: situationd redistribute PAY --qmgr QM3."}, nil)
	if got := site.Problems[0].Helps; !strings.HasSuffix(got, "on the host of QM3.") {
		t.Errorf("got %q", got)
	}
}
