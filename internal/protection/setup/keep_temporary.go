package setup

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/situationd/situationd/situations/sample"
)

// A lone 0 may be a person's, so the daemon leaves it. But then the rule of another instance has nowhere to send its
// messages. The daemon therefore raises the 0 for the length of an outage, and sets it again afterwards.

// NeedsOthers reports whether the decision about an instance depends on the other instances.
func (m *Memory) NeedsOthers(r *Rule, in *Local) bool {
	return m.Due.Priority || m.Temporary > 0 || m.isLoneZero(r, in)
}

// Intend records a temporary priority before the attempt to set it, so that it is put back even after a crash.
func (m *Memory) Intend(s *Step, in *Local) {
	if s.IsTemporary {
		m.Type = in.Type
		m.Temporary = s.Set.Priority
	}
	m.Reverted = m.Reverted && !s.EndsRevert
}

// observeTemporary forgets a temporary priority that is no longer in force, or that a reset has made permanent.
func (m *Memory) observeTemporary(in *Local) {
	if m.Due.Priority || (in.Priority != m.Temporary && !in.Lowered) {
		m.Temporary = 0
	}
	m.Reverted = m.Reverted && in.Priority == 0
}

// EndOfTemporary returns the change that sets the 0 again.
func (m *Memory) EndOfTemporary(queue string) Change {
	return Change{Type: cmp.Or(m.Type, "QLOCAL"), Name: queue, Attr: AttrPriority, From: strconv.Itoa(m.Temporary), To: "0"}
}

// decideTemporary is Decide for an instance that needs no preparing.
func decideTemporary(r *Rule, m *Memory, in *Local, others []Other, now time.Time) Step {
	isOver := others != nil && (anotherServes(others) || !slices.ContainsFunc(others, mayBeOut))
	if m.Reverted {
		return Step{Report: Keeps, EndsRevert: isOver}
	}
	if m.Temporary > 0 {
		isUseless := in.State == sample.StateUnserved
		return Step{Report: StandsIn, EndsTemporary: !in.Lowered && (isUseless || isOver)}
	}
	mayServe := in.Place == Inside && sample.IsServed(in.State) && !in.Held
	isNeeded := slices.ContainsFunc(others, isOut) && !anotherServes(others)
	switch {
	case !m.isLoneZero(r, in), !mayServe, !isNeeded:
		return Step{Report: Keeps}
	case m.isSpent(now):
		return Step{Report: Keeps, TooOften: true}
	}
	present := map[string]int{}
	for _, o := range others {
		present[o.QMgr] = o.Priority
	}
	priority := max(r.Prepared.priorityFor(in.QMgr, m.Usual, present), 1)
	return Step{Report: StandsIn, Set: Values{Priority: priority}, IsTemporary: true}
}

func isOut(o Other) bool { return o.State != "" && !sample.IsServed(o.State) }

func mayBeOut(o Other) bool { return o.Lowered || !sample.IsServed(o.State) }

// anotherServes reports whether another instance gets messages by its own priority, and takes them in time.
func anotherServes(others []Other) bool {
	return slices.ContainsFunc(others, func(o Other) bool {
		return sample.IsServed(o.State) && o.Priority > 0 && !o.Avoided && o.Keeping != StandsIn
	})
}
