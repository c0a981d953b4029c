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
	// Skip are keys of messages that moved before and came back.
	Skip []MoveKey
	// DryRun only browses; Moved lists the messages that would move.
	DryRun bool
	// ToQMgr addresses the messages to one queue manager; blank leaves the choice to the cluster.
	ToQMgr string
	// BindTo restricts the cluster's choice to some queue managers. The messages are then bound
	// to the one that is chosen.
	BindTo []string
	// After is the Last of the unit before, which may have used another connection. It
	// overrides Start.
	After *MoveKey
	// MaxLength is the length of the longest message that the targets take; 0 if unknown.
	MaxLength int
	// Rejections are those of earlier units. Their messages stay without another attempt.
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

// TransferResult reports a unit whose commit was answered, or one that was backed out:
// Moved is empty then. The counts are of messages that the unit left where they are.
type TransferResult struct {
	Moved         []Moved
	Grouped       int // messages of groups, and segments
	Poison        int // backed out at least BOTHRESH times
	Replies       int // replies and reports, which an application expects here
	Receipts      int // ask for a report when they are got, which moving them would send
	Nonpersistent int
	Returned      int // in Skip
	TooLong       int // for the queue or channel where they would go
	// Stopped is the reason why the unit ended early, blank if it did not. Reason is the
	// reason code behind it, if there is one.
	Stopped string
	Reason  mqi.Reason
	More    bool // there may be messages behind the last one that was looked at
	// Rejected counts messages that the queue manager refuses for another fault than their length.
	Rejected int
	// Rejections are the messages that this unit found too long or rejected by an attempt.
	Rejections []Rejection
	// Last is the last message that the units so far left on the queue; nil for none.
	Last *MoveKey
	// BackedOut is set if the unit stopped after a get, which raised backout counts.
	BackedOut bool
	// KeptBackedOut counts the messages that stay only because of KeepBackedOut.
	KeptBackedOut int
	// Undone lists the messages that this unit has backed out, once for each backout.
	Undone []MoveKey
}
