package triage

import (
	"slices"
	"strings"
	"testing"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/internal/alerting/notify"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

func TestDrain_ExcusesOnlyMissingReaders(t *testing.T) {
	t.Parallel()
	empty := func(s *fixture) { s.item.Wait, s.Sample.Rows[0].Env = 0, sample.Attributes{QUEUE: "PAY"} }
	stop := func(s *fixture) {
		s.item.Wait, s.Runner.SampleErr, s.Blind = 0, "reason 2059", []situations.BlindItem{{Key: rule.Key{QMgr: "QM2"}}}
	}
	for _, c := range []struct {
		name, keys string
		change     func(*fixture)
		want       string // the names of the alerts
	}{
		{"no reader", "", empty, ""},
		{"late", "redistribute: true", func(*fixture) {}, "PAY.idle MessagesLate"},
		{"late, and a reader is back", "redistribute: true", func(s *fixture) { s.item.Phase = situations.Recovering }, "PAY.idle MessagesLate"},
		{"stranded", "redistribute: never", func(s *fixture) { s.item.Wait = 0 }, "PAY.idle"},
		{"resumed by hand", "", func(s *fixture) { empty(s); s.Drain.Active = []string{"C1"} }, "PAY.idle"},
		{"stopped", "", func(s *fixture) { empty(s); stop(s) }, ""},
		{"stopped for too long", "", func(s *fixture) { empty(s); stop(s); s.StopIsUnplanned = true }, "Blind"},
		{"stopped with messages", "redistribute: never", stop, "PAY.idle Blind"},
	} {
		s := newFixture(t, c.keys)
		s.Drain = &actions.Drain{By: "alice"}
		s.more.Open = []situations.OpenAlert{{Key: s.item.Key, Labels: map[string]string{"alertname": "PAY.idle"}}}
		c.change(s)
		var names []string
		for _, a := range s.alerts() {
			names = append(names, a.Name())
		}
		if got := strings.Join(names, " "); got != c.want {
			t.Errorf("%s: the alerts are %q, want %q", c.name, got, c.want)
		}
		if j := Judge(&s.Facts, nil); c.want == "" && (j.NeedYou() > 0 || !strings.HasPrefix(j.Headline().Text, "QM2 is drained")) {
			t.Errorf("%s: the headline is %+v", c.name, j.Headline())
		}
	}
}

func TestDrain_Notices(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		drain       *actions.Drain
		title, text string
	}{
		{nil, "", ""},
		{&actions.Drain{By: "alice"}, "Drained", "QM2 was drained by alice. Missing readers raise no alert; late or stranded messages do. situationd drain --undo --qmgr QM2 ends the drain. Run the command on the host of QM2."},
		{&actions.Drain{Active: []string{"C1"}}, "Drain incomplete", "QM2 is not suspended in C1. Repeat situationd drain --qmgr QM2 to complete the drain; situationd drain --undo --qmgr QM2 ends it. Run the command on the host of QM2."},
	} {
		s := newFixture(t, "")
		s.Drain = c.drain
		var got Notice
		for _, n := range Judge(&s.Facts, nil).Notices() {
			if strings.HasPrefix(n.Title, "Drain") {
				got = n
			}
		}
		if got.Title != c.title || got.Text.String() != c.text || got.NeedsYou {
			t.Errorf("the notice is %+v, want %s: %s", got, c.title, c.text)
		}
	}
}

func TestDrain_LatePage_NamesTheDrainedMember(t *testing.T) {
	t.Parallel()
	for queue, want := range map[string]bool{"PAY": true, "OTHER": false} {
		s := newFixture(t, "redistribute: true")
		s.DrainedPeers = map[string][]string{queue: {"QM3"}}
		page := s.alerts()[0]
		next := page.Annotations["next_step"]
		if page.Name() != "MessagesLate" || strings.Contains(next, "situationd drain --undo --qmgr QM3") != want {
			t.Errorf("with a drained instance of %s: %s: %s", queue, page.Name(), next)
		}
	}
}

// After the verdict, messages on an excepted or unprotected queue must not turn the stop into a page.
func TestDrain_AfterTheVerdict_OnlyProtectedQueuesCount(t *testing.T) {
	t.Parallel()
	for _, counts := range []bool{false, true} {
		s := newFixture(t, "")
		s.Drain = &actions.Drain{By: "alice"}
		if Judge(&s.Facts, nil).IsDrainedAndEmpty() {
			t.Fatal("the fixture's queue is empty")
		}
		s.DrainCounts = func(string) bool { return counts }
		if Judge(&s.Facts, nil).IsDrainedAndEmpty() == counts {
			t.Errorf("wrong for a queue that counts: %v", counts)
		}
	}
}

func TestDrain_Old_RaisesAWarning(t *testing.T) {
	t.Parallel()
	s := newFixture(t, "")
	s.Warnings = []apitype.Warning{{Code: catalog.OldDrain, Text: "QM2 runs, but is drained"}}
	isWarning := func(a notify.Alert) bool { return a.Name() == "StillDrained" && !a.Critical() }
	if alerts := s.alerts(); !slices.ContainsFunc(alerts, isWarning) {
		t.Errorf("the alerts are %+v", alerts)
	}
}

func TestDrain_OfTheLastOtherMember_IsAStepBeforeMessagesWait(t *testing.T) {
	t.Parallel()
	s := newStage(t)
	s.fail("QM2", 0, 0, 0)
	f := s.facts["QM2"]
	f.Sample.Rows[0].Instances[1].Suspended = true
	f.DrainedPeers = map[string][]string{"APP.PAY": {"QM3"}}
	if screen := s.screen(); !strings.Contains(screen, "drain --undo --qmgr QM3") {
		t.Error(screen)
	}
	s.heal()
	s.fail("QM2", 0, 0, 0)
	s.fail("QM3", 0, 0, 0)
	f.DrainedPeers = map[string][]string{"APP.PAY": {"QM3"}}
	if screen := s.screen(); !strings.Contains(screen, "drain --undo --qmgr QM3") {
		t.Errorf("without any reader:\n%s", screen)
	}
}
