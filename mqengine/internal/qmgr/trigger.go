package qmgr

import (
	"slices"
	"time"

	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/object"
)

// trigType is a queue's TRIGTYPE, or trigNone if triggering is off.
type trigType uint8

const (
	trigNone trigType = iota
	trigFirst
	trigEvery
	trigDepth
)

// triggerAttributes are the trigger attributes of a queue definition.
type triggerAttributes struct {
	trigger     trigType
	trigDepth   int
	trigMinPrty int
	initQ       string
	process     string
	trigData    string
}

func triggering(o *object.Object) triggerAttributes {
	t := triggerAttributes{
		trigDepth: o.Int("TRIGDPTH"), trigMinPrty: o.Int("TRIGMPRI"),
		initQ: o.Str("INITQ"), process: o.Str("PROCESS"), trigData: o.Str("TRIGDATA"),
	}
	if o.Flag("TRIGGER") {
		t.trigger = trigType(1 + slices.Index([]string{"FIRST", "EVERY", "DEPTH"}, o.Str("TRIGTYPE")))
	}
	return t
}

// triggerArrival decides whether the arrival of a message is a trigger event.
func (ns *notices) triggerArrival(fx *Effects, q *queue, msg *message) {
	a := q.attr
	if int(msg.lane) < a.trigMinPrty || (msg.md.unpack().Format == mqi.MQFMT_TRIGGER && msg.md.unpack().PutApplType == applTypeQMgr) {
		return // a trigger message must not cause another one
	}
	switch a.trigger {
	case trigEvery:
		ns.trigger(fx, q)
	case trigFirst:
		again := q.triggered != 0 && fx.now.UnixMilli()-q.triggered >= int64(ns.catalog.limits.trigInt)
		if q.inputs == 0 && (again || !q.moreThan(1, a.trigMinPrty)) {
			ns.trigger(fx, q)
		}
	case trigDepth:
		if q.inputs == 0 && q.liveFrom(a.trigMinPrty) >= a.trigDepth {
			ns.trigger(fx, q)
		}
	case trigNone:
	}
}

// triggerClose triggers if the last reader has closed the queue and enough messages remain.
func (ns *notices) triggerClose(fx *Effects, q *queue) {
	if q.inputs > 0 || q.deleted {
		return
	}
	switch q.attr.trigger {
	case trigFirst:
		if q.moreThan(0, q.attr.trigMinPrty) {
			ns.trigger(fx, q)
		}
	case trigDepth:
		if q.liveFrom(q.attr.trigMinPrty) >= q.attr.trigDepth {
			ns.trigger(fx, q)
		}
	case trigEvery, trigNone:
	}
}

// triggerPending runs when a trigger monitor opens an initiation queue. The queues that use it trigger
// now if they have messages.
func (ns *notices) triggerPending(fx *Effects, initQ *queue) {
	if ns.catalog.triggered == nil {
		ns.catalog.findTriggered()
	}
	for _, q := range ns.catalog.triggered[initQ.name] {
		ns.triggerWaiting(fx, q)
	}
}

// triggerWaiting triggers once for messages that arrived while a condition of triggering was not met.
func (ns *notices) triggerWaiting(fx *Effects, q *queue) {
	if q.attr.trigger != trigEvery {
		ns.triggerClose(fx, q)
	} else if q.moreThan(0, q.attr.trigMinPrty) {
		ns.trigger(fx, q)
	}
}

// triggerChanged runs after a queue's definition changes. The change can be a trigger event for the
// queue itself, or for the queues that use it as their initiation queue.
func (ns *notices) triggerChanged(fx *Effects, q *queue, was *queueAttr) {
	is := q.attr
	getWasEnabled := is.get && !was.get
	depthChanged := is.trigger == trigDepth && is.trigDepth != was.trigDepth
	if is.trigger != was.trigger || is.trigMinPrty != was.trigMinPrty || getWasEnabled || depthChanged {
		ns.triggerWaiting(fx, q)
	}
	if is.put && !was.put && (q.inputs > 0 || q.name == channelInitQ) {
		ns.triggerPending(fx, q)
	}
}

// moreThan reports whether more than n messages of that priority or above are available.
func (q *queue) moreThan(n, priority int) bool {
	for msg := q.next(headOfQueue); msg != nil && int(msg.lane) >= priority; msg = q.next(msg.position()) {
		if msg.available() {
			n--
			if n < 0 {
				return true
			}
		}
	}
	return false
}

// liveFrom returns the number of messages of that priority or above, including uncommitted ones.
func (q *queue) liveFrom(priority int) int {
	n := 0
	for lane := priority; q.lanes != nil && lane <= maxPriority; lane++ {
		n += q.lanes[lane].live
	}
	return n
}

// trigger generates the trigger message, if an application has the initiation queue open for input.
func (ns *notices) trigger(fx *Effects, q *queue) {
	initQ := ns.catalog.localBase(q.attr.initQ)
	if !q.attr.get || q.attr.initQ == "" || initQ == nil || !initQ.attr.get || !initQ.attr.put || initQ.attr.xmit {
		return
	}
	initiator := initQ.name == channelInitQ && q.attr.xmit
	if initQ.inputs == 0 && !initiator {
		return
	}
	var process *object.Object
	if name := q.attr.process; name != "" {
		process = ns.catalog.others[spaceProcess][name]
		if process == nil {
			return
		}
	}
	if initiator && !ns.events.initiate(fx, q, process) {
		return
	}
	q.triggered = fx.now.UnixMilli()
	if !initiator && !ns.sendTrigger(fx.now, q, process) {
		return
	}
	if q.attr.trigger == trigDepth {
		// As in MQ, a depth trigger turns triggering off. The triggered program must turn it on again.
		o := q.def.Clone()
		if err := o.Set("NOTRIGGER"); err != nil {
			panic(err)
		}
		ns.events.changeQueue(fx, q, o)
	}
}

// sendTrigger generates the trigger message. It returns false if maxGenerated is reached.
func (ns *notices) sendTrigger(now time.Time, q *queue, process *object.Object) bool {
	if !ns.mayGenerate() {
		return false
	}
	msg := ns.queues.ownMessage(now, mqi.MQFMT_TRIGGER)
	msg.md.Persistence = mqi.MQPER_NOT_PERSISTENT
	msg.rare = &rareParts{head: triggerMessage(q, process)}
	ns.putLater(generatedMessage{msg: msg, q: q.attr.initQ, qmgr: ns.catalog.name, useDLQ: true})
	return true
}

// applTypes are the numbers (MQAT_*) of APPLTYPE.
var applTypes = map[string]int32{
	"CICS": 1, "MVS": 2, "IMS": 3, "OS390": 2, "DOS": 5, "UNIX": 6, "OS400": 8, "WINDOWS": 9, "WINDOWSNT": 11,
	"OPENVMS": 12, "DEF": 6, "USER": 25, "NOTESAGENT": 22,
}

// triggerMessage encodes an MQTM, which names the program to start and the triggered queue.
func triggerMessage(q *queue, process *object.Object) []byte {
	b := make([]byte, 0, 684)
	b = append(b, "TM  "...)
	b = appendLong(b, 1)
	b = appendField(b, q.name, 48)
	b = appendField(b, q.attr.process, 48)
	b = appendField(b, q.attr.trigData, 64)
	var applType int32
	var program, environment, user string
	if process != nil {
		applType = applTypes[process.Str("APPLTYPE")]
		program = process.Str("APPLICID")
		environment = process.Str("ENVRDATA")
		user = process.Str("USERDATA")
	}
	b = appendLong(b, applType)
	b = appendField(b, program, 256)
	b = appendField(b, environment, 128)
	return appendField(b, user, 128)
}
