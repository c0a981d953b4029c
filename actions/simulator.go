package actions

import (
	"context"
	"slices"
	"time"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/actions/program"
	"github.com/situationd/situationd/actions/statedb"
	"github.com/situationd/situationd/redistribute"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// Simulator is an engine without a queue manager, for the tests of rules. It runs its steps in the
// caller's goroutine and on the test's time, and every action succeeds. It implements
// situations.Actor.
type Simulator struct {
	engine *Engine
	move   MoveSimulation
	items  situations.ActorItems
	now    time.Time
	step   *step // the running step
	out    []situations.ActionOutcome
}

var _ situations.Actor = (*Simulator)(nil)

// MoveSimulation returns the result that a run would have. The messages that it reports as moved count
// as gone.
type MoveSimulation func(row *sample.Row, o Order) Moved

// maxSimulatedSteps limits the steps per sample, so that two intents that undo each other cannot hang
// a test.
const maxSimulatedSteps = 10_000

// NewSimulator returns a simulated daemon for one queue manager. grace is its startup grace.
func NewSimulator(qmgr string, grace time.Duration, move MoveSimulation) (*Simulator, error) {
	s := &Simulator{move: move}
	var err error
	s.engine, err = New(Options{
		QMgr: qmgr, Manager: simulatedManager{s}, Mover: simulatedMover{s}, Programs: noEffects{},
		Commands: noEffects{}, Hooks: noEffects{}, Connections: simulatedConnections{s}, Journal: simulatedJournal{Simulator: s},
		Store: noEffects{}, Items: simulatedItems{Simulator: s}, Grace: grace,
	})
	if err != nil {
		return nil, err
	}
	s.engine.workCtx, s.engine.observer.workCtx = context.Background(), context.Background()
	return s, nil
}

// Simulate processes a sample and its intents. It returns every action that is done, unnecessary or held.
func (s *Simulator) Simulate(now time.Time, obs *sample.Observation, intents []rule.Intent, items situations.ActorItems) []situations.ActionOutcome {
	s.now = now
	s.out = nil
	s.items = items
	for i := range intents {
		e := s.engine.engineFor(&intents[i])
		e.outbox.admit(&entry{intent: intents[i], afterSample: e.guards.view.sampleCount})
	}
	s.engine.Observe(obs)
	s.runSteps(s.engine)
	s.runSteps(s.engine.observer)
	return s.out
}

// RanInVain reports whether an item's program has used all its runs, and the daemon would page.
func (s *Simulator) RanInVain(k rule.Key) bool {
	tg := s.engine.outbox.targets[decide.Target{QMgr: k.QMgr, Queue: k.Queue}]
	return tg != nil && slices.ContainsFunc(tg.entries, func(en *entry) bool { return en.intent.Key == k && s.engine.ranInVain(en, s.now) })
}

// runSteps runs all steps of one engine that are due.
func (s *Simulator) runSteps(e *Engine) {
	now, steps := s.now, 0
	for _, tg := range sortedTargets(e) {
		for st := e.workers.nextStep(tg, now); st != nil && steps < maxSimulatedSteps; st = e.workers.nextStep(tg, now) {
			steps++
			s.step = st
			e.executor.perform(st)
			st.entry.stop()
			s.useVirtualTime(tg, st.entry)
		}
		for _, en := range tg.entries {
			s.reportHeld(tg, en)
		}
	}
}

// reportHeld reports a held intent with its reason. Unlike the journal, it repeats this for every sample.
func (s *Simulator) reportHeld(tg *target, en *entry) {
	a := en.action()
	if a == nil || !en.live() {
		return
	}
	d := decide.Action(&en.intent, en.progress.Next, s.engine.engineFor(&en.intent).factsFor(tg, en, a, s.now))
	reason := decide.DescribeHolds(d.Holds)
	if reason == "" {
		reason = d.Reason
	}
	s.out = append(s.out, situations.ActionOutcome{
		Key: en.intent.Key, Edge: en.intent.Edge, Action: decide.DescribeAction(a, &en.intent.Row), Verb: a.Verb, Value: a.Value,
		Command: decide.WholeCommand(a, &en.intent.Row), Result: string(journal.Blocked), Reason: reason,
	})
}

// sortedTargets returns the targets in the order of their oldest intent.
func sortedTargets(e *Engine) []*target {
	all := make(map[*target]bool, len(e.outbox.targets))
	for _, tg := range e.outbox.targets {
		all[tg] = true
	}
	return sortByOldestIntent(all)
}

// useVirtualTime replaces the wall-clock times that the engine has just recorded with the test's time.
func (s *Simulator) useVirtualTime(tg *target, en *entry) {
	clamp := func(at *time.Time) {
		if !at.IsZero() && at.After(s.now) {
			*at = s.now
		}
	}
	clamp(&tg.changedAt)
	clamp(&tg.programEndedAt)
	clamp(&en.retryAt)
	clamp(&en.moveNotBefore)
	clamp(&en.freshAfter)
	clamp(&en.move.endedAt)
	if raisedAt := s.engine.engineFor(&en.intent).own.raisedAt; raisedAt[tg.Target].After(s.now) {
		raisedAt[tg.Target] = s.now
	}
	for i := range en.progress.Lowered {
		clamp(&en.progress.Lowered[i].At)
	}
	if !en.move.due.IsZero() && en.move.due.After(s.now) {
		en.move.due = s.now.Add(en.intent.Interval)
	}
}

// recordLine converts a journal line to an outcome.
func (s *Simulator) recordLine(line *journal.Entry) {
	if line.Result == journal.Started || line.Result == journal.Blocked {
		return // reportHeld reports the held actions
	}
	action, row := s.step.action(), s.step.row
	if row.Env == nil {
		row = s.step.entry.intent.Row // as in the journal's line
	}
	o := situations.ActionOutcome{
		Key: s.step.entry.intent.Key, Edge: line.Edge, Action: line.Action, Verb: action.Verb, Value: action.Value,
		Command: decide.WholeCommand(action, &row), Result: string(line.Result), Reason: line.Reason, Moved: line.Moved,
	}
	applied := s.step.decision.Changes
	if i := slices.IndexFunc(applied, func(c decide.Change) bool { return c.Attr != decide.AttrUseQ }); i >= 0 && (line.Result == journal.Done || line.Result == journal.Would) {
		o.Verb, o.Value = decide.VerbOf(applied[i].Attr, applied[i].After), applied[i].After // for a revert or an undone lowering, report the value that was set
	}
	if i := slices.IndexFunc(applied, func(c decide.Change) bool { return c.Attr == decide.AttrUseQ }); i >= 0 && line.Result == journal.Done {
		o.UseQ = applied[i].After
	}
	s.out = append(s.out, o)
}

// simulatedItems implements Items with the items of the test. A test has no breaker and never reloads its rules, so
// NoItems supplies the other methods.
type simulatedItems struct {
	*Simulator
	NoItems
}

// Flapping asks the state machine of the test.
func (i simulatedItems) Flapping(k rule.Key) bool { return i.items.Flapping(k) }

// Spared asks the rules of the test.
func (i simulatedItems) Spared(k rule.Key) string { return i.items.Spared(k) }

// Maintained checks the maintenance windows of the rules.
func (i simulatedItems) Maintained(k rule.Key) bool { return i.items.Maintained(k) }

// Outlasts asks the state machine of the test.
func (i simulatedItems) Outlasts(k rule.Key, ranAt, now time.Time) bool {
	return i.items.Outlasts(k, ranAt, now)
}

// noEffects implements programs, commands, webhooks and the store by doing nothing.
type noEffects struct{}

// simulatedManager is the queue manager of a test.
type simulatedManager struct{ *Simulator }

// Set does nothing. The test applies the change from the outcome.
func (simulatedManager) Set(context.Context, string, string, []decide.Value) error { return nil }

// Started reports that every channel starts.
func (simulatedManager) Started(context.Context, string, string) error { return nil }

// ReadBack returns the values that the running step has set.
func (m simulatedManager) ReadBack(_ context.Context, _, _ string, attrs []string) ([]decide.Value, error) {
	var values []decide.Value
	for _, c := range m.step.decision.Changes {
		if slices.Contains(attrs, c.Attr) {
			values = append(values, decide.Value{Attr: c.Attr, Value: c.After})
		}
	}
	return values, nil
}

func (noEffects) Run(context.Context, program.Program, func(program.Process)) program.Ended {
	return program.Ended{}
}

func (noEffects) End(string, *program.Process) {}

func (noEffects) Command(context.Context, string) error { return nil }

func (noEffects) Post(context.Context, string, string, []byte) error { return nil }

func (noEffects) LoadActions() (statedb.Stored, error) { return statedb.Stored{}, nil }

func (noEffects) SaveActions(statedb.Update) error { return nil }

// simulatedJournal passes each line to the Simulator.
type simulatedJournal struct {
	*Simulator
	WriteOnly
}

func (j simulatedJournal) Append(e journal.Entry, _ bool) error {
	j.recordLine(&e)
	return nil
}

func (simulatedJournal) Ready() bool { return true }

// simulatedConnections reports one hung reader on each queue that has readers in the test.
type simulatedConnections struct{ *Simulator }

// Readers returns the hung reader of the running step's queue.
func (c simulatedConnections) Readers(context.Context, string) ([]ReaderConn, error) {
	if decide.ReaderCount(&c.step.row) == 0 {
		return nil, nil
	}
	return []ReaderConn{{Appl: "reader", Idle: c.step.action().Idle, IdleKnown: true}}, nil
}

// Stop reports the reader as stopped.
func (c simulatedConnections) Stop(context.Context, StopOrder) ([]ReaderConn, error) {
	return []ReaderConn{{Appl: "reader", Stopped: true}}, nil
}

// simulatedMover moves all movable messages at once.
type simulatedMover struct{ *Simulator }

func (m simulatedMover) Move(_ context.Context, o Order, started func() error, _ func(Moved)) Moved {
	moved := m.move(&m.step.row, o)
	if moved.Moved > 0 {
		if err := started(); err != nil {
			return Moved{Outcome: redistribute.Failed, Err: err}
		}
	}
	return moved
}

// Landed knows no run, because a simulated run leaves no message in transit.
func (simulatedMover) Landed(context.Context, string, *statedb.Landing) (statedb.Landing, bool) {
	return statedb.Landing{}, false
}

// Preview finds no obstacle.
func (simulatedMover) Preview(context.Context, Order, bool) (Moved, bool) { return Moved{}, true }
