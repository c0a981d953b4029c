package availability

import (
	"github.com/situationd/situationd/situations/presence"
	"github.com/situationd/situationd/situations/sample"
)

// targets counts, for each capacity, the other instances that would get the messages while the local one is lowered.
type targets map[presence.Capacity]int

// targetsOf counts the ready instances with the highest priority. It leaves out reserves, which exist for outages and
// not for a wait of seconds.
func targetsOf(row *sample.Row, lever sample.Lever) targets {
	var local sample.Instance
	for i := range row.Instances {
		if row.Instances[i].Local {
			local = row.Instances[i]
		}
	}
	var ready []*sample.Instance
	sample.ReadyAmong(row, lever, func(x *sample.Instance) bool {
		isReserve := x.ClwlRank < local.ClwlRank || x.ClwlPrty < local.ClwlPrty
		if !isReserve {
			ready = append(ready, x)
		}
		return true
	})
	top := 0
	for _, x := range ready {
		top = max(top, x.ClwlPrty)
	}
	counts := targets{}
	for _, x := range ready {
		if x.ClwlPrty == top {
			counts[capacityOf(x)]++
		}
	}
	return counts
}

// capacityOf returns the capacity that a peer has reported, unless the peer's samples show something worse.
func capacityOf(x *sample.Instance) presence.Capacity {
	switch {
	case x.Fails():
		return presence.Rejecting
	case x.ServiceState() == unserved, x.Peer.Withdrawn:
		return presence.Overloaded
	}
	return x.Peer.Capacity
}

// areKnown reports whether each target has reported a capacity.
func (t targets) areKnown() bool { return t[""] == 0 }

// anyRejects reports whether a target's backout queue grows. That matters even beside an idle target, because the
// cluster spreads the messages over all of them.
func (t targets) anyRejects() bool { return t[presence.Rejecting] > 0 }

// canTakeOver reports whether a lowering would help: a target is idle, and none is unknown or rejects messages.
// If the local reader is getting messages, the cluster would lose its capacity, so most targets must also keep pace.
// In a general overload, all instances would otherwise be lowered in favour of the one that is idle for a moment.
func (t targets) canTakeOver(readerWorks bool) bool {
	mostKeepPace := t[presence.Idle]+t[presence.Working] > t[presence.Queueing]+t[presence.Overloaded]
	if readerWorks && !mostKeepPace {
		return false
	}
	return t[presence.Idle] > 0 && t.areKnown() && !t.anyRejects()
}

// noneKeepsPace reports whether all targets have reported, and none is idle or takes its messages promptly.
func (t targets) noneKeepsPace() bool {
	return t.areKnown() && t[presence.Idle]+t[presence.Working] == 0
}

// areOverloaded reports whether the targets cannot carry the load. That none keeps pace is tolerable while many share
// the load: at least half of the queue's instances must be targets with only a short backlog (presence.Queueing). With
// fewer, their backlog grows too fast to wait until it is old.
func (t targets) areOverloaded(row *sample.Row) bool {
	manyShareLoad := 2*t[presence.Queueing] >= row.InstanceCount()
	return row.InstancesKnown && t.noneKeepsPace() && !manyShareLoad
}
