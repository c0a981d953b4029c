package actions

import (
	"time"

	"github.com/situationd/situationd/actions/internal/decide"
	"github.com/situationd/situationd/actions/internal/statedb"
)

// recordStep records the changes that a step has made.
func (o *ownership) recordStep(s *step, now time.Time) {
	out := Out{
		Target: s.target.Target, Situation: s.entry.intent.Key.Situation,
		Action: decide.DescribeAction(s.action(), &s.row), ID: s.entry.id(s.index), At: now.UTC(),
	}
	if f := s.entry.progress.Flight; f != nil {
		out.At = f.At // match the time in the record that was written before the change
	}
	for _, c := range s.decision.Changes {
		o.lowerings.RecordChange(c, out)
	}
}

// compareLowering compares a lowering with a sample that began while the daemon was not changing the
// target. It drops a lowering whose value has changed. If programRan is set, a rule's program has run,
// and a newly lowered value is attributed to that program.
func (o *ownership) compareLowering(tg *target, attr, value string, programRan bool) {
	previous := tg.sampledValues[attr]
	if tg.sampledValues == nil {
		tg.sampledValues = map[string]string{}
	}
	tg.sampledValues[attr] = value
	out := o.lowerings.Get(tg.Target, attr)
	switch {
	case out != nil && out.After != value:
		o.lowerings.Drop(tg.Target, attr)
	case out == nil && programRan && previous != "" && decide.DirectionOf(attr, previous, value) == decide.Down && tg.lastExternal != nil:
		attributed := *tg.lastExternal
		attributed.Target, attributed.Attr, attributed.Before, attributed.After, attributed.Program = tg.Target, attr, previous, value, true
		o.lowerings.Put(&attributed)
	}
}

// Lowered lists the values that this daemon changed and would restore, by queue and attribute.
func (e *Engine) Lowered() []Standing {
	e.mu.Lock()
	defer e.mu.Unlock()
	return decide.SortChangedValues(append(decide.MergeChangedValues(e.own.claims.All(), e.own.lowerings), e.recordedByOthers()...))
}

// Touched returns when the daemon's last action or program on a queue ended, or zero if a sample was
// taken since.
func (e *Engine) Touched(queue string) time.Time {
	e.mu.Lock()
	defer e.mu.Unlock()
	tg := e.outbox.targets[Target{QMgr: e.opt.QMgr, Queue: queue}]
	switch {
	case tg == nil:
		return time.Time{}
	case tg.programEndedAt.After(tg.changedAt):
		return tg.programEndedAt
	}
	return tg.changedAt
}

// revertibleValues lists the values that revert restores. With Options.Manual it includes the
// lowerings of interrupted attempts, which a running daemon would resolve itself. The lock is held.
func (st *state) revertibleValues() []Standing {
	if !st.opt.Manual {
		return decide.MergeChangedValues(st.own.claims.All(), st.own.lowerings)
	}
	lowerings := st.own.lowerings.Clone()
	for _, en := range st.outbox.entries {
		statedb.AddInFlight(lowerings, en.target, &en.intent, en.progress.Flight)
	}
	return decide.MergeChangedValues(st.own.claims.All(), lowerings)
}
