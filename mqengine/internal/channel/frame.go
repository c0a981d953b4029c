package channel

import "github.com/situationd/situationd/mqengine/internal/body"

// LinkID identifies a network link. It is unique for the life of the process.
type LinkID uint64

// BodyRef refers to a message body by ID and length. The state machines never see the bytes.
type BodyRef = body.Ref

// Message is one message in a batch. Header is encoded by package qmgr and is opaque here.
type Message struct {
	Seq        uint64 // channel sequence number; 0 for a fast nonpersistent message
	Persistent bool
	Header     []byte
	Body       BodyRef
}

// FrameKind is the kind of a frame.
type FrameKind byte

// The frames of a channel. A link starts with Hello and its answer.
const (
	FrameHello     FrameKind = iota + 1 // sender: its identity and the channel
	FrameAccept                         // receiver: accepts, with the last committed sequence number
	FrameRefuse                         // receiver: refuses, with the reason
	FrameBatch                          // sender: messages with ascending sequence numbers
	FrameConfirm                        // receiver: everything up to Seq is committed
	FrameHeartbeat                      // either side; must be answered by HeartbeatAck
	FrameHeartbeatAck
	FrameClose // either side: orderly end with the reason
	// FrameQuiesce asks the sender to finish its open batches and close the channel.
	FrameQuiesce
	// FrameQuery asks a cluster sender's repository for a name, and FrameAnswer carries one command of the reply. They
	// pass the batches that wait at a paused receiver. The owners of the two state machines handle them.
	FrameQuery
	FrameAnswer
	// FrameDiskFull reports a long pause for disk space. The receiver repeats it in place of each HeartbeatAck.
	FrameDiskFull
)

// codeLasting is the Frame.Code of a fault that an immediate retry does not cure. A higher code is such a fault too,
// and is the reason code for which a message could not be put.
const codeLasting = 1

// Frame is one frame between two queue managers.
type Frame struct {
	Kind    FrameKind
	Version int // Hello, Accept
	Channel string
	Type    string // Hello: CLUSSDR or SDR
	QMgr    string // Hello, Accept: the sender of the frame
	QMID    string
	Seq     uint64 // Accept, Confirm: last committed; Hello: the next to be sent
	Batch   uint64 // Batch: its number on this link, from 1; Confirm: the confirmed batch
	// Reset in a Hello makes the receiver expect Seq next, whatever it has recorded (RESET CHANNEL). In an
	// Accept it allows the sender to begin a new numbering (REFRESH CLUSTER).
	Reset    bool
	Ping     bool // Hello: PING CHANNEL; the receiver answers and changes nothing
	HBInt    int  // seconds; proposed in Hello, final in Accept
	MaxMsgL  int
	BatchSz  int    // Accept: BATCHSZ of the receiver, 0 if unknown
	Reason   string // Refuse, Close, Quiesce: text for the error log
	Code     int    // Refuse, Close, Quiesce: 0 if an immediate retry may succeed
	Fates    []Fate // Accept, Confirm: messages that did not reach their queue
	Name     string // Query: the name of a queue or queue manager
	Command  []byte // Answer: a repository command
	Messages []Message
}
