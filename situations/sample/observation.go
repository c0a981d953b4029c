package sample

import (
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/situationd/situationd/situations/presence"
)

// Observation is one sample of one queue manager: the same snapshot feeds every situation of a tick. It must
// not be modified after it is passed on.
type Observation struct {
	QMgr string
	QMID string
	At   time.Time
	// Err is set if the sample failed. Rows is then empty and every item is unknown.
	Err error
	// Started is when the queue manager started, zero if unknown. A new value means a restart.
	Started time.Time
	// Connected is when the connection was made. A new value means a reconnect.
	Connected time.Time
	// Complete is set if the sample lists every queue, so a queue without a row is gone.
	Complete bool
	// StillReading is set if the sample lacks queues only because the source has not come to them yet.
	StillReading bool
	// Woken is set if the sample has only the queues for which a pulse asked, with their aliases. It shows nothing
	// about any other item.
	Woken bool
	// Repository is set if a full repository is reachable, or if the queue manager is one.
	Repository bool
	Rows       []Row // sorted by Queue; their counts exclude the handles of the daemon's own programs
	// Others are the rows of all items that are not queues, such as channels. They are sorted by Row.Queue. A
	// group without rows was not sampled.
	Others []Row
	// Around has the measurements of the host and the probes, or is nil.
	Around *Surroundings
	// Planned describes the drains in effect. A woken sample lacks it.
	Planned PlannedWork
}

// PlannedWork describes the drains that explain why readers, channels or the queue manager have stopped.
type PlannedWork struct {
	// Drained is set while this queue manager is drained, and Stopped if it has then stopped as planned.
	Drained bool
	Stopped bool
	// Peers lists the other drained queue managers that may be away.
	Peers []string
}

// Row is one item in an Observation: a queue, a channel, or the queue manager.
type Row struct {
	Queue    string // the item's text form: see Item.String
	Clusters []string
	// Base is the queue that has the handles and the depth. It differs from Queue only for an alias.
	Base string
	Type string // QLOCAL, QALIAS, QREMOTE
	// OtherNames are the other known names of Base, sorted. Holds and `redistribute: never` apply under all of them.
	OtherNames []OtherName `json:",omitempty"`
	// Entrances lead to a watched cluster queue under another name. Recorded samples have none.
	Entrances []Entrance `json:"-"`
	// ShortRetries are the local cluster receivers whose MRRTY times MRTMR is under LeastRetry. Recorded samples have none.
	ShortRetries []string `json:"-"`
	// Env has the attributes for formulas. It is converted to an interface value only once, to save
	// allocations. Its type is Attributes, ChannelAttributes, QMgrAttributes or Values. A replayed queue has
	// *Attributes instead, because the decoder updates them in place.
	Env any
	// Missing lists the attributes that have no value in this row: MONQ is off, the value is blank, or
	// the inquiry failed. It also has LGETTIME and LPUTTIME if MQ shows one of these times in an unknown zone.
	Missing []string
	// Instances are the instances that share a cluster with the queue, including the local
	// one. Until the repository has answered, it is nil and InstancesKnown is false. An instance has an
	// entry for each of its clusters, so count with InstanceCount or OtherInstances.
	Instances      []Instance
	InstancesKnown bool
	// Namesakes are the queues of the same name that share no cluster with this one. They may belong to another
	// application, but the workload algorithm of this queue manager can choose them.
	Namesakes []Instance `json:",omitempty"`
	// View is the cluster to which SenderViews has narrowed the row. It is blank in a sample.
	View string `json:"-"`
	// V6 is set if the queue manager uses the workload algorithm of MQ 6 and 7.
	V6      bool
	Readers []Reader
	// Absent is set for an expected queue that does not exist. Only its name is known.
	Absent bool
	// System, Dynamic and Transmission queues, and system channels, are only
	// watched when named exactly.
	System, Dynamic, Transmission bool
	// Indirect is set for a remote queue, and for any alias other than a clustered alias of a local queue. Such a queue is
	// no instance that the daemon protects or counts, so its clusters are in IndirectClusters and not in Clusters.
	Indirect         bool     `json:",omitempty"`
	IndirectClusters []string `json:",omitempty"`
	// Suspended lists the clusters that the queue manager is suspended from. Only its own row has this.
	Suspended []string
	// OnDemand is set for triggering that TRIGGER does not show: a triggered base queue of an alias, or
	// a depth trigger that has turned itself off. See Triggered.
	OnDemand bool `json:",omitempty"`
	// TriggerFault is the reason why the trigger of a Triggered queue cannot fire. It is blank if the trigger can
	// fire, or if that is unknown.
	TriggerFault string `json:",omitempty"`
	// ForbiddenInitQ and ForbiddenProcess name the objects of the trigger that the daemon may not display.
	ForbiddenInitQ, ForbiddenProcess string `json:"-"`
	// BelowTriggerDepth is set for a depth trigger that can fire, while the depth is below TRIGDPTH.
	BelowTriggerDepth bool `json:",omitempty"`
	// BaseGetDisabled is set for an alias whose base has GET(DISABLED).
	BaseGetDisabled bool `json:",omitempty"`
	// BaseFault is set for a clustered alias whose base is put-disabled or missing.
	BaseFault InstanceFault `json:",omitempty"`
	// Gateway is set for a clustered alias whose target may be a cluster queue on another queue manager.
	Gateway bool `json:"-"`
	// Moved is the last time, in Unix milliseconds, at which the daemon moved messages off the base
	// queue. It is 0 if that was long ago.
	Moved int64 `json:",omitempty"`
	// ReadAt is the time of the values, in Unix milliseconds, if several samples may have them. ReadEvery is the time
	// between two such readings. In the row of the queue manager, both apply only to CHANNELS and STOPPED.
	ReadAt    int64         `json:",omitempty"`
	ReadEvery time.Duration `json:",omitempty"`
	// Pulse has the findings of the pulses between samples, and Evidence those of a closer look at a queue in doubt.
	Pulse    PulseMarks `json:",omitzero"`
	Evidence Evidence   `json:",omitzero"`
	// Idle has the findings of the looks for `to_idle`.
	Idle presence.IdleMarks `json:",omitzero"`
	// Backout is set in the complete samples of a queue that an acting availability rule watches.
	Backout Backout `json:",omitzero"`
	// Returning is set only by the embedded engine.
	Returning Returning `json:",omitzero"`
	// Created is CRDATE and CRTIME of a local queue. It is blank if unknown, and in recorded samples.
	Created string `json:"-"`
	// Host is the name of the daemon's host, for ${HOST}. Recorded samples and rule tests have none.
	Host string `json:",omitempty"`
}

// QueueAttrs returns a copy of a queue's attributes. It returns false if the row has none.
func (r *Row) QueueAttrs() (Attributes, bool) {
	if replayed, ok := r.Env.(*Attributes); ok {
		return *replayed, true
	}
	attrs, ok := r.Env.(Attributes)
	return attrs, ok
}

// ChannelAttrs returns a copy of a channel's attributes. It returns false if the row has none.
func (r *Row) ChannelAttrs() (ChannelAttributes, bool) {
	attrs, ok := r.Env.(ChannelAttributes)
	return attrs, ok
}

// QMgrAttrs returns a copy of the queue manager's attributes. It returns false if the row has none.
func (r *Row) QMgrAttrs() (QMgrAttributes, bool) {
	attrs, ok := r.Env.(QMgrAttributes)
	return attrs, ok
}

// CanTrigger reports whether the queue is Triggered, and the sample shows nothing that keeps the trigger from firing.
func (r *Row) CanTrigger() bool { return r.TriggerFault == "" && r.Triggered() }

// Triggered reports whether the queue is defined so that messages start its readers. See also CanTrigger.
func (r *Row) Triggered() bool {
	queue, _ := r.QueueAttrs()
	return r.OnDemand || (queue.TRIGGER == Yes && !slices.Contains(r.Missing, "TRIGGER"))
}

// GetDisabled reports whether the queue that holds the messages is known to have GET(DISABLED). An alias's own value
// does not count: an alias for senders may forbid gets while the readers open the base queue.
func (r *Row) GetDisabled() bool {
	if r.Type == "QALIAS" {
		return r.BaseGetDisabled
	}
	queue, _ := r.QueueAttrs()
	return queue.GET == Disabled && !slices.Contains(r.Missing, "GET")
}

// Reader is one handle open for input, not the daemon's own.
type Reader struct {
	ApplTag string
	// User and Host are blank if unknown. An application on the queue manager's own host has no Host.
	User, Host string `json:",omitempty"`
}

// String names the application with its user and host.
func (r Reader) String() string {
	text := r.ApplTag
	if r.User != "" {
		text += ", user " + r.User
	}
	if r.Host != "" {
		text += ", host " + r.Host
	}
	return text
}

// Instance is one instance of a cluster queue, seen from the observed queue manager.
type Instance struct {
	QMgr, QMID  string
	Cluster     string
	Local       bool
	Put         bool
	ClwlRank    int
	ClwlPrty    int
	ChannelRank int
	ChannelPrty int
	DefBind     string
	Suspended   bool
	// Channel is the cluster channel to another instance. No rule's decision depends on it, so it is not stored.
	Channel string `json:"-"`
	// Reachable is set unless the channel is RETRYING, PAUSED or STOPPED. An INACTIVE channel and the local
	// instance count as reachable.
	Reachable bool
	// Running is set if the channel runs, which shows that the other queue manager does.
	Running bool `json:",omitempty"`
	// Readers is the number of readers that a peer daemon reports. It is valid if ReadersKnown is set.
	Readers      int
	ReadersKnown bool
	// Peer is the report of the instance's own daemon.
	Peer PeerReport `json:",omitzero"`
}

// Attributes are the names a formula may use, in MQSC's spelling. It is passed
// by value, so that loading a row allocates nothing. Times are whole
// seconds. A name listed in Row.Missing must not be read.
type Attributes struct {
	QUEUE, QMGR, CLUSTER, TYPE, DESCR string

	IPPROCS, OPPROCS, CURDEPTH, MAXDEPTH, MAXMSGL, UNCOM int
	MSGAGE, LGETAGE, LPUTAGE                             int
	GETS, PUTS                                           int
	CLWLRANK, CLWLPRTY, DEFPRTY, BOTHRESH                int
	QDEPTHHI, QDEPTHLO                                   int

	PUT, GET, TRIGGER, SHARE           string // ENABLED|DISABLED; YES|NO
	CLWLUSEQ, DEFBIND, DEFPSIST, USAGE string
	DEFTYPE, MONQ                      string

	READY_ELSEWHERE, READERS_ELSEWHERE int

	QTIME int `json:",omitempty"` // microseconds
	// UOWAGE is Unmeasured instead of being listed in Row.Missing, or the sample log would need a whole row whenever
	// UNCOM leaves 0.
	UOWAGE int `json:",omitempty"`

	// LastGet is not available in formulas. It changes whenever LGETDATE or LGETTIME does, which shows
	// a get more exactly than LGETAGE. It is 0 if unknown.
	LastGet int `json:",omitempty"`
}

// Unmeasured is the UOWAGE of a queue whose open units of work were not read.
const Unmeasured = -1

// ChannelAttributes are the names a formula over channels may use.
type ChannelAttributes struct {
	CHANNEL, QMGR, CLUSTER, CHLTYPE, DEFTYPE, DESCR string
	CONNAME, XMITQ, RQMNAME, QMTYPE, SUSPEND        string
	STATUS, SUBSTATE, INDOUBT, MONCHL               string

	INSTANCES, MSGS, CURMSGS, BATCHES, BYTSSENT, BYTSRCVD int
	LSTMSGAGE, CHSTAAGE, SHORTRTS, LONGRTS, RETRIES       int
	XQMSGSA, XQTIME, NETTIME                              int
	CLWLRANK, CLWLPRTY, CLWLWGHT                          int
	BATCHSZ, SHORTRTY, LONGRTY, DISCINT                   int

	MAXINST int `json:",omitempty"`
}

// QMgrAttributes are the names a formula over the queue manager may use.
type QMgrAttributes struct {
	QMGR, QMID, CLUSTER, DESCR, STATUS, CHINIT, CMDSERV string
	SUSPEND, QMTYPE, REPOS, REPOSITORY                  string
	DEADQ, DEFXMITQ, CLWLUSEQ, MONQ, MONCHL, PERFMEV    string

	CONNS, UPTIME, CHANNELS, RETRYING, STOPPED, INDOUBT int
	DEADQDEPTH, CLWLMRUC, MAXMSGL                       int

	LOGINUSE, QMFSUSE, LOGFSUSE, DATFSUSE int `json:",omitempty"`
}

// OtherName is another name of the local queue behind a row: an alias, or the base queue of an alias.
type OtherName struct {
	Name     string
	Clusters []string `json:",omitempty"`
}

// Equal reports whether both have the same name and clusters.
func (o OtherName) Equal(p OtherName) bool {
	return o.Name == p.Name && slices.Equal(o.Clusters, p.Clusters)
}

// AnyName reports whether match is true for one of the names that lead to the row's messages: the row's own name,
// its base queue, or an alias of that queue.
func (r *Row) AnyName(match func(name string) bool) bool {
	isAlias := r.Base != "" && r.Base != r.Queue
	matchesOther := func(o OtherName) bool { return match(o.Name) }
	if match(r.Queue) || (isAlias && match(r.Base)) {
		return true
	}
	return slices.ContainsFunc(r.OtherNames, matchesOther)
}

// plainRow is a Row without methods, so that MarshalJSON and UnmarshalJSON do not call themselves.
type plainRow Row

// storedRow is the stored form of a Row in an intent. It has one field for each type of Row.Env, so
// that the type survives.
type storedRow struct {
	plainRow
	Env     *Attributes
	Channel *ChannelAttributes `json:",omitempty"`
	Manager *QMgrAttributes    `json:",omitempty"`
	// Values contains the attributes of all other groups. Declared lists the attributes that a probe's
	// definition declares.
	Values   map[string]any `json:",omitempty"`
	Declared []string       `json:",omitempty"`
}

// MarshalJSON stores the row with its attributes.
func (r Row) MarshalJSON() ([]byte, error) {
	s := storedRow{plainRow: plainRow(r)}
	switch a := r.Env.(type) {
	case nil:
	case Attributes:
		s.Env = &a
	case *Attributes:
		s.Env = a
	case ChannelAttributes:
		s.Channel = &a
	case QMgrAttributes:
		s.Manager = &a
	case Values:
		s.Values = a.Map(&r)
		if a.table.Group == GroupProbe {
			s.Declared = a.table.DeclaredAttributes()
		}
	default:
		return nil, fmt.Errorf("row of %s: its Env has an unsupported type", r.Queue)
	}
	return json.Marshal(s)
}

// UnmarshalJSON reads a stored row.
func (r *Row) UnmarshalJSON(b []byte) error {
	var s storedRow
	if err := json.Unmarshal(b, &s); err != nil {
		return fmt.Errorf("stored row: %w", err)
	}
	*r = Row(s.plainRow)
	r.Env = nil
	switch {
	case s.Env != nil:
		r.Env = *s.Env
	case s.Channel != nil:
		r.Env = *s.Channel
	case s.Manager != nil:
		r.Env = *s.Manager
	case s.Values != nil:
		table := TableOf(r.Item().Group)
		if len(s.Declared) > 0 {
			table = NewProbeTable(s.Declared)
		}
		r.Env = table.NewRow(r.Item(), s.Values).Env // missing attributes stay missing
	}
	return nil
}
