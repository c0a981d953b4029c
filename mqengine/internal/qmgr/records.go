package qmgr

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/situationd/situationd/mqengine/internal/wire"
	"github.com/situationd/situationd/mqengine/object"
	"github.com/situationd/situationd/mqengine/store"
)

// Keys of object records. The keys of cluster and channel records start with "cluster/" and "channel/",
// and clusterRecord loads those.
const (
	objectPrefix  = "object/"
	qmgrKey       = objectPrefix + "qmgr"
	recordVersion = 1
)

// objectKey returns the key of an object's record.
func objectKey(o *object.Object) string {
	if o.Kind() == object.QMgr {
		return qmgrKey
	}
	return objectPrefix + spaceWords[spaceOf(o.Kind())] + "/" + o.Name
}

// objectRecord encodes an object's record: the version, the queue number (0 for other objects) and the definition.
func objectRecord(o *object.Object, number uint32) ([]byte, error) {
	b := wire.AppendUint([]byte{recordVersion}, uint64(number))
	b, err := o.AppendBinary(b)
	if err != nil {
		return nil, fmt.Errorf("record of %s %s: %w", o.Kind(), o.Name, err)
	}
	return b, nil
}

// saveObject writes an object's record and requests a sync, so that a confirmed definition survives a crash.
// It panics if the object cannot be encoded, because the MQSC parser never accepts such an object.
func saveObject(fx *Effects, o *object.Object, number uint32) {
	b, err := objectRecord(o, number)
	if err != nil {
		panic(err)
	}
	fx.Unit.SetRecord(objectKey(o), b)
	fx.Unit.Sync = true
}

// restoring holds the queues loaded so far during a start. Message headers may be loaded before the
// definition of their queue.
type restoring struct {
	queues map[uint32]*queue
}

// queue returns the queue with that number, which may not have its definition yet.
func (r *restoring) queue(number uint32) *queue {
	q := r.queues[number]
	if q == nil {
		q = &queue{number: number}
		r.queues[number] = q
	}
	return q
}

var errStarted = errors.New("queue manager: restored after its start")

// RestoreRecord loads one record from the store.
func (m *Machine) RestoreRecord(key string, value []byte) error {
	if m.restore == nil {
		return errStarted
	}
	if inert, err := m.catalog.restoreInert(key, value); inert {
		if err != nil {
			return fmt.Errorf("record %s: %w", key, err)
		}
		return nil
	}
	if !strings.HasPrefix(key, objectPrefix) {
		if !m.listeners.restoreListener(key) && !m.clusterRecord(key, value) {
			return fmt.Errorf("record %s: unknown kind of record: a newer release wrote it", key)
		}
		return nil
	}
	if err := m.restoreObject(value); err != nil {
		return fmt.Errorf("record %s: %w", key, err)
	}
	return nil
}

func (m *Machine) restoreObject(value []byte) error {
	r := wire.NewReader(value)
	if v := r.Byte(); r.Err() == nil && v != recordVersion {
		return fmt.Errorf("format version %d is not known here: a newer release wrote it", v)
	}
	number := r.Uint()
	if r.Err() != nil || number > 1<<32-1 {
		return errors.New("damaged: no queue number")
	}
	o, err := object.Decode(r.Rest())
	if err != nil {
		return err
	}
	switch {
	case o.Kind() == object.QMgr:
		if o.Name != m.catalog.name {
			// The folder was copied or renamed. Two queue managers with one QMID would take each other's messages.
			return fmt.Errorf("these are the data of queue manager %s, not of %s", o.Name, m.catalog.name)
		}
		m.catalog.setQMgr(o)
	case o.Kind().IsQueue():
		if number == 0 || m.catalog.queues[o.Name] != nil || m.catalog.byNumber[uint32(number)] != nil {
			return fmt.Errorf("damaged: number %d of %s is used twice or missing", number, o.Name)
		}
		q := m.restore.queue(uint32(number))
		q.name, q.def = o.Name, o
		m.catalog.add(q)
	default:
		m.catalog.others[spaceOf(o.Kind())][o.Name] = o
	}
	return nil
}

// RestoreMessage loads one message header from the store, and returns the id of its body.
// The headers of each queue must be passed in the order of seq.
func (m *Machine) RestoreMessage(queue uint32, seq uint64, header []byte) (store.BodyID, error) {
	if m.restore == nil {
		return 0, errStarted
	}
	msg, err := decodeHeader(header, &m.queues.words)
	if err != nil {
		return 0, fmt.Errorf("message %d of queue number %d: %w", seq, queue, err)
	}
	msg.seq, msg.state = seq, msgAvailable
	msg.stored, msg.bodyStored = true, msg.body.ID != 0
	if started := m.catalog.cfg.StartTime.UnixMilli(); started > 0 {
		msg.arrived = min(msg.arrived, started) // the clock may have been set back, and MSGAGE would stay 0
	}
	m.queues.seq = max(m.queues.seq, seq)
	q := m.restore.queue(queue)
	m.queues.insert(q, msg)
	q.depth++
	return msg.body.ID, nil
}

// Visitor returns a store.Visitor that restores the store's contents into the machine.
func (m *Machine) Visitor() store.Visitor { return visitor{m} }

type visitor struct{ m *Machine }

func (v visitor) Record(key string, value []byte) error { return v.m.RestoreRecord(key, value) }

func (v visitor) Message(queue uint32, seq uint64, header []byte) (store.BodyID, error) {
	return v.m.RestoreMessage(queue, seq, header)
}

// Start starts the queue manager after everything is restored. It reports every queue as touched, and
// starts the channels that have waiting messages.
func (m *Machine) Start(now time.Time, fx *Effects) {
	fx.now = now
	seed := m.catalog.cfg.IDSeed
	if seed == 0 {
		seed = uint64(m.catalog.cfg.StartTime.UnixNano())
	}
	m.catalog.ids = newIDSource(m.catalog.name, m.catalog.qmid, seed)
	// Sequence numbers are never reused, even after a restart with empty queues. A cursor that a client
	// kept therefore cannot refer to newer messages.
	if started := m.catalog.cfg.StartTime.UnixMilli(); started > 0 {
		m.queues.seq = max(m.queues.seq, uint64(started)<<seqBits)
	}
	m.dropOrphans(fx)
	m.catalog.addSystemObjects(fx)
	m.restore = nil
	queues := m.catalog.sortedQueues()
	for _, q := range queues {
		q.attr = m.catalog.firstAttributes(q.def)
		q.events, q.stats = q.attr.events, perfmStats{since: now.UnixMilli(), high: q.depth}
	}
	for _, q := range queues {
		m.catalog.linkAlias(q)
		fx.touch(q)
	}
	for _, q := range queues {
		m.queues.dropNonpersistent(fx, q)
	}
	m.notices.expiry.timer.handler = &m.notices.expiry
	m.timers.set(&m.notices.expiry.timer, now.Add(m.catalog.cfg.ExpiryInterval).UnixNano())
	m.listeners.startListeners(fx)
	if folder := m.catalog.qmgrObject().Str("SSLKEYR"); folder != "" {
		fx.Keys = append(fx.Keys, KeyChange{Folder: folder})
	}
	m.clusterStart(fx) // also rebuilds the backlogs of the transmission queues
	m.notices.putGenerated(fx)
}

// seqBits allows for a million sequence numbers per millisecond.
const seqBits = 20

// dropOrphans logs the messages whose queue has no definition. They stay in the store, so that they
// can be read once the cause is repaired.
func (m *Machine) dropOrphans(fx *Effects) {
	orphans, messages := 0, 0
	for _, q := range m.restore.queues {
		if q.def == nil {
			orphans++
			messages += q.live()
		}
	}
	if orphans > 0 {
		fx.Log = append(fx.Log, LogEntry{"AMQ7472W", fmt.Sprintf(
			"%d messages belong to %d queues that have no definition. They are kept in the store and cannot be got.", messages, orphans)})
	}
}

// Create writes the records of a new queue manager: its own object and the system objects.
func Create(now time.Time, name, qmid string, fx *Effects) error {
	if err := object.CheckQueueName(name); err != nil {
		return fmt.Errorf("queue manager %s: %w", name, err)
	}
	_, err := NewSalvage().createMissing(now, name, qmid, fx)
	return err
}
