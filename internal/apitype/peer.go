package apitype

import (
	"github.com/situationd/situationd/internal/backend/xmitq"
	"github.com/situationd/situationd/internal/mover/hops"
	"github.com/situationd/situationd/internal/protection/setup"
	"github.com/situationd/situationd/situations/presence"
	"github.com/situationd/situationd/situations/sample"
)

// AllQueues selects all queues that a daemon's queue manager shares with the cluster.
const AllQueues = "*"

// PeerStatus is the answer of /api/v1/peer: the part of a daemon's status that the
// other daemons of its cluster need before they lower an instance or move messages.
type PeerStatus struct {
	QMgr string `json:"qmgr"`
	QMID string `json:"qmid"` // "" before the first sample
	// Intents are the lowerings of the requested queues that this daemon plans or has just
	// made.
	Intents []PlannedLowering `json:"intents"`
	Queues  []PeerQueue       `json:"queues"`
	// Gateways lists the requested queues that are aliases of a cluster queue on another queue manager.
	Gateways []string `json:"gateways,omitempty"`
	// Stale is set if the queue manager has not answered since the sample that Queues come from.
	Stale bool `json:"stale,omitempty"`
	// Role is acts, waits or observes. Only a daemon that acts is a witness.
	Role PeerRole `json:"role,omitempty"`
	// FreshS is the age in seconds up to which this daemon's samples are valid.
	FreshS float64 `json:"fresh_s,omitempty"`
	// DelayS is the time by which a long inquiry may delay the next sample. The daemon still acts.
	DelayS float64 `json:"delay_s,omitempty"`
	// Drain is left out unless a person has begun to drain the queue manager.
	Drain PeerDrain `json:"drain,omitempty"`
	// Stored has an entry for each requested queue whose rule situationd protect has stored here: stores, keeps or
	// raises.
	Stored map[string]setup.Keeping `json:"stored,omitzero"`
	// Hops lists the backed-out messages that have moved once. It is left out unless the request has hops_since.
	Hops *hops.List `json:"hops,omitempty"`
	// Protocol numbers the abilities of the daemon's API.
	Protocol Protocol `json:"protocol,omitempty"`
	// Aliases has the target of each clustered alias and remote queue. It is left out unless the request has
	// aliases=true.
	Aliases xmitq.Aliases `json:"aliases,omitzero"`
	// Idle has an entry for each queue that the parameter idle names.
	Idle map[string]PeerIdle `json:"idle,omitempty"`
}

// PeerIdle describes the readers of an instance for a daemon whose rule has to_idle.
type PeerIdle struct {
	// Capacity is idle, working, queueing, overloaded or rejecting. It is left out until the pulse has looked.
	Capacity presence.Capacity `json:"capacity,omitempty"`
	// Obstacle is the reason why the pulse cannot look.
	Obstacle string `json:"obstacle,omitempty"`
}

// PeerRole is the part that a daemon plays for its queue manager.
type PeerRole string

// The roles of a daemon.
const (
	PeerActs     PeerRole = "acts"
	PeerWaits    PeerRole = "waits" // another daemon acts, or may act
	PeerObserves PeerRole = "observes"
)

// PeerQueue is an instance of a queue as its own daemon sees it: its readers, its workload attributes and its
// free space.
type PeerQueue struct {
	Queue    string  `json:"queue"`
	Cluster  string  `json:"cluster"`
	IPProcs  int     `json:"IPPROCS"`
	OPProcs  int     `json:"OPPROCS"`
	CurDepth int     `json:"CURDEPTH"`
	MaxDepth int     `json:"MAXDEPTH"`
	MaxMsgL  int     `json:"MAXMSGL"`
	Put      string  `json:"PUT"`
	ClwlRank int     `json:"CLWLRANK"`
	ClwlPrty int     `json:"CLWLPRTY"`
	AgeS     float64 `json:"age_s"`
	// Service is served, unserved or behind. It is left out if the samples do not show it.
	Service sample.Service `json:"service,omitempty"`
	// State is unserved, behind, busy or keeps_up. It is left out if the samples do not show it.
	State sample.ServiceState `json:"state,omitempty"`
	// WaitS is the age of the oldest message of an instance that is behind, in seconds.
	WaitS float64 `json:"wait_s,omitempty"`
	// Polls is set if the reader opens the queue only from time to time.
	Polls bool `json:"polls,omitempty"`
	// Stays is set if the reader was seen to stay connected to an empty queue, so it does not poll.
	Stays bool `json:"stays,omitempty"`
	// Leftovers counts the old messages that no reader asks for.
	Leftovers int `json:"leftovers,omitempty"`
	// Fails is set while the backout queue grows ten times as fast as that of another instance.
	Fails bool `json:"fails,omitempty"`
	// FailingReaders lists the other queue managers whose reader this daemon has found to fail its messages.
	FailingReaders []string `json:"failing_readers,omitempty"`
	// Rejects is the number of messages that the backout queue has gained in the last RejectSamples samples with
	// traffic.
	Rejects int `json:"rejects,omitempty"`
	// RejectSamples is left out without a backout queue, or without traffic.
	RejectSamples int `json:"reject_samples,omitempty"`
	// BackoutDepth is the depth of the backout queue. Only the answer to a request for current depths has it.
	BackoutDepth *int `json:"backout_depth,omitempty"`
	// LGetAge is the number of seconds from the last get to the sample. It is left out without MONQ.
	LGetAge *int `json:"LGETAGE,omitempty"`
	// Growing is set if the depth has risen at the last two samples.
	Growing bool `json:"growing,omitempty"`
	// Unsteady is set if the backlog is growing, or the queue has lately had no reader.
	Unsteady bool `json:"unsteady,omitempty"`
	// Withdrawn is set if the queue manager is suspended from a cluster of the queue, or its
	// cluster receivers are stopped.
	Withdrawn bool `json:"withdrawn,omitempty"`
	// WithdrawnFrom lists the clusters to which that applies, for a queue in several.
	WithdrawnFrom []string `json:"withdrawn_from,omitempty"`
	// Fault is the reason why arriving messages do not reach the readers: base_disabled or base_missing for an alias, or
	// forwards if a queue in another cluster has a higher rank.
	Fault sample.InstanceFault `json:"fault,omitempty"`
	// NeedsPerson is the reason why the instance needs a person, or "".
	NeedsPerson *string `json:"needs_person,omitempty"`
	// Waiting counts the messages that wait while the instance is not served.
	Waiting int `json:"waiting,omitempty"`
	// Inaction is the reason why the daemon would not act if the instance lost its readers.
	Inaction string `json:"inaction,omitempty"`
	// Lowered is set if the daemon has lowered the instance.
	Lowered *bool `json:"lowered,omitempty"`
	// Held is set if the queue is on hold.
	Held bool `json:"held,omitempty"`
	// Receiver is left out unless a rule of this daemon watches channels.
	Receiver *PeerReceiver `json:"receiver,omitempty"`
	// Look is omitted unless the request has look=true. CURDEPTH and IPPROCS then come from the fresh reading.
	Look *PeerLook `json:"look,omitempty"`
}

// PeerLook is a fresh reading of one queue, taken between samples. Another daemon uses it to pace the messages
// that it moves to that queue.
type PeerLook struct {
	// AgeS is the reading's age in seconds when the request arrived.
	AgeS float64 `json:"age_s"`
	// ReusedForS is how long the daemon answers with the same reading.
	ReusedForS float64 `json:"reused_for_s,omitempty"`
	// MsgAge is the age of the oldest message in seconds. It is left out without MONQ.
	MsgAge *int `json:"MSGAGE,omitempty"`
	// Rejecting is set under to_idle if the backout queue has grown within max_wait, or cannot be read.
	Rejecting bool `json:"rejecting,omitempty"`
	// BackoutDepth is the depth of the backout queue, under to_idle.
	BackoutDepth *int `json:"backout_depth,omitempty"`
	// MayMissReader is set if only this reading calls the instance unserved. Its reader may reopen the queue for each message.
	MayMissReader bool `json:"may_miss_reader,omitempty"`
}

// PeerReceiver holds the rank and priority of the best cluster-receiver channel that leads to an instance.
type PeerReceiver struct {
	ClwlRank int `json:"CLWLRANK"`
	ClwlPrty int `json:"CLWLPRTY"`
}

// PeerView is the answer of /api/v1/peer/instance. It shows how the daemon's queue manager sees the
// instance of a queue on another queue manager.
type PeerView struct {
	QMgr     string `json:"qmgr"`  // the queue manager that sees the instance
	Known    bool   `json:"known"` // false if it knows no such instance
	Put      string `json:"PUT"`
	ClwlRank int    `json:"CLWLRANK"`
	ClwlPrty int    `json:"CLWLPRTY"`
}
