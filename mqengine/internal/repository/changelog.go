package repository

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"slices"
	"strconv"
	"time"

	"github.com/situationd/situationd/mqengine/internal/wire"
)

// KeptChanges is how many of its newest changes the log of a cluster keeps in full. Older
// changes are compacted to a snapshot: the last change of each object that is still known.
const KeptChanges = 1000

// changeLog numbers the changes of one cluster in the order in which this repository receives them. The
// numbers are never sent, so a repository that was restored from a backup cannot mislead others with them.
type changeLog struct {
	head    uint64 // the newest number
	entries map[uint64]*entry
	latest  map[recordKey]*entry // the last change of each record in the cache
}

// entry is a change in the log.
type entry struct {
	number       uint64
	at           int64 // Unix milliseconds
	key          recordKey
	qmgr         string
	what, detail string
	deliveries   []delivery
	stored       []byte // all of the above, encoded
	written      int    // index in Effects.Sets of the last write
}

// delivery is the first command that carried a change over a channel. The ticket is 0 if the
// change came from the channel's queue manager.
type delivery struct {
	channel string
	ticket  uint64
}

// Ticket returns a nonzero identifier for a command sent over a channel.
func Ticket(channel string, payload []byte) uint64 {
	h := fnv.New64a()
	_, _ = h.Write([]byte(channel)) // it never fails
	_, _ = h.Write(payload)
	return h.Sum64() | 1
}

// changeLogs are the logs by cluster.
type changeLogs map[string]*changeLog

func (ls changeLogs) of(cluster string) *changeLog {
	if ls[cluster] == nil {
		ls[cluster] = &changeLog{entries: map[uint64]*entry{}, latest: map[recordKey]*entry{}}
	}
	return ls[cluster]
}

// add logs that rec replaces old. It does not log a renewal that changes nothing.
func (ls changeLogs) add(now time.Time, old, rec *Record, fx *Effects) {
	what, detail := difference(old, rec)
	if what == "" {
		return
	}
	l := ls.of(rec.Cluster)
	e := &entry{number: l.head + 1, at: now.UnixMilli(), key: rec.key(), qmgr: rec.QMgr, what: what, detail: detail}
	e.stored = append(wire.AppendInt(wire.AppendUint(nil, e.number), e.at), byte(rec.Kind))
	for _, s := range e.texts() {
		e.stored = wire.AppendString(e.stored, *s)
	}
	e.write(fx)
	before := l.latest[e.key]
	l.head = e.number
	l.entries[e.number] = e
	l.latest[e.key] = e
	l.compact(before, fx)
	if l.head > KeptChanges {
		l.compact(l.entries[l.head-KeptChanges], fx)
	}
}

// forget takes a record that left the cache out of the snapshot.
func (ls changeLogs) forget(k recordKey, fx *Effects) {
	if l := ls[k.cluster]; l != nil {
		e := l.latest[k]
		delete(l.latest, k)
		l.compact(e, fx)
	}
}

// drop deletes the log of a cluster.
func (ls changeLogs) drop(cluster string, fx *Effects) {
	entries := ls[cluster].entries
	for _, n := range sortedKeys(entries, cmp.Compare) {
		fx.Deletes = append(fx.Deletes, entries[n].storeKey())
	}
	delete(ls, cluster)
}

// compact deletes an entry, which may be nil, if it is old and not the last of its record.
func (l *changeLog) compact(e *entry, fx *Effects) {
	if e != nil && l.old(e) && l.latest[e.key] != e {
		delete(l.entries, e.number)
		fx.Deletes = append(fx.Deletes, e.storeKey())
	}
}

func (l *changeLog) old(e *entry) bool { return l.head-e.number >= KeptChanges }

// deliver adds a delivery to the last change of each record, unless its channel has one.
func (ls changeLogs) deliver(records []*Record, d delivery, fx *Effects) {
	for _, rec := range records {
		e := ls.of(rec.Cluster).latest[rec.key()]
		if e == nil || slices.ContainsFunc(e.deliveries, func(o delivery) bool { return o.channel == d.channel }) {
			continue
		}
		e.deliveries = append(e.deliveries, d)
		e.stored = wire.AppendUint(wire.AppendString(e.stored, d.channel), d.ticket)
		e.write(fx)
	}
}

func (e *entry) texts() []*string {
	return []*string{&e.key.cluster, &e.key.name, &e.key.qmid, &e.qmgr, &e.what, &e.detail}
}

func (e *entry) storeKey() string {
	return prefixChange + e.key.cluster + separator + strconv.FormatUint(e.number, 10)
}

// write adds the entry to fx.Sets, at most once per Repository call, however many members receive it.
func (e *entry) write(fx *Effects) {
	key := e.storeKey()
	if e.written >= len(fx.Sets) || fx.Sets[e.written].Key != key {
		e.written = len(fx.Sets)
		fx.Sets = append(fx.Sets, Stored{Key: key})
	}
	fx.Sets[e.written].Value = e.stored
}

func (ls changeLogs) restore(value []byte) error {
	rd := wire.NewReader(value)
	e := &entry{number: rd.Uint(), at: rd.Int(), key: recordKey{kind: RecordKind(rd.Byte())}, stored: slices.Clone(value)}
	for _, s := range e.texts() {
		*s = rd.String()
	}
	for rd.Err() == nil && rd.Len() > 0 {
		e.deliveries = append(e.deliveries, delivery{rd.String(), rd.Uint()})
	}
	if err := rd.Done(); err != nil {
		return fmt.Errorf("change log: %w", err)
	}
	l := ls.of(e.key.cluster)
	l.head, l.entries[e.number] = max(l.head, e.number), e
	return nil
}

// begin finds the last change of each record, after the records and the logs are restored.
func (ls changeLogs) begin(records map[recordKey]*Record) {
	for _, l := range ls {
		for _, e := range l.entries {
			if last := l.latest[e.key]; records[e.key] != nil && (last == nil || last.number < e.number) {
				l.latest[e.key] = e
			}
		}
	}
}
