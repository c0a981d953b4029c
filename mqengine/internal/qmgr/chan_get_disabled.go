package qmgr

import (
	"errors"

	"github.com/situationd/situationd/mqengine/internal/channel"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/object"
)

// A sender gets its messages like any application, so GET(DISABLED) on its transmission queue blocks it.
// As in MQ, the channel then ends with AMQ9549E and retries.

// xmitGetChanged updates the senders of a transmission queue whose GET attribute has changed. After
// GET(DISABLED) they end once their current batch is done. After GET(ENABLED) they connect at once.
func (ch *channels) xmitGetChanged(fx *Effects, q *queue) {
	for _, name := range sortedStrings(ch.senders) {
		s := ch.senders[name]
		switch {
		case s == nil || s.queue != q:
		case !q.attr.get:
			ch.runSender(fx, s, channel.Renew{Reason: getDisabled(q).Reason})
		case s.machine.Status() == mqi.MQCHS_RETRYING:
			s.kicked = true
			ch.markDirty(s)
		case s.def.Kind() == object.ClusSdr && s.Ready():
			ch.markDirty(s)
		}
	}
}

// getDisabled returns the event that ends a link because its transmission queue is GET(DISABLED).
func getDisabled(q *queue) channel.LinkDown {
	return channel.LinkDown{ID: "AMQ9549E", Reason: "transmission queue '" + q.name + "' is inhibited for MQGET"}
}

// heldPrefix is the key prefix of the records that mark a transmission queue as disabled by a stopped
// sender. The value is TRIGGER if the queue had triggering on.
const heldPrefix = "held/"

// holdQueue sets GET(DISABLED) and NOTRIGGER on the transmission queue of a SDR channel that became
// STOPPED, as MQ does. It does not change a queue that cluster senders use.
func (s *sender) holdQueue(fx *Effects) {
	ch, q := s.ch, s.queue
	if s.def.Kind() != object.Sender || q.deleted || !q.attr.xmit || ch.catalog.servesCluster(q) {
		return
	}
	for _, other := range ch.senders {
		if status := other.machine.Status(); other.queue == q && status != mqi.MQCHS_STOPPED && status != mqi.MQCHS_INACTIVE {
			return
		}
	}
	if key := heldPrefix + q.name; q.def.Flag("TRIGGER") {
		ch.setRecord(fx, key, []byte("TRIGGER"))
	} else if ch.records[key] == nil {
		ch.setRecord(fx, key, []byte("NOTRIGGER"))
	}
	s.switchQueue(fx, "DISABLED", "NOTRIGGER")
}

// releaseQueue undoes holdQueue.
func (s *sender) releaseQueue(fx *Effects) {
	ch, q := s.ch, s.queue
	was, held := ch.records[heldPrefix+q.name]
	if !held || q.deleted {
		return
	}
	ch.deleteRecord(fx, heldPrefix+q.name)
	trigger := "NOTRIGGER"
	if string(was) == "TRIGGER" || q.def.Flag("TRIGGER") {
		trigger = "TRIGGER"
	}
	s.switchQueue(fx, "ENABLED", trigger)
}

func (s *sender) switchQueue(fx *Effects, get, trigger string) {
	o := s.queue.def.Clone()
	if err := errors.Join(o.Set("GET", get), o.Set(trigger)); err != nil {
		panic(err) // every local queue has both attributes
	}
	s.ch.notices.events.changeQueue(fx, s.queue, o)
}
