package qmgr

import (
	"slices"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
)

// Limits of one MoveReq.
const (
	maxMoveUnit = 10_000
	// moveScan limits the messages that one unit examines. A queue full of unmovable messages is thus
	// scanned in several units, and puts are served in between.
	moveScan = 4096
)

// Values of MoveResult.Stopped, other than the names of reason codes.
const (
	stoppedLanded     = "landed here"
	stoppedNoInstance = "no instance"
)

// move is the state of one MoveReq: one unit of work of a redistribution. The unit is planned and then
// applied within one step, so nothing can change in between.
type move struct {
	req         *api.MoveReq
	from        *queue
	skip        map[api.MoveKey]struct{}
	res         *api.MoveResult
	stayed      stayed
	plan        []planned
	budget      int
	room        *moveRoom
	returnLimit api.LengthLimit // of a message that is sent back
	origin      *movedFrom      // shared by all messages of the unit
	fate        *api.MoveFate   // the run's outcome counters; nil if the run is not tracked
	// decisions records the decision for each group that this unit has encountered.
	decisions map[mqi.MsgId]groupDecision
	onlyUsed  int // entries of MoveReq.Only consumed so far
}

// planned is a message to move, with its route.
type planned struct {
	msg *message
	to  *routeResult
	// together is the number of messages, starting with this one, that move all or none. It is 0 for
	// the later members of a group.
	together int
	// before and stayed are the cursor and counters to restore if this message cannot be put. For a
	// group they refer to the member that the scan found first.
	before api.MoveCursor
	stayed stayed
}

// stayed counts the messages that must not move, by reason.
type stayed struct{ addressed, bound, grouped, poison, returned, tooLong, backedOut, failed, nonpersistent int }

func (ss *sessions) moveCall(fx *Effects, c *conn, tag uint64, req *api.MoveReq) {
	if req.Max < 1 || req.Max > maxMoveUnit || req.Group < 0 || req.Group > maxMoveUnit {
		c.fail(fx, tag, mqi.MQRC_OPTIONS_ERROR)
		return
	}
	from := ss.catalog.localQueue(req.From)
	if from == nil {
		c.fail(fx, tag, mqi.MQRC_UNKNOWN_OBJECT_NAME)
		return
	}
	if req.Plan { // a plan makes the same decisions as a real move
		planReq := *req
		planReq.DryRun, req = false, &planReq
	}
	v := &move{
		req: req, from: from, res: &api.MoveResult{Horizon: req.Until}, budget: moveScan, room: newMoveRoom(req.Room), returnLimit: ss.catalog.returnLimit(),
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

// stop ends the unit at its current position, with the given reason.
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
		v.skip = make(map[api.MoveKey]struct{}, len(v.req.Skip))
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
		return // the whole unit is backed out, so the cursor stays
	}
	v.res.Next = api.MoveCursor{Priority: int32(at.lane), Seq: at.seq, Valid: at != headOfQueue}
	ss.applyPlan(fx, v)
	r, n := v.res, v.stayed
	r.Addressed = n.addressed
	r.Bound = n.bound
	r.Grouped = n.grouped
	r.Poison = n.poison
	r.Returned = n.returned
	r.TooLong = n.tooLong
	r.Nonpersistent = n.nonpersistent
	r.KeptBackedOut, r.KeptFailed = n.backedOut, n.failed
}

// name returns the cluster queue name to resolve for the messages.
func (v *move) name() string {
	if v.req.To == "" {
		return v.from.name
	}
	return v.req.To
}

// planMove scans the queue from at and decides for each message whether and where it moves. It returns
// the position of the last message that it decided on.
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
				// A group is never split, so leave it to the next unit.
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

// eligible returns the messages to move for msg: msg alone, or its whole group. If msg must stay,
// it counts the reason and returns nil.
func (v *move) eligible(msg *message, ms int64) []*message {
	switch {
	case msg.addressed:
		v.stayed.addressed++
	case msg.bind == bindOnOpen && !v.req.EvenIfBound:
		v.stayed.bound++
	case msg.isPoison():
		v.stayed.poison++
	case v.inSkipList(msg):
		v.stayed.returned++
	case v.keptNonpersistent(msg):
		v.stayed.nonpersistent++
	case v.keptBackedOut(msg):
		v.keep(msg)
	case msg.grouped() || msg.segment():
		return v.movableGroup(msg, ms)
	case msg.hasAMQPGroup():
		v.stayed.grouped++
	default:
		return []*message{msg}
	}
	return nil
}

// hasAMQPGroup reports whether the message has an AMQP group-id. Such a group has no last message, so it is never known
// to be complete, and cannot move whole.
func (msg *message) hasAMQPGroup() bool {
	return slices.ContainsFunc(msg.props(), func(p mqi.Property) bool { return p.Name == "JMSXGroupID" && len(p.Value) > 0 })
}

func (v *move) keptNonpersistent(msg *message) bool {
	return v.req.KeepNonpersistent && !msg.persistent()
}

// keptBackedOut reports whether the message stays because it may have crashed the application that backed it out.
func (v *move) keptBackedOut(msg *message) bool {
	return v.req.KeepBackedOut && msg.class() != classInnocent && !slices.Contains(v.req.Release, keyOf(msg))
}

// keep counts and lists a backed-out message that stays.
func (v *move) keep(msg *message) {
	v.stayed.backedOut++
	hasOnlyFailed := msg.class() == classFailed
	if hasOnlyFailed {
		v.stayed.failed++
	}
	isWanted := v.req.ListKept && (hasOnlyFailed || !v.req.NoSuspects)
	if isWanted && len(v.res.Kept) < api.MaxKept {
		v.res.Kept = append(v.res.Kept, keyOf(msg))
	}
}

func (v *move) inSkipList(msg *message) bool {
	_, ok := v.skip[keyOf(msg)]
	return ok
}

func keyOf(msg *message) api.MoveKey {
	return api.MoveKey{MsgId: msg.md.MsgId, CorrelId: msg.md.CorrelId, PutDateTime: msg.md.PutDateTime}
}

// routeMove chooses the target for a message or group, and adds it to the plan. met is the member that
// the scan found. It returns false if the unit must end.
func (ss *sessions) routeMove(fx *Effects, v *move, met *message, group []*message) bool {
	to := ss.chooseTarget(fx, v, group)
	if to.Status != routeTransmit && (v.room.full || v.room.oversize.Length > 0) {
		return v.handleNoRoom(met, len(group))
	}
	if to.Status != routeTransmit {
		v.stopUnrouted(&to)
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
	v.recordDecision(met, groupPlanned)
	return true
}

// handleNoRoom handles messages that no instance can accept. If an instance is full, it ends the unit and
// returns false. If they are only too long, they stay and the scan continues with other messages.
func (v *move) handleNoRoom(met *message, together int) bool {
	if v.room.full {
		v.res.NoRoom += together
		v.stop(mqi.MQRC_Q_FULL)
		v.res.Stopped = stoppedNoInstance
		return false
	}
	v.stayed.tooLong++
	if v.room.oversize.Length > v.res.Oversize.Length {
		v.res.Oversize = v.room.oversize
	}
	v.recordDecision(met, groupStays)
	return true
}

// stopUnrouted stops the unit because the route does not lead to another queue manager.
func (v *move) stopUnrouted(to *routeResult) {
	switch to.Status {
	case routeLocal:
		v.res.Stopped = stoppedLanded
	case routeWait:
		v.stop(mqi.MQRC_CLUSTER_RESOLUTION_ERROR)
	default:
		v.stop(to.Reason)
	}
}

// applyPlan moves the planned messages. It rewrites only their headers, not their bodies.
func (ss *sessions) applyPlan(fx *Effects, v *move) {
	for i, p := range v.plan {
		msg := p.msg
		if v.req.DryRun || v.req.Plan {
			v.res.Moved = append(v.res.Moved, api.Moved{Key: keyOf(msg), QMgr: p.to.TargetQMgr})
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
		v.res.Moved = append(v.res.Moved, api.Moved{Key: keyOf(msg), QMgr: p.to.TargetQMgr})
		if v.fate != nil {
			v.fate.Transit++
		}
	}
}

// admitsAll checks that the transmission queue accepts a whole group.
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

// rebind addresses a moved message. A single message becomes unbound, so that it is resolved again on
// arrival. The members of a group name their queue manager, so that they stay together.
func (msg *message) rebind(to *routeResult) {
	if msg.grouped() || msg.segment() {
		msg.bind = bindOnGroup
	} else {
		msg.bind = bindNotFixed
	}
	msg.address(to, msg.bind)
}

// cursorBefore returns the cursor just before a message.
func cursorBefore(msg *message) api.MoveCursor {
	return api.MoveCursor{Priority: int32(msg.lane), Seq: msg.seq - 1, Valid: true}
}

// finishMove records the state of the queue after the unit in the result.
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
