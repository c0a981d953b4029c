package redistribute

import (
	"context"
	"time"
)

// Key is a message's identity across a move.
type Key struct {
	MsgID, CorrelID [24]byte
	// PutDateTime is the message's put date and time, in a unit that the Queue chooses.
	PutDateTime int64
}

// Cursor is a position in a queue. Only the Queue interprets its fields.
type Cursor struct {
	Priority int32
	Seq      uint64
	Valid    bool
}

// Unit asks for one unit of work of gets and puts.
type Unit struct {
	Max         int    // maximum number of messages to move; skipped messages do not count
	Group       int    // maximum size of a group; a group larger than Max moves in a unit of its own
	After       Cursor // start after this position; the zero Cursor starts at the head
	Until       uint64 // only messages up to this position (State.Horizon at the start of the run); 0 for no limit
	EvenIfBound bool
	Skip        []Key // messages that were moved before and came back
	DryRun      bool  // only plan: Result.Moved lists the messages that would move

	// skippedBefore counts the messages skipped up to the cursor After. Units in flight start at the same
	// position and skip the same messages, so their counts must not be added up.
	skippedBefore Skipped
	alone         bool // no other unit is in flight or in transit
}

// Sent is one message that moved.
type Sent struct {
	Key  Key
	QMgr string // the target queue manager
}

// Skipped counts the messages that a run left on the queue, by reason.
type Skipped struct {
	Addressed int // put to one queue manager by name
	Bound     int // bound on open
	Grouped   int // part of a group that could not move whole
	Poison    int // backed out at least BOTHRESH times
	Returned  int // moved before and came back
	TooLong   int // longer than any other instance accepts
	// Nonpersistent counts the messages that stay because a channel failure could lose them.
	Nonpersistent int
	Receipt       int // a get would trigger a confirm-on-delivery report
	Rejected      int // the queue manager refuses to get or put them
	BackedOut     int // backed out by a reader, fewer than BOTHRESH times
	Failed        int // like BackedOut, but their readers went on
}

func (s *Skipped) add(o Skipped) {
	s.Addressed += o.Addressed
	s.Bound += o.Bound
	s.Grouped += o.Grouped
	s.Poison += o.Poison
	s.Returned += o.Returned
	s.TooLong += o.TooLong
	s.Nonpersistent += o.Nonpersistent
	s.Receipt += o.Receipt
	s.Rejected += o.Rejected
	s.BackedOut += o.BackedOut
	s.Failed += o.Failed
}

// Total is the number of messages skipped.
func (s Skipped) Total() int {
	return s.Addressed + s.Bound + s.Grouped + s.Poison + s.Returned + s.TooLong + s.Nonpersistent + s.Receipt + s.Rejected + s.BackedOut + s.Failed
}

// Result describes a unit that was committed or backed out. After a backout, Moved is empty.
type Result struct {
	Moved   []Sent
	Skipped Skipped
	// Stopped is the reason why the unit ended early, or blank. The reasons are: messages would be
	// routed back here, no instance was available, or an MQ reason code. A dry run continues and lists
	// the messages that could move otherwise.
	Stopped string
	// RetryFor is set if the cause of Stopped passes by itself. The run repeats the unit for at most that long.
	RetryFor time.Duration
	// Reader is set if the unit ended because another application has the queue open for
	// input.
	Reader bool
	// Held counts messages that are not available: uncommitted puts, and messages locked by a
	// browser. Dead counts expired messages that a dry run leaves on the queue.
	Held, Dead int
	// NoRoom is set if the unit ended because no other instance has room.
	NoRoom  bool
	Fate    *Fate // as in State, after the unit
	Next    Cursor
	Horizon uint64
	More    bool // there are messages after Next and up to Until
	// Rewound is set if Next is the head of the queue again, for another try at the messages that were too long.
	Rewound bool
}

// State is the queue's state at one moment, as Queue.Look reads it.
type State struct {
	Depth       int // uncommitted puts count, uncommitted gets do not
	Uncommitted int // uncommitted puts and gets
	Readers     int // handles open for input, not the daemon's own
	// Ready counts the other instances that the workload algorithm could choose and that rank above the
	// local one after the rule's change. ReadyKnown is false until the repository has answered.
	Ready      int
	ReadyKnown bool
	// UseQ is the effective CLWLUSEQ: that of the queue, or of the queue manager if the queue
	// has QMGR.
	UseQ string
	// GetDisabled is set for GET(DISABLED).
	GetDisabled bool
	// DefBind is the local instance's DEFBIND. BindShown is set if the Queue can see whether each
	// message is bound. Otherwise messages move only off queues with DEFBIND(NOTFIXED).
	DefBind   string
	BindShown bool
	// Refuse is the reason why messages of this queue must never move, blank if they may.
	Refuse string
	// Horizon is the position of the last message on the queue; 0 if the Queue has no positions.
	Horizon uint64
	// Arrived and Expired are running totals of the messages that arrived on the queue and that expired
	// on it. They start before the run, so only differences are meaningful.
	Arrived, Expired uint64
	// Fate counts the messages that this run has moved, by outcome; it is nil before the first move.
	// Follows is set if the Queue tracks these outcomes. An untracked message counts as moved once the
	// cluster has accepted it.
	Fate    *Fate
	Follows bool
	// Wait is the reason why no message may move at present, blank if there is none.
	Wait string
	// ChannelFault names the channels to other instances that cannot send, blank if there are none.
	ChannelFault string
	// RoomKnown is set if all targets have reported their free space, so the run needs no slow start.
	// Stepwise makes each unit wait until the previous unit has arrived.
	RoomKnown, Stepwise bool
	// PausedUntil is set while no target may get more messages. It is the time of the next Look at the targets.
	// PauseReason is blank if the targets are merely still processing the messages that they were sent.
	PausedUntil time.Time
	PauseReason string
}

// Fate counts moved messages by outcome. The counts add up to the number of moved messages.
type Fate struct {
	Arrived int            // in the other instance's queue
	Transit int            // on their way
	Refused int            // refused by the other instance and returned
	Dead    int            // became dead letters
	Expired int            // expired in transit
	Unknown int            // accepted by a queue manager that does not report arrivals
	To      map[string]int // Arrived, broken down by queue manager
	Why     map[string]int // Refused and Dead, broken down by reason
	Back    []Key          // keys of the most recently refused messages
}

// Unsent is the reason in Fate.Why for messages that came back because their channel failed.
const Unsent = "MQRC_NO_DESTINATIONS_AVAILABLE"

// settled counts the messages that are no longer in transit.
func (f *Fate) settled() int { return f.Arrived + f.Refused + f.Dead + f.Expired + f.Unknown }

// Queue is the source queue of a run. Up to InFlight calls of MoveUnit and Look run at the same
// time.
type Queue interface {
	// Look reads the state. After an error no more messages move, and only the State's Fate is
	// valid.
	Look(ctx context.Context) (State, error)
	// MoveUnit moves one unit of work. An error leaves the unit in doubt: it may or may not have
	// moved.
	MoveUnit(ctx context.Context, u Unit) (Result, error)
	// InFlight returns the number of units that may be outstanding at once, at least 1.
	InFlight() int
}

// Defaults of a run.
const (
	UnitSize    = 50
	MaxInFlight = 4
	LedgerTTL   = 10 * time.Minute
	unitTimeout = 30 * time.Second
)
