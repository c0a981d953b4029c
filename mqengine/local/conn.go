package local

import (
	"context"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// Handle is an open object of one connection.
type Handle = uint32

// Message is a message with its body, as used by MQGET and MQPUT. A put treats a zero MD as mqi.NewMD.
type Message struct {
	MD    mqi.MD
	Props []mqi.Property
	Body  []byte
	// Length is the full length of the message, even if Body was truncated.
	Length int
}

// Conn is a local application's connection, either in-process or over qm.sock. It is safe for concurrent use.
// Several calls may be outstanding, and they are executed in the order in which they were made.
//
// Errors are *mqi.Error. After the queue manager is lost, every call fails with 2009. Cancelling the context
// ends a waiting call, which then returns the context's error.
type Conn interface {
	Open(ctx context.Context, od mqi.OD, options int32) (Handle, api.OpenResult, error)
	Close(ctx context.Context, h Handle, options int32) error
	// Put and Put1 return both the result and an *mqi.Error with MQCC_WARNING if the put succeeds with a
	// warning.
	Put(ctx context.Context, h Handle, msg *Message, pmo mqi.PMO) (api.PutResult, error)
	Put1(ctx context.Context, od mqi.OD, msg *Message, pmo mqi.PMO) (api.PutResult, error)
	// Get gets a message that matches the IDs in md. A zero gmo accepts a message of any length. A truncated
	// message is returned together with an *mqi.Error with MQCC_WARNING.
	Get(ctx context.Context, h Handle, md mqi.MD, gmo mqi.GMO) (*Message, error)
	Commit(ctx context.Context) error
	Back(ctx context.Context) error
	Command(ctx context.Context, cmd *mqsc.Command) (mqsc.Result, error)
	Move(ctx context.Context, req api.MoveReq) (*api.MoveResult, error)
	Instances(ctx context.Context, req api.InstancesReq) (*api.InstancesResult, error)
	// Explain reports where a message for a queue would go now, and why. It puts nothing and
	// does not change the next choice.
	Explain(ctx context.Context, req api.ExplainReq) (*api.Explanation, error)
	// Readers lists the applications that have a local queue open for input, and ends the connections that req
	// selects.
	Readers(ctx context.Context, req api.ReadersReq) (*api.ReadersResult, error)
	// Sample returns the status of every local queue that changed after revision since, or of all queues if
	// since is 0. It reads published counters and does not wait for other calls.
	Sample(ctx context.Context, since uint64) (*Sample, error)
	// Watch returns a channel of changes. If the reader is slow, changes of the same queue are merged, but
	// never dropped. The channel closes when the connection or ctx ends.
	Watch(ctx context.Context) (<-chan Change, error)
	// QMgr returns the name and QMID of the queue manager.
	QMgr() (name, qmid string)
	// Disconnect is MQDISC: it commits, closes and waits.
	Disconnect(ctx context.Context) error
}

// Sample is a snapshot of local queues.
type Sample struct {
	Revision uint64 // pass it as since in the next call
	Full     bool   // Queues is complete, so any queue not listed is gone
	Started  int64  // start time of the queue manager in Unix ms; it changes with a restart
	Queues   []QueueStatus
	Deleted  []string // since the requested revision
}

// QueueStatus is the status and definition of one local queue, or of a clustered alias with
// the counts of its base queue.
type QueueStatus struct {
	Name       string
	Type       string // QLOCAL, QALIAS
	Base       string // alias: TARGET
	Attributes *api.QueueAttributes
	api.QueueCounts
}

// ChangeKind is the kind of a Change.
type ChangeKind byte

// The kinds of Change. They are bits and may be combined.
const (
	ReadersChanged ChangeKind = 1 << iota
	AttributesChanged
	DepthHigh      // CURDEPTH passed QDEPTHHI, or the queue is full
	DepthLow       // CURDEPTH fell to QDEPTHLO
	ClusterChanged // an instance of a cluster queue changed; Queue is blank
)

// Change is one event of a watch.
type Change struct {
	Queue string
	Kind  ChangeKind
}
