package decide

import (
	"slices"
	"strconv"
	"strings"

	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// The attributes that levers change.
const (
	attrPut      = sample.AttrPut
	attrRank     = sample.AttrRank
	attrPriority = sample.AttrPriority
	attrWeight   = sample.AttrWeight
	attrStatus   = sample.AttrStatus
	attrSuspend  = sample.AttrSuspend // of one cluster: SUSPEND(C1)

	enabled  = sample.Enabled
	disabled = sample.Disabled
)

// CLWLUSEQ(ANY) is set together with a lever, so that local applications stop preferring the local instance.
const (
	AttrUseQ = "CLWLUSEQ"
	UseQAny  = "ANY"
)

// Lever is the attribute that a rule lowers to take an instance out of the workload balancing,
// together with the version of the workload algorithm.
type Lever struct {
	sample.Lever
	// V6 selects the algorithm of releases before MQ 8, which drops put-disabled instances before it
	// compares ranks.
	V6 bool
}

// LeverOf returns the lever of the first action that has one. Without a lever, all other instances
// that could be chosen count as ready.
func LeverOf(actions []rule.Action, v6 bool) Lever {
	for i := range actions {
		if actions[i].Verb.Attr() != "" {
			return leverOf(&actions[i], v6)
		}
	}
	return Lever{V6: v6}
}

func leverOf(a *rule.Action, v6 bool) Lever {
	l := Lever{Lever: sample.Lever{Verb: a.Verb}, V6: v6}
	if n, err := strconv.Atoi(a.Value); err == nil {
		l.Value = n // put has no number
	}
	l.Lever = a.Assumed(l.Lever)
	return l
}

// loweringLever returns the lever that an action lowers. For a revert, it is the lever of the first
// attribute that goes down.
func loweringLever(a *rule.Action, changes []Change, v6 bool) Lever {
	for _, c := range changes {
		if a.Verb == sample.VerbRevert && DirectionOf(c.Attr, c.Before, c.After) == Down {
			lever := leverOf(&rule.Action{Verb: VerbOf(c.Attr, c.After), Value: c.After}, v6)
			// Another instance at the same value is enough. If that instance had to be higher, the
			// last of several daemons could never restore its value.
			lever.Value--
			return lever
		}
	}
	return leverOf(a, v6)
}

// LeverOn returns the lever that the changes of an action lower, as it affects the instances of a target.
func LeverOn(t Target, a *rule.Action, changes []Change, v6 bool) Lever {
	return loweringLever(a, changes, v6).forTarget(t)
}

// IsQueuePriority reports whether the lever is the priority of a queue. IBM MQ compares it after PUT
// and the state of channels, so lowering the priority never makes a put fail, and needs no agreement
// of the peers.
func IsQueuePriority(l Lever) bool { return l.Verb == sample.VerbPriority && !l.Channel }

// AltersBaseQueue reports whether an attribute of an alias is altered on its base queue.
func AltersBaseQueue(row *sample.Row, attr string) bool {
	return attr == AttrUseQ && row.Type == "QALIAS" && row.Base != row.Queue
}

// ReadyElsewhere counts the other instances that the
// workload algorithm could choose once the lever is down. For rank and priority these must be strictly
// above the local instance. Readers play no part. The result is valid only if row.InstancesKnown.
func ReadyElsewhere(row sample.Row, lever Lever) int {
	row.V6 = row.V6 || lever.V6
	return sample.ReadyElsewhere(&row, lever.Lever)
}

// BaseAttr strips the cluster from an attribute: SUSPEND(C1) becomes SUSPEND.
func BaseAttr(attr string) string {
	base, _, _ := strings.Cut(attr, "(")
	return base
}

// suspendIn returns the attribute for SUSPEND in one cluster.
func suspendIn(cluster string) string { return attrSuspend + "(" + cluster + ")" }

// ClusterIn returns the cluster of an attribute such as SUSPEND(C1), or "".
func ClusterIn(attr string) string {
	_, cluster, ok := strings.Cut(attr, "(")
	if !ok {
		return ""
	}
	return strings.TrimSuffix(cluster, ")")
}

// AttributesOf lists the attributes that levers can set on a target. row may be nil. A queue manager
// has a SUSPEND attribute for each cluster, including clusters that it has left while a claim or
// lowering remains.
func AttributesOf(t Target, row *sample.Row, c *Claims, o *Lowerings) []string {
	switch t.Item().Group {
	case sample.GroupChannel:
		return []string{attrWeight, attrRank, attrPriority, attrStatus}
	case sample.GroupQMgr:
		var out []string
		if row != nil {
			for _, cluster := range row.Clusters {
				out = append(out, suspendIn(cluster))
			}
		}
		if c != nil {
			out = append(out, attributesInMap(c.byKey, t)...)
		}
		if o != nil {
			out = append(out, attributesInMap(o.byKey, t)...)
		}
		slices.Sort(out)
		return slices.Compact(out)
	case sample.GroupQueue:
		return []string{attrPut, attrRank, attrPriority, AttrUseQ}
	default:
		return nil
	}
}

func attributesInMap[V any](m map[claimKey]V, t Target) []string {
	var out []string
	for k := range m {
		if k.target == t {
			out = append(out, k.attr)
		}
	}
	return out
}

// Direction is the effect of a change on an instance's share of the workload.
type Direction int

// The directions.
const (
	Unchanged Direction = iota
	Down
	Up
)

// DirectionOf compares two values of one attribute.
func DirectionOf(attr, from, to string) Direction {
	if attr == AttrUseQ || from == to {
		return Unchanged
	}
	switch BaseAttr(attr) {
	case attrPut, attrStatus, attrSuspend:
		if to == disabled || to == sample.Stopped || to == sample.Yes {
			return Down
		}
		return Up
	}
	f, ferr := strconv.Atoi(from)
	t, terr := strconv.Atoi(to)
	if ferr != nil || terr != nil {
		return Unchanged
	}
	if t < f {
		return Down
	}
	return Up
}

// forTarget returns the lever as it affects the instances of a target. A channel's rank and priority
// count before those of the queue. Suspending, stopping and changing a weight are treated like
// PUT(DISABLED), whatever the ranks are.
func (l Lever) forTarget(t Target) Lever {
	g := t.Item().Group
	if g == sample.GroupQueue {
		return l
	}
	if l.Verb != sample.VerbRank && l.Verb != sample.VerbPriority {
		return Lever{Lever: sample.Lever{Verb: sample.VerbPut}, V6: l.V6}
	}
	l.Channel = true
	return l
}

// VerbOf returns the verb that sets an attribute to a value.
func VerbOf(attr, value string) sample.Verb {
	switch BaseAttr(attr) {
	case attrWeight:
		return sample.VerbWeight
	case attrStatus:
		if value == sample.Stopped {
			return sample.VerbStopChannel
		}
		return sample.VerbStartChannel
	case attrSuspend:
		if value == sample.Yes {
			return sample.VerbSuspend
		}
		return sample.VerbResume
	case attrRank:
		return sample.VerbRank
	case attrPriority:
		return sample.VerbPriority
	default:
		return sample.VerbPut
	}
}

// NeedsRestore reports whether a change has to be restored. CLWLUSEQ(ANY) counts, because it is set and
// restored together with a lowering.
func NeedsRestore(c Change) bool {
	return DirectionOf(c.Attr, c.Before, c.After) == Down || (c.Attr == AttrUseQ && c.After == UseQAny)
}

// AssumePrepared replaces each priority of 0 with the one that situationd protect would set.
func AssumePrepared(row *sample.Row) {
	const usual, reserve = 5, 1
	assumed := usual
	if slices.ContainsFunc(row.Instances, func(in sample.Instance) bool { return in.ClwlPrty > 0 }) {
		assumed = reserve
	}
	row.Instances = slices.Clone(row.Instances)
	for i := range row.Instances {
		row.Instances[i].ClwlPrty = max(row.Instances[i].ClwlPrty, assumed)
	}
	if priority, _ := SampledValue(row, attrPriority); priority == "0" {
		OverlayValues(row, []Value{{Attr: attrPriority, Value: strconv.Itoa(assumed)}})
	}
}
