package qmgr

import (
	"time"

	"github.com/situationd/situationd/mqengine/mqi"
)

// place returns the handle's group position for this kind of call: browse or destructive get.
func (g *getCall) place() *groupPosition {
	if g.options&browseOptions != 0 {
		return &g.handle.browsing
	}
	return &g.handle.getting
}

// chooseLogical finds the message for a get with group or segment options.
func (ss *sessions) chooseLogical(fx *Effects, g *getCall) (*message, mqi.Reason) {
	h := g.handle
	place := g.place()
	ms := fx.now.UnixMilli()
	q := h.queue
	groups := q.grouping()
	from := headOfQueue
	if g.has(mqi.MQGMO_BROWSE_NEXT) && h.cursor.seq != 0 {
		from = h.cursor
		if g.has(mqi.MQGMO_LOGICAL_ORDER) {
			from = h.resume
		}
	}
	continues := g.has(mqi.MQGMO_LOGICAL_ORDER) && place.open() && !g.has(mqi.MQGMO_BROWSE_FIRST)
	if continues && g.options&browseOptions == 0 && place.unit != g.has(mqi.MQGMO_SYNCPOINT) {
		return nil, mqi.MQRC_INCONSISTENT_UOW
	}
	var found *message
	h.withLockedVisible(func() {
		if continues {
			if msg := groups.at(place.id, place.number, place.offset, ms); msg != nil && g.fits(groups, msg, ms) {
				found = msg
			}
			return
		}
		for msg := ss.findFor(fx, g, from); msg != nil; msg = ss.findFor(fx, g, msg.position()) {
			if g.begins(msg) && g.fits(groups, msg, ms) && g.allAvailable(groups, msg, ms) {
				found = msg
				return
			}
		}
	})
	if found == nil {
		return nil, mqi.MQRC_NO_MSG_AVAILABLE
	}
	return found, mqi.MQRC_NONE
}

// begins reports whether a get may start with the message. In logical order the message must be
// in no group, or be the first of its group.
func (g *getCall) begins(msg *message) bool {
	if !g.has(mqi.MQGMO_LOGICAL_ORDER) {
		return true
	}
	beginsGroup := !msg.grouped() || msg.md.group().MsgSeqNumber == 1
	beginsMessage := !msg.segment() || msg.md.group().Offset == 0
	return beginsGroup && beginsMessage
}

// fits checks MQGMO_COMPLETE_MSG: msg must be a first segment, and all other segments must be available.
func (g *getCall) fits(groups groupIndex, msg *message, ms int64) bool {
	return !g.has(mqi.MQGMO_COMPLETE_MSG) || groups.logical(msg, ms) != nil
}

// allAvailable checks MQGMO_ALL_SEGMENTS_AVAILABLE and MQGMO_ALL_MSGS_AVAILABLE, which skip incomplete
// messages and groups.
func (g *getCall) allAvailable(groups groupIndex, msg *message, ms int64) bool {
	switch {
	case g.has(mqi.MQGMO_ALL_MSGS_AVAILABLE):
		return groups.complete(msg, ms) != nil
	case g.has(mqi.MQGMO_ALL_SEGMENTS_AVAILABLE):
		return groups.whole(msg, ms) != nil
	}
	return true
}

// parts appends the physical messages that a get of msg removes. There are several only if the get
// reassembles segments.
func (g *getCall) parts(parts []*message, now time.Time, msg *message) []*message {
	if !g.has(mqi.MQGMO_COMPLETE_MSG) || !msg.segment() {
		return append(parts, msg)
	}
	g.handle.withLockedVisible(func() { parts = append(parts, msg.queue.grouping().logical(msg, now.UnixMilli())...) })
	return parts
}

// advance updates the handle's group position after a get of msg. It returns a warning if the get
// abandons a group that was being read in logical order.
func (g *getCall) advance(msg *message, unit bool) mqi.Reason {
	place := g.place()
	logical := g.has(mqi.MQGMO_LOGICAL_ORDER)
	if !logical && !place.logical && !place.open() {
		return mqi.MQRC_NONE
	}
	if unit {
		g.handle.conn.unit.remember(place)
	}
	if !logical {
		warning := place.incomplete()
		*place = groupPosition{}
		return warning
	}
	if !place.open() || g.has(mqi.MQGMO_BROWSE_FIRST) {
		*place = groupPosition{unit: g.has(mqi.MQGMO_SYNCPOINT)}
		g.handle.resume = msg.position()
	}
	place.logical = true
	if msg.dead() == nil {
		place.advance(new(msg.md.unpack()), msg.body.Len, g.has(mqi.MQGMO_COMPLETE_MSG))
	}
	return mqi.MQRC_NONE
}
