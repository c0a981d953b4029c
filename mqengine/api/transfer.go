package api

import "github.com/situationd/situationd/mqengine/mqi"

// TransferReq moves messages with the plain calls of the MQI, for queue managers that
// have no MoveReq: one unit of work of gets and puts. The reply carries *TransferResult.
// Messages keep their ids, context, properties and remaining expiry.
type TransferReq struct {
	From string // local queue
	To   string // object name to put to; bind not fixed
	Max  int    // messages of the unit (1..10000)
	// Start begins at the head of the queue. Otherwise the unit continues after the last
	// message that an earlier unit of this connection left on the queue.
	Start bool
	// Nonpersistent also moves messages that a failing channel would lose.
	Nonpersistent bool
	// Skip lists the messages that moved before and came back.
	Skip []MoveKey
	// DryRun only browses; Moved lists the messages that would move. They count as left on the queue, so the next
	// unit continues after them.
	DryRun bool
	// ToQMgr addresses the messages to one queue manager; blank leaves the choice to the cluster.
	ToQMgr string
	// BindTo restricts the cluster's choice to some queue managers. The messages are then bound
	// to the one that is chosen.
	BindTo []string
	// After is the Last of the previous unit, which may have used another connection. It overrides Start.
	After *MoveKey
	// MaxLength is the maximum message length that the targets accept; 0 if unknown.
	MaxLength int
	// Rejections come from earlier units. Their messages stay without another attempt.
	Rejections []Rejection
	// Step divides the unit into two requests, so that the caller can record its messages before the commit.
	Step TransferStep
	// BesideReaders moves messages although applications have the queue open for input.
	BesideReaders bool
	// KeepBackedOut leaves every message on the queue that an application has backed out.
	KeepBackedOut bool
	// ListUndone asks for TransferResult.Undone.
	ListUndone bool
	// OwnBackouts lists messages that earlier units have backed out, once for each backout. These backouts
	// count neither for KeepBackedOut nor for BOTHRESH.
	OwnBackouts []MoveKey
	// ListKept asks for TransferResult.Kept.
	ListKept bool
	// Release lists messages that may move despite KeepBackedOut.
	Release []MoveKey
	// GetLog names an existing file, to which the unit appends each message's key before its get, in the big-endian
	// form of encoding/binary. If the unit ends without a result, the file shows which messages it has backed out.
	GetLog string
}

// TransferStep is the part of a unit of work that a TransferReq asks for.
type TransferStep uint8

// The steps. The last two ignore the other fields of the request, and return the unit's final result.
const (
	TransferWhole   TransferStep = iota // gets, puts and commit
	TransferPrepare                     // gets and puts; the unit stays open if Moved is not empty
	TransferCommit                      // commits the prepared unit
	TransferBackOut                     // backs out the prepared unit
)

// Rejection is a message that the queue manager refused to get or put, with the reason.
type Rejection struct {
	Key    MoveKey
	Reason mqi.Reason
}

func (TransferReq) request() {}

// StoppedByReader is the value of Stopped if another application reads the queue.
const StoppedByReader = "a reader is back"

// StoppedByLocalRoute is the value of Stopped if a message would return to its queue.
const StoppedByLocalRoute = "landed here"

// TransferResult reports a unit that was committed or backed out. After a backout, Moved is empty. The counts
// cover the messages that the unit left on the queue.
type TransferResult struct {
	Moved         []Moved
	Grouped       int // messages of groups, and segments
	Poison        int // backed out at least BOTHRESH times
	Replies       int // replies and reports, which an application expects here
	Receipts      int // request a report on delivery, which a move would trigger
	Nonpersistent int
	Returned      int // in Skip
	TooLong       int // too long for the target queue or its channel
	// Stopped is the reason why the unit ended early, blank if it did not. Reason is the
	// reason code behind it, if there is one.
	Stopped string
	Reason  mqi.Reason
	More    bool // more messages may follow the last one examined
	// Rejected counts messages that the queue manager refuses for a reason other than their length.
	Rejected int
	// Rejections lists the messages that this unit tried to move and found too long or rejected.
	Rejections []Rejection
	// Last is the last message that the units so far left on the queue; nil for none.
	Last *MoveKey
	// BackedOut is set if the unit stopped after a get, which raised backout counts.
	BackedOut bool
	// KeptBackedOut counts the messages that stay only because of KeepBackedOut.
	KeptBackedOut int
	// Undone lists the messages that this unit has backed out, once for each backout.
	Undone []MoveKey
	// Kept lists the first MaxKept of the messages that KeptBackedOut counts.
	Kept []MoveKey
	// Oversize describes the longest of the messages that TooLong counts.
	Oversize Oversize
}
