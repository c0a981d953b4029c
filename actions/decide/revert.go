package decide

import (
	"fmt"
	"slices"

	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations/rule"
)

// revertClaims decides how to restore the values that one rule has claimed. It leaves a value alone if a
// person or another program has changed it (Claim.Foreign).
func revertClaims(in *rule.Intent, a *rule.Action, f *Facts) Decision {
	owner := a.ClaimKey(in.Key).Situation
	d := Decision{Owner: owner, Kind: KindRaising}
	claims := f.Claims.claimedBy(f.Target, owner)
	if a.Only != nil {
		claims = slices.DeleteFunc(claims, func(cl *Claim) bool { return !cl.mayHave(a.Only[cl.Attr]) })
	}
	if len(claims) == 0 {
		return Decision{Result: NoChange, Reason: "situationd has no changed value to restore"}
	}
	var reason string
	for _, cl := range claims {
		cur, ok := SampledValue(&f.Row, cl.Attr)
		if !ok {
			return unknownDecision("%s has no value in this sample", cl.Attr)
		}
		want := cl.valueWithout(owner)
		switch {
		case cl.Foreign:
			d.Drop = append(d.Drop, cl.Attr)
			reason = fmt.Sprintf(wording.SetByOther+"%s(%s), which stays", cl.Attr, cur)
			continue
		case want == cur:
			d.Release = append(d.Release, cl.Attr)
			continue
		}
		d.Changes = append(d.Changes, Change{Attr: cl.Attr, Before: cur, After: want, Base: AltersBaseQueue(&f.Row, cl.Attr)})
		d.Release = append(d.Release, cl.Attr)
		if DirectionOf(cl.Attr, cur, want) == Down {
			d.Kind = KindLowering
		}
	}
	if len(d.Changes) == 0 {
		d.Result, d.Reason = NoChange, reason
		if reason == "" {
			d.Reason = "already has its original value"
		}
		return d
	}
	f.Clusters = ClustersIn(d.Changes)
	if holds := guardHolds(f, d.Kind, a, loweringLever(a, d.Changes, f.V6), in); len(holds) > 0 {
		return holdDecision(holds...)
	}
	d.Result = Act
	return d
}

// revertAll restores every value that the daemon changed on a queue, for any rule. No guard
// applies, because a person requested it.
func revertAll(in *rule.Intent, f *Facts) Decision {
	d := Decision{Kind: KindRaising, Owner: in.Key.Situation}
	for _, attr := range AttributesOf(f.Target, &f.Row, f.Claims, f.Outs) {
		cl, out := f.Claims.get(f.Target, attr), f.Outs.Get(f.Target, attr)
		if cl == nil && out == nil {
			continue
		}
		cur, ok := SampledValue(&f.Row, attr)
		if !ok {
			return unknownDecision("%s has no value in this sample", attr)
		}
		setValue, before := "", ""
		switch {
		case cl != nil && !cl.Foreign:
			setValue, before = cl.Set, cl.Baseline
		case cl == nil:
			setValue, before = out.After, out.Before
		}
		d.Drop = append(d.Drop, attr)
		if cur == setValue && cur != before {
			base := attr == AttrUseQ && f.Row.Type == "QALIAS" && f.Row.Base != f.Row.Queue
			d.Changes = append(d.Changes, Change{Attr: attr, Before: cur, After: before, Base: base})
		}
	}
	d.Result = Act
	if len(d.Changes) == 0 {
		d.Result, d.Reason = NoChange, "the value that situationd set is no longer there"
	}
	return d
}
