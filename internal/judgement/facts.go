package judgement

import (
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/situations"
)

// Facts is the daemon's state at one moment. It must not be modified.
type Facts struct {
	At      time.Time
	Started time.Time // the start of the daemon
	QMgr    string
	Version string
	Observe bool
	Standby bool // the queue manager is active on another host
	V6      bool // the queue manager uses the workload algorithm of MQ 6 and 7
	// CannotMove is the configured connect mode if that mode cannot move messages, or "".
	CannotMove string

	Runner situations.Status
	// OmittedItems is the number of items that BriefFacts left out.
	OmittedItems int
	Next         time.Time // when the next sample is due; zero if none is scheduled
	Rules        *situations.RuleSet
	Reload       string // the error of the last reload, or ""

	Actions actions.Snapshot
	Blocked []actions.Blocked
	Holds   []actions.PersonHold
	Tripped []actions.Trip
	Lowered []actions.Standing
	Journal bool // the journal is writable
	// Storage is the reason why the daemon cannot write a file that it needs in order to act.
	Storage       Fault
	Lines         uint64 // lines written to the journal
	Alertmanagers int

	// Warnings lists the settings that have no effect. Checks holds the findings of doctor while the
	// daemon cannot work.
	Warnings []httpapi.Warning
	Checks   []httpapi.Check

	// Sample is the last successful sample, or nil.
	Sample *situations.Observation
	Queues []httpapi.Queue // every known instance, with its source and age
	// Elsewhere lists the other instances that need a person, according to their daemons.
	Elsewhere []httpapi.Concern
	// LastReader returns the application that last had a queue open for input, or nil. The field may be nil.
	LastReader func(queue string) *httpapi.LastReader
	// Unreported lists the queue managers with an instance on which no daemon reports, sorted.
	Unreported []string
	// ReadersAskedAt has an entry for each queue whose handles were read because its readers look hung. The
	// value is the last time at which all readers were waiting in an MQGET, which shows that none of them
	// selects the waiting messages. It is zero if that was never seen.
	ReadersAskedAt map[string]time.Time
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
	PeerBlind                     // its daemon answers, but cannot reach the queue manager
	PeerObserves                  // its daemon only observes
)

// LastReaderOf returns the application that last had a queue open for input, or nil.
func (f *Facts) LastReaderOf(queue string) *httpapi.LastReader {
	if f.LastReader == nil {
		return nil
	}
	return f.LastReader(queue)
}
