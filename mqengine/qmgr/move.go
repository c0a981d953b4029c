package qmgr

import "github.com/situationd/situationd/mqengine/mqi"

// Bounds of one MoveReq.
const (
	maxMoveUnit = 10_000
	// moveScan is how many messages one unit looks at: a queue full of messages
	// that must stay is passed in several units, and puts are served in between.
	moveScan = 4096
)

// Why a move stopped, in MoveResult.Stopped, besides reason codes' names.
const (
	stoppedLanded     = "landed here"
	stoppedNoInstance = "no instance"
)

// move is one unit of a redistribution under way. First everything is planned,
// then carried out in the same step: nothing can come between.
type move struct {
	req     *MoveReq
	from    *queue
	skip    map[MoveKey]struct{}
	res     *MoveResult
	stayed  stayed
	plan    []planned
	budget  int
	room    *moveRoom
	wayHome int        // the longest message that could come back
	origin  *movedFrom // of every message of the unit
	fate    *MoveFate  // of the run; nil if it is not followed
	// families are the groups met by this unit, by how that ended.
	families map[mqi.MsgId]familyFate
	onlyUsed int // entries of MoveReq.Only that the unit has passed
}

// planned is one message and where it goes.
type planned struct {
	msg *message
	to  *routeResult
	// together is how many messages, from this one on, go together or not at all; 0 inside a group.
	together int
	// before is the place in front of it, or of the member that its group was met
	// at; stayed is what the unit had counted by then.
	before MoveCursor
	stayed stayed
}

// stayed counts the messages that may not move.
type stayed struct{ addressed, bound, grouped, poison, returned, tooLong, backedOut int }

func (ss *sessions) moveCall(fx *Effects, c *conn, tag uint64, req *MoveReq) {
	if req.Max < 1 || req.Max > maxMoveUnit || req.Group < 0 || req.Group > maxMoveUnit {
		c.fail(fx, tag, mqi.MQRC_OPTIONS_ERROR)
		return
	}
	from := ss.catalog.localQueue(req.From)
	if from == nil {
		c.fail(fx, tag, mqi.MQRC_UNKNOWN_OBJECT_NAME)
		return
	}
	if req.Plan { // a plan decides as the real unit does
		planReq := *req
		planReq.DryRun, req = false, &planReq
	}
	v := &move{
		req: req, from: from, res: &MoveResult{Horizon: req.Until}, budget: moveScan, room: newMoveRoom(req.Room), wayHome: ss.catalog.wayHome(),
		origin: &movedFrom{run: req.Run, qmgr: ss.catalog.name, queue: from.name}, fate: ss.queues.moves.of(req.Run, !req.DryRun),
	}
	if req.Until == 0 {
		v.res.Horizon = ss.queues.seq
	}
	switch {
	case !from.attr.get:
		v.stop(mqi.MQRC_GET_INHIBITED)
	case req.BesideReaders && from.exclusive:
		v.stop(mqi.MQRC_OBJECT_IN_USE)
	}
	if v.res.Stopped == "" || req.DryRun {
		ss.runMove(fx, v)
	}
	ss.finishMove(v, c)
	c.ok(fx, tag, v.res)
}

// stop ends the unit where it is.
func (v *move) stop(reason mqi.Reason) {
	v.res.Reason, v.res.Stopped = reason, reason.String()
	switch reason {
	case mqi.MQRC_CLUSTER_PUT_INHIBITED, mqi.MQRC_NO_DESTINATIONS_AVAILABLE, mqi.MQRC_UNKNOWN_OBJECT_NAME,
		mqi.MQRC_CLUSTER_RESOLUTION_ERROR, mqi.MQRC_PUT_INHIBITED:
		v.res.Stopped = stoppedNoInstance
	default:
	}
}

func (ss *sessions) runMove(fx *Effects, v *move) {
	if len(v.req.Skip) > 0 {
		v.skip = make(map[MoveKey]struct{}, len(v.req.Skip))
		for _, k := range v.req.Skip {
			v.skip[k] = struct{}{}
		}
	}
	at := headOfQueue
	if v.req.After.Valid {
		at = position{int(min(max(v.req.After.Priority, 0), maxPriority)), v.req.After.Seq}
	}
	v.res.Next = v.req.After
	if q := ss.catalog.queues[v.name()]; q != nil && !q.attr.clustered() {
		v.stop(mqi.MQRC_UNKNOWN_OBJECT_NAME)
		return
	}
	at = ss.planMove(fx, v, at)
	if v.res.Stopped == stoppedLanded && !v.req.DryRun {
		return // the whole unit is backed out: nothing was looked at
	}
	v.res.Next = MoveCursor{Priority: int32(at.lane), Seq: at.seq, Valid: at != headOfQueue}
	ss.carryOut(fx, v)
	r, n := v.res, v.stayed
	r.Addressed, r.Bound, r.Grouped, r.Poison, r.Returned, r.TooLong = n.addressed, n.bound, n.grouped, n.poison, n.returned, n.tooLong
	r.KeptBackedOut = n.backedOut
}

// name is what the cluster is asked for.
func (v *move) name() string {
	if v.req.To == "" {
		return v.from.name
	}
	return v.req.To
}

// planMove walks the queue from at and decides for each message; it gives the
// place of the last one that it decided about.
func (ss *sessions) planMove(fx *Effects, v *move, at position) position {
	ms := fx.now.UnixMilli()
	for v.budget > 0 && len(v.plan) < v.req.Max {
		msg := v.from.nextUntil(at, v.res.Horizon)
		if msg == nil {
			break
		}
		v.budget--
		switch {
		case !msg.available():
			if msg.state == msgPut || msg.state == msgLocked {
				v.res.Held++
			}
		case msg.expired(ms):
			if v.req.DryRun {
				v.res.Dead++
			} else {
				ss.notices.expire(fx, v.from, msg)
			}
		default:
			group := v.eligible(msg, ms)
			if len(group) == 0 {
				break
			}
			if len(v.plan)+len(group) > v.req.Max && len(v.plan) > 0 {
				// A group goes whole: with the next unit.
				return at
			}
			if !ss.routeMove(fx, v, msg, group) {
				return at
			}
		}
		at = msg.position()
	}
	return at
}

// eligible gives the messages that move together with msg: itself, its whole
// group, or none, and counts why not.
func (v *move) eligible(msg *message, ms int64) []*message {
	switch {
	case msg.addressed:
		v.stayed.addressed++
	case msg.bind == bindOnOpen && !v.req.EvenIfBound:
		v.stayed.bound++
	case v.poison(msg):
		v.stayed.poison++
	case v.came(msg):
		v.stayed.returned++
	case v.keptBackedOut(msg):
		v.stayed.backedOut++
	case msg.grouped() || msg.segment():
		return v.family(msg, ms)
	default:
		return []*message{msg}
	}
	return nil
}

// poison reports whether applications backed the message out so often that they
// are to give up on it: as they do, at BOTHRESH and above.
func (v *move) poison(msg *message) bool {
	limit := v.from.attr.boThresh
	return limit > 0 && msg.md.BackoutCount >= limit
}

// keptBackedOut reports whether the message stays because it may have ended the application that backed it out.
func (v *move) keptBackedOut(msg *message) bool {
	return v.req.KeepBackedOut && msg.md.BackoutCount > 0
}

func (v *move) came(msg *message) bool {
	_, came := v.skip[keyOf(msg)]
	return came
}

func keyOf(msg *message) MoveKey {
	return MoveKey{MsgId: msg.md.MsgId, CorrelId: msg.md.CorrelId, PutDateTime: msg.md.PutDateTime}
}

// routeMove chooses where messages go together that were met at one of them;
// false ends the unit.
func (ss *sessions) routeMove(fx *Effects, v *move, met *message, group []*message) bool {
	to := ss.chooseTarget(fx, v, group)
	if to.Status != routeTransmit && (v.room.full || v.room.tooLong) {
		return v.crowded(met, len(group))
	}
	if to.Status != routeTransmit {
		v.astray(&to)
		if !v.req.DryRun {
			return false
		}
	}
	if !v.useListed(group) {
		return false
	}
	v.room.took(to.TargetQMID, len(group))
	together := len(group)
	for _, msg := range group {
		v.plan = append(v.plan, planned{msg, &to, together, cursorBefore(met), v.stayed})
		together = 0
	}
	v.decided(met, familyPlanned)
	return true
}

// crowded deals with messages that no instance has room for. Shorter ones may fit
// where these are too long; where there is no place left the unit ends.
func (v *move) crowded(met *message, together int) bool {
	if v.room.full {
		v.res.NoRoom += together
		v.stop(mqi.MQRC_Q_FULL)
		v.res.Stopped = stoppedNoInstance
		return false
	}
	v.stayed.tooLong++
	v.decided(met, familyStays)
	return true
}

// astray stops the unit: no message can go away from here.
func (v *move) astray(to *routeResult) {
	switch to.Status {
	case routeLocal:
		v.res.Stopped = stoppedLanded
	case routeWait:
		v.stop(mqi.MQRC_CLUSTER_RESOLUTION_ERROR)
	default:
		v.stop(to.Reason)
	}
}

// carryOut moves what is planned: only headers are written, bodies stay where they are.
func (ss *sessions) carryOut(fx *Effects, v *move) {
	for i, p := range v.plan {
		msg := p.msg
		if v.req.DryRun || v.req.Plan {
			v.res.Moved = append(v.res.Moved, Moved{Key: keyOf(msg), QMgr: p.to.TargetQMgr})
			continue
		}
		reason := ss.admitsAll(v.plan[i:][:p.together])
		if reason == mqi.MQRC_NONE {
			ss.queues.takeMessage(fx, v.from, msg)
			ss.notices.depthFell(fx.now, v.from)
			msg.moved = v.origin
			msg.rebind(p.to)
			reason = ss.queues.putMessage(fx, nil, p.to.XmitQ, msg)
		}
		if reason != mqi.MQRC_NONE {
			v.stop(reason)
			v.res.Next, v.stayed = p.before, p.stayed
			return
		}
		v.res.Moved = append(v.res.Moved, Moved{Key: keyOf(msg), QMgr: p.to.TargetQMgr})
		if v.fate != nil {
			v.fate.Transit++
		}
	}
}

// admitsAll checks whether the transmission queue takes all of a group.
func (ss *sessions) admitsAll(group []planned) mqi.Reason {
	size := int64(0)
	for _, p := range group {
		size += int64(p.msg.length())
	}
	for _, p := range group {
		if reason := ss.queues.admits(p.to.XmitQ, p.msg); reason != mqi.MQRC_NONE {
			return reason
		}
		switch q := p.to.XmitQ; {
		case q.depth+len(group) > q.attr.maxDepth:
			return mqi.MQRC_Q_FULL
		case q.bytes+size > q.attr.maxBytes:
			return mqi.MQRC_Q_SPACE_NOT_AVAILABLE
		}
	}
	return mqi.MQRC_NONE
}

// rebind addresses a message that moves. It is not fixed from now on, so that it
// is resolved again where it arrives; a group stays together and names its
// queue manager.
func (msg *message) rebind(to *routeResult) {
	if msg.grouped() || msg.segment() {
		msg.bind = bindOnGroup
	} else {
		msg.bind = bindNotFixed
	}
	msg.address(to, msg.bind)
}

// cursorBefore is the place just before a message.
func cursorBefore(msg *message) MoveCursor {
	return MoveCursor{Priority: int32(msg.lane), Seq: msg.seq - 1, Valid: true}
}

// finishMove reports the queue as the unit leaves it.
func (ss *sessions) finishMove(v *move, c *conn) {
	q, r := v.from, v.res
	r.Depth, r.Uncom = q.depth, q.uncommitted
	for _, x := range q.readers {
		if x.Owner == "" || x.Owner != c.appl.Owner {
			r.Readers++
		}
	}
	at := headOfQueue
	if r.Next.Valid {
		at = position{int(r.Next.Priority), r.Next.Seq}
	}
	r.More = q.nextUntil(at, r.Horizon) != nil
	r.Arrived, r.Expired = q.arrived, q.expired
	r.Fate = ss.queues.moves.report(v.req.Run)
}
