package xmitq

import (
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/mqengine/mqi"
)

const (
	// Prefix begins the names of the cluster transmission queues that a queue manager defines itself.
	Prefix = "SYSTEM.CLUSTER.TRANSMIT."
	// Shared is the transmission queue of all cluster channels that have none of their own.
	Shared = Prefix + "QUEUE"
)

// Look is the state of the cluster transmission queues at one moment.
type Look struct {
	At      time.Time
	Senders []Sender
	Queues  []Queue
	// Refusals describes the inquiries that the queue manager has refused. The look then lacks some queues.
	Refusals []string
}

// Sender is a cluster sender channel.
type Sender struct {
	Channel  string
	Member   string // the queue manager to which it leads; "" if unknown
	State    string // its STATUS; "" if unknown
	XmitQ    string
	Clusters []string
	// LastError is set only in a look with details, and only by the embedded engine.
	LastError ChannelError
}

// ChannelError is the reason why a channel does not deliver.
type ChannelError struct {
	ID     string     // as in the error log; "" for none
	Reason mqi.Reason // of an undeliverable message
	Text   string
}

// IsBlocked reports whether the channel cannot send for now. A channel that is inactive, starts or runs is not blocked.
func (s *Sender) IsBlocked() bool {
	return !slices.Contains([]string{"RUNNING", "INACTIVE", "STARTING", "INITIALIZING", "BINDING", "SWITCHING"}, s.State)
}

// UserDefined returns the sorted names of the transmission queues that CLCHNAME assigns to the senders.
func UserDefined(senders []Sender) (names []string) {
	for i := range senders {
		if name := senders[i].XmitQ; !strings.HasPrefix(name, Prefix) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// Need selects the details of a transmission queue that a look reads.
type Need struct {
	Headers bool // of the messages that wait
	Batches bool // the messages that channels have taken, and their partners have not confirmed
}

// Queue is one cluster transmission queue.
type Queue struct {
	Name        string
	Depth       int
	Uncommitted bool
	Age         time.Duration // MSGAGE
	HasAge      bool          // false without MONQ

	// Read lists the details that the look has tried to read.
	Read     Need
	Backlogs []Backlog // with Read.Headers; a channel for which only the cluster's own messages wait has none
	Batches  []Batch   // with Read.Batches
}

// IsEmpty reports whether no message is on the queue or in a channel's batch.
func (q *Queue) IsEmpty() bool { return q.Depth == 0 && !q.Uncommitted }

// Backlog describes the messages of applications that wait for one channel.
type Backlog struct {
	// Sender has no Channel for messages that name none.
	Sender
	Waiting []Waiting // sorted by queue
	// Gap is the reason why further messages may wait, and GapSince the earliest time at which they may have begun to.
	Gap      Gap
	GapSince time.Time
	// InDoubt counts the messages of Waiting that the partner has not confirmed. Only a Tracker sets it.
	InDoubt int
}

// Waiting describes the messages for one destination queue.
type Waiting struct {
	Queue    string
	Target   string // the base queue if Queue is also a local alias, or ""
	QMgr     string // the queue manager, or alias of one, to which the oldest is addressed
	Messages int
	// Since is the time at which the oldest was put on the transmission queue. A move or an earlier hop does not count.
	Since  time.Time
	Oldest MessageID
	Newest time.Time // like Since, for the newest
}

// Gap is a reason why the destinations of some messages are unknown.
type Gap int

// The gaps of a Backlog.
const (
	NoGap         Gap = iota
	TooMany           // the channel has more messages than a look reads
	OutOfTime         // the look has reached its time limit
	BadHeader         // a message has no valid MQXQH
	Unconfirmed       // a batch is open or in doubt, so a browse does not show its messages
	CannotBrowse      // the kind of connection reads no messages
	NotAuthorized     // the daemon's user may not browse the queue
	GetDisabled       // the queue has GET(DISABLED)
	BrowseFailed      // for another reason
)

// IsRefusal reports whether the gap comes from a browse that has failed or is impossible.
func (g Gap) IsRefusal() bool { return g >= CannotBrowse }

// Batch is an unconfirmed batch of a channel.
type Batch struct {
	Sender
	// After is LSTSEQNO, the number of the last confirmed message. It changes when the channel makes progress.
	After string
	// Waiting has the destinations of overdue messages. Only the embedded engine shows them.
	Waiting []Waiting
	// IsKnown is set if Waiting has all messages of applications.
	IsKnown bool
}
