package qmgr

import (
	"time"

	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/object"
)

// Limits for messages that the queue manager generates.
const (
	// maxGenerated limits the messages that wait to be put; further ones are not generated. A step
	// generates a few for each message that it handles, and the number of those is bounded too.
	maxGenerated = 100_000
	// A report is retried until the full repositories have located its reply-to queue.
	reportRetry   = time.Second
	reportRetries = 10
)

// generatedMessage is a message that the queue manager itself puts at the end of a step: a
// report, a trigger message, an event. It becomes durable with the step.
type generatedMessage struct {
	msg     *message
	q, qmgr string
	// useDLQ sends the message to the dead-letter queue if the put fails.
	useDLQ bool
	tries  int
}

// notices generates the queue manager's own messages: reports, trigger messages and events.
type notices struct {
	catalog  *catalog
	queues   *queues
	resolver *resolver
	timers   *timers
	events   noticeEvents

	generated generatedMessages
	expiry    expirySweep
}

// noticeEvents are the calls that triggering makes to later parts of Machine.
type noticeEvents interface {
	initiate(fx *Effects, q *queue, process *object.Object) bool // starts the channel of a transmission queue
	changeQueue(fx *Effects, q *queue, o *object.Object)
}

// generatedMessages holds the messages to put in this step (now), and those that wait for the repository (held).
type generatedMessages struct {
	notices *notices
	timer   timer
	now     []generatedMessage
	held    []generatedMessage
	lost    int // messages dropped in this step because of maxGenerated
}

// mayGenerate reports whether the step may generate another message. If not, it counts the message as lost.
func (ns *notices) mayGenerate() bool {
	if len(ns.generated.now) < maxGenerated {
		return true
	}
	ns.generated.lost++
	return false
}

// putLater schedules a message to be put at the end of the step.
func (ns *notices) putLater(x generatedMessage) { ns.generated.now = append(ns.generated.now, x) }

// putGenerated puts the messages that the step generated. Each put can generate events and trigger
// messages, but never a report, so the loop terminates.
func (ns *notices) putGenerated(fx *Effects) {
	for i := 0; i < len(ns.generated.now); i++ {
		ns.putOne(fx, ns.generated.now[i])
	}
	clear(ns.generated.now)
	ns.generated.now = ns.generated.now[:0]
	if ns.generated.lost > 0 {
		logf(fx, mqi.MadeMessageLost, "%d reports, trigger messages and events were not made: one unit of work brought about more than %d.", ns.generated.lost, maxGenerated)
		ns.generated.lost = 0
	}
	if len(ns.generated.held) > 0 && ns.generated.timer.pos == 0 {
		ns.generated.timer.handler = &ns.generated
		ns.timers.set(&ns.generated.timer, fx.now.Add(reportRetry).UnixNano())
	}
}

// timeout retries the messages that wait for the repository.
func (k *generatedMessages) timeout(*Effects) {
	// At most maxWaiters messages are held, so mayGenerate need not be checked.
	for _, x := range k.held {
		k.notices.putLater(x)
	}
	clear(k.held)
	k.held = k.held[:0]
}

func (ns *notices) putOne(fx *Effects, x generatedMessage) {
	last := x.tries >= reportRetries || len(ns.generated.held) >= maxWaiters
	d, reason := ns.resolver.resolveOutput(resolving{fx: fx, last: last}, x.q, x.qmgr, bindAsQDef)
	if reason == reasonWait {
		x.tries++
		ns.generated.held = append(ns.generated.held, x)
		return
	}
	if reason == mqi.MQRC_NONE {
		reason = ns.putGeneratedTo(fx, &d, x.msg)
	}
	if reason == mqi.MQRC_NONE {
		return
	}
	if x.useDLQ {
		x.msg.to = addressedTo(x.q, x.qmgr, "")
		if ns.discardIfLate(fx, x.msg, reason) {
			return
		}
		if x.msg.md.report()&mqi.MQRO_DISCARD_MSG == 0 && ns.deadLetter(fx, x.msg, reason) == mqi.MQRC_NONE {
			return
		}
	}
	fx.dropBody(x.msg.body)
	logf(fx, mqi.MadeMessageLost, "A message that the queue manager made (format '%s', feedback %d) could not be put to queue '%s' at '%s', reason %s. It is lost.",
		x.msg.md.unpack().Format, x.msg.md.unpack().Feedback, x.q, x.qmgr, reason)
}

func (ns *notices) putGeneratedTo(fx *Effects, d *destination, msg *message) mqi.Reason {
	md := msg.md.unpack()
	_ = ns.queues.complete(&md, d, 0) // there is no application to warn about the priority
	msg.md = packMD(md, msg.md.origin())
	return ns.putResolved(fx, d, msg)
}

// putResolved puts a message with a complete descriptor, outside syncpoint.
func (ns *notices) putResolved(fx *Effects, d *destination, msg *message) mqi.Reason {
	msg.bind, msg.addressed = d.bind, d.addressed
	to, reason := ns.resolver.target(resolving{fx: fx}, d, new(msg.md.unpack()))
	if reason != mqi.MQRC_NONE {
		return reason
	}
	q := to.Queue
	if to.Status == routeTransmit {
		q = to.XmitQ
		msg.address(&to, d.bind)
	}
	return ns.queues.putMessage(fx, nil, q, msg)
}
