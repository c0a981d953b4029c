package repository

import (
	"slices"
	"time"
)

// Repository is one queue manager's view of its clusters. Each field below uses only the fields above it.
type Repository struct {
	*cache
	courier   *courier
	server    *server
	client    *client
	publisher *publisher
	catchUp   *catchUp
}

// New creates an empty repository. Restore its stored records and set its own objects before
// use.
func New(qmgr, qmid string) *Repository {
	ca := &cache{
		roles: &roles{qmgr: qmgr, qmid: qmid, suspend: map[string]bool{}}, logs: changeLogs{},
		records: map[recordKey]*Record{}, queues: index[string]{}, qmgrs: index[string]{},
		hosted: map[hostKey]map[string]struct{}{}, byChannel: index[string]{}, gone: index[goneKey]{},
		byHost: index[hostKey]{}, fullOf: index[string]{},
	}
	r := &Repository{cache: ca}
	r.courier = &courier{cache: ca, sent: map[sentKey]string{}}
	r.server = &server{cache: ca, courier: r.courier, subs: map[askKey]map[string]time.Time{}, added: map[hostKey]int{}}
	r.client = &client{cache: ca, courier: r.courier, asks: map[askKey]*ask{}}
	r.publisher = &publisher{cache: ca, courier: r.courier, server: r.server, client: r.client}
	r.catchUp = &catchUp{cache: ca, courier: r.courier, server: r.server, client: r.client, behind: map[string]*lag{}}
	return r
}

// Send is a command for another queue manager: a payload for its
// SYSTEM.CLUSTER.COMMAND.QUEUE over the named channel.
type Send struct {
	Cluster, Channel string
	QMgr             string // blank while only the address is known
	Payload          []byte
}

// Effects are the actions that the owner of the repository must carry out.
type Effects struct {
	Sends    []Send
	Sets     []Stored
	Deletes  []string
	Answered []string // names for which the full repositories answered; blank for all
	// Workload is set if an input of the workload algorithm changed.
	Workload bool
	// Channels is set if the definition of a channel to another queue manager changed.
	Channels bool
	Log      []Log
}

// Stored is one persistent record of the repository.
type Stored struct {
	Key   string
	Value []byte
}

// Log is a line for the error log.
type Log struct{ ID, Text string }

// Reset empties the effects and keeps their memory.
func (fx *Effects) Reset() {
	clear(fx.Sends)
	clear(fx.Sets)
	*fx = Effects{
		Sends: fx.Sends[:0], Sets: fx.Sets[:0], Deletes: fx.Deletes[:0],
		Answered: fx.Answered[:0], Log: fx.Log[:0],
	}
}

// Empty reports whether there is nothing to do.
func (fx *Effects) Empty() bool {
	return len(fx.Sends)+len(fx.Sets)+len(fx.Deletes)+len(fx.Answered)+len(fx.Log) == 0 && !fx.Workload && !fx.Channels
}

// subject returns the name that subscribers use for the record: the queue's or the queue manager's.
func (r *Record) subject() string {
	if r.Kind == QMgrRecord {
		return r.QMgr
	}
	return r.Name
}

func earliest(a, b time.Time) time.Time {
	if a.IsZero() || (!b.IsZero() && b.Before(a)) {
		return b
	}
	return a
}

// sortedKeys returns a map's keys in order, so that effects never depend on Go's map order.
func sortedKeys[K comparable, V any](m map[K]V, compare func(a, b K) int) []K {
	keys := make([]K, 0, len(m))
	for k := range m {
		keys = append(keys, k)
	}
	slices.SortFunc(keys, compare)
	return keys
}
