package actions

import (
	"slices"

	"github.com/situationd/situationd/actions/internal/decide"
	"github.com/situationd/situationd/situations"
)

// redoAfterDeployment makes the rules lower a queue again after a deployment has undone their lowering. The values
// of the deployment become the ones to restore. byAutomation is set if the change is known not to be a person's.
// The lock is held.
func (e *reconciler) redoAfterDeployment(tg *target, row *situations.Row, byAutomation func(*Claim) bool) {
	if e.opt.Redo == nil {
		return
	}
	claims := e.own.claims.On(tg.Target)
	values := make(map[string]string, len(claims))
	for _, cl := range claims {
		value, ok := decide.SampledValue(row, cl.Attr)
		if !ok {
			return
		}
		values[cl.Attr] = value
	}
	changed := func(cl *Claim) bool { return values[cl.Attr] != cl.Set && !cl.Doubt }
	recreated := slices.ContainsFunc(claims, func(cl *Claim) bool { return cl.Created != "" && row.Created != "" && cl.Created != row.Created })
	automated := slices.ContainsFunc(claims, func(cl *Claim) bool { return changed(cl) && !cl.Foreign && byAutomation(cl) })
	undone := slices.ContainsFunc(claims, changed) && (recreated || automated || e.bothAreBack(tg.Target, values))
	// The request to the rule is not stored, so a daemon that has restarted repeats it.
	pending := tg.comparedAt.IsZero() && slices.ContainsFunc(claims, func(cl *Claim) bool { return cl.Undone })
	if (undone || pending) && e.askToRedo(tg, claims) && undone {
		e.log.Info("a deployment has undone a lowering; the rule lowers the queue again", "queue", tg.Queue)
		for _, cl := range claims {
			if recreated || changed(cl) { // any other value is still the daemon's
				e.own.claims.Restart(cl, values[cl.Attr])
				e.own.lowerings.Drop(tg.Target, cl.Attr)
			}
		}
	}
	for _, cl := range claims {
		e.own.claims.SetCreated(tg.Target, cl.Attr, row.Created)
	}
}

// bothAreBack reports whether CLWLPRTY and CLWLUSEQ have both lost the daemon's values, as after DEFINE REPLACE. A
// person who restores an instance sets only the priority. A higher priority than the original one is back, too.
func (e *reconciler) bothAreBack(t Target, values map[string]string) bool {
	priority, useQ := e.own.claims.Get(t, situations.AttrPriority), e.own.claims.Get(t, decide.AttrUseQ)
	return priority != nil && useQ != nil && values[decide.AttrUseQ] == useQ.Baseline &&
		decide.DirectionOf(situations.AttrPriority, priority.Baseline, values[situations.AttrPriority]) != decide.Down
}

// askToRedo asks the holders of the claims to act again, and reports whether one of them will.
func (e *reconciler) askToRedo(tg *target, claims []*Claim) (accepted bool) {
	for _, cl := range claims {
		for _, h := range cl.Holders {
			accepted = e.opt.Redo(h.Owner, tg.Queue) || accepted
		}
	}
	return accepted
}
