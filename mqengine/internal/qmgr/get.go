package qmgr

import (
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/internal/amqp/call"
	"github.com/situationd/situationd/mqengine/mqi"
)

const (
	browseOptions = mqi.MQGMO_BROWSE_FIRST | mqi.MQGMO_BROWSE_NEXT | mqi.MQGMO_BROWSE_MSG_UNDER_CURSOR
	syncOptions   = mqi.MQGMO_SYNCPOINT | mqi.MQGMO_NO_SYNCPOINT | mqi.MQGMO_SYNCPOINT_IF_PERSISTENT
	groupOptions  = mqi.MQGMO_LOGICAL_ORDER | mqi.MQGMO_COMPLETE_MSG | mqi.MQGMO_ALL_MSGS_AVAILABLE | mqi.MQGMO_ALL_SEGMENTS_AVAILABLE
	cursorOptions = mqi.MQGMO_MSG_UNDER_CURSOR | mqi.MQGMO_BROWSE_MSG_UNDER_CURSOR

	knownGetOptions = browseOptions | syncOptions | groupOptions | mqi.MQGMO_WAIT | mqi.MQGMO_ACCEPT_TRUNCATED_MSG |
		mqi.MQGMO_MSG_UNDER_CURSOR | mqi.MQGMO_FAIL_IF_QUIESCING | mqi.MQGMO_LOCK | mqi.MQGMO_NO_PROPERTIES
	knownMatchOptions = mqi.MQMO_MATCH_MSG_ID | mqi.MQMO_MATCH_CORREL_ID | mqi.MQMO_MATCH_GROUP_ID |
		mqi.MQMO_MATCH_MSG_SEQ_NUMBER | mqi.MQMO_MATCH_OFFSET
)

// getCall is an MQGET in progress.
type getCall struct {
	tag       uint64
	handle    *handle
	want      matcher
	options   int32
	maxLength int32
	part      call.Part // of an AMQP session
}

func (g *getCall) has(option int32) bool { return g.options&option != 0 }

// underSyncpoint reports whether getting msg belongs to the unit of work.
func (g *getCall) underSyncpoint(msg *message) bool {
	return g.has(mqi.MQGMO_SYNCPOINT) || (g.has(mqi.MQGMO_SYNCPOINT_IF_PERSISTENT) && msg.persistent())
}

// get implements MQGET. It returns the message if it has found one at once.
func (ss *sessions) get(fx *Effects, c *conn, tag uint64, req *api.GetReq, part call.Part) *message {
	h, reason := ss.currentHandle(fx, c, req.Handle, true)
	if h != nil {
		h.lastCall = fx.now.UnixMilli()
	}
	if !c.isAMQP { // the listener gets messages on its own
		c.goOn(fx.now)
	}
	if reason == mqi.MQRC_NONE && req.GMO.Options&mqi.MQGMO_UNLOCK != 0 {
		ss.queues.unlockCall(fx, c, tag, h, &req.GMO)
		return nil
	}
	if reason == mqi.MQRC_NONE {
		reason = checkGet(h, &req.GMO)
	}
	if reason == mqi.MQRC_NONE {
		reason = ss.checkInhibited(fx, h)
	}
	if reason != mqi.MQRC_NONE {
		c.fail(fx, tag, reason)
		return nil
	}
	g := getCall{
		tag: tag, handle: h, want: matcherOf(req.GMO.MatchOptions, &req.MD),
		options: req.GMO.Options, maxLength: req.GMO.MaxLength, part: part,
	}
	g.want.selection = h.selection
	g.want.mayStop = !g.has(groupOptions) // the search for a group may pass more matches than a handle remembers
	ss.selectChannel(&g)
	msg, reason := ss.choose(fx, &g)
	if g.want.isUnfinished {
		ss.parkScan(fx.now, c, tag, req, part)
		return nil
	}
	if reason == mqi.MQRC_NO_MSG_AVAILABLE && g.has(browseOptions) {
		ss.queues.unlock(fx, h)
	}
	switch {
	case reason == mqi.MQRC_NO_MSG_AVAILABLE && g.has(mqi.MQGMO_WAIT):
		if len(c.waiters) >= maxWaiters {
			c.fail(fx, tag, mqi.MQRC_RESOURCE_PROBLEM)
			return nil
		}
		ss.queues.wait(fx.now, c, &g, req.GMO.WaitInterval)
	case reason != mqi.MQRC_NONE:
		c.fail(fx, tag, reason)
	default:
		ss.answerGet(fx, c, &g, msg)
	}
	return msg
}

// checkGet checks the options of a get against each other and against the handle.
func checkGet(h *handle, gmo *mqi.GMO) mqi.Reason {
	o := gmo.Options
	browse, sync := o&browseOptions, o&syncOptions
	switch {
	case o&^knownGetOptions != 0, browse&(browse-1) != 0, sync&(sync-1) != 0,
		browse != 0 && o&mqi.MQGMO_MSG_UNDER_CURSOR != 0,
		browse != 0 && sync&^mqi.MQGMO_NO_SYNCPOINT != 0:
		return mqi.MQRC_OPTIONS_ERROR
	case o&mqi.MQGMO_LOCK != 0 && browse == 0, o&cursorOptions != 0 && o&groupOptions&^mqi.MQGMO_COMPLETE_MSG != 0:
		return mqi.MQRC_OPTIONS_ERROR
	case gmo.MatchOptions&^knownMatchOptions != 0:
		return mqi.MQRC_MATCH_OPTIONS_ERROR
	case gmo.Selection != "": // a selection string is allowed only in MQOPEN
		return mqi.MQRC_FUNCTION_NOT_SUPPORTED
	case (browse != 0 || o&mqi.MQGMO_MSG_UNDER_CURSOR != 0) && !h.has(mqi.MQOO_BROWSE):
		return mqi.MQRC_NOT_OPEN_FOR_BROWSE
	case browse == 0 && h.input == 0:
		return mqi.MQRC_NOT_OPEN_FOR_INPUT
	case o&mqi.MQGMO_WAIT != 0 && gmo.WaitInterval < mqi.MQWI_UNLIMITED:
		return mqi.MQRC_WAIT_INTERVAL_ERROR
	case o&mqi.MQGMO_BROWSE_NEXT != 0 && h.cursor.seq != 0 && h.browsing.logical != (o&mqi.MQGMO_LOGICAL_ORDER != 0):
		return mqi.MQRC_INCONSISTENT_BROWSE
	}
	return mqi.MQRC_NONE
}

// mayGet checks that the opened object and its base queue are both GET(ENABLED).
func (h *handle) mayGet() mqi.Reason {
	if !h.queue.attr.get || !h.object.attr.get {
		return mqi.MQRC_GET_INHIBITED
	}
	return mqi.MQRC_NONE
}

// choose finds the message for a get, and discards the expired messages that it encounters.
func (ss *sessions) choose(fx *Effects, g *getCall) (*message, mqi.Reason) {
	h := g.handle
	q, ms := h.queue, fx.now.UnixMilli()
	if g.options&browseOptions == 0 && g.options&syncOptions&^mqi.MQGMO_NO_SYNCPOINT != 0 && ss.queues.full(&h.conn.unit) {
		return nil, mqi.MQRC_SYNCPOINT_LIMIT_REACHED
	}
	if g.has(cursorOptions) {
		msg := q.at(h.cursor)
		isVisible := msg != nil && (msg.available() || h.holds(msg))
		isOffered := isVisible && !g.mustSkip(msg)
		isWanted := isOffered && !msg.expired(ms) && g.want.matches(msg)
		isIncomplete := isWanted && g.has(mqi.MQGMO_COMPLETE_MSG) && !g.fits(q.grouping(), msg, ms)
		if !isWanted || isIncomplete {
			return nil, mqi.MQRC_NO_MSG_UNDER_CURSOR
		}
		return msg, mqi.MQRC_NONE
	}
	if g.has(groupOptions) {
		return ss.chooseLogical(fx, g)
	}
	from := headOfQueue
	if g.has(mqi.MQGMO_BROWSE_NEXT) && h.cursor.seq != 0 {
		from = h.cursor
	}
	var msg *message
	switch {
	case g.consumesByAMQP():
		msg = ss.findForAMQP(fx, g)
	case h.locked == nil:
		msg = ss.findFor(fx, g, from)
	default:
		msg = ss.findWithLocked(fx, g, from)
	}
	if msg == nil {
		return nil, mqi.MQRC_NO_MSG_AVAILABLE
	}
	return msg, mqi.MQRC_NONE
}

// findWithLocked is like findFor, but also sees the message that the handle has locked.
func (ss *sessions) findWithLocked(fx *Effects, g *getCall, from position) (msg *message) {
	g.handle.withLockedVisible(func() { msg = ss.findFor(fx, g, from) })
	return msg
}

// findFor is like findLive, but skips the messages that are reserved for a move.
func (ss *sessions) findFor(fx *Effects, g *getCall, from position) *message {
	for {
		msg := ss.findLive(fx, g.handle.queue, &g.want, from)
		if msg == nil || !g.mustSkip(msg) {
			return msg
		}
		from = msg.position()
	}
}

// findLive returns the first message after from that matches and has not expired.
func (ss *sessions) findLive(fx *Effects, q *queue, want *matcher, from position) *message {
	for {
		msg := q.findSelected(fx, want, from)
		if msg == nil || !msg.expired(fx.now.UnixMilli()) {
			return msg
		}
		ss.notices.expire(fx, q, msg)
	}
}

// answerGet replies to a get with a message. It then removes the message, adds it to the unit of work,
// or moves the browse cursor to it.
func (ss *sessions) answerGet(fx *Effects, c *conn, g *getCall, msg *message) {
	h, reason := g.handle, mqi.MQRC_NONE
	browse := g.options&browseOptions != 0
	ss.parts = g.parts(ss.parts[:0], fx.now, msg)
	parts := ss.parts
	unit := !browse && g.underSyncpoint(msg)
	if unit && len(c.unit.entries)+len(parts) > ss.catalog.limits.maxUncommitted {
		c.fail(fx, g.tag, mqi.MQRC_SYNCPOINT_LIMIT_REACHED)
		return
	}
	res := g.result(fx.now, parts, ss.catalog)
	if g.maxLength >= 0 && int(g.maxLength) < res.Length {
		reason = mqi.MQRC_TRUNCATED_MSG_ACCEPTED
		if !g.has(mqi.MQGMO_ACCEPT_TRUNCATED_MSG) {
			// The message and the cursor are unchanged. The reply reports the full length.
			c.reply(fx, g.tag, mqi.MQRC_TRUNCATED_MSG_FAILED, res)
			if !browse {
				ss.queues.markFailedGet(fx, msg)
			}
			return
		}
	}
	if warning := g.advance(msg, unit); warning != mqi.MQRC_NONE && reason == mqi.MQRC_NONE {
		reason = warning
	}
	c.reply(fx, g.tag, reason, res)
	if browse {
		ss.browsed(fx, g, msg)
		return
	}
	if h.has(mqi.MQOO_SAVE_ALL_CONTEXT) {
		h.saved = contextOf(new(msg.md.unpack()))
	}
	if h.locked == msg {
		h.locked = nil
	}
	for _, part := range parts {
		ss.consume(fx, c, part, unit)
	}
	c.labelNewEntries(fx.now, g.part, h)
}

// browsed moves the browse cursor to msg, and updates the handle's lock.
func (ss *sessions) browsed(fx *Effects, g *getCall, msg *message) {
	h := g.handle
	h.cursor = msg.position()
	if h.holds(msg) && g.has(mqi.MQGMO_LOCK) {
		return
	}
	ss.queues.unlock(fx, h)
	if g.has(mqi.MQGMO_LOCK) && msg.available() {
		h.lock(msg)
	}
}

// consume removes a message that was got, either at once or when the unit of work commits.
func (ss *sessions) consume(fx *Effects, c *conn, msg *message, unit bool) {
	q := msg.queue
	q.got(fx.now, msg)
	if unit {
		ss.queues.hold(fx, q, msg)
		c.unit.add(fx.now, msg)
		ss.notices.depthFell(fx.now, q)
		return
	}
	ss.notices.delivered(fx, msg)
	fx.Unit.Sync = fx.Unit.Sync || msg.stored
	ss.queues.removeMessage(fx, q, msg)
	ss.notices.depthFell(fx.now, q)
}

// result assembles the message that the application receives from its segments.
func (g *getCall) result(now time.Time, parts []*message, k *catalog) *api.GetResult {
	msg := parts[0]
	r := &api.GetResult{
		Props: msg.props(), Head: msg.front(), Body: msg.body, Length: msg.length(),
		ResolvedQName: g.handle.queue.name,
	}
	msg.descriptor(&r.MD)
	expiresAt := msg.expiresAt
	for _, part := range parts[1:] {
		r.More = append(r.More, part.body)
		r.Length += part.body.Len
		if part.expiresAt != 0 && (expiresAt == 0 || part.expiresAt < expiresAt) {
			expiresAt = part.expiresAt
		}
	}
	if g.has(mqi.MQGMO_COMPLETE_MSG) && msg.segment() {
		r.MD.MsgFlags &^= segmentFlags
		r.MD.Offset, r.MD.OriginalLength = 0, -1
	}
	r.MD.Expiry = mqi.MQEI_UNLIMITED
	if expiresAt != 0 {
		r.MD.Expiry = int32(min(max((expiresAt-now.UnixMilli()+99)/100, 1), 1<<31-1))
	}
	if g.has(mqi.MQGMO_NO_PROPERTIES) {
		r.Props = nil
	}
	if g.has(browseOptions) && msg.channel() != "" {
		wrapForTransmission(r, msg, k.name, k.systemTime(msg.arrived))
	}
	cut(r, int(g.maxLength))
	return r
}
