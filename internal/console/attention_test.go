package console

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/actions/statedb"
	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/sample"
)

// outage returns a daemon on which PAY lost its reader ten seconds ago and is lowered. keys is YAML to append to
// the availability rule, and depth is the number of messages on PAY.
func outage(t *testing.T, keys string, depth int) *fakeDaemon {
	t.Helper()
	w := newFakeDaemon(t, "version: 3\nsituations:\n  - availability: {queue: PAY, by: priority, max_wait: 1m"+keys+"}\n")
	w.queue("PAY", func(a *sample.Attributes) { a.IPPROCS, a.CURDEPTH, a.CLWLUSEQ = 0, depth, "ANY" }, "QM3")
	other := &w.facts.Sample.Rows[0].Instances[1]
	other.ClwlPrty, other.Peer = 5, sample.PeerReport{Known: true, ServiceReport: sample.ServiceReport{Service: sample.ServiceServed}}
	w.judge()
	it := &w.facts.Runner.Items[0]
	it.Verdict, it.Phase, it.Opened, it.Values = formula.True, situations.Open, w.facts.At.Add(-10*time.Second), map[string]any{"IPPROCS": 0}
	target := decide.Target{QMgr: "QM2", Queue: "PAY"}
	w.facts.Lowered = []decide.Standing{
		{Out: decide.Out{Target: target, Attr: "CLWLPRTY", Before: "5", After: "0", Action: "priority 0", At: it.Opened}, Claimed: true},
		{Out: decide.Out{Target: target, Attr: "CLWLUSEQ", Before: "QMGR", After: "ANY", At: it.Opened}, Claimed: true},
	}
	return w
}

// withRun adds a redistribution run on PAY whose state is newer than the last sample.
func withRun(job actions.Job) func(*triage.Facts) {
	return func(f *triage.Facts) {
		job.Target, job.At = decide.Target{QMgr: "QM2", Queue: "PAY"}, f.At
		f.Actions.Jobs = []actions.Job{job}
	}
}

var (
	hangs       = situations.ServiceStatus{State: sample.StateUnserved}
	noneServed  = situations.ServiceStatus{State: sample.StateUnserved, Spared: "no other instance is served"}
	noneKeepsUp = situations.ServiceStatus{State: sample.StateBehind, Spared: "no other instance keeps up"}
	onTrial     = situations.ServiceStatus{State: sample.StateUnserved, OnTrial: true, Spared: "the instance is on probation"}
	catchingUp  = situations.ServiceStatus{State: sample.StateBusy, CatchingUp: true}
)

// withService sets the service status of the outage's item. If the instance is spared, it is not lowered.
func withService(status situations.ServiceStatus) func(*triage.Facts) {
	return func(f *triage.Facts) {
		it := &f.Runner.Items[0]
		if it.Service, it.Reason = status, "the rule's reason"; status.CatchingUp {
			it.Verdict, it.Reason = formula.Hold, ""
		}
		if status.Spared != "" {
			f.Lowered = nil
			f.Actions.Items[it.Key] = actions.ItemState{Intent: "priority 0", Held: []string{"spared"}, Holds: []decide.Hold{{Code: decide.HoldSpared, Text: status.Spared}}}
		}
	}
}

// withReader is like withService, for an instance whose reader has the queue open.
func withReader(status situations.ServiceStatus) func(*triage.Facts) {
	return func(f *triage.Facts) {
		withService(status)(f)
		env, _ := triage.EnvOf(&f.Sample.Rows[0])
		env.IPPROCS = 1
		f.Sample.Rows[0].Env, f.Runner.Items[0].Values = env, map[string]any{"IPPROCS": 1}
	}
}

// late applies change, and makes the oldest message older than max_wait.
func late(change func(*triage.Facts)) func(*triage.Facts) {
	return func(f *triage.Facts) {
		change(f)
		f.Runner.Items[0].Wait, f.ReadersAskedAt = 70*time.Second, map[string]time.Time{"PAY": {}}
	}
}

func peer(state triage.PeerState) func(*triage.Facts) {
	return func(f *triage.Facts) {
		f.Unreported, f.Peers = []string{"QM3"}, []triage.Peer{{QMgr: "QM3", State: state}}
	}
}

func TestQueue_ShowsTheStatesOfItsInstances(t *testing.T) {
	t.Parallel()
	for want, status := range map[string]situations.ServiceStatus{
		"The probation ends when a reader gets a message": onTrial, "unserved, on probation": onTrial, "The reader on QM2 is recovering.": catchingUp,
		"busy, polls every 45s, 2 unselected messages": {State: sample.StateBusy, Polls: true, Period: 45 * time.Second, Leftovers: 2},
	} {
		w := outage(t, ", redistribute: true", 0)
		withReader(status)(&w.facts)
		w.facts.Queues = []apitype.Queue{
			{Queue: "PAY", QMgr: "QM2", Source: "own", ServiceStatus: apitype.ServiceStatusOf(&status)},
			{Queue: "PAY", QMgr: "QM3", Source: "peer", ServiceStatus: apitype.ServiceStatus{ServiceState: "keeps_up"}},
		}
		if _, page := w.get(t, "/queue/PAY"); !strings.Contains(page, want) || !strings.Contains(page, `"Service">keeps up<`) {
			t.Errorf("the page lacks %q, or the state of QM3:\n%s", want, page)
		}
	}
}

// inIncidentWords has the obstacles that an incident words differently from the list of problems, by case.
var inIncidentWords = map[string]string{
	"no move in the rule":        "New messages go to QM3, the only instance left. 5 messages wait. None is late yet. The messages stay: no rule moves them.",
	"a silent peer":              "The state of QM3 and its queues is unknown.",
	"no verdict":                 "PAY on QM2: The state is unknown.",
	"late without an open item":  "Messages are late (oldest 1m10s).",
	"the disk is full":           "No space left. Next " + catalog.KindOf(catalog.CannotAct).Next,
	"an instance without a peer": "QM3: The instances are unknown here",
}

func TestHeadline_IsGoodOnlyIfNothingWaits(t *testing.T) {
	t.Parallel()
	const (
		moves    = ", redistribute: true"
		backlog  = ", redistribute: {backlog: true}"
		good     = "Nothing needs you"
		waiting  = "5 messages wait for a reader"
		needsYou = "1 problem needs you"
	)
	act := func(state actions.ItemState) func(*triage.Facts) {
		return func(f *triage.Facts) { f.Actions.Items[f.Runner.Items[0].Key] = state }
	}
	inactive := func(f *triage.Facts) {
		f.Runner.Items[0].Phase, f.Runner.Items[0].Verdict = situations.Inactive, formula.False
	}
	guard := func(code decide.Code) actions.ItemState {
		return actions.ItemState{Intent: "priority 0", Held: []string{string(code)}, Holds: []decide.Hold{{Code: code, Text: "the guard's reason"}}}
	}
	for _, c := range []struct {
		name, keys string
		depth      int
		change     func(*triage.Facts)
		headline   string
		text       string // must appear in the JSON, on the page and in the status
	}{
		{"lowered and empty", moves, 0, nil, good, "No reader for PAY on QM2"},
		{"before the move", moves, 5, nil, waiting, ""},
		{"not confirmed", "", 5, func(f *triage.Facts) { f.Runner.Items[0].Phase = situations.Pending }, waiting, ""},
		{"a reader may poll", moves, 5, func(f *triage.Facts) {
			it := &f.Runner.Items[0]
			it.Phase, it.Verdict, it.Doubtful = situations.Inactive, formula.False, true
		}, waiting, ""},
		{"moving", moves, 5, withRun(actions.Job{State: actions.RunMoving, Remaining: 5}), waiting, ""},
		{"moved since the sample", moves, 5, withRun(actions.Job{State: "empty", Moved: 5}), good, ""},
		{"more arrived during the run", moves, 5, withRun(actions.Job{State: "left", Moved: 9, Progressed: true}), waiting, ""},
		{"refused", moves, 5, withRun(actions.Job{State: "refused", Reason: "DEFBIND(OPEN) binds them"}), needsYou, "The messages stay: DEFBIND(OPEN) binds them."},
		{"unmovable", moves, 5, withRun(actions.Job{State: "left", Progressed: true, Left: journal.Left{Poison: 5}}), needsYou, "BOTHRESH"},
		{"cancelled", moves, 5, withRun(actions.Job{State: "cancelled"}), needsYou, "their move was stopped"},
		{"dead letters", moves, 0, withRun(actions.Job{State: "empty", Left: journal.Left{DeadLetter: 2}}), needsYou, "moved 2 messages that did not arrive"},
		{"the move never began", moves, 5, func(f *triage.Facts) { f.Runner.Items[0].Opened = f.At.Add(-time.Minute) }, needsYou, "has not begun"},
		{"no move in the rule", "", 5, nil, needsYou, "situationd has set CLWLPRTY(0). New messages go to QM3, the only instance left. The messages stay: no rule moves them."},
		{"redistribute: never", ", redistribute: never", 1, nil, needsYou, "The messages stay: a rule sets redistribute: never."},
		{"runmqsc", moves, 5, func(f *triage.Facts) { f.CannotMove = "runmqsc" }, needsYou, "connect: runmqsc cannot move messages"},
		{"no target", moves, 5, func(f *triage.Facts) { f.Sample.Rows[0].Instances[1].Put = false }, needsYou, "no other instance can take them"},
		{"the other instance has stopped", moves, 0, func(f *triage.Facts) {
			f.Sample.Rows[0].Instances[1].Reachable, f.Unreported = false, []string{"QM3"}
		}, needsYou, "New messages still go to QM2"},
		{"on hold", moves, 5, func(f *triage.Facts) { f.Holds = []decide.PersonHold{{Queue: "P*"}} }, needsYou, "has put P* on hold"},
		{"the daemon observes", moves, 5, func(f *triage.Facts) { f.Observe = true }, needsYou, "situationd only observes"},
		{"the rule observes", ", observe: true", 5, nil, needsYou, "the rule only observes"},
		{"the rule observes an empty queue", ", observe: true", 0, nil, good, "the rule only observes"},
		{"an action is on hold", moves, 0, func(f *triage.Facts) {
			act(guard(decide.HoldPerson))(f)
			f.Holds = []decide.PersonHold{{Queue: "PAY"}}
		}, needsYou, "situationd release PAY"},
		{"an action waits for the grace period", moves, 0, act(guard(decide.HoldGrace)), good, "the guard's reason"},
		{"restoring fails", moves, 0, func(f *triage.Facts) {
			f.Runner.Items[0].Phase, f.Runner.Items[0].Verdict = situations.Inactive, formula.False
			act(actions.ItemState{Intent: "revert", Failure: "not authorized"})(f)
		}, needsYou, "not authorized"},
		{"the breaker is open", moves, 0, func(f *triage.Facts) { f.Tripped = []statedb.Trip{{Situation: "PAY.idle"}} }, needsYou, "The circuit breaker has blocked"},
		{"the journal is full", moves, 0, func(f *triage.Facts) { f.Journal = false }, needsYou, "Make room"},
		{"marooned", moves, 0, func(f *triage.Facts) {
			f.Warnings = []apitype.Warning{{Code: catalog.Marooned, Text: "7 are on QM4"}}
		}, needsYou, "7 are on QM4."},
		{"another instance", moves, 0, func(f *triage.Facts) {
			f.Elsewhere = []apitype.Concern{{QMgr: "QM3", Item: "PAY", Problem: "Its messages are stranded."}}
		}, needsYou, "Its messages are stranded."},
		{"no other instance is served", moves, 0, withService(noneServed), needsYou, incident.Remark{Code: incident.Spared}.Step("QM2").Text[1:]},
		{"no other instance is served, and messages wait", moves, 5, withService(noneServed), needsYou, "no other instance would take them sooner"},
		{"no other instance keeps up", backlog, 5, late(withReader(noneKeepsUp)), needsYou, incident.ReaderSlow.Step("QM2")},
		{"on trial", moves, 0, withService(onTrial), good, "probation"},
		{"messages wait in a trial", backlog, 5, withReader(onTrial), waiting, ""},
		{"a reader hangs", moves, 5, withReader(hangs), needsYou, "redistribute: {backlog: true}"},
		{"a reader hangs, with backlog", backlog, 5, withReader(hangs), waiting, ""},
		{"the move is too slow", moves, 5, func(f *triage.Facts) {
			late(withService(hangs))(f)
			withRun(actions.Job{State: actions.RunMoving})(f)
		}, needsYou, "only as fast as other instances take them"},
		{"the reader may hold the late message", backlog, 5, late(withReader(hangs)), needsYou, "the reader may be working on the oldest one"},
		{"exclusive input prevents moving the backlog", backlog, 5, func(f *triage.Facts) {
			withReader(hangs)(f)
			withRun(actions.Job{State: "reader", Reason: "exclusive input"})(f)
		}, needsYou, "The messages stay: exclusive input."},
		{"behind", moves, 5, withReader(situations.ServiceStatus{State: sample.StateBehind}), waiting, ""},
		{"behind and late", moves, 5, late(withReader(situations.ServiceStatus{State: sample.StateBehind})), needsYou, "is slow"},
		{"the reader has got the late message", moves, 0, late(withReader(situations.ServiceStatus{State: sample.StateBehind})), needsYou, "is slow"},
		{"catching up", moves, 5, withReader(catchingUp), good, "is recovering"},
		{"a silent peer", moves, 0, peer(triage.PeerSilent), "The daemon of QM3 does not answer", "on QM3 is unknown here"},
		{"a peer cannot reach its queue manager", moves, 0, peer(triage.PeerBlind), "QM3 does not answer its daemon", ""},
		{"a peer observes", moves, 0, peer(triage.PeerObserves), "The daemon of QM3 only observes", ""},
		{"messages wait elsewhere", moves, 0, func(f *triage.Facts) { f.WaitingOn = []string{"QM3"} }, "Messages wait for a reader on QM3", ""},
		{"the daemon observes a healthy queue", moves, 0, func(f *triage.Facts) { inactive(f); f.Observe = true }, "situationd only observes", ""},
		{"no verdict", moves, 0, func(f *triage.Facts) { inactive(f); f.Runner.Items[0].Verdict = formula.Unknown }, "Not everything is known", "1 object is unknown"},
		{"late without an open item", moves, 5, late(inactive), needsYou, "Messages are late. The oldest has waited 1m10s, and max_wait is 1m."},
		{"the disk is full", moves, 0, func(f *triage.Facts) { f.Storage.Text = "no space left" }, needsYou, "No space left. Make room"},
		{"an instance without a peer", moves, 0, func(f *triage.Facts) {
			f.Unreported, f.Protection = []string{"QM3"}, []apitype.Protection{{Queue: "PAY", State: "protected"}}
		}, good, "on QM3 is unknown here"},
		{"a sample hangs", moves, 0, func(f *triage.Facts) { f.Next = f.At.Add(-time.Minute) }, "QM2 does not answer", "has not answered since"},
		{"standby", "", 5, func(f *triage.Facts) { f.Standby, f.Runner.SampleErr = true, "standby" }, "QM2 is active on another host", "is on the standby host"},
		{"no items", moves, 0, func(f *triage.Facts) { f.Runner.Items = nil }, "Nothing is watched", ""},
	} {
		w := outage(t, c.keys, c.depth)
		if c.change != nil {
			c.change(&w.facts)
		}
		var o Overview
		w.view(t, "/api/v1/overview", &o)
		_, text := w.get(t, "/api/v1/overview")
		if h := o.Headline; h.Text != c.headline || h.Good != (c.headline == good) || !strings.Contains(text, c.text) {
			t.Errorf("%s: want %q with %q, got %s", c.name, c.headline, c.text, text)
		}
		shown := cmp.Or(inIncidentWords[c.name], c.text)
		wantsTick := o.Headline.Good && len(o.Site.Incidents) == 0
		if _, page := w.get(t, "/"); !strings.Contains(visibleText(page), shown) || strings.Contains(page, `<h1><span class="st good"`) != wantsTick {
			t.Errorf("%s: want %q on the page: %s", c.name, shown, visibleText(page))
		}
		a := w.Judgement().Attention()
		statusText := a.More
		if c.headline == good { // the list of problems is empty
			statusText += fmt.Sprint(o.Site.Incidents, o.Site.Standing)
		}
		for _, p := range a.Problems {
			statusText += p.Problem + " " + p.Did + p.Helps
		}
		if a.Headline != c.headline || a.NeedYou+a.Elsewhere != o.Headline.NeedYou || len(a.Problems) != o.Headline.NeedYou || !strings.Contains(statusText, c.text) {
			t.Errorf("%s: the status differs from the overview: %+v", c.name, a)
		}
	}
}

// If both an observing rule for all queues and an acting rule watch a queue, the headline counts it only once.
func TestHeadline_CountsQueueOnceWithObservingAndActingRule(t *testing.T) {
	t.Parallel()
	w := outage(t, ", redistribute: true}\n  - availability: {name: survey, queue: \"*\", by: priority, observe: true", 5)
	items := w.facts.Runner.Items
	key := items[1].Key
	items[1] = items[0]
	items[1].Key = key
	if h := w.overview(t, "/api/v1/overview").Headline; h.Text != "5 messages wait for a reader" {
		t.Errorf("%+v", h)
	}
	w.facts.CannotMove = "mqweb"
	if h := w.overview(t, "/api/v1/overview").Headline; h.Text != "1 problem needs you" || h.More != "No reader for PAY on QM2." {
		t.Errorf("%+v", h)
	}
}

func TestQueue_NamesTheInstanceWithoutReader(t *testing.T) {
	t.Parallel()
	var v QueueView
	outage(t, "", 1).view(t, "/api/v1/queues/PAY", &v)
	if got := v.Problem.String(); !strings.HasPrefix(got, "No application reads the instance on QM2. 1 message waits") || !strings.HasSuffix(got, "The queue is served on QM3.") {
		t.Error(got)
	}
}

func TestQueue_IsNotNormalWhileAnotherInstanceNeedsAPerson(t *testing.T) {
	t.Parallel()
	w := newFakeDaemon(t, testRules)
	w.queue("PAY", nil, "QM3")
	w.judge()
	w.facts.Elsewhere = []apitype.Concern{{QMgr: "QM3", Item: "PAY", Problem: "QM3 has stranded messages."}}
	var v QueueView
	w.view(t, "/api/v1/queues/PAY", &v)
	if v.State != triage.StateOpen || v.Instances[0].State != triage.StateNormal || v.Problem.String() != "QM3 has stranded messages." {
		t.Errorf("the queue is %s, its local instance %s: %s", v.State, v.Instances[0].State, v.Problem)
	}
	var o Overview
	w.view(t, "/api/v1/overview", &o)
	if o.Queues.Rows[0].State != triage.StateOpen || o.Counts[0].Items != 1 {
		t.Errorf("%+v, %+v", o.Queues.Rows, o.Counts)
	}
}

func TestOverview_WarnsOfBoundSenders(t *testing.T) {
	t.Parallel()
	w := outage(t, "", 0)
	w.facts.Sample.Rows[0].Instances[1].DefBind = "OPEN"
	_, page := w.get(t, "/")
	_, tab := w.get(t, "/queue/"+w.facts.Sample.Rows[0].Queue)
	for want, page := range map[string]string{"unless the putting application is bound to QM2": page, "keep putting to the same instance": tab} {
		if !strings.Contains(page, want) {
			t.Errorf("the page lacks %q", want)
		}
	}
}

func TestOverview_UnreachablePeerMakesSharedQueuesUnknown(t *testing.T) {
	t.Parallel()
	w := newFakeDaemon(t, testRules)
	w.queue("LOCAL", nil)
	w.queue("PAY", nil, "QM3")
	w.judge()
	peer(triage.PeerSilent)(&w.facts)
	var o Overview
	w.view(t, "/api/v1/overview", &o)
	if rows := o.Queues.Rows; o.NothingHappened || rows[1].Queue != "PAY" || rows[1].State != triage.StateUnknown || rows[0].State != triage.StateNormal {
		t.Errorf("NothingHappened = %v, queues: %+v", o.NothingHappened, rows)
	}
}
