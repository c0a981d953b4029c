package qmgr

import (
	"crypto/sha256"
	"encoding/hex"
	"math/bits"
	"strings"

	"github.com/situationd/situationd/mqengine/mqi"
)

// indexFrom is the queue depth from which a get by id uses an index. Below it a scan is as fast,
// so most queues never need an index.
const indexFrom = 16

// idKind is an id by which the index finds messages.
type idKind uint8

const (
	byMsgID idKind = iota
	byCorrelID
	// byCorrelationText is for selectors on JMSCorrelationID. CorrelId would not do: it has only the first 24 bytes,
	// which are equal in all message ids of a JMS connection.
	byCorrelationText
	idKinds
)

const correlationProperty = "JMSCorrelationID"

func (k idKind) of(msg *message) mqi.MsgId {
	switch k {
	case byMsgID:
		return msg.md.MsgId
	case byCorrelID:
		return msg.md.CorrelId
	default:
		return correlationKey(msg.Property(correlationProperty).Str)
	}
}

// correlationKey returns the id under which the index has a JMSCorrelationID. Both spellings of a CorrelId give that
// CorrelId; see correlationValue.
func correlationKey(text string) (id mqi.MsgId) {
	if len(text) <= len(id) {
		copy(id[:], text)
		return id
	}
	if b, err := hex.DecodeString(strings.TrimPrefix(text, "ID:")); err == nil && len(b) == len(id) {
		return mqi.MsgId(b)
	}
	sum := sha256.Sum256([]byte(text))
	return mqi.MsgId(sum[:len(id)])
}

// matchIndex finds messages by their ids. Messages with equal ids form one linked list per lane, so that a new message
// is always appended. The map of a kind is nil until a get needs it.
type matchIndex [idKinds]map[indexKey]indexChain

type indexKey struct {
	id   mqi.MsgId
	lane uint8
}

type indexChain struct{ head, tail *message }

// indexLinks are a message's links in the list for each of its ids.
type indexLinks [idKinds]struct{ prev, next *message }

// findIndexed returns the first available match after p among the messages with an id. It gives up after limit messages.
func (q *queue) findIndexed(w *matcher, p position, kind idKind, id mqi.MsgId, limit int) (found *message, gaveUp bool) {
	chains := q.indexBy(kind)
	for mask := q.nonEmpty & (1<<(p.lane+1) - 1); mask != 0; {
		lane := bits.Len16(mask) - 1
		mask &^= 1 << lane
		for msg := chains[indexKey{id, uint8(lane)}].head; msg != nil; msg = msg.links[kind].next {
			if (lane < p.lane || msg.seq > p.seq) && msg.available() && w.matches(msg) {
				return msg, false
			}
			limit--
			if limit == 0 {
				return nil, true
			}
		}
	}
	return nil, false
}

// indexBy returns the lists for a kind of id, and builds them if need be.
func (q *queue) indexBy(kind idKind) map[indexKey]indexChain {
	if q.index == nil {
		q.index = new(matchIndex)
	}
	if q.index[kind] == nil {
		q.index[kind] = map[indexKey]indexChain{}
		for msg := q.next(headOfQueue); msg != nil; msg = q.next(msg.position()) {
			q.index.link(kind, msg)
		}
	}
	return q.index[kind]
}

func (x *matchIndex) add(msg *message) {
	for kind := range idKinds {
		if x[kind] != nil {
			x.link(kind, msg)
		}
	}
}

func (x *matchIndex) remove(msg *message) {
	for kind := range idKinds {
		if x[kind] != nil {
			x.unlink(kind, msg)
		}
	}
	msg.links = nil
}

func (x *matchIndex) link(kind idKind, msg *message) {
	if msg.links == nil {
		msg.links = new(indexLinks)
	}
	key := indexKey{kind.of(msg), msg.lane}
	c := x[kind][key]
	msg.links[kind].prev = c.tail
	if c.tail == nil {
		c.head = msg
	} else {
		c.tail.links[kind].next = msg
	}
	c.tail = msg
	x[kind][key] = c
}

func (x *matchIndex) unlink(kind idKind, msg *message) {
	key := indexKey{kind.of(msg), msg.lane}
	c, own := x[kind][key], msg.links[kind]
	if own.prev == nil {
		c.head = own.next
	} else {
		own.prev.links[kind].next = own.next
	}
	if own.next == nil {
		c.tail = own.prev
	} else {
		own.next.links[kind].prev = own.prev
	}
	if c.head == nil {
		delete(x[kind], key)
		return
	}
	x[kind][key] = c
}
