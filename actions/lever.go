package actions

import (
	"slices"
	"strconv"
	"strings"

	"github.com/situationd/situationd/situations"
)

// The attributes that levers change.
const (
	attrPut      = situations.AttrPut
	attrRank     = situations.AttrRank
	attrPriority = situations.AttrPriority
	attrWeight   = situations.AttrWeight
	attrStatus   = situations.AttrStatus
	attrSuspend  = situations.AttrSuspend // of one cluster: SUSPEND(C1)
	attrUseQ     = "CLWLUSEQ"

	enabled  = situations.Enabled
	disabled = situations.Disabled
	useAny   = "ANY"
)

// Lever is the attribute that a rule lowers to take an instance out of the workload balancing,
// together with the version of the workload algorithm.
type Lever struct {
	situations.Lever
	// V6 selects the algorithm of releases before MQ 8, which drops put-disabled instances before it
	// compares ranks.
	V6 bool
}

// LeverOf returns the lever of the first action that has one. Without a lever, all other instances
// that could be chosen count as ready.
func LeverOf(actions []situations.Action, v6 bool) Lever {
	for i := range actions {
		if attrOf(actions[i].Verb) != "" {
			return leverOf(&actions[i], v6)
		}
	}
	return Lever{V6: v6}
}

func leverOf(a *situations.Action, v6 bool) Lever {
	l := Lever{Lever: situations.Lever{Verb: a.Verb}, V6: v6}
	if n, err := strconv.Atoi(a.Value); err == nil {
		l.Value = n // put has no number
	}
	return l
}

// loweringLever returns the lever that an action lowers. For a revert, it is the lever of the first
// attribute that goes down.
func loweringLever(a *situations.Action, changes []change, v6 bool) Lever {
	for _, c := range changes {
		if a.Verb == situations.VerbRevert && directionOf(c.Attr, c.Before, c.After) == lowering {
			lever := leverOf(&situations.Action{Verb: verbOf(c.Attr, c.After), Value: c.After}, v6)
			// Another instance at the same value is enough. If that instance had to be higher, the
			// last of several daemons could never restore its value.
			lever.Value--
			return lever
		}
	}
	return leverOf(a, v6)
}

// isQueuePriority reports whether the lever is the priority of a queue. IBM MQ compares it after PUT
// and the state of channels, so lowering the priority never makes a put fail, and needs no agreement
// of the peers.
func (l Lever) isQueuePriority() bool { return l.Verb == situations.VerbPriority && !l.Channel }

// altersBaseQueue reports whether an attribute of an alias is altered on its base queue.
func altersBaseQueue(row *situations.Row, attr string) bool {
	return attr == attrUseQ && row.Type == "QALIAS" && row.Base != row.Queue
}

// ReadyElsewhere computes READY_ELSEWHERE for formulas. It counts the other instances that the
// workload algorithm could choose once the lever is down. For rank and priority these must be strictly
// above the local instance. Readers play no part. The result is valid only if row.InstancesKnown.
func ReadyElsewhere(row situations.Row, lever Lever) int {
	row.V6 = row.V6 || lever.V6
	return situations.ReadyElsewhere(&row, lever.Lever)
}

func attrOf(v situations.Verb) string { return v.Attr() }

// baseAttr strips the cluster from an attribute: SUSPEND(C1) becomes SUSPEND.
func baseAttr(attr string) string {
	base, _, _ := strings.Cut(attr, "(")
	return base
}

// suspendIn returns the attribute for SUSPEND in one cluster.
func suspendIn(cluster string) string { return attrSuspend + "(" + cluster + ")" }

// clusterIn returns the cluster of an attribute such as SUSPEND(C1), or "".
func clusterIn(attr string) string {
	_, cluster, ok := strings.Cut(attr, "(")
	if !ok {
		return ""
	}
	return strings.TrimSuffix(cluster, ")")
}

// attributesOf lists the attributes that levers can set on a target. row may be nil. A queue manager
// has a SUSPEND attribute for each cluster, including clusters that it has left while a claim or
// lowering remains.
func attributesOf(t Target, row *situations.Row, c *Claims, o *lowerings) []string {
	switch t.Item().Group {
	case situations.GroupChannel:
		return []string{attrWeight, attrRank, attrPriority, attrStatus}
	case situations.GroupQMgr:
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
	case situations.GroupQueue:
		return []string{attrPut, attrRank, attrPriority, attrUseQ}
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

// direction is the effect of a change on an instance's share of the workload.
type direction int

const (
	unchanged direction = iota
	lowering
	raising
)

// directionOf compares two values of one attribute.
func directionOf(attr, from, to string) direction {
	if attr == attrUseQ || from == to {
		return unchanged
	}
	switch baseAttr(attr) {
	case attrPut, attrStatus, attrSuspend:
		if to == disabled || to == situations.Stopped || to == situations.Yes {
			return lowering
		}
		return raising
	}
	f, ferr := strconv.Atoi(from)
	t, terr := strconv.Atoi(to)
	if ferr != nil || terr != nil {
		return unchanged
	}
	if t < f {
		return lowering
	}
	return raising
}

// sampledValue reads an attribute from a row. ok is false if the sample has no value.
func sampledValue(row *situations.Row, attr string) (value string, ok bool) {
	for _, m := range row.Missing {
		if m == attr {
			return "", false
		}
	}
	switch env := row.Env.(type) {
	case situations.Attributes:
		value = queueValue(&env, attr)
	case situations.ChannelAttributes:
		value = channelValue(&env, attr)
	case situations.QMgrAttributes:
		value = qmgrValue(row, &env, attr)
	}
	return value, value != ""
}

func queueValue(env *situations.Attributes, attr string) (value string) {
	switch attr {
	case attrPut:
		value = env.PUT
	case attrRank:
		value = strconv.Itoa(env.CLWLRANK)
	case attrPriority:
		value = strconv.Itoa(env.CLWLPRTY)
	case attrUseQ:
		value = env.CLWLUSEQ
	}
	return value
}

// channelValue reduces STATUS to stopped or started, because a channel's other states change by
// themselves.
func channelValue(env *situations.ChannelAttributes, attr string) string {
	switch attr {
	case attrWeight:
		return strconv.Itoa(env.CLWLWGHT)
	case attrRank:
		return strconv.Itoa(env.CLWLRANK)
	case attrPriority:
		return strconv.Itoa(env.CLWLPRTY)
	case attrStatus:
		switch env.STATUS {
		case "":
			return ""
		case "STOPPED", "STOPPING":
			return situations.Stopped
		}
		return situations.Started
	}
	return ""
}

func qmgrValue(row *situations.Row, env *situations.QMgrAttributes, attr string) string {
	cluster := clusterIn(attr)
	switch {
	case env.SUSPEND == "" || cluster != "" && !slices.Contains(row.Clusters, cluster):
		return ""
	case cluster == "":
		return env.SUSPEND
	case slices.Contains(row.Suspended, cluster):
		return situations.Yes
	}
	return situations.No
}

// runningOrStarting reports whether a channel runs or is starting, so that START would change nothing.
func runningOrStarting(status string) bool {
	switch status {
	case "RUNNING", "STARTING", "BINDING", "INITIALIZING", "REQUESTING", "SWITCHING":
		return true
	}
	return false
}

// channelIsUp reports whether a started channel works. A receiving channel may also be inactive, because
// it waits for its partner.
func channelIsUp(row *situations.Row) bool {
	env, ok := row.Env.(situations.ChannelAttributes)
	return ok && (env.STATUS == "RUNNING" || env.STATUS == "INACTIVE" && startedByPartner(row.Type))
}

// startedByPartner reports whether a channel of this type is started by its partner.
func startedByPartner(typ string) bool {
	return typ == "RCVR" || typ == "CLUSRCVR" || typ == "SVRCONN" || typ == "RQSTR"
}

// showsChange reports whether the sample shows a change. START of a channel that was not stopped
// counts as done once the status differs.
func showsChange(row *situations.Row, c change) bool {
	if env, ok := row.Env.(situations.ChannelAttributes); ok && c.Attr == attrStatus && c.After == situations.Started && c.Before != situations.Stopped {
		return env.STATUS != c.Before && channelValue(&env, attrStatus) == situations.Started
	}
	value, ok := sampledValue(row, c.Attr)
	return ok && value == c.After
}
