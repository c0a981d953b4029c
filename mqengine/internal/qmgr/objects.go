package qmgr

import (
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/object"
)

// definitions changes the objects of the catalog, and propagates each change to queues, channels
// and the cluster.
type definitions struct {
	catalog  *catalog
	queues   *queues
	member   *member
	channels *channels
}

// addQueue creates a queue from a definition. The name must be unused.
func (ds *definitions) addQueue(fx *Effects, o *object.Object) *queue {
	q := &queue{name: o.Name, number: ds.catalog.number + 1, def: o, attr: ds.catalog.firstAttributes(o)}
	q.events, q.stats.since = q.attr.events, fx.now.UnixMilli()
	ds.catalog.add(q)
	saveQueue(fx, q)
	ds.catalog.linkAlias(q)
	q.aliases = ds.catalog.aliases[q.name]
	fx.touch(q)
	ds.objectChanged(fx, nil, o)
	return q
}

// saveQueue writes the queue's record; a temporary dynamic queue has none.
func saveQueue(fx *Effects, q *queue) {
	if !q.attr.temporary || q.def.Kind() == object.QModel {
		saveObject(fx, q.def, q.number)
	}
}

// changeQueue replaces a queue's definition with another of the same kind.
func (ds *definitions) changeQueue(fx *Effects, q *queue, o *object.Object) {
	old, oldAttr := q.def, q.attr
	ds.catalog.unlinkAlias(q)
	q.def, q.attr = o, attributesOf(o, ds.catalog.names)
	ds.catalog.xmitQs.define(q)
	if q.attr.triggerAttributes != oldAttr.triggerAttributes {
		ds.catalog.triggered = nil
	}
	if q.attr.events != oldAttr.events {
		q.events = q.attr.events
	}
	ds.catalog.linkAlias(q)
	saveQueue(fx, q)
	fx.touch(q)
	if !q.attr.get {
		ds.queues.refuseWaiters(fx, q, mqi.MQRC_GET_INHIBITED)
	}
	defer ds.channels.notices.triggerChanged(fx, q, oldAttr)
	if q.attr.xmit && !oldAttr.xmit {
		defer ds.announceAll(fx, q)
	} else if q.attr.xmit && q.attr.get != oldAttr.get {
		defer ds.channels.xmitGetChanged(fx, q)
	}
	ds.objectChanged(fx, old, o)
}

// announceAll notifies the channels of the messages on a queue that has become a transmission queue.
func (ds *definitions) announceAll(fx *Effects, q *queue) {
	for msg := q.next(headOfQueue); msg != nil; msg = q.next(msg.position()) {
		if msg.available() {
			ds.channels.messageAvailable(fx, q, msg)
		}
	}
}

// deleteQueue deletes a queue and all its messages. Waiting gets and later calls on its open handles
// fail with MQRC_Q_DELETED.
func (ds *definitions) deleteQueue(fx *Effects, q *queue) {
	ds.purge(fx, q)
	ds.queues.refuseWaiters(fx, q, mqi.MQRC_Q_DELETED)
	q.deleted = true
	ds.channels.deleteRecord(fx, heldPrefix+q.name)
	ds.catalog.unlinkAlias(q)
	ds.catalog.remove(q)
	if !q.attr.temporary || q.def.Kind() == object.QModel {
		fx.Unit.DeleteRecord(objectKey(q.def))
		fx.Unit.Sync = true
	}
	fx.touch(q)
	ds.objectChanged(fx, q.def, nil)
}

// purge removes every message, including uncommitted ones. Their units of work skip them later.
func (ds *definitions) purge(fx *Effects, q *queue) {
	for msg := q.next(headOfQueue); msg != nil; msg = q.next(headOfQueue) {
		fx.Unit.Sync = fx.Unit.Sync || msg.stored
		ds.queues.removeMessage(fx, q, msg)
	}
}

// setOther creates or replaces an object that is not a queue.
func (ds *definitions) setOther(fx *Effects, o *object.Object) {
	s := spaceOf(o.Kind())
	old := ds.catalog.others[s][o.Name]
	ds.catalog.others[s][o.Name] = o
	saveObject(fx, o, 0)
	if s == spaceNamelist {
		ds.namelistChanged(fx, o.Name)
	}
	ds.objectChanged(fx, old, o)
}

// deleteOther deletes an object that is not a queue.
func (ds *definitions) deleteOther(fx *Effects, o *object.Object) {
	s := spaceOf(o.Kind())
	delete(ds.catalog.others[s], o.Name)
	fx.Unit.DeleteRecord(objectKey(o))
	fx.Unit.Sync = true
	if s == spaceNamelist {
		ds.namelistChanged(fx, o.Name)
	}
	ds.objectChanged(fx, o, nil)
}

// namelistChanged recomputes the clusters of the queues whose CLUSNL is this namelist.
func (ds *definitions) namelistChanged(fx *Effects, name string) {
	for _, q := range ds.catalog.sortedQueues() {
		if q.attr.public.ClusNL == name {
			ds.catalog.unlinkAlias(q)
			q.attr = attributesOf(q.def, ds.catalog.names)
			ds.catalog.linkAlias(q)
			fx.touch(q)
		}
	}
}

// changeQMgr applies and stores a new definition of the queue manager.
func (ds *definitions) changeQMgr(fx *Effects, o *object.Object) {
	old, monitored := ds.catalog.qmgr, ds.catalog.limits.monQ
	ds.catalog.setQMgr(o)
	saveObject(fx, o, 0)
	if folder := o.Str("SSLKEYR"); folder != old.Str("SSLKEYR") {
		fx.Keys = append(fx.Keys, KeyChange{Folder: folder})
	}
	if ds.catalog.limits.monQ != monitored {
		for _, q := range ds.catalog.sortedQueues() {
			fx.touch(q)
		}
	}
	ds.objectChanged(fx, old, o)
}

// objectChanged runs after every DEFINE, ALTER and DELETE, including ALTER QMGR. before is nil
// for a new object, and after is nil for a deleted one.
func (ds *definitions) objectChanged(fx *Effects, before, after *object.Object) {
	if ds.member.repo == nil {
		return
	}
	o := after
	if o == nil {
		o = before
	}
	switch k := o.Kind(); {
	case k.IsQueue():
		ds.member.queueChanged(fx, o.Name, before, after)
	case k == object.ClusRcvr || k == object.ClusSdr || k == object.QMgr:
		ds.member.membershipChanged(fx)
		ds.channels.refreshSenders(fx.now, true) // senders depend on their CLUSSDR and on the queue manager's MAXMSGL
		if after == nil {
			ds.channels.forgetChannel(fx, o)
			ds.channels.forgetSenders(fx)
		} else if lacksPartnerName(o.Name) {
			ds.channels.wake(fx, o.Name)
		}
	case k == object.Namelist:
		ds.member.membershipChanged(fx)
		ds.member.namelistChanged(fx, o.Name)
	case k == object.Sender:
		ds.channels.refreshSenders(fx.now, true)
		if after == nil {
			ds.channels.forgetSenders(fx)
		}
	case after == nil && k.IsChannel():
		ds.channels.forgetChannel(fx, o)
	}
	if changesLocalWorkload(before, after) {
		ds.member.events.workloadChanged(fx)
	}
	if o.Kind() == object.QMgr {
		// CLWLUSEQ and CLWLMRUC affect every workload choice.
		ds.member.clusterChanged(fx)
	}
}
