package qmgr

import (
	"slices"
	"time"

	"github.com/situationd/situationd/mqengine/internal/repository"
	"github.com/situationd/situationd/mqengine/mqi"
)

// rerouteStep limits the messages of one backlog that are reallocated in one round of a Step.
const rerouteStep = 500

// rerouteLater schedules the reallocation of a backlog for the end of this Step.
func (ch *channels) rerouteLater(b *backlog) {
	ch.reroute = append(ch.reroute, b)
	ch.schedule.later()
}

// rerouteBlocked schedules reallocation for all channels that cannot deliver. It runs when another
// route may have become available, for example a new or put-enabled instance.
func (ch *channels) rerouteBlocked(now time.Time) {
	for _, k := range ch.filled.ready() {
		if b := ch.backlogs[k]; !slices.Contains(ch.reroute, b) && ch.cannotDeliver(now, k.channel) {
			ch.rerouteLater(b)
		}
	}
}

// reallocateSome runs the workload algorithm again for messages whose channel cannot deliver, unless
// they are bound or in doubt. As in MQ, this happens when the channel fails and after each failed retry.
// Unlike in MQ, it also happens when the instances of a queue change and when the channel is removed.
func (ch *channels) reallocateSome(fx *Effects) {
	list := ch.reroute
	ch.reroute, ch.rerouting = nil, true
	defer func() { ch.rerouting = false }()
	for _, b := range list {
		if b.key.queue.attr.get && !ch.member.repo.CatchingUp() && ch.cannotDeliver(fx.now, b.key.channel) {
			ch.reallocateBacklog(fx, b)
		}
	}
}

func (ch *channels) reallocateBacklog(fx *Effects, b *backlog) {
	withdrawn := ch.member.repo.Withdrawn(b.key.channel)
	def, _ := ch.senderDefinition(fx.now, b.key.channel)
	gone := def == nil
	detour := ch.detourOf(fx.now, b.key.channel)
	left := rerouteStep
	// Thousands of messages may wait for one queue, so remember the length from which it has no better route.
	staysFrom := map[string]int{}
	for _, msg := range b.all() {
		if !b.waits(msg) {
			continue // already reallocated with its group
		}
		if msg.bound() {
			switch {
			case withdrawn:
				ch.disposeOfStranded(fx, b.key.queue, msg)
			case msg.payload() != nil && detour != "":
				ch.rerouteCommand(fx, b.key.queue, msg, detour)
			case gone && msg.payload() == nil && msg.targetQMgr() != "":
				ch.resolver.ask(fx, msg.targetQMgr()) // REFRESH CLUSTER dropped the channel; the reply defines it again
			}
			continue
		}
		if length, ok := staysFrom[msg.targetQ()]; ok && msg.length() >= length {
			continue
		}
		if left <= 0 {
			ch.rerouteLater(b)
			return
		}
		group := b.withGroup(msg, fx.now.UnixMilli())
		if len(group) == 0 {
			continue // part of the group has already been sent
		}
		if ch.reallocate(fx, b, group) {
			left -= len(group)
		} else {
			staysFrom[msg.targetQ()] = longestOf(group)
		}
	}
}

// bound reports whether a message on a transmission queue must go to one particular queue manager,
// because it was put that way or is a repository command. A group moved by a MoveReq is not bound,
// but must stay together.
func (msg *message) bound() bool {
	if msg.payload() != nil || msg.addressed {
		return true
	}
	return !msg.movedGroup() && (msg.bind != bindNotFixed || msg.targetQMgr() != "")
}

func (msg *message) movedGroup() bool {
	return msg.moved != nil && msg.moved.back == mqi.MQRC_NONE && msg.bind == bindOnGroup
}

// interruptReroute cancels the reallocation of a backlog, for STOP CHANNEL with MODE(FORCE) or
// MODE(TERMINATE). Messages that were already reallocated keep their new route.
func (ch *channels) interruptReroute(b *backlog) {
	ch.reroute = slices.DeleteFunc(ch.reroute, func(x *backlog) bool { return x == b })
}

// cannotDeliver reports whether a cluster sender is retrying, paused or stopped, or has no definition.
func (ch *channels) cannotDeliver(now time.Time, name string) bool {
	if name == "" {
		return false
	}
	status := ch.senderStatus(name)
	if status != mqi.MQCHS_INACTIVE {
		return !reachable(status)
	}
	def, _ := ch.senderDefinition(now, name)
	return def == nil
}

// disposeOfStranded disposes of a bound message whose channel was withdrawn from the cluster. As in MQ, it goes
// to the dead-letter queue, if there is one. A moved message returns to its source instead, and
// a repository command is discarded, because its recipient has left.
func (ch *channels) disposeOfStranded(fx *Effects, q *queue, msg *message) {
	if msg.payload() != nil {
		ch.queues.removeMessage(fx, q, msg)
		return
	}
	ch.queues.takeMessage(fx, q, msg)
	if ch.sendBack(fx, msg, mqi.MQFB_BIND_OPEN_CLUSRCVR_DEL, nil) == mqi.MQRC_NONE ||
		ch.notices.undeliverable(fx, msg, mqi.MQFB_BIND_OPEN_CLUSRCVR_DEL, true) == mqi.MQRC_NONE {
		return
	}
	ch.queues.putBack(fx, q, msg)
}

// reallocate reroutes a waiting message or group. It returns false if there is no better route.
func (ch *channels) reallocate(fx *Effects, b *backlog, group []*message) bool {
	q, first := b.key.queue, group[0]
	rq := routeRequest{Name: first.targetQ(), Bind: bindNotFixed, Deadline: true, Peek: true, Moved: first.moved != nil}
	length := longestOf(group)
	rq.Takes = func(host *repository.Record) bool { return ch.carries(host, length) }
	if to := ch.resolver.route(fx, rq); !ch.isBetterRoute(fx.now, &to, b) {
		return false
	}
	rq.Peek = false
	to := ch.resolver.route(fx, rq)
	switch {
	case to.Status == routeTransmit && to.XmitQ != q:
		if !ch.queues.admitsGroup(to.XmitQ, group) {
			return false
		}
		for _, msg := range group {
			msg.address(&to, msg.bind)
			ch.queues.relocate(fx, msg, to.XmitQ)
		}
		ch.notices.depthFell(fx.now, q)
	case to.Status == routeTransmit:
		for _, msg := range group {
			msg.address(&to, msg.bind)
			ch.queues.rewriteMessage(fx, q, msg)
			ch.messageAvailable(fx, q, msg)
		}
	case ch.queues.admits(to.Queue, first) == mqi.MQRC_NONE:
		for _, msg := range group {
			ch.moveToLocal(fx, q, to.Queue, msg)
		}
	default:
		return false
	}
	return true
}

// carries reports whether a message fits a cluster channel. A longer one could stop that channel too.
func (ch *channels) carries(host *repository.Record, length int) bool {
	limit := host.Workload.MaxMsgL
	if s := ch.senders[host.Name]; s != nil {
		limit = leastLimit(limit, s.machine.AgreedMaxMsgL())
	}
	return limit == 0 || length <= limit
}

func longestOf(group []*message) (length int) {
	for _, msg := range group {
		length = max(length, msg.length())
	}
	return length
}

// admitsGroup reports whether a queue accepts all messages of a group.
func (qs *queues) admitsGroup(q *queue, group []*message) bool {
	return q.depth+len(group) <= q.attr.maxDepth &&
		!slices.ContainsFunc(group, func(msg *message) bool { return qs.admits(q, msg) != mqi.MQRC_NONE })
}

// isBetterRoute reports whether the route to is better than waiting for the backlog's channel.
func (ch *channels) isBetterRoute(now time.Time, to *routeResult, b *backlog) bool {
	if to.Status == routeLocal {
		return true
	}
	return to.Status == routeTransmit && ch.statusRank(now, to.Channel) < ch.statusRank(now, b.key.channel)
}

// statusRank ranks channels as the workload algorithm does; lower is better. The order is: usable,
// retrying, stopped or paused, undefined.
func (ch *channels) statusRank(now time.Time, name string) int {
	def, _ := ch.senderDefinition(now, name)
	switch status := ch.senderStatus(name); {
	case def == nil:
		return 3
	case reachable(status):
		return 0
	case status == mqi.MQCHS_RETRYING:
		return 1
	default:
		return 2
	}
}

// moveToLocal moves a waiting message from a transmission queue to a local queue.
func (ch *channels) moveToLocal(fx *Effects, from, to *queue, msg *message) {
	ch.queues.takeMessage(fx, from, msg)
	if ch.sendBack(fx, msg, mqi.MQRC_NO_DESTINATIONS_AVAILABLE, nil) == mqi.MQRC_NONE {
		return
	}
	was := *msg
	msg.clearTransit()
	if ch.queues.putMessage(fx, nil, to, msg) != mqi.MQRC_NONE {
		msg.to, msg.moved = was.to, was.moved
		ch.queues.putBack(fx, from, msg)
	}
}

// withGroup returns the messages to reallocate with msg: its whole group if a MoveReq moved that, else
// msg alone. It returns nil if part of the group no longer waits in this backlog.
func (b *backlog) withGroup(msg *message, ms int64) []*message {
	if !msg.movedGroup() {
		return []*message{msg}
	}
	list := b.key.queue.grouping().complete(msg, ms)
	if slices.ContainsFunc(list, func(x *message) bool { return !b.waits(x) || !x.movedGroup() }) {
		return nil
	}
	return list
}

// rerouteOrphans checks the backlogs after channel definitions have changed. It reallocates the
// messages of a channel that is no longer defined, and starts a channel that is defined again.
func (ch *channels) rerouteOrphans(fx *Effects) {
	for _, k := range ch.filled.ready() {
		if ch.senders[k.channel] != nil && ch.member.repo.Channel(k.channel) != nil {
			continue // the usual case; avoid building the definition
		}
		b := ch.backlogs[k]
		if def, _ := ch.senderDefinition(fx.now, k.channel); def == nil {
			ch.rerouteLater(b)
		} else if ch.senders[k.channel] == nil {
			ch.wake(fx, k.channel)
		}
	}
}
