package qmgr

import (
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/internal/amqp/call"
	"github.com/situationd/situationd/mqengine/mqi"
)

// repositoryWait is how long an open waits for the full repositories.
const repositoryWait = 10 * time.Second

// parked is a call, such as MQOPEN or MQPUT1, that waits until the repository has looked up a name, or an MQGET
// that waits to continue its scan.
type parked struct {
	sessions *sessions
	conn     *conn
	tag      uint64
	req      api.Request
	name     string
	timer    timer
}

// park suspends a call. After repositoryWait the call runs with last set, so that it cannot wait again.
func (ss *sessions) park(now time.Time, c *conn, tag uint64, req api.Request, name string) {
	p := &parked{sessions: ss, conn: c, tag: tag, req: req, name: name}
	p.timer.handler = p
	c.parked = p
	ss.waiting = append(ss.waiting, p)
	ss.timers.set(&p.timer, now.Add(repositoryWait).UnixNano())
}

func (ss *sessions) unpark(p *parked) {
	ss.timers.stop(&p.timer)
	ss.waiting = without(ss.waiting, p)
	ss.scans = without(ss.scans, p)
	p.conn.parked = nil
}

// cancelledReason returns the reason of a parked or queued call that was cancelled.
func cancelledReason(req api.Request) mqi.Reason {
	switch req.(type) {
	case api.GetReq, *call.Get:
		return mqi.MQRC_NO_MSG_AVAILABLE
	}
	return mqi.MQRC_CLUSTER_RESOLUTION_ERROR
}

// timeout retries the call for the last time.
func (p *parked) timeout(fx *Effects) {
	p.sessions.retry(fx, p, true)
}

func (ss *sessions) retry(fx *Effects, p *parked, last bool) {
	until := p.timer.when
	ss.unpark(p)
	ss.perform(fx, p.conn, p.tag, p.req, last)
	if again := p.conn.parked; again != nil {
		// The call is parked again, perhaps for another name. It keeps its original deadline.
		ss.timers.set(&again.timer, until)
		return
	}
	ss.runQueued(fx, p.conn)
}

// resumeOpens retries the calls that wait for queueName, or all parked calls if queueName is blank.
func (ss *sessions) resumeOpens(fx *Effects, queueName string) {
	var ready []*parked
	for _, p := range ss.waiting {
		if queueName == "" || p.name == queueName {
			ready = append(ready, p)
		}
	}
	for _, p := range ready {
		if p.conn.parked == p {
			ss.retry(fx, p, false)
		}
	}
}
