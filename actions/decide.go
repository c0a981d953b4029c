package actions

import (
	"fmt"
	"slices"

	"github.com/situationd/situationd/situations"
)

// decisionResult is the next thing to do with an action: wait, skip it or act.
type decisionResult int

const (
	doHold     decisionResult = iota // wait, for the reasons in Holds
	doNoChange                       // there is nothing to change; the next action follows
	doAct
)

// change is one attribute to alter. Before is its value in the sample.
type change struct {
	Attr   string `json:"attr"`
	Before string `json:"before"`
	After  string `json:"after"`
	// Base is set if the attribute is altered on the base queue of a clustered alias.
	Base bool `json:"base,omitempty"`
}

// decision is the result of deciding one action on the newest sample.
type decision struct {
	Result  decisionResult
	Holds   []Hold
	Reason  string
	Kind    kind
	Changes []change
	// The changes to claims. Claim is applied before the action. Join, Drop and Release are applied
	// after the action, or at once if there is nothing to change.
	Claim   []string // attributes to claim for Owner; for other changes see Claims.beginUnclaimedChange
	Join    []string // attributes that another rule has claimed; Owner becomes a holder, too
	Drop    []string // claims to delete: the value is foreign, or restored
	Release []string // attributes that Owner restores, or leaves to the other holders
	Owner   string
}

// holdDecision returns the decision to wait for the given reasons.
func holdDecision(holds ...Hold) decision { return decision{Result: doHold, Holds: holds} }

// unknownDecision returns the decision to wait because the sample lacks a fact.
func unknownDecision(format string, args ...any) decision {
	return holdDecision(Hold{Code: HoldUnknown, Text: fmt.Sprintf(format, args...)})
}

// decide returns the decision on one action of an intent. It is pure.
func decide(in *situations.Intent, index int, f *Facts) decision {
	a := &in.Actions[index]
	if d, ok := decideRestoreOnHold(in, index, f); ok {
		return d
	}
	if !f.Sampled {
		return unknownDecision("waiting for a sample")
	}
	if !f.Present {
		if !in.Row.Absent || altersAttributes(a) || a.Verb == situations.VerbRedistribute {
			return unknownDecision("the sample has no row of %s", f.Target.Queue)
		}
		f.Row = in.Row // the situation is about the missing item
	}
	if f.Inactive != "" && a.Verb != situations.VerbEvent {
		return holdDecision(Hold{Code: HoldInactive, Text: f.Inactive})
	}
	if holds := operatorHolds(f); len(holds) > 0 && in.By == "" && (a.Verb != situations.VerbEvent || f.Maintained) {
		return holdDecision(holds...)
	}
	if a.OnlyIf != nil {
		if d, ok := checkOnlyIf(a, f); !ok {
			return d
		}
	}
	switch a.Verb {
	case situations.VerbPut, situations.VerbRank, situations.VerbPriority:
		return decideSet(in, a, f)
	case situations.VerbWeight, situations.VerbStartChannel, situations.VerbStopChannel, situations.VerbSuspend, situations.VerbResume:
		return decideChannelOrQMgr(in, a, f)
	case situations.VerbRevert:
		if a.All {
			return decideRevertAll(in, f)
		}
		return decideRevert(in, a, f)
	case situations.VerbRedistribute:
		switch {
		case a.Never || f.NeverMove:
			return decision{Result: doNoChange, Reason: "a rule sets redistribute: never for this queue"}
		case f.Cancelled != "":
			return decision{Result: doNoChange, Reason: "cancelled by " + f.Cancelled}
		case f.Person != nil: // a hold also stops a manual run
			return holdDecision(operatorHolds(f)...)
		}
		return decideByGuards(in, a, f, kindNeutral)
	case situations.VerbEvent:
		return decideByGuards(in, a, f, kindEvent)
	case situations.VerbExec, situations.VerbMQSC, situations.VerbWebhook:
		if _, err := expandArguments(a, &f.Row); err != nil {
			return unknownDecision("%v", err)
		}
		return decideByGuards(in, a, f, kindNeutral)
	default:
		return decideByGuards(in, a, f, kindNeutral)
	}
}

// decideRestoreOnHold returns the decision on an action that a hold with AllowRestore lets through. Only the
// decision itself shows whether a change raises or lowers.
func decideRestoreOnHold(in *situations.Intent, index int, f *Facts) (decision, bool) {
	if f.Person == nil || !f.Person.AllowRestore || !altersAttributes(&in.Actions[index]) {
		return decision{}, false
	}
	free := *f
	free.Person = nil
	d := decide(in, index, &free)
	return d, d.Result == doNoChange || d.Result == doAct && d.Kind == kindRaising && bringsBack(in, &in.Actions[index], &d, f)
}

// bringsBack reports whether a raising ends a lowering. Others are new changes, such as promoting a reserve or
// starting a channel that a person has stopped.
func bringsBack(in *situations.Intent, a *situations.Action, d *decision, f *Facts) bool {
	isQueue := f.Target.Item().Group == situations.GroupQueue
	return a.Verb == situations.VerbRevert || in.Edge == situations.EdgeClear || slices.ContainsFunc(d.Changes, func(c change) bool {
		return f.Outs.get(f.Target, c.Attr) != nil || f.Claims.get(f.Target, c.Attr) != nil ||
			isQueue && (c.Before == "0" || c.Before == situations.Disabled)
	})
}

// checkOnlyIf reports whether an action's only_if is true. If not, it returns the decision. The condition
// is evaluated when the action is due, and again before each further run that moves messages.
func checkOnlyIf(a *situations.Action, f *Facts) (decision, bool) {
	switch a.OnlyIf.Eval(&f.Row) {
	case situations.True:
		return decision{}, true
	case situations.Unknown:
		return unknownDecision("only_if %s is unknown", a.OnlyIf), false
	default:
		return decision{Result: doNoChange, Reason: fmt.Sprintf("only_if %s is false", a.OnlyIf)}, false
	}
}

// decideByGuards decides an action that changes no attribute, so that only the guards can stop it.
func decideByGuards(in *situations.Intent, a *situations.Action, f *Facts, k kind) decision {
	if holds := guardHolds(f, k, a, Lever{}, in); len(holds) > 0 {
		return holdDecision(holds...)
	}
	return decision{Result: doAct, Kind: k}
}

// decideSet decides a change of PUT, CLWLRANK or CLWLPRTY.
func decideSet(in *situations.Intent, a *situations.Action, f *Facts) decision {
	if f.Target.Item().Group != situations.GroupQueue {
		return decideChannelOrQMgr(in, a, f)
	}
	attr, owner := attrOf(a.Verb), a.ClaimKey(in.Key).Situation
	cur, ok := sampledValue(&f.Row, attr)
	if !ok {
		return unknownDecision("%s has no value in this sample", attr)
	}
	cl := f.Claims.get(f.Target, attr)
	if a.Claim && cl != nil && !cl.Foreign {
		if other := cl.conflictingHolder(owner, a.Value); other != nil {
			return holdDecision(Hold{Code: HoldConflict, Text: fmt.Sprintf("%s has set %s(%s), and this rule wants %s", other.Owner, attr, other.Value, a.Value)})
		}
	}
	if a.Claim && cl != nil && cl.Foreign {
		d := decision{Result: doNoChange, Reason: fmt.Sprintf("somebody else set %s(%s), which stays", attr, cur)}
		if in.Edge != situations.EdgeRepeat {
			d.Drop = []string{attr}
		}
		return d
	}
	d := decision{Owner: owner}
	dir := directionOf(attr, cur, a.Value)
	if cur != a.Value {
		d.Changes = append(d.Changes, change{Attr: attr, Before: cur, After: a.Value})
	}
	useq, err := decideUseQ(in, a, f, dir)
	if err != "" {
		return unknownDecision("%s", err)
	}
	d.Drop = useq.Drop
	d.Changes = append(d.Changes, useq.Changes...)
	if len(d.Changes) == 0 {
		d.Result, d.Reason = doNoChange, fmt.Sprintf("%s(%s) already", attr, cur)
		if a.Claim && cl != nil && !cl.Foreign {
			d.Join = []string{attr}
		}
		return d
	}
	d.Kind = kindRaising
	if dir == lowering || dir == unchanged && a.Lowest() {
		d.Kind = kindLowering
	}
	if holds := guardHolds(f, d.Kind, a, leverOf(a, f.V6), in); len(holds) > 0 {
		return holdDecision(holds...)
	}
	d.Result = doAct
	if a.Claim && cur != a.Value {
		d.Claim = append(d.Claim, attr)
	}
	d.Claim = append(d.Claim, useq.Claim...)
	return d
}

// decideUseQ adds the change for `useq: any`. Without CLWLUSEQ(ANY), local applications keep
// putting to the lowered instance. Raising the lever restores the value that was found.
//
// Only local queues have CLWLUSEQ, and a base queue's value has no effect on its alias. Earlier
// releases set the attribute on the base queue anyway, so such a claim is still restored.
func decideUseQ(in *situations.Intent, a *situations.Action, f *Facts, dir direction) (d decision, problem string) {
	cl := f.Claims.get(f.Target, attrUseQ)
	goesDown := dir == lowering || dir == unchanged && a.Lowest()
	sets := goesDown && a.UseQ != "" && f.Row.Type != "QALIAS"
	if cl == nil && !sets {
		return d, ""
	}
	cur, ok := sampledValue(&f.Row, attrUseQ)
	if !ok {
		return d, attrUseQ + " has no value in this sample"
	}
	switch {
	case cl != nil && cl.Foreign && in.MaxWait > 0: // a person's value stays until the outage ends
	case sets && cur != useAny:
		d.Changes = []change{{Attr: attrUseQ, Before: cur, After: useAny}}
		d.Claim = []string{attrUseQ}
	case !goesDown && cl != nil && cl.Foreign:
		d.Drop = []string{attrUseQ}
	case !goesDown && cl != nil && cur != cl.Baseline:
		d.Changes = []change{{Attr: attrUseQ, Before: cur, After: cl.Baseline, Base: altersBaseQueue(&f.Row, attrUseQ)}}
		d.Drop = []string{attrUseQ}
	}
	return d, ""
}

// decideRevert decides how to restore the values that one rule has claimed.
func decideRevert(in *situations.Intent, a *situations.Action, f *Facts) decision {
	owner := a.ClaimKey(in.Key).Situation
	d := decision{Owner: owner, Kind: kindRaising}
	claims := f.Claims.claimedBy(f.Target, owner)
	if len(claims) == 0 {
		return decision{Result: doNoChange, Reason: "nothing of ours to give back"}
	}
	var reason string
	for _, cl := range claims {
		cur, ok := sampledValue(&f.Row, cl.Attr)
		if !ok {
			return unknownDecision("%s has no value in this sample", cl.Attr)
		}
		want := cl.valueWithout(owner)
		switch {
		case cl.Foreign:
			d.Drop = append(d.Drop, cl.Attr)
			reason = fmt.Sprintf("somebody else set %s(%s), which stays", cl.Attr, cur)
			continue
		case want == cur:
			d.Release = append(d.Release, cl.Attr)
			continue
		}
		d.Changes = append(d.Changes, change{Attr: cl.Attr, Before: cur, After: want, Base: altersBaseQueue(&f.Row, cl.Attr)})
		d.Release = append(d.Release, cl.Attr)
		if directionOf(cl.Attr, cur, want) == lowering {
			d.Kind = kindLowering
		}
	}
	if len(d.Changes) == 0 {
		d.Result, d.Reason = doNoChange, reason
		if reason == "" {
			d.Reason = "already has its original value"
		}
		return d
	}
	f.Clusters = clustersIn(d.Changes)
	if holds := guardHolds(f, d.Kind, a, loweringLever(a, d.Changes, f.V6), in); len(holds) > 0 {
		return holdDecision(holds...)
	}
	d.Result = doAct
	return d
}

// verbOf returns the verb that sets an attribute to a value.
func verbOf(attr, value string) situations.Verb {
	switch baseAttr(attr) {
	case attrWeight:
		return situations.VerbWeight
	case attrStatus:
		if value == situations.Stopped {
			return situations.VerbStopChannel
		}
		return situations.VerbStartChannel
	case attrSuspend:
		if value == situations.Yes {
			return situations.VerbSuspend
		}
		return situations.VerbResume
	case attrRank:
		return situations.VerbRank
	case attrPriority:
		return situations.VerbPriority
	default:
		return situations.VerbPut
	}
}
