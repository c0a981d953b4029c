package decide

import (
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// Confirmation selects the instances that may get moved messages.
type Confirmation int

// The confirmations.
const (
	// ConfirmNone allows every instance that the cluster chooses.
	ConfirmNone Confirmation = iota
	// ConfirmUnlessUnserved excludes instances whose daemon reports that they are unserved.
	ConfirmUnlessUnserved
	// ConfirmServed allows only instances whose daemon reports that they are served.
	ConfirmServed
)

// Reasons why a rule's messages have no target.
const (
	noReaders   = "no daemon among the peers confirms a reader elsewhere"
	allUnserved = "the daemons of the other instances report that none of them is served"
)

// AliasNeedsAddress is the reason why the messages behind a clustered alias stay.
const AliasNeedsAddress = "a put to a clustered alias resolves to the local queue behind it; " +
	"its messages move only if the rule has redistribute: {address: true}"

// PatternSkipsReplies is the reason why an availability rule does not move messages off a reply queue that it selects by
// pattern. The pattern of a formula does not select such a queue at all.
const PatternSkipsReplies = "the queue's name suggests replies, which must stay near their requester, and the rule matches it only by a pattern"

// RequiredConfirmation returns which peer reports a move requires about its target instances. ibmAlias
// is set for a clustered alias on IBM MQ.
func RequiredConfirmation(in *rule.Intent, a *rule.Action, ibmAlias bool) Confirmation {
	switch {
	case a.Confirm:
		return ConfirmServed
	case in.Origin == rule.ByHand && (!ibmAlias || !a.Address):
		return ConfirmNone
	case in.Origin == rule.ByHand:
		return ConfirmServed
	case LeverOf(in.Actions, false).Verb == sample.VerbPriority:
		return ConfirmUnlessUnserved // no report is needed: if a target were unserved, its own daemon would have lowered its priority
	case !ByBuiltInRule(in):
		return ConfirmUnlessUnserved // a situation without max_wait states its own conditions in only_if
	}
	return ConfirmServed
}

// MoveRefusal returns the reason why a rule never moves the messages of a queue, or "".
func MoveRefusal(in *rule.Intent, a *rule.Action, row *sample.Row) string {
	switch {
	case !in.Named && rule.SuggestsReplies(row.Queue):
		return PatternSkipsReplies
	case in.Origin != rule.ByHand && row.Type == "QALIAS" && !a.Address:
		return AliasNeedsAddress
	}
	return ""
}

// NoTargetReason returns the reason why no other instance may get a rule's messages, or "" if
// one may. The mover itself reports instances that the cluster would not choose.
func NoTargetReason(in *rule.Intent, a *rule.Action, row *sample.Row, v6, careful bool) string {
	confirm := RequiredConfirmation(in, a, false)
	if confirm == ConfirmNone {
		if careful && ReadersElsewhere(row) == 0 {
			return noReaders
		}
		return ""
	}
	lever := LeverOf(in.Actions, v6)
	if !row.InstancesKnown || ReadyElsewhere(*row, lever) == 0 {
		return ""
	}
	isTarget := func(x *sample.Instance) bool {
		isConfirmed := confirm != ConfirmServed || x.HasReport()
		return isConfirmed && x.MayGetMoved(ByBuiltInRule(in))
	}
	ranked := *row
	ranked.V6 = row.V6 || lever.V6
	switch {
	case sample.ReadyAmong(&ranked, lever.Lever, isTarget) > 0:
		return ""
	case confirm == ConfirmServed:
		return noReaders
	}
	return allUnserved
}

// ReadersElsewhere counts the readers that serve other instances, according to the peers.
func ReadersElsewhere(row *sample.Row) int {
	total := 0
	for in := range row.OtherInstances() {
		if in.IsServed() {
			total += max(in.Readers, 1) // a polling reader counts as one
		}
	}
	return total
}
