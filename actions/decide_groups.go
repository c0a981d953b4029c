package actions

import (
	"fmt"

	"github.com/situationd/situationd/situations"
)

// decideChannelOrQMgr decides a change of a channel or of the queue manager. SUSPEND has one value for
// each cluster, so one action may change several attributes.
func decideChannelOrQMgr(in *situations.Intent, a *situations.Action, f *Facts) decision {
	attrs, hold := attributesSetBy(a, f)
	if hold != nil {
		return holdDecision(*hold)
	}
	d := decision{Owner: a.ClaimKey(in.Key).Situation, Kind: kindRaising}
	var noChangeReason string
	for _, attr := range attrs {
		cur, ok := sampledValue(&f.Row, attr)
		if !ok {
			return unknownDecision("%s has no value in this sample", attr)
		}
		cl := f.Claims.get(f.Target, attr)
		if a.Claim && cl != nil && !cl.Foreign {
			if other := cl.conflictingHolder(d.Owner, a.Wanted()); other != nil {
				return holdDecision(Hold{Code: HoldConflict, Text: fmt.Sprintf("%s has set %s(%s), and this rule wants %s", other.Owner, attr, other.Value, a.Wanted())})
			}
		}
		if a.Claim && cl != nil && cl.Foreign {
			noChangeReason = fmt.Sprintf("somebody else set %s(%s), which stays", attr, cur)
			if in.Edge != situations.EdgeRepeat {
				d.Drop = append(d.Drop, attr)
			}
			continue
		}
		before := cur
		if a.Verb == situations.VerbStartChannel {
			before = statusBeforeStart(&f.Row, cur)
			if before == a.Wanted() && !channelIsUp(&f.Row) {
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
		d.Changes = append(d.Changes, change{Attr: attr, Before: before, After: a.Wanted()})
		if directionOf(attr, cur, a.Wanted()) == lowering {
			d.Kind = kindLowering
		}
		if a.Claim && cur != a.Wanted() {
			d.Claim = append(d.Claim, attr)
		}
	}
	if len(d.Changes) == 0 {
		d.Result, d.Reason = doNoChange, noChangeReason
		return d
	}
	f.Clusters = clustersIn(d.Changes)
	if holds := guardHolds(f, d.Kind, a, leverOf(a, f.V6), in); len(holds) > 0 {
		return holdDecision(holds...)
	}
	d.Result = doAct
	return d
}

// attributesSetBy returns the attributes that an action sets, or a hold if it cannot set any.
func attributesSetBy(a *situations.Action, f *Facts) ([]string, *Hold) {
	attr := attrOf(a.Verb)
	switch {
	case attr == attrStatus:
		return []string{attr}, nil
	case attr != attrSuspend:
		if env, ok := f.Row.Env.(situations.ChannelAttributes); ok && !isClusterReceiver(&f.Row) {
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
// returns cur, the result of sampledValue.
func statusBeforeStart(row *situations.Row, cur string) string {
	env, ok := row.Env.(situations.ChannelAttributes)
	if !ok || cur == situations.Stopped || runningOrStarting(env.STATUS) {
		return cur
	}
	return env.STATUS
}

// displayValue returns a value as DISPLAY shows it.
func displayValue(row *situations.Row, attr, cur string) string {
	if env, ok := row.Env.(situations.ChannelAttributes); ok && attr == attrStatus {
		return env.STATUS
	}
	return cur
}
