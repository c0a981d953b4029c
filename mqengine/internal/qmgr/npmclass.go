package qmgr

import (
	"fmt"

	"github.com/situationd/situationd/mqengine/mqi"
)

// A queue with NPMCLASS(HIGH) keeps its nonpersistent messages over an orderly restart. They are stored only at the
// end, so that their puts stay fast. After the restart they are stored messages like any other, until they leave.

// storeNonpersistent stores the nonpersistent messages of those queues, as far as one commit can.
func (qs *queues) storeNonpersistent(fx *Effects) {
	var written pending
	lost := 0
	for _, q := range qs.catalog.sortedQueues() {
		if !q.attr.keepsNonpersistent {
			continue
		}
		for msg := q.next(headOfQueue); msg != nil; msg = q.next(msg.position()) {
			mayHaveBeenSent := msg.state == msgGot && q.attr.xmit
			if msg.stored || msg.state == msgPut || mayHaveBeenSent {
				continue
			}
			size := msg.footprint(q)
			next := pending{all: written.all + size, disk: written.disk + size}
			if qs.spaceLow || qs.checkPending(next) != mqi.MQRC_NONE {
				lost++
				continue
			}
			written = next
			qs.writeMessage(fx, msg)
		}
	}
	if lost > 0 {
		fx.Log = append(fx.Log, LogEntry{mqi.NonpersistentLost, fmt.Sprintf(
			"%d nonpersistent messages on queues with NPMCLASS(HIGH) are lost, because the disk is full or they exceed %d MiB.", lost, qs.catalog.cfg.MaxPending>>20)})
	}
}

// dropNonpersistent runs at the start. It removes the nonpersistent messages from a queue without NPMCLASS(HIGH). They
// were stored for another queue, or before an ALTER.
func (qs *queues) dropNonpersistent(fx *Effects, q *queue) {
	if q.attr.keepsNonpersistent || q.memory == 0 {
		return
	}
	for msg := q.next(headOfQueue); msg != nil; {
		at := msg.position()
		if !msg.persistent() {
			qs.removeMessage(fx, q, msg)
		}
		msg = q.next(at)
	}
}
