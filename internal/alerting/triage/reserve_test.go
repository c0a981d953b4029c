package triage

import (
	"testing"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/sample"
)

func TestRuleAlerts_LeaveOutAnUnusedReserve(t *testing.T) {
	t.Parallel()
	type row = sample.Row
	lastReader := func(string) *apitype.LastReader { return &apitype.LastReader{} }
	for name, c := range map[string]struct {
		change func(*fixture, *row)
		alerts int
	}{
		"an unused reserve":         {func(*fixture, *row) {}, 0},
		"it is not lowered":         {func(s *fixture, _ *row) { s.Lowered = nil }, 0},
		"a reserve by rank":         {func(s *fixture, r *row) { s.Lowered[0].Before, r.Instances[1].ClwlRank = "5", 1 }, 0},
		"only the mover has got":    {func(_ *fixture, r *row) { r.Missing, r.Moved = nil, 1 }, 0},
		"a sample has failed":       {func(s *fixture, _ *row) { s.item.Verdict = formula.Unknown }, 0},
		"it is only lowered":        {func(s *fixture, _ *row) { s.Lowered[0].Before = "5" }, 1},
		"it has a message":          {func(_ *fixture, r *row) { r.Env = sample.Attributes{CURDEPTH: 1} }, 1},
		"a reader was seen":         {func(s *fixture, _ *row) { s.LastReader = lastReader }, 1},
		"a message was got":         {func(_ *fixture, r *row) { r.Missing = nil }, 1},
		"the other one is unserved": {func(_ *fixture, r *row) { r.Instances[1].Peer.State = sample.StateUnserved }, 1},
		"the other one is down":     {func(_ *fixture, r *row) { r.Instances[1].Reachable = false }, 1},
	} {
		s := newFixture(t, "")
		s.more.Open = []situations.OpenAlert{{Key: s.item.Key, Labels: map[string]string{}, Annotations: map[string]string{}}}
		s.Lowered = []decide.Standing{{Out: decide.Out{Target: decide.Target{Queue: "PAY"}, Attr: "CLWLPRTY", Before: "1"}}}
		r := &s.Sample.Rows[0]
		r.Env = sample.Attributes{}
		r.Missing = []string{"LGETAGE"}
		r.Instances = []sample.Instance{{QMgr: "QM2", Local: true, Put: true}, {QMgr: "QM3", Put: true, Reachable: true, ClwlPrty: 5}}
		c.change(s, r)
		if got := Judge(&s.Facts, nil).RuleAlerts(&s.more, ItemPath); len(got) != c.alerts {
			t.Errorf("%s: %d alerts, want %d", name, len(got), c.alerts)
		}
	}
}
