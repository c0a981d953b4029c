package store

import (
	"errors"

	"github.com/situationd/situationd/mqengine/internal/body"
)

// Space is a range of keys that holds one kind of data.
type Space byte

// The spaces of a queue manager's store.
const (
	SpaceRecord  Space = 'r' // objects, channel state, repository records; key is text
	SpaceMessage Space = 'm' // message headers; key is queue number and sequence
	SpaceBody    Space = 'b' // message bodies; key is the body's number
)

// BodyID is a body's number, unique in a queue manager for its whole life. 0 is no body.
type BodyID = body.ID

// OpKind is the kind of an Op.
type OpKind byte

// The operations of a unit.
const (
	OpSetRecord OpKind = iota + 1
	OpDeleteRecord
	OpSetMessage
	OpDeleteMessage
	OpSetBody // the core leaves Value empty; the shell, which holds the bytes, fills it in
	OpDeleteBody
)

// Op is one write. Kind determines which fields are used.
type Op struct {
	Kind  OpKind
	Key   string // records
	Queue uint32 // messages
	Seq   uint64 // messages
	Body  BodyID // bodies
	Value []byte
}

// Unit is the data that one Apply makes durable, as a whole or not at all.
type Unit struct {
	Ops []Op
	// Sync makes Apply return only when this unit and all earlier units would survive a power failure.
	// Without it the unit is atomic and ordered, but may be lost.
	Sync bool
}

// Reset empties the unit and keeps its memory.
func (u *Unit) Reset() { clear(u.Ops); u.Ops, u.Sync = u.Ops[:0], false }

// Empty reports whether there is nothing to write.
func (u *Unit) Empty() bool { return len(u.Ops) == 0 }

// SetRecord writes a record. The unit retains value.
func (u *Unit) SetRecord(key string, value []byte) {
	u.Ops = append(u.Ops, Op{Kind: OpSetRecord, Key: key, Value: value})
}

// DeleteRecord removes a record. A missing record is not an error.
func (u *Unit) DeleteRecord(key string) {
	u.Ops = append(u.Ops, Op{Kind: OpDeleteRecord, Key: key})
}

// SetMessage writes a header, which the unit retains. A header may be rewritten, such as for a backout count.
func (u *Unit) SetMessage(queue uint32, seq uint64, header []byte) {
	u.Ops = append(u.Ops, Op{Kind: OpSetMessage, Queue: queue, Seq: seq, Value: header})
}

// DeleteMessage removes a header.
func (u *Unit) DeleteMessage(queue uint32, seq uint64) {
	u.Ops = append(u.Ops, Op{Kind: OpDeleteMessage, Queue: queue, Seq: seq})
}

// SetBody writes a body once; the shell fills in the bytes before Apply.
func (u *Unit) SetBody(id BodyID) { u.Ops = append(u.Ops, Op{Kind: OpSetBody, Body: id}) }

// DeleteBody removes a body that was written once.
func (u *Unit) DeleteBody(id BodyID) { u.Ops = append(u.Ops, Op{Kind: OpDeleteBody, Body: id}) }

// Errors of a store. Every error of Apply is fatal to the queue manager.
var (
	// ErrNoBody is returned by Body for a number that is not stored.
	ErrNoBody = errors.New("store: no such body")
	// ErrClosed is returned after Close.
	ErrClosed = errors.New("store: closed")
	// ErrFailed is wrapped by every error after the disk or the database has failed. The queue manager must
	// stop; acknowledged data is safe.
	ErrFailed = errors.New("store: failed")
	// ErrLowSpace is returned by Space when free space is below the reserve.
	ErrLowSpace = errors.New("store: disk reserve reached")
)

// Visitor receives every record and header of a store once: first the records in key order, then the
// headers by queue and sequence. The visitor may retain the values.
type Visitor interface {
	Record(key string, value []byte) error
	// Message returns the number of the body that the header names, 0 for none.
	Message(queue uint32, seq uint64, header []byte) (BodyID, error)
}

// Body is the bytes of a numbered body.
type Body struct {
	ID   BodyID
	Data []byte
}

// Store is the durable store of one queue manager. Only one goroutine at a time may call Apply; any
// goroutine may call the methods that follow it. After Apply fails, the store accepts no more units and
// every later Apply returns the same error.
type Store interface {
	// Load visits the stored data and must be called before the first Apply. No body number above maxBody was
	// ever used in this store, so the first new body is maxBody+1. Load does not check bodies, because a body
	// and its header are written in the same unit.
	Load(v Visitor) (maxBody BodyID, err error)
	// Apply makes the unit visible at once and, with Sync, durable before it returns. It does not retain u.
	Apply(u *Unit) error
	// Body returns the bytes of a body. The caller may retain them but must not modify them.
	Body(id BodyID) ([]byte, error)
	// Bodies returns the stored bodies with the numbers id to id+next, in order, for callers that read
	// sequentially. It stops before their total length exceeds size, but always returns body id. A missing body
	// is an error only if it is body id.
	Bodies(id BodyID, next, size int) ([]Body, error)
	// Space returns nil, or ErrLowSpace while puts must be refused with reason 2056.
	Space() error
	// Room returns the bytes that could be written before Space returns ErrLowSpace, or 0 if that is unknown.
	Room() int64
	// Used returns the percentage of the disk that is in use, or 0 if that is unknown.
	Used() int
	// Failed returns a channel that is closed if the store fails in the background. Err then returns the reason.
	Failed() <-chan struct{}
	Err() error
	// Close closes the store. Units that were applied without Sync may be lost.
	Close() error
}
