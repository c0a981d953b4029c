package actions

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/actions/internal/decide"
	"github.com/situationd/situationd/situations"
)

const setTimeout = 30 * time.Second

// maxPropagationWait is well above the time that a change needs to spread in the cluster.
const maxPropagationWait = 500 * time.Millisecond

// setAttributes alters attributes and reads them back. The action is done only if the new values were
// read.
func (e *executor) setAttributes(s *step) {
	if !e.agreeWithPeers(s) || !e.mayProceed(s) {
		return
	}
	if err := e.beginAttempt(s, flightOf(s), func() { e.own.beginClaims(s) }); err != nil {
		e.mu.Lock()
		e.own.undoClaims(s)
		e.guards.unpublish(s.target.Target)
		e.mu.Unlock()
		return
	}
	withdrawn, err := e.apply(s)
	if withdrawn {
		return
	}
	now := time.Now()
	e.mu.Lock()
	s.entry.unconfirmed = nil
	if s.decision.Kind == decide.KindLowering {
		e.guards.published.recordAttempt(s.target.Target, now, s.entry.intent.Interval, err == nil)
		if err != nil && !errors.As(err, new(notAttemptedError)) {
			s.entry.unconfirmed = &Lowered{Action: s.index, Changes: s.decision.Changes, At: now}
		}
	}
	e.mu.Unlock()
	out := attemptResult{err: err, onFinish: func() {
		s.entry.advance()
		if s.decision.Kind == decide.KindLowering {
			s.entry.moveNotBefore = now.Add(propagationWait(s.entry.intent.Interval))
		}
	}}
	if err == nil {
		out.seenBy, out.unseenBy = e.awaitPropagation(s)
	}
	e.finishAttempt(s, out)
}

// alterAndRecord alters the attributes of a step, reads them back, and records the new values.
func (e *executor) alterAndRecord(s *step) error {
	err := e.checkStillValid(s)
	if err == nil {
		err = e.alter(s)
	}
	now := time.Now()
	e.mu.Lock()
	defer e.mu.Unlock()
	if err == nil {
		e.recordChanges(s, now)
	} else if s.decision.Kind == decide.KindRaising && !isUnavailable(err) {
		e.own.markRaised(s.target.Target, now) // the change may have been made despite the error
	}
	return err
}

// mayProceed reports whether a change is still wanted after the wait for the peers.
func (e *executor) mayProceed(s *step) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.stillWanted(s) {
		return true
	}
	e.guards.refund(s)
	e.guards.unpublish(s.target.Target)
	return false
}

// propagationWait is the wait between a lowering and the first move. Readers of several instances often
// fail together, and their daemons then lower at the same moment. Messages that arrive at such an
// instance would stop the channel or be lost. After the wait, the cluster has shown which instances
// remain.
func propagationWait(interval time.Duration) time.Duration {
	return min(interval/2, maxPropagationWait)
}

// alter sets the attributes of a step, and reads them back.
func (e *executor) alter(s *step) error {
	ctx, cancel := e.attemptContext(s.action(), setTimeout)
	defer cancel()
	for _, onBase := range []bool{false, true} {
		var values []Value
		var attrs []string
		for _, c := range s.decision.Changes {
			if c.Base == onBase {
				values = append(values, Value{Attr: c.Attr, Value: c.After})
				attrs = append(attrs, c.Attr)
			}
		}
		if len(values) == 0 {
			continue
		}
		queue, typ := s.target.Queue, s.row.Type
		if onBase {
			queue, typ = s.row.Base, "QLOCAL"
		}
		if s.entry.progress.Tries > 0 && !s.startsUnstoppedChannel() && e.readBack(ctx, queue, typ, attrs, values) == nil && e.checkStarted(ctx, s) == nil {
			continue // the previous attempt worked, although it reported an error
		}
		if err := e.opt.Manager.Set(ctx, queue, typ, slices.Concat(values, s.stopMode())); err != nil {
			return err
		}
		if err := e.readBack(ctx, queue, typ, attrs, values); err != nil {
			return err
		}
	}
	return e.checkStarted(ctx, s)
}

// checkStarted verifies that a channel runs after an action started it. A queue manager accepts START
// even if the channel's partner cannot be reached.
func (e *executor) checkStarted(ctx context.Context, s *step) error {
	starter, ok := e.opt.Manager.(ChannelStarter)
	if !ok || !s.startsChannel() {
		return nil
	}
	return starter.Started(ctx, s.target.Item().Channel(), s.row.Type)
}

// startsChannel reports whether the step's channel must run afterwards. A restored channel need not run,
// because it may not have run before.
func (s *step) startsChannel() bool {
	return s.kind != stepPutBack && s.action().Verb == situations.VerbStartChannel
}

// stopMode returns the MODE for STOP CHANNEL, or nil for the default.
func (s *step) stopMode() []Value {
	a := s.action()
	if s.kind == stepPutBack || a.Verb != situations.VerbStopChannel || a.Value == "" {
		return nil
	}
	return []Value{{Attr: "MODE", Value: a.Value}}
}

// startsUnstoppedChannel reports whether the step starts a channel that was not stopped. A read-back
// cannot show such a change.
func (s *step) startsUnstoppedChannel() bool {
	return slices.ContainsFunc(s.decision.Changes, func(c decide.Change) bool {
		return c.Attr == situations.AttrStatus && c.After == situations.Started && c.Before != situations.Stopped
	})
}

func (e *executor) readBack(ctx context.Context, queue, typ string, attrs []string, want []Value) error {
	got, err := e.opt.Manager.ReadBack(ctx, queue, typ, attrs)
	if err != nil {
		return fmt.Errorf("read back: %w", err)
	}
	var wrong []string
	for _, v := range want {
		if i := slices.IndexFunc(got, func(g Value) bool { return g.Attr == v.Attr }); i < 0 {
			wrong = append(wrong, v.Attr+" has no value")
		} else if got[i].Value != v.Value {
			wrong = append(wrong, fmt.Sprintf("%s(%s)", v.Attr, got[i].Value))
		}
	}
	if len(wrong) > 0 {
		return fmt.Errorf("the change was accepted, but read back is %s", strings.Join(wrong, " "))
	}
	return nil
}

// recordChanges records a change that was read back. The lock is held.
func (e *executor) recordChanges(s *step, now time.Time) {
	e.own.commitClaims(s, s.decision.Changes)
	s.target.changedAt = now
	s.target.readBack = s.target.readBack[:0:0]
	for _, c := range s.decision.Changes {
		s.target.readBack = append(s.target.readBack, Value{Attr: c.Attr, Value: c.After})
	}
	if s.decision.Kind == decide.KindRaising {
		e.own.markRaised(s.target.Target, now)
	}
	e.own.recordStep(s, now)
	if s.decision.Kind == decide.KindLowering {
		e.watchLowering(s, s.decision.Changes, now)
	}
}
