package qmgr

import (
	"github.com/situationd/situationd/mqengine/object"
)

// switchXmitQ moves a cluster sender and its messages to the transmission queue that the
// definitions assign to it. All moves are in one store unit, so a crash cannot leave the
// messages spread over two queues.
//
// The switch is postponed while a message is in doubt, because the channel's record identifies such
// messages by queue position. It is also postponed while an application has got or locked a message.
func (s *sender) switchXmitQ(fx *Effects) {
	ch := s.ch
	from, wanted := s.queue, ch.catalog.wantedXmitQ(s.name)
	if from.name == wanted {
		s.switchDue = false
		return
	}
	if len(s.taken) > 0 || s.machine.Stats().InDoubt > 0 {
		return
	}
	messages, movable := from.messagesFor(s.name)
	if !movable {
		return
	}
	s.switchDue = false
	to := ch.catalog.localQueue(wanted)
	if ch.catalog.queues[wanted] == nil {
		to = s.createXmitQ(fx, wanted)
	}
	if !to.transmits() {
		logf(fx, "AMQ9531E", "Channel '%s' goes on with transmission queue '%s': '%s' needs USAGE(XMITQ), or a model '%s' with USAGE(XMITQ) and DEFTYPE(PERMDYN).",
			s.name, from.name, wanted, transmitModel)
		return
	}
	ch.catalog.xmitQs.inUse[s.name] = to
	delete(ch.filled, s.backlog)
	delete(ch.backlogs, s.backlog.key)
	s.updateQueue()
	for _, msg := range messages {
		ch.queues.relocate(fx, msg, to)
	}
	ch.notices.depthFell(fx.now, from)
	logf(fx, "AMQ7341I", "The transmission queue of channel '%s' is '%s'. Messages moved from '%s': %d.", s.name, to.name, from.name, len(messages))
}

// messagesFor returns the messages that wait for a channel, including uncommitted puts.
// movable is false if one of them cannot be got now.
func (q *queue) messagesFor(channel string) (messages []*message, movable bool) {
	for msg := q.next(headOfQueue); msg != nil; msg = q.next(msg.position()) {
		if msg.channel() != channel {
			continue
		}
		if !q.attr.get || msg.state == msgGot || msg.state == msgLocked {
			return nil, false
		}
		messages = append(messages, msg)
	}
	return messages, true
}

// createXmitQ defines a channel's own transmission queue. It returns nil if the model queue is unsuitable.
func (s *sender) createXmitQ(fx *Effects, name string) *queue {
	model := s.ch.catalog.queues[transmitModel]
	if model == nil || model.def.Kind() != object.QModel || !model.transmits() {
		return nil
	}
	o, err := dynamicObject(model.def, name)
	if err != nil {
		return nil
	}
	mustFix(o, "CLCHNAME", "") // the queue serves one channel, and only with DEFCLXQ(CHANNEL)
	o.SetTimes(fx.now, fx.now)
	return s.ch.events.addQueue(fx, o)
}

// relocate moves an available message or an uncommitted put to the end of another transmission
// queue. The message keeps its age and its unit of work. The queue's limits do not apply.
func (qs *queues) relocate(fx *Effects, msg *message, to *queue) {
	state, unit, arrived := msg.state, msg.unit, msg.arrived
	qs.takeMessage(fx, msg.queue, msg)
	qs.assignPosition(fx.now, to, msg)
	msg.state, msg.unit, msg.arrived = state, unit, arrived
	qs.insert(to, msg)
	if state == msgPut {
		to.uncommitted++
		fx.touch(to)
		return
	}
	qs.storeMessage(fx, msg)
	qs.announce(fx, to, msg)
}
