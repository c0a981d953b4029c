package local

import (
	"context"
	"sync"
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
)

// cancelGrace is how long a cancelled call waits for its reply before it is abandoned.
const cancelGrace = 5 * time.Second

// Call is a request that waits for its reply.
type Call struct {
	done chan struct{} // one token when rep or err is set
	rep  Reply
	err  error
}

// Calls tracks the outstanding calls of one connection. Fail ends them and all later calls.
type Calls struct {
	slots  chan struct{} // semaphore with one token per outstanding call
	closed chan struct{} // closed by Fail

	mu        sync.Mutex
	waiting   map[uint64]*Call
	abandoned int // abandoned calls whose replies are still expected
	lastTag   uint64
	err       error // the argument of Fail
	spare     []*Call
}

// NewCalls returns the Calls for a new connection.
func NewCalls() *Calls {
	return &Calls{
		slots: make(chan struct{}, MaxOutstanding), closed: make(chan struct{}),
		waiting: make(map[uint64]*Call),
	}
}

// Begin registers a new call and returns it with its tag. It blocks while MaxOutstanding calls are outstanding.
func (cs *Calls) Begin(ctx context.Context) (*Call, uint64, error) {
	select {
	case cs.slots <- struct{}{}:
	default:
		select {
		case cs.slots <- struct{}{}:
		case <-cs.closed:
			return nil, 0, cs.err
		case <-ctx.Done():
			return nil, 0, ctx.Err()
		}
	}
	cs.mu.Lock()
	defer cs.mu.Unlock()
	if cs.err != nil {
		<-cs.slots
		return nil, 0, cs.err
	}
	var c *Call
	if n := len(cs.spare); n > 0 {
		c, cs.spare = cs.spare[n-1], cs.spare[:n-1]
	} else {
		c = &Call{done: make(chan struct{}, 1)}
	}
	cs.lastTag++
	cs.waiting[cs.lastTag] = c
	return c, cs.lastTag, nil
}

// Finish delivers a reply to the call with its tag. It returns false if no such call is waiting.
func (cs *Calls) Finish(rep Reply) bool {
	cs.mu.Lock()
	c, ok := cs.waiting[rep.Tag]
	delete(cs.waiting, rep.Tag)
	cs.mu.Unlock()
	if ok {
		c.rep = rep
		c.done <- struct{}{}
	}
	return ok
}

// end returns the result of a finished call and frees its slot.
func (cs *Calls) end(c *Call) (Reply, error) {
	rep, err := c.rep, c.err
	c.rep, c.err = Reply{}, nil
	cs.mu.Lock()
	if len(cs.spare) < 64 {
		cs.spare = append(cs.spare, c)
	}
	cs.mu.Unlock()
	<-cs.slots
	return rep, err
}

// abandon stops waiting for a call, or reports that it was already answered. An abandoned call keeps its slot
// until Late is called, because the server still counts it as outstanding.
func (cs *Calls) abandon(tag uint64) (answered bool) {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	if _, ok := cs.waiting[tag]; !ok {
		return true
	}
	delete(cs.waiting, tag)
	cs.abandoned++
	return false
}

// unanswered reports whether any reply is still expected.
func (cs *Calls) unanswered() bool {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	return len(cs.waiting)+cs.abandoned > 0
}

// Late handles a reply for which no caller waits. It frees a slot only if a call was abandoned. Every other
// slot is freed by its caller.
func (cs *Calls) Late() {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	if cs.abandoned > 0 {
		cs.abandoned--
		<-cs.slots
	}
}

// Fail ends every outstanding call and all later ones with err.
func (cs *Calls) Fail(err error) {
	cs.mu.Lock()
	if cs.err != nil {
		cs.mu.Unlock()
		return
	}
	cs.err = err
	waiting := cs.waiting
	cs.waiting = make(map[uint64]*Call)
	close(cs.closed)
	cs.mu.Unlock()
	for _, c := range waiting {
		c.err = err
		c.done <- struct{}{}
	}
}

// Wait waits for the reply to c. If ctx ends first, Wait calls cancel, which makes the queue manager reply at
// once. If cancel is nil, the call is abandoned. A successful reply is returned even after a cancellation, so
// that a message is not lost.
func (cs *Calls) Wait(ctx context.Context, c *Call, tag uint64, cancel func() error) (Reply, error) {
	select {
	case <-c.done:
		return cs.end(c)
	case <-ctx.Done():
	}
	if cancel != nil && cancel() == nil {
		grace := time.NewTimer(cancelGrace)
		defer grace.Stop()
		select {
		case <-c.done:
			rep, err := cs.end(c)
			if err != nil || rep.CompCode == mqi.MQCC_FAILED {
				return Reply{}, ctx.Err()
			}
			return rep, nil
		case <-grace.C:
		}
	}
	if cs.abandon(tag) {
		<-c.done
		return cs.end(c)
	}
	return Reply{}, ctx.Err()
}

// ConnectionBroken returns the error (2009) for calls after the connection was lost.
func ConnectionBroken(detail string) error {
	return &mqi.Error{CompCode: mqi.MQCC_FAILED, Reason: mqi.MQRC_CONNECTION_BROKEN, Op: "MQI", Detail: detail}
}

// ErrDisconnected is the error for calls after MQDISC. It must not be modified.
var ErrDisconnected = &mqi.Error{CompCode: mqi.MQCC_FAILED, Reason: mqi.MQRC_HCONN_ERROR, Op: "MQI", Detail: "the connection was disconnected"}

// MayWait reports whether the reply to req can take longer than a disk sync.
func MayWait(req api.Request) bool {
	switch req.(type) {
	case api.GetReq, *api.GetReq, api.OpenReq, api.PutReq, *api.PutReq, api.ExplainReq, api.CollectReq:
		return true
	}
	return false
}
