package qmgr

import "github.com/situationd/situationd/mqengine/mqi"

// A move keeps together the messages of a group, and the segments of one message; "group" means both here.
// A group moves whole, in one unit of work and to one queue manager, or it stays.

// groupDecision is the decision that a unit made when it first encountered a group.
type groupDecision uint8

const (
	groupPlanned groupDecision = iota + 1 // every member is in the plan
	groupStays                            // each member is counted when the scan reaches it
)

// recordDecision records the decision for the group of msg, if it has one.
func (v *move) recordDecision(msg *message, decision groupDecision) {
	if !msg.grouped() && !msg.segment() {
		return
	}
	if v.decisions == nil {
		v.decisions = map[mqi.MsgId]groupDecision{}
	}
	v.decisions[msg.md.group().GroupId] = decision
}

// movableGroup returns the group of a movable message, in logical order. It returns nil if the group cannot
// move whole, or was already planned through another member.
func (v *move) movableGroup(msg *message, ms int64) []*message {
	switch v.decisions[msg.md.group().GroupId] {
	case groupPlanned:
		return nil
	case groupStays:
		v.stayed.grouped++
		return nil
	}
	groups := v.from.grouping()
	members := len(groups[msg.md.group().GroupId])
	var list []*message
	if members <= max(v.req.Max, v.req.Group) {
		list = groups.complete(msg, ms)
	}
	// If the queue has more members than the complete group, one of them is a duplicate.
	if len(list) != members || !v.allMovable(list, ms) {
		v.recordDecision(msg, groupStays)
		v.stayed.grouped++
		return nil
	}
	if v.req.DryRun && v.countedEarlier(list) {
		v.recordDecision(msg, groupPlanned)
		return nil
	}
	return list
}

// allMovable reports whether every member may move.
func (v *move) allMovable(list []*message, ms int64) bool {
	for _, msg := range list {
		isBound := msg.bind == bindOnOpen && !v.req.EvenIfBound
		if !msg.available() || msg.expired(ms) || msg.seq > v.res.Horizon || msg.addressed || isBound ||
			msg.isPoison() || v.inSkipList(msg) || v.keptNonpersistent(msg) || v.keptBackedOut(msg) {
			return false
		}
	}
	return true
}

// countedEarlier reports whether an earlier unit of a dry run already counted the group. A dry run moves
// nothing, so the scan meets the remaining members again.
func (v *move) countedEarlier(list []*message) bool {
	if !v.req.After.Valid {
		return false
	}
	for _, msg := range list {
		if p := msg.position(); p.lane > int(v.req.After.Priority) || (p.lane == int(v.req.After.Priority) && p.seq <= v.req.After.Seq) {
			return true
		}
	}
	return false
}
