package qmgr

import (
	"cmp"
	"slices"

	"github.com/situationd/situationd/mqengine/mqi"
)

const segmentFlags = mqi.MQMF_SEGMENT | mqi.MQMF_LAST_SEGMENT

// grouped reports whether the message is part of a group. A dead letter never is, because its header
// makes it a different message.
func (msg *message) grouped() bool {
	return msg.dead() == nil && msg.md.group().MsgFlags&groupFlags != 0
}

// segment reports whether the message is part of a logical message.
func (msg *message) segment() bool {
	return msg.dead() == nil && len(msg.head()) == 0 && msg.md.group().MsgFlags&segmentFlags != 0
}

// groupIndex lists the messages of each group in logical order: by sequence number, then offset, then
// arrival. A queue builds its index when a call first needs it.
type groupIndex map[mqi.MsgId][]*message

func newGroupIndex(q *queue) groupIndex {
	x := groupIndex{}
	for msg := q.next(headOfQueue); msg != nil; msg = q.next(msg.position()) {
		x.add(msg)
	}
	return x
}

// grouping returns the queue's group index, and builds it if necessary.
func (q *queue) grouping() groupIndex {
	if q.groups == nil {
		q.groups = newGroupIndex(q)
	}
	return q.groups
}

func inLogicalOrder(a, b *message) int {
	return cmp.Or(cmp.Compare(a.md.group().MsgSeqNumber, b.md.group().MsgSeqNumber), cmp.Compare(a.md.group().Offset, b.md.group().Offset), cmp.Compare(a.seq, b.seq))
}

func (x groupIndex) add(msg *message) {
	if !msg.grouped() && !msg.segment() {
		return
	}
	list := x[msg.md.group().GroupId]
	i, _ := slices.BinarySearchFunc(list, msg, inLogicalOrder)
	x[msg.md.group().GroupId] = slices.Insert(list, i, msg)
}

func (x groupIndex) remove(msg *message) {
	list := x[msg.md.group().GroupId]
	i, found := slices.BinarySearchFunc(list, msg, inLogicalOrder)
	if !found {
		return
	}
	if len(list) == 1 {
		delete(x, msg.md.group().GroupId)
		return
	}
	x[msg.md.group().GroupId] = slices.Delete(list, i, i+1)
}

// at returns the first available message of a group with that sequence number and offset, or nil.
func (x groupIndex) at(id mqi.MsgId, number, offset int32, ms int64) *message {
	list := x[id]
	probe := message{md: packedMD{inGroup: &groupFields{MsgSeqNumber: number, Offset: offset}}}
	i, _ := slices.BinarySearchFunc(list, &probe, inLogicalOrder)
	for ; i < len(list) && list[i].md.group().MsgSeqNumber == number && list[i].md.group().Offset == offset; i++ {
		if list[i].available() && !list[i].expired(ms) {
			return list[i]
		}
	}
	return nil
}

// logical returns the logical message that starts with first: first itself, or all segments in order.
// It returns nil if a segment is missing or not available.
func (x groupIndex) logical(first *message, ms int64) []*message {
	if !first.segment() {
		return []*message{first}
	}
	if first.md.group().Offset != 0 {
		return nil
	}
	parts := []*message{first}
	for msg := first; msg.md.group().MsgFlags&mqi.MQMF_LAST_SEGMENT == 0; {
		if msg.body.Len == 0 {
			return nil // an empty segment would be its own successor
		}
		msg = x.at(msg.md.group().GroupId, msg.md.group().MsgSeqNumber, msg.md.group().Offset+int32(msg.body.Len), ms)
		if msg == nil || !msg.segment() || msg.grouped() != first.grouped() {
			return nil
		}
		parts = append(parts, msg)
	}
	return parts
}

// whole returns the logical message that contains msg, or nil if it is incomplete.
func (x groupIndex) whole(msg *message, ms int64) []*message {
	if !msg.segment() {
		return []*message{msg}
	}
	if first := x.at(msg.md.group().GroupId, msg.md.group().MsgSeqNumber, 0, ms); first != nil {
		return x.logical(first, ms)
	}
	return nil
}

// complete returns all messages and segments of msg's group in logical order, or nil if any is missing.
func (x groupIndex) complete(msg *message, ms int64) []*message {
	if !msg.grouped() {
		return x.whole(msg, ms)
	}
	list := x[msg.md.group().GroupId]
	if list[0].md.group().MsgSeqNumber != 1 || list[len(list)-1].md.group().MsgFlags&mqi.MQMF_LAST_MSG_IN_GROUP == 0 {
		return nil
	}
	var all []*message
	for number := int32(1); ; number++ {
		first := x.at(msg.md.group().GroupId, number, 0, ms)
		if first == nil {
			return nil
		}
		parts := x.logical(first, ms)
		if parts == nil {
			return nil
		}
		all = append(all, parts...)
		if first.md.group().MsgFlags&mqi.MQMF_LAST_MSG_IN_GROUP != 0 {
			return all
		}
	}
}

// groupPosition is a handle's position within a group, for puts, gets or browses.
type groupPosition struct {
	logical bool // the last call had LOGICAL_ORDER
	inGroup bool // more messages of the group follow
	inMsg   bool // more segments of the logical message follow
	id      mqi.MsgId
	number  int32 // sequence number of the next message
	offset  int32 // offset of the next segment
	last    bool  // puts: the current logical message is the last of its group
	unit    bool  // the first call was part of a unit of work
	persist int32 // puts: persistence of the first message
}

// open reports whether a group or logical message is unfinished.
func (p *groupPosition) open() bool { return p.inGroup || p.inMsg }

// incomplete returns the reason code for an unfinished group or logical message.
func (p *groupPosition) incomplete() mqi.Reason {
	switch {
	case p.inMsg:
		return mqi.MQRC_INCOMPLETE_MSG
	case p.inGroup:
		return mqi.MQRC_INCOMPLETE_GROUP
	}
	return mqi.MQRC_NONE
}

// advance moves the position to just after the message that md describes.
func (p *groupPosition) advance(md *mqi.MD, length int, whole bool) {
	p.id = md.GroupId
	p.number = md.MsgSeqNumber
	p.offset = 0
	p.inMsg = !whole && md.MsgFlags&mqi.MQMF_SEGMENT != 0 && md.MsgFlags&mqi.MQMF_LAST_SEGMENT == 0
	p.last = md.MsgFlags&mqi.MQMF_LAST_MSG_IN_GROUP != 0
	p.inGroup = md.MsgFlags&groupFlags != 0 && (!p.last || p.inMsg)
	if p.inMsg {
		p.offset = md.Offset + int32(length)
	} else {
		p.number++
	}
}

// savedPosition saves a handle's group position from before the unit of work, so that a backout can restore it.
type savedPosition struct {
	place *groupPosition
	was   groupPosition
}

// remember saves a group position for a backout, unless the unit has already saved it.
func (u *unitOfWork) remember(place *groupPosition) {
	if !slices.ContainsFunc(u.places, func(b savedPosition) bool { return b.place == place }) {
		u.places = append(u.places, savedPosition{place, *place})
	}
}
