package decide

import (
	"fmt"

	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// setOnQueue decides a change of PUT, CLWLRANK or CLWLPRTY. See Claim.isLeftAlone for a value that others have changed.
func setOnQueue(in *rule.Intent, a *rule.Action, f *Facts) Decision {
	if f.Target.Item().Group != sample.GroupQueue {
		return setOnChannelOrQMgr(in, a, f)
	}
	attr, owner := a.Verb.Attr(), a.ClaimKey(in.Key).Situation
	cur, ok := SampledValue(&f.Row, attr)
	if !ok {
		return unknownDecision("%s has no value in this sample", attr)
	}
	cl := f.Claims.get(f.Target, attr)
	if a.Claim && cl != nil && !cl.Foreign {
		if other := cl.conflictingHolder(owner, a.Value); other != nil {
			return holdDecision(Hold{Code: HoldConflict, Text: fmt.Sprintf("%s has set %s(%s), and this rule wants %s", other.Owner, attr, other.Value, a.Value)})
		}
	}
	if a.Claim && cl.isLeftAlone(in) {
		d := Decision{Result: NoChange, Reason: fmt.Sprintf(wording.SetByOther+"%s(%s), which stays", attr, cur)}
		if in.Edge != rule.EdgeRepeat {
			d.Drop = []string{attr}
		}
		return d
	}
	d := Decision{Owner: owner}
	dir := DirectionOf(attr, cur, a.Value)
	if cur != a.Value {
		d.Changes = append(d.Changes, Change{Attr: attr, Before: cur, After: a.Value})
	}
	useq, err := useQChange(a, f, dir)
	if err != "" {
		return unknownDecision("%s", err)
	}
	d.Drop = useq.Drop
	d.Changes = append(d.Changes, useq.Changes...)
	if len(d.Changes) == 0 {
		d.Result, d.Reason = NoChange, fmt.Sprintf("%s(%s) already", attr, cur)
		if a.Claim && cl != nil && !cl.Foreign {
			d.Join = []string{attr}
		}
		if in.Observer != "" && d.Join != nil { // the value is simulated
			d.Reason = fmt.Sprintf("it would have changed %s from %s to %s, and would leave it there", attr, cl.Baseline, cur)
		}
		return d
	}
	d.Kind = KindRaising
	if dir == Down || (dir == Unchanged && a.Lowest()) {
		d.Kind = KindLowering
	}
	if holds := guardHolds(f, d.Kind, a, leverOf(a, f.V6), in); len(holds) > 0 {
		return holdDecision(holds...)
	}
	d.Result = Act
	d.IsRepeated = ByBuiltInRule(in) && cl != nil && cl.Undone
	if a.Claim && cur != a.Value {
		d.Claim = append(d.Claim, attr)
	}
	d.Claim = append(d.Claim, useq.Claim...)
	return d
}

// useQChange adds the change for `useq: any`. Without CLWLUSEQ(ANY), local applications keep
// putting to the lowered instance. Raising the lever restores the value that was found.
//
// Only local queues have CLWLUSEQ, and a base queue's value has no effect on its alias. Earlier
// releases set the attribute on the base queue anyway, so such a claim is still restored.
func useQChange(a *rule.Action, f *Facts, dir Direction) (d Decision, problem string) {
	cl := f.Claims.get(f.Target, AttrUseQ)
	goesDown := dir == Down || (dir == Unchanged && a.Lowest())
	if f.Replaces && !goesDown { // 1 in place of 0 is still a lowering
		out := f.Outs.Get(f.Target, a.Verb.Attr())
		goesDown = out != nil && DirectionOf(out.Attr, out.Before, a.Value) == Down
	}
	sets := goesDown && a.UseQ != "" && f.Row.Type != "QALIAS"
	if cl == nil && !sets {
		return d, ""
	}
	cur, ok := SampledValue(&f.Row, AttrUseQ)
	if !ok {
		return d, AttrUseQ + " has no value in this sample"
	}
	switch {
	case sets && cur != UseQAny:
		d.Changes = []Change{{Attr: AttrUseQ, Before: cur, After: UseQAny}}
		d.Claim = []string{AttrUseQ}
	case !goesDown && cl != nil && cl.Foreign:
		d.Drop = []string{AttrUseQ}
	case !goesDown && cl != nil && cur != cl.Baseline:
		d.Changes = []Change{{Attr: AttrUseQ, Before: cur, After: cl.Baseline, Base: AltersBaseQueue(&f.Row, AttrUseQ)}}
		d.Drop = []string{AttrUseQ}
	}
	return d, ""
}

// setOnChannelOrQMgr decides a change of a channel or of the queue manager. SUSPEND has one value for
// each cluster, so one action may change several attributes.
func setOnChannelOrQMgr(in *rule.Intent, a *rule.Action, f *Facts) Decision {
	attrs, hold := attributesSetBy(a, f)
	if hold != nil {
		return holdDecision(*hold)
	}
	d := Decision{Owner: a.ClaimKey(in.Key).Situation, Kind: KindRaising}
	var noChangeReason string
	for _, attr := range attrs {
		cur, ok := SampledValue(&f.Row, attr)
		if !ok {
			return unknownDecision("%s has no value in this sample", attr)
		}
		cl := f.Claims.get(f.Target, attr)
		if a.Claim && cl != nil && !cl.Foreign {
			if other := cl.conflictingHolder(d.Owner, a.Wanted()); other != nil {
				return holdDecision(Hold{Code: HoldConflict, Text: fmt.Sprintf("%s has set %s(%s), and this rule wants %s", other.Owner, attr, other.Value, a.Wanted())})
			}
		}
		if a.Claim && cl.isLeftAlone(in) {
			noChangeReason = fmt.Sprintf(wording.SetByOther+"%s(%s), which stays", attr, cur)
			if in.Edge != rule.EdgeRepeat {
				d.Drop = append(d.Drop, attr)
			}
			continue
		}
		before := cur
		if a.Verb == sample.VerbStartChannel {
			before = statusBeforeStart(&f.Row, cur)
			if before == a.Wanted() && !ChannelIsUp(&f.Row) {
				return unknownDecision("%s is %s", f.Target.Queue, displayValue(&f.Row, attr, cur)) // the start may still fail
			}
		}
		if before == a.Wanted() {
			noChangeReason = fmt.Sprintf("%s(%s) already", attr, displayValue(&f.Row, attr, cur))
			if a.Claim && cl != nil && !cl.Foreign {
				d.Join = append(d.Join, attr)
			}
			continue
		}
		d.Changes = append(d.Changes, Change{Attr: attr, Before: before, After: a.Wanted()})
		if DirectionOf(attr, cur, a.Wanted()) == Down {
			d.Kind = KindLowering
		}
		if a.Claim && cur != a.Wanted() {
			d.Claim = append(d.Claim, attr)
		}
	}
	if len(d.Changes) == 0 {
		d.Result, d.Reason = NoChange, noChangeReason
		return d
	}
	f.Clusters = ClustersIn(d.Changes)
	if holds := guardHolds(f, d.Kind, a, leverOf(a, f.V6), in); len(holds) > 0 {
		return holdDecision(holds...)
	}
	d.Result = Act
	return d
}

// attributesSetBy returns the attributes that an action sets, or a hold if it cannot set any.
func attributesSetBy(a *rule.Action, f *Facts) ([]string, *Hold) {
	attr := a.Verb.Attr()
	switch {
	case attr == attrStatus:
		return []string{attr}, nil
	case attr != attrSuspend:
		if env, ok := f.Row.ChannelAttrs(); ok && !isClusterReceiver(&f.Row) {
			return nil, &Hold{Code: HoldChannelType, Text: fmt.Sprintf("%s is a %s: the %s that counts is that of the CLUSRCVR, at the queue manager that it leads to", f.Target.Queue, env.CHLTYPE, a.Verb)}
		}
		return []string{attr}, nil
	}
	clusters := a.Clusters
	if len(clusters) == 0 {
		clusters = f.Row.Clusters
	}
	if len(clusters) == 0 {
		return nil, &Hold{Code: HoldUnknown, Text: f.Target.QMgr + " is in no cluster"}
	}
	attrs := make([]string, len(clusters))
	for i, c := range clusters {
		attrs[i] = suspendIn(c)
	}
	return attrs, nil
}

// statusBeforeStart returns the actual status of a channel that is not stopped, running or starting.
// That status differs from the wanted value, so the channel gets a START. For every other channel it
// returns cur, the result of SampledValue.
func statusBeforeStart(row *sample.Row, cur string) string {
	env, ok := row.ChannelAttrs()
	if !ok || cur == sample.Stopped || runningOrStarting(env.STATUS) {
		return cur
	}
	return env.STATUS
}

// displayValue returns a value as DISPLAY shows it.
func displayValue(row *sample.Row, attr, cur string) string {
	if env, ok := row.ChannelAttrs(); ok && attr == attrStatus {
		return env.STATUS
	}
	return cur
}
