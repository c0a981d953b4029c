package qmgr

import (
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/object"
)

// channelInitQ is the initiation queue of the channel initiator. Here the initiator is built into the
// queue manager: a trigger event starts the channel directly, and no trigger message appears on the queue.
const channelInitQ = "SYSTEM.CHANNEL.INITQ"

// initiate starts the sender of a triggered transmission queue. The channel's name comes from TRIGDATA,
// else from USERDATA of the process, else from the first SDR that uses the queue. It returns false
// if a sender already has the queue open, or if there is no channel to start.
func (ch *channels) initiate(fx *Effects, q *queue, process *object.Object) bool {
	if ch.member.repo == nil || ch.quiescing {
		return false
	}
	for _, s := range ch.senders {
		if s.queue == q && s.linked() {
			return false
		}
	}
	name := q.attr.trigData
	if name == "" && process != nil {
		name = process.Str("USERDATA")
	}
	if name == "" {
		name = ch.senderFrom(q)
	}
	s := ch.senderNamed(fx, name)
	switch {
	case s == nil:
		logf(fx, "AMQ9519E", "Channel '%s' not found: the transmission queue '%s' triggered it.", name, q.name)
		return false
	case s.machine.Status() != mqi.MQCHS_INACTIVE:
		return false // the channel is retrying, or was stopped by command
	}
	ch.markDirty(s)
	return true
}

// senderFrom returns the name of the first SDR channel that uses a transmission queue, or "". The template is no channel.
func (ch *channels) senderFrom(q *queue) string {
	for _, o := range ch.catalog.objectsOf(object.Sender) {
		if o.Str("XMITQ") == q.name && o.Name != object.DefaultName(object.Sender) {
			return o.Name
		}
	}
	return ""
}

// initiatePending triggers the channels whose transmission queues already hold messages at startup.
func (ch *channels) initiatePending(fx *Effects) {
	ch.catalog.findTriggered()
	for _, q := range ch.catalog.triggered[channelInitQ] {
		ch.notices.triggerWaiting(fx, q)
	}
}
