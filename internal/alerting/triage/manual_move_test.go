package triage

import (
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/redistribute"
	"github.com/situationd/situationd/situations/sample"
)

func TestRemedy_AdvisesOnlyMovesThatCanWork(t *testing.T) {
	t.Parallel()
	type attributes = sample.Attributes
	ran := func(outcome redistribute.Outcome, left journal.Left) func(*fixture, *attributes) {
		return func(s *fixture, _ *attributes) {
			s.Actions.Jobs = []actions.Job{{Target: decide.Target{Queue: "PAY"}, State: actions.RunState(outcome), Left: left}}
		}
	}
	const bound = "redistribute PAY --even-if-bound --qmgr QM2"
	for _, c := range []struct {
		name, keys string
		change     func(*fixture, *attributes)
		want       string // the advised command, or "" for none
	}{
		{"IBM's defaults", "", func(*fixture, *attributes) {}, bound + " on"},
		{"not bound", "", func(_ *fixture, a *attributes) { a.DEFBIND = "NOTFIXED" }, "redistribute PAY --qmgr"},
		{"the rule leaves nonpersistent ones", "redistribute: {nonpersistent: false}", ran(redistribute.Left, journal.Left{Nonpersistent: 5}), bound},
		{"embedded", "", func(s *fixture, _ *attributes) { s.OnIBM = false }, "redistribute PAY --qmgr"},
		{"they would return", "", func(_ *fixture, a *attributes) { a.CLWLUSEQ = "LOCAL" }, bound + " --dry-run"},
		{"the rule lacks even_if_bound", "redistribute: true", ran(redistribute.Refused, journal.Left{}), bound},
		{"the rule holds back from a silent daemon", "redistribute: {even_if_bound: true}", func(s *fixture, _ *attributes) {
			s.Actions.Jobs = []actions.Job{{Target: decide.Target{Queue: "PAY"}, State: actions.RunState(redistribute.Left), Remaining: 5}}
		}, bound},
		{"another refusal", "redistribute: {even_if_bound: true}", ran(redistribute.Refused, journal.Left{}), ""},
		{"no flag moves them", "", ran(redistribute.Left, journal.Left{Poison: 5}), ""},
		{"no target", "", func(s *fixture, _ *attributes) { s.Sample.Rows[0].Instances[1].Put = false }, ""},
		{"a reader", "", func(_ *fixture, a *attributes) { a.IPPROCS = 1 }, ""},
		{"a reader, and a stored rule", "", func(s *fixture, a *attributes) {
			a.IPPROCS = 1
			s.Rules.Situations[0].File = config.StoredRules
		}, "protect PAY --move"},
	} {
		s := newFixture(t, c.keys)
		s.OnIBM = true
		row := &s.Sample.Rows[0]
		row.InstancesKnown = true
		row.Instances = []sample.Instance{{QMgr: "QM2", Local: true, Put: true, Reachable: true}, {QMgr: "QM3", Put: true, Reachable: true, ClwlPrty: 5}}
		env := attributes{CURDEPTH: 5, CLWLUSEQ: "ANY", DEFBIND: "OPEN"}
		c.change(s, &env)
		row.Env = env
		j := Judge(&s.Facts, nil)
		remedy := j.Remedy(j.Items[0]).String()
		if strings.Contains(remedy, "situationd "+c.want) != (c.want != "") {
			t.Errorf("%s: the remedy is %q, want the command %q", c.name, remedy, c.want)
		}
	}
}

func TestRemedy_QuotesNamesInMQSC(t *testing.T) {
	t.Parallel()
	advice := channelAdvice(&sample.ChannelAttributes{CHANNEL: "to.qm1", STATUS: "STOPPED"}, "QM2").String()
	if !strings.Contains(advice, "START CHANNEL('to.qm1')") {
		t.Errorf("runmqsc would fold the name in %q", advice)
	}
}

func TestDiagnosis_MovedCountsTheWholeIncident(t *testing.T) {
	t.Parallel()
	s := newStage(t)
	opened := s.fail("QM2", 0, 0, 0).Opened
	s.rescue("QM2", 0, 3, 0)
	s.facts["QM2"].Actions.EarlierMoves = map[string][]actions.MoveCount{
		s.queues[0]: {{Moved: 100, At: opened.Add(-time.Hour)}, {Moved: 17, At: opened}},
	}
	wantTexts(t, s.screenOf("QM2"), "Moved 20 messages")
}
