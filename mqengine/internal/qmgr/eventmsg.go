package qmgr

import (
	"strings"
	"time"

	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/object"
)

// Queues that event messages go to.
const (
	qmgrEventQ  = "SYSTEM.ADMIN.QMGR.EVENT"
	perfmEventQ = "SYSTEM.ADMIN.PERFM.EVENT"
)

// Commands (MQCMD_*) and reasons of events.
const (
	cmdQMgrEvent  int32 = 44 // MQCMD_Q_MGR_EVENT
	cmdPerfmEvent int32 = 45 // MQCMD_PERFM_EVENT

	reasonDepthHigh mqi.Reason = 2224 // MQRC_Q_DEPTH_HIGH
	reasonDepthLow  mqi.Reason = 2225 // MQRC_Q_DEPTH_LOW
)

// depthEvents records which depth events are enabled for a queue. The definition sets the initial
// values. Each event disables itself and enables its counterpart.
type depthEvents struct{ high, low, full bool }

func depthEventsOf(o *object.Object) depthEvents {
	on := func(keyword string) bool { return o.Str(keyword) == "ENABLED" }
	return depthEvents{high: on("QDPHIEV"), low: on("QDPLOEV"), full: on("QDPMAXEV")}
}

// perfmStats are the counts of a queue since its last performance event.
type perfmStats struct {
	since      int64 // Unix milliseconds
	high       int   // greatest depth
	put, taken int   // messages
}

// depthRose generates a depth-high event if one is due. It runs after a put while that event is enabled.
func (ns *notices) depthRose(now time.Time, q *queue) {
	if q.depth >= q.attr.percent(q.attr.public.QDepthHi) {
		q.events.high, q.events.low = false, true
		ns.perfmEvent(now, q, reasonDepthHigh)
	}
}

// depthFell counts a get, and generates a depth-low event if one is due.
func (ns *notices) depthFell(now time.Time, q *queue) {
	q.stats.taken++
	if q.events.low && ns.catalog.limits.perfmEvents && q.depth <= q.attr.percent(q.attr.public.QDepthLo) {
		q.events.low = false
		q.events.high = true
		q.events.full = true
		ns.perfmEvent(now, q, reasonDepthLow)
	}
}

// queueFull generates a queue-full event, if enabled, after a put failed with MQRC_Q_FULL.
func (ns *notices) queueFull(now time.Time, q *queue) {
	if q.events.full && ns.catalog.limits.perfmEvents {
		q.events.full, q.events.low = false, true
		ns.perfmEvent(now, q, mqi.MQRC_Q_FULL)
	}
}

// percent returns n percent of MAXDEPTH.
func (a *queueAttr) percent(n int) int { return a.maxDepth/100*n + a.maxDepth%100*n/100 }

// perfmEvent generates a performance event message, unless q is itself an event queue.
func (ns *notices) perfmEvent(now time.Time, q *queue, reason mqi.Reason) {
	if isEventQueue(q.name) {
		return
	}
	s := &q.stats
	if s.since == 0 {
		s.since = ns.catalog.cfg.StartTime.UnixMilli()
	}
	e := newPCF(cmdPerfmEvent, reason)
	e.text(pcfQMgrName, ns.catalog.name, 48)
	e.text(pcfBaseObjectName, q.name, 48)
	e.number(pcfTimeSinceReset, max(now.UnixMilli()-s.since, 0)/1000)
	e.number(pcfHighDepth, int64(s.high))
	e.number(pcfEnqueued, int64(s.put))
	e.number(pcfDequeued, int64(s.taken))
	ns.event(now, perfmEventQ, e)
	*s = perfmStats{since: now.UnixMilli(), high: q.depth}
}

func isEventQueue(name string) bool {
	return strings.HasPrefix(name, "SYSTEM.ADMIN.") && strings.HasSuffix(name, ".EVENT")
}

// inhibited generates the event for a put that failed with MQRC_PUT_INHIBITED.
func (ns *notices) inhibited(now time.Time, d *destination, c *conn, to *routeResult) {
	name := d.name
	for _, q := range d.path {
		if q != nil && !q.attr.put {
			name = q.name
			break
		}
	}
	if to.Queue != nil && !to.Queue.attr.put {
		name = to.Queue.name
	}
	ns.inhibitEvent(now, c, mqi.MQRC_PUT_INHIBITED, name)
}

// inhibitEvent generates a put-inhibited or get-inhibited event.
func (ns *notices) inhibitEvent(now time.Time, c *conn, reason mqi.Reason, name string) {
	if !ns.catalog.limits.inhibitEvents || isEventQueue(name) {
		return
	}
	e := newPCF(cmdQMgrEvent, reason)
	e.text(pcfQMgrName, ns.catalog.name, 48)
	e.text(pcfQName, name, 48)
	e.number(pcfApplType, int64(applTypeUnix))
	e.text(pcfApplName, c.applName(), maxPutApplName)
	ns.event(now, qmgrEventQ, e)
}

func (ns *notices) event(now time.Time, queue string, e *pcf) {
	if !ns.mayGenerate() {
		return
	}
	msg := ns.queues.ownMessage(now, mqi.MQFMT_EVENT)
	msg.rare = &rareParts{head: e.bytes()}
	ns.putLater(generatedMessage{msg: msg, q: queue, qmgr: ns.catalog.name})
}
