package triage

import (
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/statedb"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/backend/xmitq"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// Facts is the daemon's state at one moment. It must not be modified.
type Facts struct {
	// Serial is equal for judgements that differ only in At and Next. It is 0 if unknown.
	Serial  uint64
	At      time.Time
	Started time.Time // the start of the daemon
	QMgr    string
	Version string
	Observe bool
	Standby bool // the queue manager is active on another host
	V6      bool // the queue manager uses the workload algorithm of MQ 6 and 7
	// CannotMove is the configured connect mode if that mode cannot move messages, or "".
	CannotMove string
	// OnIBM is set for IBM MQ, where a move by hand needs flags for some queues.
	OnIBM bool
	// ConfigFile is the path of the configuration file, or "".
	ConfigFile string

	Runner situations.Status
	// OmittedItems is the number of items that are certainly normal, and that Runner leaves out.
	OmittedItems int
	Next         time.Time // when the next sample is due; zero if none is scheduled
	Rules        *rule.Set
	Reload       string // the error of the last reload, or ""
	// ReloadSince is when the rule files began to have errors.
	ReloadSince time.Time
	// LeftOut names the rule files without which the daemon has started, because no text of them loads.
	LeftOut     []string
	Blind       []situations.BlindItem
	SlowSamples map[string]time.Duration // see situations.Runner.SlowSamples
	Burden      Burden
	SampleDelay time.Duration // see sampler.Source.Delay
	SlowSpell   SlowSpell
	PausedAt    time.Time // when IsPaused was last true
	Slowdowns   []apitype.Slowdown
	Flapping    []situations.FlappingItem

	Actions actions.Snapshot
	Blocked []actions.Blocked
	Records []actions.RecordProblem
	Holds   []decide.PersonHold
	Drain   *actions.Drain    // nil unless a person has drained the queue manager
	Tripped []statedb.Trip    // the tripped breakers: situations whose actions wait because too many items opened at once
	Lowered []decide.Standing // the values that the daemon has changed and not restored yet
	Journal bool              // the journal is writable
	// Storage is the reason why the daemon cannot write a file that it needs in order to act.
	Storage       Fault
	DiskHangs     bool   // the cause of Storage
	StorageFix    string // replaces the usual step for Storage; may be ""
	WaitsForWrite bool   // the next sample waits for a write of the state
	Lines         uint64 // lines written to the journal
	Alertmanagers int

	// Warnings lists the settings that have no effect. Checks holds the findings of doctor while the
	// daemon cannot work.
	Warnings []apitype.Warning
	Checks   []apitype.Check
	// Protection has the verdicts on the watched queues. Only the headline and the table of the site need it.
	Protection []apitype.Protection

	// Sample is the last successful sample, or nil.
	Sample *sample.Observation
	Queues []apitype.Queue // every known instance, with its source and age
	// NoRepositorySince is when LacksRepository became true.
	NoRepositorySince time.Time
	// RepositoryErrors lists the channels to full repositories that have a last error, while none is reached.
	RepositoryErrors []xmitq.Sender
	// Elsewhere lists the instances on other queue managers whose daemons report a problem that a person must fix.
	Elsewhere []apitype.Concern
	// LastReader returns the application that last had a queue open for input, or nil. The field may be nil.
	LastReader func(queue string) *apitype.LastReader
	// RefusedLogin describes the last client that an embedded queue manager has refused in the last minutes, or is "".
	RefusedLogin string
	// Unreported lists the queue managers with an instance on which no daemon reports, sorted.
	Unreported []string
	// ReadersAskedAt maps a queue to the last time at which all its readers were waiting in an MQGET. Such
	// readers are not hung: their gets just do not match the messages on the queue. The map contains only the
	// queues whose readers look hung. The time is zero if the readers were never all seen waiting.
	ReadersAskedAt map[string]time.Time
	// LostMoves lists the connections that a daemon lost during a move, and that the queue manager has kept, oldest first.
	LostMoves []LostMove
	// Way describes the messages on the cluster transmission queues. It is nil unless the daemon watches them.
	Way *xmitq.Report
	// DrainCounts reports whether messages on a queue contradict a planned stop. It is nil until a look of the drain
	// has found that the queue manager could stop.
	DrainCounts func(queue string) bool
	// StopIsUnplanned is set if a drained queue manager has been down for too long, or has left messages.
	StopIsUnplanned bool
	// EndedEmpty is set if the queue manager was ended in order, and its watched cluster queues were empty.
	EndedEmpty bool
	// DrainedPeers lists, by queue, the other queue managers with an instance that were drained when they last answered.
	DrainedPeers map[string][]string
	// HasPeers is set if the configuration file names other daemons.
	HasPeers bool
	// Peers lists the other queue managers with an instance whose daemons do not answer or do not act.
	Peers []Peer
	// WaitingOn lists the other queue managers on which messages wait for a reader, sorted.
	WaitingOn []string
}

// Fault is a lasting fault. The zero value means none.
type Fault struct {
	Text  string
	Since time.Time
}

// Peer is another queue manager for which no daemon acts. Fault is set only in the state PeerSilent.
type Peer struct {
	QMgr  string
	State PeerState
	Fault
}

// PeerState is the reason why no daemon acts for another queue manager.
type PeerState int

// The states of a Peer.
const (
	PeerSilent   PeerState = iota // its daemon does not answer
	PeerBlind                     // its daemon answers, but has no connection to its queue manager
	PeerObserves                  // its daemon only observes
	PeerDrained                   // it was drained before it or its daemon stopped
)

// LastReaderOf returns the application that last had a queue open for input, or nil.
func (f *Facts) LastReaderOf(queue string) *apitype.LastReader {
	if f.LastReader == nil {
		return nil
	}
	return f.LastReader(queue)
}
