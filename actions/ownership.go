package actions

import (
	"slices"
	"time"

	"github.com/situationd/situationd/situations"
)

// ownership contains the values that this daemon changed, and their previous values. The engine's lock
// guards it.
type ownership struct {
	claims          *Claims
	lowerings       lowerings
	raisedAt        map[Target]time.Time // when the daemon last raised the target
	unsavedRaisedAt map[Target]bool      // keys of raisedAt that must be stored
	cache           recordCache
}

func newOwnership(stored *Stored) ownership {
	o := ownership{claims: NewClaims(stored.Claims), lowerings: newLowerings(stored.Out), raisedAt: stored.Raised, unsavedRaisedAt: map[Target]bool{}, cache: newRecordCache()}
	if o.raisedAt == nil {
		o.raisedAt = map[Target]time.Time{}
	}
	return o
}

// beginClaims records the previous values before a step changes them. The lock is held.
func (o *ownership) beginClaims(s *step) {
	now := s.at.UTC()
	for _, c := range s.decision.Changes {
		if slices.Contains(s.decision.Claim, c.Attr) {
			o.claims.beginClaimedChange(s.target.Target, c.Attr, s.decision.Owner, c.Before, c.After, now)
			o.claims.setCreated(s.target.Target, c.Attr, s.row.Created)
		} else {
			o.claims.beginUnclaimedChange(s.target.Target, c.Attr, c.Before, c.After)
		}
	}
}

// undoClaims reverses beginClaims for a change that was not made. The lock is held.
func (o *ownership) undoClaims(s *step) {
	for _, c := range s.decision.Changes {
		o.claims.resolveDoubt(s.target.Target, c.Attr, c.Before)
	}
}

// commitClaims applies a decision to the claims after the changes were made. The lock is held.
func (o *ownership) commitClaims(s *step, applied []change) {
	for _, c := range applied {
		o.claims.resolveDoubt(s.target.Target, c.Attr, c.After)
	}
	for _, attr := range s.decision.Join {
		o.claims.addHolder(s.target.Target, attr, s.decision.Owner, s.at.UTC())
	}
	for _, attr := range s.decision.Release {
		o.claims.release(s.target.Target, attr, s.decision.Owner)
	}
	for _, attr := range s.decision.Drop {
		o.claims.drop(s.target.Target, attr)
	}
}

// markRaised starts the dwell time of a target. The lock is held.
func (o *ownership) markRaised(t Target, now time.Time) {
	o.raisedAt[t] = now.UTC()
	o.unsavedRaisedAt[t] = true
}

// copyOf returns copies of the claims and lowerings of one target. The lock is held.
func (o *ownership) copyOf(t Target) ([]Claim, lowerings) {
	var claims []Claim
	var lowered []Out
	for _, attr := range attributesOf(t, nil, o.claims, &o.lowerings) {
		if cl := o.claims.get(t, attr); cl != nil {
			claims = append(claims, cl.clone())
		}
		if out := o.lowerings.get(t, attr); out != nil {
			lowered = append(lowered, *out)
		}
	}
	return claims, newLowerings(lowered)
}

// claimExisting makes a rule a holder of a value that is lowered already. The lock is held.
func (o *ownership) claimExisting(out *Out, owner string) {
	if o.claims.get(out.Target, out.Attr) != nil {
		o.claims.addHolder(out.Target, out.Attr, owner, out.At)
		return
	}
	o.claims.beginClaimedChange(out.Target, out.Attr, owner, out.Before, out.After, out.At)
	o.claims.resolveDoubt(out.Target, out.Attr, out.After)
}

// markRecordMissing ends the claims of a target whose record has vanished. Its lowerings stay listed for
// a person to revert. The lock is held.
func (o *ownership) markRecordMissing(t Target) {
	claims, lowered := o.copyOf(t)
	for _, s := range mergeChangedValues(claims, lowered.byKey) {
		s.Record, s.Restored = RecordMissing, false
		o.claims.drop(t, s.Attr)
		o.lowerings.put(claimKey{t, s.Attr}, &s.Out)
	}
}

// rebuildClaim rebuilds a rule's claim after the state was lost. The journal must show the lowering,
// and a sample must have confirmed it. The lock is held.
func (o *ownership) rebuildClaim(tg *target, en *entry, a *situations.Action) {
	if tg.comparedAt.IsZero() || !a.Claim && (a.Verb != situations.VerbRevert || a.All) {
		return
	}
	owner := a.ClaimKey(en.intent.Key).Situation
	for _, attr := range attributesOf(tg.Target, nil, nil, &o.lowerings) {
		out := o.lowerings.get(tg.Target, attr)
		if out == nil || !out.Restored || out.Situation != en.intent.Key.Situation && out.Situation != owner && out.Situation != owner+".idle" {
			continue
		}
		if o.claims.get(tg.Target, attr) == nil {
			o.claimExisting(out, owner)
		}
		out.Restored = false
		o.lowerings.put(claimKey{tg.Target, attr}, out)
	}
}

// owns reports whether a target has a value that the daemon must restore.
func (o *ownership) owns(t Target) bool {
	return slices.ContainsFunc(attributesOf(t, nil, o.claims, &o.lowerings), func(attr string) bool {
		return o.claims.get(t, attr) != nil || o.lowerings.get(t, attr) != nil
	})
}

// targets yields the targets with a claim or a lowering, some of them more than once.
func (o *ownership) targets(yield func(Target) bool) {
	for k := range o.claims.byKey {
		if !yield(k.target) {
			return
		}
	}
	for k := range o.lowerings.byKey {
		if !yield(k.target) {
			return
		}
	}
}

// dropValues deletes the claims and lowerings of a target, but keeps its dwell time.
func (o *ownership) dropValues(t Target) {
	for _, attr := range attributesOf(t, nil, o.claims, &o.lowerings) {
		o.claims.drop(t, attr)
		o.lowerings.drop(t, attr)
	}
}

// dropTarget deletes the claims, lowerings and dwell time of a target that no longer exists.
func (o *ownership) dropTarget(t Target) {
	o.dropValues(t)
	delete(o.raisedAt, t)
	o.unsavedRaisedAt[t] = true
}

// rename transfers a situation's claims and lowerings to its new name.
func (o *ownership) rename(t Target, from, to string) {
	o.claims.rename(t, from, to)
	for _, attr := range attributesOf(t, nil, nil, &o.lowerings) {
		if out := o.lowerings.get(t, attr); out != nil && out.Situation == from {
			out.Situation = to
			o.lowerings.dirty[claimKey{t, attr}] = struct{}{}
		}
	}
}

func (o *ownership) dirty() bool {
	return len(o.claims.dirty)+len(o.lowerings.dirty)+len(o.unsavedRaisedAt) > 0
}

// flush adds the unsaved changes to a transaction.
func (o *ownership) flush(u *Update) {
	u.Claims, u.Unclaimed = o.claims.flush()
	u.Out, u.In = o.lowerings.flush() // Out: lowerings to store; In: lowerings to delete
	if len(o.unsavedRaisedAt) > 0 {
		u.Raised = make(map[Target]time.Time, len(o.unsavedRaisedAt))
		for t := range o.unsavedRaisedAt {
			u.Raised[t] = o.raisedAt[t]
		}
		clear(o.unsavedRaisedAt)
	}
}

// markUnsaved marks the changes of a failed transaction as unsaved again.
func (o *ownership) markUnsaved(u *Update) {
	o.claims.markUnsaved(u.Claims, u.Unclaimed)
	o.lowerings.markUnsaved(u.Out, u.In)
	for t := range u.Raised {
		o.unsavedRaisedAt[t] = true
	}
}
