package actions

import (
	"context"

	"github.com/situationd/situationd/actions/internal/decide"
	"github.com/situationd/situationd/situations"
)

// Previewer is a Mover that can check a run without starting it, for observe mode.
type Previewer interface {
	// Preview reports whether a run would begin. If not, m describes the obstacle. Preview assumes
	// that the order's lever is lowered. With useQAny it also assumes CLWLUSEQ(ANY).
	Preview(ctx context.Context, o Order, useQAny bool) (m Moved, begins bool)
}

// wouldMove reports in observe mode whether an acting daemon would begin a run. If not, it writes the
// journal line that an acting daemon would write. It returns true for all other kinds of action.
func (e *executor) wouldMove(s *step) bool {
	if s.action().Verb != situations.VerbRedistribute {
		return true
	}
	m, stopped := e.moveObstacle(&s.entry.intent, s.action(), &s.row)
	if s.target.Observer != "" && !stopped && !s.row.InstancesKnown { // Preview would subscribe to the queue
		m.Outcome, m.Reason, stopped = MoveWaiting, "the other instances of "+s.row.Queue+" are not known, and an observing rule does not subscribe to them", true
	}
	if mover, ok := e.opt.Mover.(Previewer); ok && !stopped {
		if !acquire(e.workCtx, e.moveSlots) {
			e.finishRun(s, Moved{Outcome: MoveCancelled}, false)
			return false
		}
		defer func() { <-e.moveSlots }()
		ctx, cancel := context.WithTimeout(e.workCtx, setTimeout)
		defer cancel()
		useQ, _ := decide.SampledValue(&s.row, decide.AttrUseQ) // the row has the simulated values
		var begins bool
		m, begins = mover.Preview(ctx, e.orderOf(s), useQ == decide.UseQAny)
		stopped = !begins
	}
	if stopped {
		e.finishRun(s, m, false)
	}
	return !stopped
}
