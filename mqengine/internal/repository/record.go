package repository

import (
	"fmt"
	"strings"
	"time"

	"github.com/situationd/situationd/mqengine/internal/wire"
	"github.com/situationd/situationd/mqengine/object"
)

// RecordKind is the kind of a record.
type RecordKind byte

// The kinds of records.
const (
	QueueRecord RecordKind = 'q' // one instance of a cluster queue
	QMgrRecord  RecordKind = 'm' // one CLUSRCVR of a queue manager in one cluster
)

// MQ's lifetimes (see "Repository lifetime" in IBM's manual). An owner republishes a record after 27 days.
// A record that is not renewed expires after 30 days, but stays in use for a grace period of 60 more.
const (
	RenewAfter        = 27 * 24 * time.Hour
	Lifetime          = 30 * 24 * time.Hour
	GraceAfter        = 60 * 24 * time.Hour
	tombstoneLifetime = Lifetime
)

// Record is one published object. Its exported fields never change; a new version replaces it.
type Record struct {
	Kind      RecordKind
	Cluster   string
	QMID      string
	QMgr      string
	Name      string // queue, or channel (CLUSRCVR)
	Seq       uint64 // ascending per publisher; the higher one wins
	Deleted   bool   // a tombstone, so that late arrivals stay deleted
	Forced    bool   // a tombstone not made by the owner: from RESET CLUSTER, or because the owner's channel is gone
	Full      bool   // QMgrRecord: QMTYPE(REPOS)
	Suspended bool   // QMgrRecord
	Published int64  // Unix milliseconds: CLUSDATE and CLUSTIME
	Expires   time.Time
	Object    *object.Object // the advertised attributes; nil in a tombstone
	Workload  Workload       // derived from Object
	// wasFull is set if the previous version described a full repository, so every member has a copy of it.
	// It is not stored.
	wasFull bool
	// heardAt is when another queue manager last sent this version. It is not stored.
	heardAt time.Time
}

// Workload has the values that routing uses for each message.
type Workload struct {
	Put                                 bool // queue
	Rank, Priority, Weight, NetPriority int  // weight and network priority: channel
	DefBind                             string
	DefPriority                         int
	DefPersistent                       bool
	MaxMsgL                             int // channel
}

func workloadOf(o *object.Object) Workload {
	w := Workload{Rank: o.Int("CLWLRANK"), Priority: o.Int("CLWLPRTY")}
	if o.Kind() == object.ClusRcvr {
		w.Weight = o.Int("CLWLWGHT")
		w.NetPriority = o.Int("NETPRTY")
		w.MaxMsgL = o.Int("MAXMSGL")
		return w
	}
	w.Put, w.DefBind = o.Str("PUT") == "ENABLED", o.Str("DEFBIND")
	w.DefPriority, w.DefPersistent = o.Int("DEFPRTY"), o.Str("DEFPSIST") == "YES"
	return w
}

// supersedes reports whether r replaces the known record old. A forced removal reuses the owner's sequence
// number, so that the owner's next publication wins.
func (r *Record) supersedes(old *Record) bool {
	if old == nil {
		return true
	}
	winsTie := r.Seq == old.Seq && r.Forced && !old.Forced
	return r.Seq > old.Seq || winsTie
}

// contradicts reports whether r and old are different versions with the same sequence number. An owner
// reuses numbers if it is restored from a backup and its clock is behind its earlier publications.
func (r *Record) contradicts(old *Record) bool {
	if r.Seq != old.Seq || r.Forced || old.Forced {
		return false
	}
	if r.Deleted != old.Deleted || r.Full != old.Full || r.Suspended != old.Suspended {
		return true
	}
	return !r.Deleted && !r.Object.Equal(old.Object)
}

type recordKey struct {
	kind                RecordKind
	cluster, name, qmid string
}

func (r *Record) key() recordKey { return recordKey{r.Kind, r.Cluster, r.Name, r.QMID} }

// Type is CLUSQT for a queue record: QLOCAL, QALIAS, QREMOTE, or QMGR for a queue manager alias.
func (r *Record) Type() string {
	if r.Object == nil {
		return ""
	}
	if r.QMgrAlias() {
		return "QMGR"
	}
	return r.Object.Kind().String()
}

// QMgrAlias reports whether the record advertises a queue manager's name, not a queue.
func (r *Record) QMgrAlias() bool {
	return r.Kind == QueueRecord && r.Object != nil && r.Object.Kind() == object.QRemote && r.Object.Str("RNAME") == ""
}

// isExpired reports whether the record has outlived its lifetime, and is in its grace period.
func (r *Record) isExpired(now time.Time) bool { return !now.Before(r.Expires) }

const separator = "|" // not allowed in any name

func (k recordKey) stored() string {
	return prefixRecord + strings.Join([]string{string(rune(k.kind)), k.cluster, k.name, k.qmid}, separator)
}

// append encodes the record. It writes the remaining lifetime at now and not the expiry time, because the
// clocks of queue managers differ.
func (r *Record) append(b []byte, now time.Time) []byte {
	b = append(b, byte(r.Kind))
	for _, s := range []string{r.Cluster, r.QMID, r.QMgr, r.Name} {
		b = wire.AppendString(b, s)
	}
	b = wire.AppendUint(b, r.Seq)
	b = append(b, r.removal())
	b = wire.AppendBool(b, r.Full)
	b = wire.AppendBool(b, r.Suspended)
	b = wire.AppendInt(b, r.Published)
	b = wire.AppendUint(b, uint64(max(0, r.Expires.Sub(now)/time.Second)))
	var attrs []byte
	if r.Object != nil {
		// Encoding validated values cannot fail.
		attrs, _ = r.Object.AppendBinary(nil)
	}
	return wire.AppendBytes(b, attrs)
}

// The encoded removal state of a record.
const (
	notRemoved byte = iota
	removedByOwner
	removedByForce
)

func (r *Record) removal() byte {
	switch {
	case r.Forced:
		return removedByForce
	case r.Deleted:
		return removedByOwner
	}
	return notRemoved
}

const maxName = 64 // names and QMIDs are at most 48; TEMPQMGR names are never sent

func readRecord(r *wire.Reader, now time.Time) (*Record, error) {
	rec := &Record{Kind: RecordKind(r.Byte())}
	for _, to := range []*string{&rec.Cluster, &rec.QMID, &rec.QMgr, &rec.Name} {
		b := r.Bytes()
		if len(b) > maxName {
			return nil, fmt.Errorf("repository: name of %d bytes", len(b))
		}
		*to = string(b)
	}
	rec.Seq = r.Uint()
	removal := r.Byte()
	if removal > removedByForce {
		return nil, fmt.Errorf("repository: removal of kind %d", removal)
	}
	rec.Deleted, rec.Forced = removal != notRemoved, removal == removedByForce
	rec.Full, rec.Suspended = r.Bool(), r.Bool()
	rec.Published = r.Int()
	life := time.Duration(min(r.Uint(), uint64(Lifetime/time.Second))) * time.Second
	rec.Expires = now.Add(life)
	attrs := r.Bytes()
	if r.Err() != nil {
		return nil, r.Err()
	}
	return rec, rec.finish(attrs)
}

// finish validates a decoded record and decodes its attributes.
func (r *Record) finish(attrs []byte) error {
	if r.Kind != QueueRecord && r.Kind != QMgrRecord {
		return fmt.Errorf("repository: record of kind %d", r.Kind)
	}
	if err := r.checkNames(); err != nil {
		return fmt.Errorf("repository: record: %w", err)
	}
	if r.Deleted {
		return nil
	}
	o, err := object.Decode(attrs)
	if err != nil {
		return fmt.Errorf("repository: %s %s: %w", r.QMgr, r.Name, err)
	}
	k := o.Kind()
	isWrongChannel := r.Kind == QMgrRecord && k != object.ClusRcvr
	isWrongQueue := r.Kind == QueueRecord && k != object.QLocal && k != object.QAlias && k != object.QRemote
	if isWrongChannel || isWrongQueue {
		return fmt.Errorf("repository: %s %s cannot be a %s", r.QMgr, r.Name, k)
	}
	if k == object.ClusRcvr && o.Str("CONNAME") == "" {
		return fmt.Errorf("repository: %s %s has no CONNAME", r.QMgr, r.Name)
	}
	o.Name = r.Name
	r.Object = o
	return nil
}

// checkNames validates the names in a received record, because they are displayed, form keys in the store
// and route messages.
func (r *Record) checkNames() error {
	kind := object.QLocal
	if r.Kind == QMgrRecord {
		kind = object.ClusRcvr
	}
	for _, err := range []error{
		object.CheckQueueName(r.Cluster), object.CheckQMID(r.QMID), object.CheckQueueName(r.QMgr), object.CheckName(kind, r.Name),
	} {
		if err != nil {
			return err
		}
	}
	return nil
}

// advertised returns the part of a definition that is published to the cluster.
func advertised(o *object.Object, cluster string) *object.Object {
	out := object.New(o.Kind(), o.Name)
	for _, a := range object.Attrs(o.Kind()) {
		if !a.Cluster || a.Key || a.Live || !o.Overrides(a) {
			continue
		}
		key, values, bare := o.Field(a.Keyword)
		if bare {
			values = nil
		}
		// The values of a valid object cannot be rejected.
		_ = out.SetFixed(key, values...)
	}
	if o.Kind() == object.QRemote {
		// RNAME and RQMNAME show whether this is a queue manager alias.
		_ = out.SetFixed("RNAME", o.Str("RNAME"))
		_ = out.SetFixed("RQMNAME", o.Str("RQMNAME"))
	}
	_ = out.SetFixed("CLUSTER", cluster)
	return out
}

// sameWorkload reports whether two versions of a record are equivalent for routing.
func sameWorkload(a, b *Record) bool {
	if a == nil || b == nil || a.Deleted != b.Deleted || a.Full != b.Full || a.Suspended != b.Suspended {
		return false
	}
	if a.Deleted {
		return true
	}
	if a.Object.Kind() != b.Object.Kind() || a.Workload != b.Workload {
		return false
	}
	return a.Kind == QueueRecord || a.Object.Str("CONNAME") == b.Object.Str("CONNAME")
}
