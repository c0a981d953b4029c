package actions

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/situations/sample"
)

// Role describes whether this daemon or another one acts for the queue manager, as of one sample.
type Role struct {
	Acting bool
	// Term changes whenever the daemon begins to act. Another daemon may have acted before.
	Term int
	// Other is the host of the daemon that acts instead, blank if none is known.
	Other string
	// OtherAlive is the last time at which another daemon was seen to act.
	OtherAlive time.Time
}

// ErrInactive is wrapped by the error for a person's request to a daemon that does not act.
var ErrInactive = errors.New("this daemon does not act")

// inactiveReason returns why the daemon may not act, or "". The lock is held.
func (st *state) inactiveReason() string {
	if st.opt.Inactive == nil {
		return ""
	}
	return st.opt.Inactive()
}

// recheckInactive returns why the daemon may not act, or "", right before a change. It may query the
// queue manager, so the lock must not be held.
func (st *state) recheckInactive(ctx context.Context) string {
	if st.opt.Confirm == nil {
		return ""
	}
	return st.opt.Confirm(ctx)
}

// ownsRecords reports whether this daemon is responsible for all lowerings of the queue manager: it
// acts, or it does not share the queue manager with other daemons. The lock is held.
func (st *state) ownsRecords() bool { return !st.own.cache.reconciled || st.own.cache.role.Acting }

// otherDaemonActs reports whether another daemon acts. The lock is held.
func (st *state) otherDaemonActs() bool { return !st.ownsRecords() && st.own.cache.role.Other != "" }

// refuseIfOtherActs returns the error for a person's request while another daemon acts. The lock is held.
func (st *state) refuseIfOtherActs() error {
	if !st.otherDaemonActs() {
		return nil
	}
	return fmt.Errorf("%w: the daemon on %s acts for %s; run the command there", ErrInactive, st.own.cache.role.Other, st.opt.QMgr)
}

// yieldToActingDaemon forgets all lowerings, because they belong to the acting daemon. The lock is held.
func (e *reconciler) yieldToActingDaemon() {
	for _, t := range slices.Collect(e.own.targets) {
		e.own.dropValues(t)
	}
	why := "the daemon on " + e.own.cache.role.Other + " acts for the queue manager"
	for _, en := range e.outbox.entries {
		en.haltMove(why)
		en.mustPutBack, en.shortage = false, decide.ShortageTimer{}
		if (en.intent.By != "" || en.intent.Reason == reasonCauseGone) && en.live() {
			e.outbox.supersede(en, why)
		}
	}
}

// skipIfOtherActs returns a step that skips the next action of an intent because the acting daemon
// handles it. Otherwise it returns nil. A waiting daemon evaluates the same rules as the acting one.
// It keeps an action only until the acting daemon has had time to do it, so that a takeover neither
// repeats nor loses an action. The lock is held.
func (e *workers) skipIfOtherActs(en *entry, f *decide.Facts) *step {
	role, a := &e.own.cache.role, en.action()
	if !f.Sampled || en.intent.By != "" || en.progress.Attempt > 0 || a.Verb == sample.VerbEvent {
		return nil
	}
	if len(decide.OperatorHolds(f)) > 0 { // the same holds delay the acting daemon
		en.dueSince = f.Now
	}
	// The acting daemon samples up to one interval later than this daemon, and acting takes time.
	due := en.intent.At
	if en.dueSince.After(due) {
		due = en.dueSince
	}
	otherHadTime := role.OtherAlive.After(due.Add(2 * en.intent.Interval))
	skip := false
	switch {
	case a.Verb == sample.VerbRevert, a.Verb == sample.VerbRedistribute:
		skip = e.otherDaemonActs() // after a takeover, restoreIfCauseGone and nextRepeatRun catch up
	case !decide.AltersAttributes(a):
		skip = otherHadTime
	case (e.otherDaemonActs() && en.reportedHolds != "") || otherHadTime:
		// A guard may delay a lowering for a long time, so only the value shows that it was made.
		asActing := *f
		asActing.Inactive = ""
		d := decide.Action(&en.intent, en.progress.Next, &asActing)
		wasDone := d.Result == decide.NoChange && e.otherDaemonActs()
		wasLeftLowered := d.Result == decide.Act && d.Kind == decide.KindRaising && otherHadTime
		skip = wasDone || wasLeftLowered
	}
	if !skip {
		return nil
	}
	if e.otherDaemonActs() {
		en.dueSince = f.Now
	}
	return &step{kind: stepSkip, index: en.progress.Next, row: f.Row, decision: decide.Decision{Result: decide.NoChange, Reason: "left to the daemon that acts for the queue manager"}}
}

// Overdue returns since when a waiting daemon has seen work that the acting daemon has not done: an
// action, or a recorded value whose cause is gone. It is zero if there is none.
func (e *Engine) Overdue() time.Time {
	e.mu.Lock()
	defer e.mu.Unlock()
	k := &e.own.cache
	pending := false
	if e.otherDaemonActs() {
		for _, en := range e.outbox.entries {
			pending = pending || (en.willChange() && e.guards.holdOn(en.target.Queue, time.Now()) == nil)
		}
		for t, rec := range k.records {
			pending = pending || (slices.ContainsFunc(rec.lowered, func(o decide.Out) bool { return e.causeOf(&o, o.Situation).Gone }) &&
				!decide.HoldBlocks(e.guards.holdOn(t.Queue, time.Now()), decide.KindRaising))
		}
	}
	if !pending {
		k.overdueSince = time.Time{}
	} else if k.overdueSince.IsZero() {
		k.overdueSince = time.Now()
	}
	return k.overdueSince
}

// recordedByOthers lists the recorded values that are not among the engine's own. A daemon that
// does not act shows them without owning them. The lock is held.
func (st *state) recordedByOthers() []decide.Standing {
	if st.ownsRecords() || st.opt.Observe {
		return nil
	}
	var list []decide.Standing
	for t, rec := range st.own.cache.records {
		for _, out := range rec.lowered {
			if st.own.lowerings.Get(t, out.Attr) == nil && st.own.claims.Get(t, out.Attr) == nil {
				list = append(list, decide.Standing{Out: out, Claimed: st.causeOf(&out, out.Situation).Claim != "", Rules: []string{out.Situation}})
			}
		}
	}
	return list
}

// loweredByOther lists the recorded changes that the acting daemon made for the action of a step.
// The last-instance guard needs them after a takeover. The lock is held.
func (e *executor) loweredByOther(s *step) (list []decide.Change) {
	rec, a := e.own.cache.records[s.target.Target], s.action()
	if !e.otherDaemonActs() || rec == nil {
		return nil
	}
	for _, out := range rec.lowered { // sorted, so that a priority comes before its CLWLUSEQ
		lever := decide.BaseAttr(out.Attr) == a.Verb.Attr() && out.After == a.Wanted()
		followsLever := out.Attr == decide.AttrUseQ && a.UseQ != "" && len(list) > 0
		if lever || followsLever {
			list = append(list, decide.Change{Attr: out.Attr, Before: out.Before, After: out.After, Base: decide.AltersBaseQueue(&s.row, out.Attr)})
		}
	}
	return list
}
