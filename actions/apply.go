package actions

import (
	"fmt"
	"time"

	"github.com/situationd/situationd/actions/internal/decide"
	"github.com/situationd/situationd/situations"
)

// maxChanges limits the queues that are changed at the same time if the daemon writes records to the
// queue manager (see Keeper). On such a queue manager each command may cost a process or a login, and
// samples must still get through.
const maxChanges = 8

// apply sends a change to the queue manager, and updates the target's record before and after the
// change. It reports whether the change was withdrawn instead.
func (e *executor) apply(s *step) (withdrawn bool, err error) {
	// A channel takes no slot, because it may need half a minute to stop.
	if e.opt.Keeper != nil && s.target.Item().Queue() != "" {
		if !acquire(e.workCtx, e.changeSlots) {
			return false, fmt.Errorf("%w: %w", ErrUnavailable, ErrEnding)
		}
		defer func() { <-e.changeSlots }()
	}
	e.writeRecordBefore(s)
	if s.decision.Kind != decide.KindRaising && e.withdrawIfOverruled(s) {
		return true, nil
	}
	err = e.alterAndRecord(s)
	e.writeRecordAfter(s)
	return false, err
}

// checkStillValid returns an error if a change has waited so long that its decision is out of date:
// the daemon has lost the lease, or a newer sample shows a person's value. The error wraps
// ErrUnavailable, so that the next attempt waits for a sample.
func (e *executor) checkStillValid(s *step) error {
	if why := e.recheckInactive(e.workCtx); why != "" {
		return notAttemptedError(why)
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	f := e.factsFor(s.target, s.entry, s.action(), time.Now())
	if !f.Present || !e.guards.view.lastGood.At.After(s.at) {
		return nil
	}
	for _, c := range s.decision.Changes {
		if value, ok := decide.SampledValue(&f.Row, c.Attr); ok && c.Attr != situations.AttrStatus && value != c.Before && value != c.After {
			return notAttemptedError(fmt.Sprintf("%s was set to %s while this change waited", c.Attr, value))
		}
	}
	return nil
}

// notAttemptedError is the reason why a change was not sent to the queue manager.
type notAttemptedError string

func (n notAttemptedError) Error() string { return string(n) }

// Unwrap returns ErrUnavailable.
func (notAttemptedError) Unwrap() error { return ErrUnavailable }
