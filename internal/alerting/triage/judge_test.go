package triage

import (
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/redistribute"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// newOutage returns the facts of an outage that opened ten seconds ago, with five messages and a healthy peer.
func newOutage(t *testing.T, keys string, changes ...func(*fixture)) *fixture {
	t.Helper()
	s := newFixture(t, keys)
	s.item.Wait = 10 * time.Second
	s.item.Opened = s.At.Add(-10 * time.Second)
	for _, change := range changes {
		change(s)
	}
	return s
}

func withQueue(readers, depth int) func(*fixture) {
	return func(s *fixture) {
		s.Sample.Rows[0].Env = sample.Attributes{QUEUE: "PAY", CLUSTER: "C1", IPPROCS: readers, CURDEPTH: depth}
	}
}

func inPhase(phase situations.Phase, verdict formula.Verdict) func(*fixture) {
	return func(s *fixture) {
		s.item.Phase = phase
		s.item.Verdict = verdict
	}
}

func withAction(state actions.ItemState) func(*fixture) {
	return func(s *fixture) { s.Actions.Items = map[rule.Key]actions.ItemState{s.item.Key: state} }
}

// afterRun adds a move that ended just before the sample.
func afterRun(outcome redistribute.Outcome, left journal.Left) func(*fixture) {
	return func(s *fixture) {
		s.Actions.Jobs = []actions.Job{{Target: decide.Target{QMgr: "QM2", Queue: "PAY"}, At: s.At.Add(-time.Second), State: actions.RunState(outcome), Left: left}}
	}
}

func waited(d time.Duration) func(*fixture) { return func(s *fixture) { s.item.Wait = d } }

const moves = "redistribute: {early: true}"

func TestJudge_States(t *testing.T) {
	t.Parallel()
	type changes = []func(*fixture)
	blind := func(s *fixture) { s.item.Blind = true }
	drained := func(s *fixture) { s.Drain = &actions.Drain{} }
	spared := func(s *fixture) {
		s.item.Service.State = sample.StateUnserved
		s.item.Service.Spared = "no other instance is served"
	}
	noInstanceTakesPuts := func(s *fixture) {
		s.Sample.Rows[0].InstancesKnown = true
		s.Sample.Rows[0].Instances = []sample.Instance{{QMgr: "QM2", Reachable: true}, {QMgr: "QM3", Put: true}}
	}
	empty := withQueue(0, 0)
	for _, c := range []struct {
		name, keys string
		changes    changes
		state      State
		group      Group
		note       string // if a person is needed
	}{
		{"served", moves, changes{inPhase(situations.Inactive, formula.False), withQueue(1, 5)}, StateNormal, GroupNormal, ""},
		{"no verdict", moves, changes{inPhase(situations.Inactive, formula.Unknown)}, StateUnknown, GroupUnknown, ""},
		{"warms up", moves, changes{inPhase(situations.Inactive, formula.Unknown), withQueue(1, 0), func(s *fixture) { s.item.WarmsUp = true }}, StateNormal, GroupNormal, ""},
		{"not confirmed", moves, changes{inPhase(situations.Pending, formula.True)}, StatePending, GroupPending, ""},
		{"recovering", moves, changes{inPhase(situations.Recovering, formula.False)}, StatePending, GroupPending, ""},
		{"lowered and empty", "", changes{empty}, StateHandled, GroupHandled, ""},
		{"the move is to come", moves, nil, StatePending, GroupPending, ""},
		{"the move runs", moves, changes{withAction(actions.ItemState{Intent: "redistribute", Running: true})}, StateHandled, GroupHandled, ""},
		{"nothing moves them", "", nil, StateOpen, GroupNeedsYou, "5 messages stranded (no rule moves them)"},
		{"late beside a working reader", moves, changes{inPhase(situations.Inactive, formula.False), waited(61 * time.Second)}, StateOpen, GroupNeedsYou, "messages are late"},
		{"late, with the only message in a reader's hand", moves, changes{empty, waited(61 * time.Second)}, StateOpen, GroupNeedsYou, "1 message stranded"},
		{"the action failed", moves, changes{withAction(actions.ItemState{Intent: "priority 0", Failure: "not authorized"})}, StateFailed, GroupNeedsYou, "cannot lower"},
		{"the action is tried again", moves, changes{withAction(actions.ItemState{Intent: "priority 0", Failure: "timeout", Running: true})}, StateHandled, GroupHandled, ""},
		{"no instance is better", moves, changes{spared}, StateHeld, GroupNeedsYou, "unserved, and no other instance is better"},
		{"on trial", moves, changes{spared, func(s *fixture) { s.item.Service.OnTrial = true }}, StatePending, GroupPending, ""},
		{"no instance takes puts", moves, changes{empty, noInstanceTakesPuts}, StateOpen, GroupNeedsYou, "unserved"},
		{"moved messages became dead letters", moves, changes{empty, afterRun(redistribute.Empty, journal.Left{DeadLetter: 2})}, StateOpen, GroupNeedsYou, "2 moved messages did not arrive"},
		{"moved messages are on their way", moves, changes{empty, afterRun(redistribute.Empty, journal.Left{InTransit: 2})}, StateHandled, GroupHandled, ""},
		{"the item is blind", moves, changes{blind}, StateUnknown, GroupNeedsYou, "cannot be evaluated"},
		{"the queue manager does not answer", moves, changes{blind, func(s *fixture) { s.Runner.SampleErr = "2059" }}, StateUnknown, GroupUnknown, ""},
		{"on standby", moves, changes{waited(time.Hour), func(s *fixture) { s.Standby = true }}, StateUnknown, GroupUnknown, ""},
		{"the daemon observes", moves, changes{empty, func(s *fixture) { s.Observe = true }}, StateOpen, GroupNeedsYou, "unserved"},
		{"the rule observes", "observe: true, alert: never", changes{empty}, StateOpen, GroupObserved, ""},
		{"the rule observes, and messages wait", "observe: true, alert: never", nil, StateOpen, GroupNeedsYou, "the rule only observes"},
		{"drained and empty", moves, changes{drained, empty}, StateNormal, GroupNormal, ""},
		{"drained, and late", moves, changes{drained, waited(61 * time.Second)}, StateOpen, GroupNeedsYou, "5 messages stranded"},
		{"drained, and stranded", "", changes{drained}, StateOpen, GroupNeedsYou, "5 messages stranded"},
	} {
		s := newOutage(t, c.keys, c.changes...)
		j := Judge(&s.Facts, nil)
		it := j.Items[0]
		if it.State != c.state || it.Group != c.group {
			t.Errorf("%s: got %s in %s, want %s in %s", c.name, it.State, it.Group, c.state, c.group)
		}
		if need := j.QueueNotes()["PAY"].Need; !strings.Contains(need, c.note) || (need == "") != (c.note == "") {
			t.Errorf("%s: the peers get the note %q, want %q", c.name, need, c.note)
		}
		if c.group == GroupNeedsYou && (j.Headline().Good || j.Advice(it).String() == "") {
			t.Errorf("%s: the headline is %+v, and the advice %q", c.name, j.Headline(), j.Advice(it))
		}
	}
}

// The first alert of a hanging reader is sent while its instance is being lowered.
func TestResponse_WhileLowering(t *testing.T) {
	t.Parallel()
	s := newOutage(t, moves, withAction(actions.ItemState{Intent: "priority 0", Running: true}))
	s.Lowered = nil
	j := Judge(&s.Facts, nil)
	if got := j.Response(j.Items[0]).String(); !strings.HasPrefix(got, "situationd is trying to lower") {
		t.Error(got)
	}
}

func TestJudge_WhyMessagesStay(t *testing.T) {
	t.Parallel()
	type changes = []func(*fixture)
	openFor := func(d time.Duration) func(*fixture) { return func(s *fixture) { s.item.Opened = s.At.Add(-d) } }
	alone := func(s *fixture) {
		s.Sample.Rows[0].InstancesKnown = true
		s.Sample.Rows[0].Instances = []sample.Instance{{QMgr: "QM2", Put: true, Reachable: true, Local: true}}
	}
	besideAPeer := func(s *fixture) {
		alone(s)
		s.Sample.Rows[0].Instances = append(s.Sample.Rows[0].Instances, sample.Instance{QMgr: "QM3", Put: true, Reachable: true, ClwlPrty: 5})
	}
	for _, c := range []struct {
		name, keys string
		changes    changes
		want       string // "" if they are expected to move
	}{
		{"the move is due", moves, changes{besideAPeer, openFor(50 * time.Second)}, ""},
		{"the move is overdue", moves, changes{besideAPeer, openFor(51 * time.Second)}, "their move has not begun"},
		{"the instances are unknown", moves, changes{openFor(51 * time.Second)}, "the condition for moving, READY_ELSEWHERE > 0, is not true"},
		{"no rule", "", nil, "no rule moves them"},
		{"a ban", "redistribute: never", nil, "a rule sets redistribute: never"},
		{"a hold", moves, changes{func(s *fixture) { s.Holds = []decide.PersonHold{{Queue: "PAY"}} }}, "the queue is on hold"},
		{"a hold of another queue", moves, changes{func(s *fixture) { s.Holds = []decide.PersonHold{{Queue: "OTHER"}} }}, ""},
		{"runmqsc", moves, changes{func(s *fixture) { s.CannotMove = "runmqsc" }}, "connect: runmqsc cannot move messages"},
		{"an observing daemon", moves, changes{func(s *fixture) { s.Observe = true }}, "the daemon only observes"},
		{"a hanging reader", moves, changes{withQueue(1, 5)}, "the rule moves none while an application has the queue open for input"},
		{"a hanging reader, with backlog", "redistribute: {backlog: true}", changes{withQueue(1, 5)}, ""},
		{"the only instance", moves, changes{alone}, "no other instance can take them"},
		{"the last run emptied the queue", moves, changes{afterRun(redistribute.Empty, journal.Left{})}, ""},
		{"the last run left some", moves, changes{afterRun(redistribute.Left, journal.Left{BackedOut: 5})}, "the last move left 5 behind"},
		{"the last run was stopped", moves, changes{afterRun(redistribute.Cancelled, journal.Left{})}, "their move was stopped"},
		{"the last run failed", moves, changes{afterRun(redistribute.Failed, journal.Left{})}, "the last attempt moved none of them"},
		{"a run of an earlier outage", moves, changes{afterRun(redistribute.Failed, journal.Left{}), openFor(0)}, ""},
		{"the move is too slow", moves, changes{waited(61 * time.Second)}, "can move only as fast as other instances take them"},
	} {
		s := newOutage(t, c.keys, c.changes...)
		got := Judge(&s.Facts, nil).Items[0].Cause()
		if !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestJudge_ObstacleOnTheWay_IsInResponseAndRemedy(t *testing.T) {
	t.Parallel()
	closed := func(s *fixture) {
		s.Sample.Rows[0].Clusters = []string{"C1"}
		s.Lowered = []decide.Standing{{Out: decide.Out{Target: decide.Target{Queue: "PAY"}, Action: "priority 0"}}}
		s.Sample.Rows[0].InstancesKnown = true
		s.Sample.Rows[0].Instances = []sample.Instance{
			{QMgr: "QM2", Put: true, Reachable: true, Local: true},
			{QMgr: "QM3", Put: true, ClwlPrty: 5, Channel: "TO.QM3", Peer: sample.PeerReport{Known: true}},
		}
	}
	tooLong := func(s *fixture) {
		afterRun(redistribute.Left, journal.Left{Refused: 5})(s)
		s.Actions.Jobs[0].TooLong = actions.TooLong{Count: 5, Why: "the limit", Remedy: "raise it"}
	}
	for _, c := range []struct {
		change           func(*fixture)
		response, remedy string
	}{
		{closed, "New messages go to QM3 if the sending queue manager has a working channel", "then run START CHANNEL(TO.QM3) on QM2."},
		{tooLong, "5 are too long; the limit", incident.ReaderNone.Step("QM2") + " Or raise it."},
	} {
		j := Judge(&newOutage(t, moves, c.change).Facts, nil)
		response, remedy := j.Response(j.Items[0]).String(), j.Remedy(j.Items[0]).String()
		if !strings.Contains(response, c.response) || !strings.HasSuffix(remedy, c.remedy) {
			t.Errorf("the response is %q, and the remedy %q", response, remedy)
		}
	}
}

func TestIncident_OfTheLastRemovedRule_DoesNotPanic(t *testing.T) {
	t.Parallel()
	s := newCustom(t, "formula: CURDEPTH > 9, severity: minor")
	if IncidentView(Judge(&s.Facts, nil)).IsOver(incident.Subject{Kind: incident.KindReaders, QMgr: "QM2", Item: "PAY"}) {
		t.Error("a queue without a reader is well")
	}
}
