package decide

import (
	"slices"

	"github.com/situationd/situationd/internal/config/ruleversion"
	"github.com/situationd/situationd/situations"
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

// PatternNeedsNames is the reason why a version 1 rule does not move messages off queues that it selects by
// pattern.
const PatternNeedsNames = "on IBM MQ a rule of version 1 moves messages only off queues that it names, not off those of a pattern"

// RequiredConfirmation returns which peer reports a move requires about its target instances. ibmAlias
// is set for a clustered alias on IBM MQ.
func RequiredConfirmation(in *situations.Intent, a *situations.Action, ibmAlias bool) Confirmation {
	switch {
	case a.Confirm:
		return ConfirmServed
	case ruleversion.Of(in.Version).ChecksTargets && LeverOf(in.Actions, false).Verb == situations.VerbPriority:
		return ConfirmUnlessUnserved // no report is needed: if a target were unserved, its own daemon would have lowered its priority
	case ruleversion.Of(in.Version).ChecksTargets && in.MaxWait == 0:
		return ConfirmUnlessUnserved // a situation without max_wait states its own conditions in only_if
	case ruleversion.Of(in.Version).ChecksTargets, ibmAlias && a.Address:
		return ConfirmServed
	default:
		return ConfirmNone
	}
}

// MoveRefusal returns the reason why a rule never moves the messages of a queue, or "".
func MoveRefusal(in *situations.Intent, a *situations.Action, row *situations.Row, careful bool) string {
	switch {
	case !ruleversion.Of(in.Version).MovesOffPatterns && careful && !in.Named:
		return PatternNeedsNames
	case ruleversion.Of(in.Version).AliasNeedsAddress && row.Type == "QALIAS" && !a.Address:
		return AliasNeedsAddress
	}
	return ""
}

// NoTargetReason returns the reason why no other instance may get a rule's messages, or "" if
// one may. The mover itself reports instances that the cluster would not choose.
func NoTargetReason(in *situations.Intent, a *situations.Action, row *situations.Row, v6, careful bool) string {
	confirm, lever := RequiredConfirmation(in, a, false), LeverOf(in.Actions, v6)
	switch {
	case confirm == ConfirmNone:
		if careful && ReadersElsewhere(row) == 0 {
			return noReaders
		}
	case !row.InstancesKnown, ReadyElsewhere(*row, lever) == 0, ReadyElsewhere(suspendUnconfirmed(*row, confirm, in.MaxWait > 0), lever) > 0:
	case confirm == ConfirmServed:
		return noReaders
	default:
		return allUnserved
	}
	return ""
}

// suspendUnconfirmed returns a copy of the row in which the instances that must not get messages are
// marked as suspended. ReadyElsewhere then ignores them. A paced run may use an instance that is behind, because
// the mover compares the ages of their messages.
func suspendUnconfirmed(row situations.Row, confirm Confirmation, paced bool) situations.Row {
	row.Instances = slices.Clone(row.Instances)
	for i := range row.Instances {
		in := &row.Instances[i]
		if paced && in.Peer.State == situations.StateBehind {
			continue
		}
		if n, known := activeReaders(in); !in.Local && n == 0 && (known || confirm == ConfirmServed) {
			in.Suspended = true
		}
	}
	return row
}

// activeReaders counts the readers that serve another instance, according to that instance's daemon. A
// polling reader counts as one. Daemons of earlier releases report only open handles.
func activeReaders(in *situations.Instance) (n int, known bool) {
	switch service := in.Peer.Service; {
	case in.Peer.Known && service == situations.ServiceServed:
		return max(in.Readers, 1), true
	case in.Peer.Known && service != situations.ServiceUnknown:
		return 0, true
	case in.ReadersKnown:
		return in.Readers, true
	default:
		return 0, false
	}
}

// ReadersElsewhere counts the readers that serve other instances, according to the peers.
func ReadersElsewhere(row *situations.Row) int {
	total := 0
	for in := range row.OtherInstances() {
		n, _ := activeReaders(in)
		total += n
	}
	return total
}
