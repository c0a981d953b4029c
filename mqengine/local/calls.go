package local

import (
	"context"
	"sync"
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
)

// cancelGrace is how long a cancelled call waits for the answer that the
// cancellation brings, before it is given up.
const cancelGrace = 5 * time.Second

// Call is one Call that waits for its answer.
type Call struct {
	done chan struct{} // one token when rep or err is set
	rep  Reply
	err  error
}

// Calls are the outstanding Calls of one connection. Closing it fails them and all later ones.
type Calls struct {
	slots  chan struct{} // one per outstanding call: more wait here
	closed chan struct{} // by fail

	mu      sync.Mutex
	waiting map[uint64]*Call
	givenUp int // calls whose answers are still to come
	lastTag uint64
	err     error // why there will be no more answers
	spare   []*Call
}

// NewCalls makes the calls of a new connection.
func NewCalls() *Calls {
	return &Calls{
		slots: make(chan struct{}, MaxOutstanding), closed: make(chan struct{}),
		waiting: make(map[uint64]*Call),
	}
}

// Begin takes a slot and a tag.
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

// Finish gives the answer to the call that waits for it; false if none does.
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

// end takes the answer and gives back the slot. The call must be done.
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

// abandon forgets a call whose answer is not waited for any more. Its slot stays
// taken until the answer comes (late), as the call still counts at the other side.
func (cs *Calls) abandon(tag uint64) (answered bool) {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	if _, ok := cs.waiting[tag]; !ok {
		return true
	}
	delete(cs.waiting, tag)
	cs.givenUp++
	return false
}

// unanswered reports whether an answer is still to come.
func (cs *Calls) unanswered() bool {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	return len(cs.waiting)+cs.givenUp > 0
}

// Late receives answers that no caller waits for any more. It frees only the slot of a call
// that was given up: any other still has a caller, who frees it.
func (cs *Calls) Late() {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	if cs.givenUp > 0 {
		cs.givenUp--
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

// Wait waits for the answer. When ctx ends, cancel asks the queue manager to end
// the call, which then answers at once; nil cancel gives the call up. An answer
// that was a success counts, so that a message that was got is not lost.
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

// ConnectionBroken is the result of calls after the queue manager has gone.
func ConnectionBroken(detail string) error {
	return &mqi.Error{CompCode: mqi.MQCC_FAILED, Reason: mqi.MQRC_CONNECTION_BROKEN, Op: "MQI", Detail: detail}
}

// ErrDisconnected is the result of calls after MQDISC. It is never changed.
var ErrDisconnected = &mqi.Error{CompCode: mqi.MQCC_FAILED, Reason: mqi.MQRC_HCONN_ERROR, Op: "MQI", Detail: "the connection was disconnected"}

// MayWait reports whether the machine can hold the answer back for longer than a sync.
func MayWait(req api.Request) bool {
	switch req.(type) {
	case api.GetReq, *api.GetReq, api.OpenReq, api.PutReq, *api.PutReq, api.ExplainReq, api.CollectReq:
		return true
	}
	return false
}
