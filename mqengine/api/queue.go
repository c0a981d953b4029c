package api

// Reader is a handle open for input.
type Reader struct {
	Tag        string // APPLTAG
	Owner      string // owner token; blank unless the program belongs to a daemon
	User, Host string // USERID and CONNAME
}

// QueueCounts has the values that change with every message and handle. Readers is immutable:
// a change creates a new slice.
type QueueCounts struct {
	CurDepth int
	Uncom    int
	OpProcs  int
	OwnOut   []Reader // output handles that carry an owner token (subtract one's own from OpProcs)
	Readers  []Reader // len is IPPROCS
	// Unix milliseconds, 0 for never (or MONQ off): last get, last put, put time of the oldest message.
	LGet, LPut, Oldest int64
	MonQ               bool // MONQ in force: without it LGet, LPut and Oldest are unknown
	// Gets and Puts count messages since the queue manager started. They are valid if Counted
	// is set.
	Gets, Puts uint64
	Counted    bool
	// QTime is the short-term average of QTIME, in microseconds. QTimeKnown is false without MONQ, and before the
	// first get.
	QTime      int64
	QTimeKnown bool
	Returning  Returning
}

// Returning describes the messages that AMQP readers have released or backed out so often that they pause. It is the
// zero value if there are none. Its times are Unix milliseconds.
type Returning struct {
	Depth int // their part of CurDepth
	// Oldest is the arrival of the oldest of them, and OldestOther that of the oldest other message, or 0.
	Oldest, OldestOther int64
	// Streak counts the messages that have joined them since a reader last committed a get. JoinedAt is the time of the last.
	Streak   int
	JoinedAt int64
	// FirstJoinedAt is the earliest time at which one of them has joined.
	FirstJoinedAt int64
}

// QueueAttributes has the attributes of a definition that formulas can use. It is immutable:
// ALTER creates a new one.
type QueueAttributes struct {
	Put, Get, Trigger, Share                        bool
	ClwlRank, ClwlPrty, MaxDepth, MaxMsgL, BoThresh int
	QDepthHi, QDepthLo, DefPrty                     int
	ClwlUseQ, DefBind, DefPsist, Usage, DefType     string
	Cluster, ClusNL, Descr, MonQ                    string
	Clusters                                        []string // CLUSTER, or the names in CLUSNL
	// DepthTrigger is TRIGTYPE(DEPTH) with an INITQ. Such a trigger sets NOTRIGGER when it fires.
	DepthTrigger bool
	// TrigType is blank if the queue manager does not report the next four attributes.
	TrigType, InitQ, Process string
	TrigDepth                int
	// Created is CRDATE and CRTIME of a local queue, blank if unknown.
	Created string
	BoQName string
}

// Triggered reports whether the queue is defined so that messages start its readers.
func (a *QueueAttributes) Triggered() bool { return a.Trigger || a.DepthTrigger }
