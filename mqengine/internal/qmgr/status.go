package qmgr

import (
	"slices"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/object"
)

// QueueStatus is a sample of one queue's attributes and counts.
type QueueStatus struct {
	Number     uint32
	Name       string
	Type       string // QLOCAL, QALIAS
	Base       string // alias: TARGET
	Attributes *api.QueueAttributes
	Counts     api.QueueCounts
}

// Status returns the current state of the queue with that number. A clustered alias reports the counts of
// its base queue. The result is false unless the number belongs to a local queue or such an alias.
func (m *Machine) Status(number uint32) (QueueStatus, bool) {
	q := m.catalog.byNumber[number]
	if q == nil {
		return QueueStatus{}, false
	}
	s := QueueStatus{Number: number, Name: q.name, Attributes: q.attr.public}
	switch q.def.Kind() {
	case object.QLocal:
		s.Type = "QLOCAL"
	case object.QAlias:
		base := m.catalog.localQueue(q.attr.target)
		if base == nil || !q.attr.clustered() {
			return QueueStatus{}, false
		}
		s.Type, s.Base = "QALIAS", base.name
		q = base
	default:
		return QueueStatus{}, false
	}
	s.Counts = q.counts(m.catalog.monitored(q))
	return s, true
}

func (q *queue) counts(monitored bool) api.QueueCounts {
	c := api.QueueCounts{
		CurDepth: q.depth, Uncom: q.uncommitted, OpProcs: q.outputs, OwnOut: q.ownOut, Readers: slices.Clip(q.readers), MonQ: monitored,
		Gets: q.taken, Puts: q.arrived, Counted: true, Returning: q.returning(),
	}
	if monitored {
		c.LGet = q.lastGet
		c.LPut = q.lastPut
		c.Oldest = q.oldest()
		c.QTime, c.QTimeKnown = q.shortTime, q.lastGet != 0
	}
	return c
}
