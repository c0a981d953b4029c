package qmgr

import (
	"slices"

	"github.com/situationd/situationd/mqengine/internal/wire"
)

// A reader can fail on a message without backing it out: its buffer is too short, or it locks the message and
// leaves, as a REST get does with one that is not text. A move treats such a message as backed out.

// failedGetsKey is the key of the record that lists the places of these messages. It is among the channels' records,
// where earlier releases ignore it. They would refuse a new flag in a message's header.
const failedGetsKey = "failed-gets"

// maxFailedGets limits that record. An older mark lasts only until the next restart.
const maxFailedGets = 1000

func (msg *message) failedGet() bool { return msg.rare.unpack().failedGet }

func (msg *message) setFailedGet() {
	rare := msg.rare.unpack()
	rare.failedGet = true
	msg.rare = &rare
}

// markFailedGet marks a message on which a reader has failed.
func (qs *queues) markFailedGet(fx *Effects, msg *message) {
	wasMarked := msg.failedGet()
	msg.setFailedGet()
	if wasMarked || !msg.stored {
		return
	}
	list := slices.DeleteFunc(qs.failedGets, func(m *message) bool { return m.queue == nil })
	list = append(list, msg)
	qs.failedGets = list[max(0, len(list)-maxFailedGets):]
	var record []byte
	for _, m := range qs.failedGets {
		record = wire.AppendUint(record, uint64(m.queue.number))
		record = append(record, m.lane)
		record = wire.AppendUint(record, m.seq)
	}
	fx.Unit.SetRecord(channelPrefix+failedGetsKey, record)
	fx.Unit.Sync = true
}

// restoreFailedGets marks the recorded messages that are still there. No other message ever takes their place.
func (qs *queues) restoreFailedGets(record []byte) {
	for r := wire.NewReader(record); r.Err() == nil && r.Len() > 0; {
		q := qs.catalog.byNumber[uint32(r.Uint())]
		place := position{lane: int(r.Byte()), seq: r.Uint()}
		if q == nil {
			continue
		}
		if msg := q.at(place); msg != nil {
			msg.setFailedGet()
			qs.failedGets = append(qs.failedGets, msg)
		}
	}
}
