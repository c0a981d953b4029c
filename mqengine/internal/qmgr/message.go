package qmgr

import (
	"github.com/situationd/situationd/mqengine/mqi"
)

// bindType specifies when the destination of a message is chosen.
type bindType uint8

// The kinds of binding. bindAsQDef appears only in requests to resolve.
const (
	bindAsQDef bindType = iota
	bindOnOpen
	bindNotFixed
	bindOnGroup
)

// msgState is the availability of a message.
type msgState uint8

const (
	// msgFree: on no queue, because it was just created or removed.
	msgFree msgState = iota
	// msgAvailable: on its queue and committed.
	msgAvailable
	// msgPut: on its queue, but its put is not committed.
	msgPut
	// msgGot: on its queue, but got by a unit of work, or in doubt on a channel.
	msgGot
	// msgLocked: on its queue and committed, but a browsing handle has locked it.
	msgLocked
)

// message is one message. It holds only a reference to its body.
//
// The first group of fields is stored and transmitted in the header. The second describes the message's
// current location. The small fields of both groups are adjacent to avoid padding.
type message struct {
	md          packedMD
	body        BodyRef
	expiresAt   int64                // Unix milliseconds, 0 for never
	arrived     int64                // Unix milliseconds of its arrival on this queue
	to          shared[transmission] // set on a transmission queue and in transit
	moved       *movedFrom           // set while a MoveReq transfers it to another instance
	rare        *rareParts
	bind        bindType // binding of the put; bindNotFixed if it may be resolved again
	addressed   bool     // the sending application named a queue manager
	lane        uint8    // effective priority on its queue; DEFPRTY with MSGDLVSQ(FIFO)
	hops        uint8    // number of channels passed
	fromCluster bool     // came in over a cluster channel

	state      msgState
	stored     bool        // its header is in the store, or in the current store unit
	bodyStored bool        // its body is in the store, or in the current store unit
	queue      *queue      // nil: on no queue
	seq        uint64      // position in the queue and key in the store
	unit       *unitOfWork // the owner in msgPut and msgGot; nil in msgGot if a channel holds it
	links      *indexLinks // nil unless its queue has an index
}

// deadLetter holds the fields of an MQDLH: the intended destination, and why delivery failed.
type deadLetter struct {
	reason   mqi.Reason
	destQ    string
	destQMgr string
	putBy    string // the queue manager that dead-lettered the message
	at       int64  // Unix milliseconds
}

// persistent reports whether the message survives a restart.
func (msg *message) persistent() bool { return msg.md.Persistence == mqi.MQPER_PERSISTENT }

// expired reports whether the message has expired at now, in Unix milliseconds.
func (msg *message) expired(now int64) bool { return msg.expiresAt != 0 && msg.expiresAt <= now }

// available reports whether an application could get the message.
func (msg *message) available() bool { return msg.state == msgAvailable }
