package transfer

import (
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
)

// Options of the calls of a Conn.
const (
	BrowseOptions = mqi.MQGMO_ACCEPT_TRUNCATED_MSG | mqi.MQGMO_NO_SYNCPOINT | mqi.MQGMO_FAIL_IF_QUIESCING
	GetOptions    = mqi.MQGMO_MSG_UNDER_CURSOR | mqi.MQGMO_SYNCPOINT | mqi.MQGMO_FAIL_IF_QUIESCING
	PutOptions    = mqi.MQPMO_SYNCPOINT | mqi.MQPMO_PASS_ALL_CONTEXT | mqi.MQPMO_FAIL_IF_QUIESCING
)

// DroppedReports are the report options that Conn.Put clears. The arrival report was already sent
// for this queue, and must not be sent again for the next.
const DroppedReports = mqi.MQRO_COA_WITH_FULL_DATA

// Conn is the set of MQI calls that a move needs. It keeps the message between Get and Put. Both calls may
// return a warning, which means that the call took effect.
type Conn interface {
	Open(od *mqi.OD, options int32) (uint32, api.OpenResult, error)
	Close(h uint32) error
	Inquire(h uint32) (Queue, error)
	// Seek puts the cursor on the first message with the ids of key.
	Seek(h uint32, key api.MoveKey) error
	// Browse puts the cursor on the next message. It reads no body, and truncation is no error.
	Browse(h uint32) (Descriptor, error)
	// Get takes the message under the cursor, whose body has the given length.
	Get(h uint32, length int) error
	// Put puts the message from Get, passing the context of the handle in from. It returns the chosen
	// queue manager.
	Put(h, from uint32) (qmgr string, err error)
	Commit() error
	Back() error
}

// Queue holds the queue attributes that determine whether messages may move.
type Queue struct {
	Readers          int32 // IPPROCS, including the mover
	BackoutThreshold int32 // BOTHRESH, 0 for none
}

// Descriptor holds the fields of a message descriptor that determine whether the message may move.
type Descriptor struct {
	Key    api.MoveKey
	Length int

	MsgType, MsgFlags, Report, Persistence, BackoutCount int32
}
