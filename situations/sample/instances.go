package sample

import (
	"cmp"
	"iter"
)

// eachQMgr calls yield with the first matching entry of each queue manager, until yield returns false. A queue manager
// that shares a queue in several clusters has an entry for each of them, but only one instance.
func eachQMgr(list []Instance, matches, yield func(*Instance) bool) {
next:
	for i := range list {
		x := &list[i]
		if !matches(x) {
			continue
		}
		for j := range i {
			if y := &list[j]; y.QMgr == x.QMgr && matches(y) {
				continue next
			}
		}
		if !yield(x) {
			return
		}
	}
}

// OtherInstances yields the instances on other queue managers, one for each queue manager.
func (r *Row) OtherInstances() iter.Seq[*Instance] {
	return func(yield func(*Instance) bool) {
		eachQMgr(r.Instances, func(x *Instance) bool { return !x.Local }, yield)
	}
}

// InstanceCount counts the queue managers that have an instance of the queue, including the local one.
func (r *Row) InstanceCount() int {
	return countQMgrs(r.Instances, func(*Instance) bool { return true })
}

func countQMgrs(list []Instance, matches func(*Instance) bool) (n int) {
	eachQMgr(list, matches, func(*Instance) bool { n++; return true })
	return n
}

// ReadyElsewhere counts the instances on other queue managers that the workload algorithm could choose once
// the local instance is lowered. They must have the highest rank of all instances, including the local one.
// They must also take puts, not be suspended, and be behind a working channel. With a lever of rank or
// priority they must be strictly above the local instance, or messages would come back. IBM MQ 6 and 7
// (row.V6) remove put-disabled instances before they compare ranks. The count is meaningless while
// row.InstancesKnown is false.
func ReadyElsewhere(row *Row, lever Lever) int { return ReadyAmong(row, lever, nil) }

// ReadyAmong is ReadyElsewhere for the instances that include accepts. The others still take part in the comparison
// of ranks. A nil include accepts all.
func ReadyAmong(row *Row, lever Lever, include func(*Instance) bool) int {
	var local Instance // the local instance after lowering, through its best cluster receiver
	topRank := [2]int{-1, -1}
	for i := range row.Instances {
		x := row.Instances[i]
		if x.Local {
			x = afterLowering(x, lever)
			if !local.Local || cmp.Or(x.ChannelRank-local.ChannelRank, x.ChannelPrty-local.ChannelPrty) > 0 {
				local = x
			}
		}
		if x.Put || !row.V6 {
			topRank = higherPair(topRank, rankOf(&x))
		}
	}
	return countQMgrs(row.Instances, func(x *Instance) bool {
		rank, prty := rankOf(x), [2]int{x.ChannelPrty, x.ClwlPrty}
		switch {
		case x.Local, !x.TakesPuts(), x.Suspended, !x.Reachable, rank != topRank:
		case lever.Verb == VerbRank && rank == rankOf(&local):
		case lever.Verb == VerbPriority && higherPair(prty, [2]int{local.ChannelPrty, local.ClwlPrty}) != prty:
		case lever.Verb == VerbPriority && prty == [2]int{local.ChannelPrty, local.ClwlPrty}:
		default:
			return include == nil || include(x)
		}
		return false
	})
}

func rankOf(x *Instance) [2]int { return [2]int{x.ChannelRank, x.ClwlRank} }

// afterLowering returns the local instance as it would be after lowering.
func afterLowering(x Instance, lever Lever) Instance {
	switch {
	case lever.Verb == VerbRank && lever.Channel:
		x.ChannelRank = lever.Value
	case lever.Verb == VerbRank:
		x.ClwlRank = lever.Value
	case lever.Verb == VerbPriority && lever.Channel:
		x.ChannelPrty = lever.Value
	case lever.Verb == VerbPriority:
		x.ClwlPrty = lever.Value
	default: // put; a rule without a lever is assumed to run a program that disables the queue
		x.Put = false
	}
	return x
}

// higherPair returns the higher pair in the workload algorithm's order: the channel's value first, then
// the queue's.
func higherPair(a, b [2]int) [2]int {
	if b[0] > a[0] || (b[0] == a[0] && b[1] > a[1]) {
		return b
	}
	return a
}
