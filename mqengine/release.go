package mqengine

import (
	"sync"

	"github.com/situationd/situationd/mqengine/internal/qmgr"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/transport"
)

// sink receives the replies for one application's connection. Its methods run in the releasing goroutine and
// must not block.
type sink interface {
	deliver(rep local.Reply)
	// lost reports that the connection is broken. No calls follow.
	lost(err error)
}

// sinks are the connected applications.
type sinks struct {
	mu     sync.Mutex
	byConn map[qmgr.ConnID]sink
	last   qmgr.ConnID
	err    error // set by close; add returns it
}

func newSinks() *sinks { return &sinks{byConn: make(map[qmgr.ConnID]sink)} }

// add registers a connection and assigns its ID.
func (s *sinks) add(k sink) (qmgr.ConnID, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.err != nil {
		return 0, s.err
	}
	s.last++
	s.byConn[s.last] = k
	return s.last, nil
}

func (s *sinks) remove(id qmgr.ConnID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.byConn, id)
}

func (s *sinks) get(id qmgr.ConnID) sink {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.byConn[id]
}

// close breaks all connections with err and rejects new ones.
func (s *sinks) close(err error) {
	s.mu.Lock()
	s.err = err
	all := make([]sink, 0, len(s.byConn))
	for _, k := range s.byConn {
		all = append(all, k)
	}
	clear(s.byConn)
	s.mu.Unlock()
	for _, k := range all {
		k.lost(err)
	}
}

// release applies the external effects of a durable turn. It publishes samples first, so that a caller who has
// a reply also sees its effect. Replies, frames and dials follow. If err is not nil, the turn's callers get
// that error and nothing else is applied.
func (q *QueueManager) release(t *turn, err error) {
	if err == nil {
		q.publish(t)
		// Close listeners before replying, so that the port is free when STOP LISTENER returns.
		if err := q.links.stopListening(t.fx.Unlistens); err != nil {
			q.logf(mqi.CloseFailed, "Error closing a listener: %v", err)
		}
	}
	for i := range t.fx.Replies {
		r := &t.fx.Replies[i]
		k := q.sinks.get(r.Conn)
		if k == nil {
			continue // the application is gone
		}
		if err != nil {
			k.deliver(failedReply(r.Tag, err))
		} else {
			k.deliver(local.Reply{
				Tag: r.Tag, CompCode: r.CompCode, Reason: r.Reason, Detail: r.Detail,
				Result: r.Result, Body: t.bodies[i],
			})
		}
	}
	if err == nil {
		q.disconnect(t.fx.Stopped)
		q.links.apply(t)
		q.errorLog.write(t.fx.Log)
	}
	for _, f := range t.after {
		f()
	}
	if t.fx.ChannelsEnded && err == nil {
		q.channelsEndedOnce.Do(func() { close(q.channelsEnded) })
	}
	if t.fx.Ended && err == nil {
		q.end(nil)
	}
}

// offer queues a frame without blocking. The last frame of a series is written from this goroutine, which is
// faster than waking the link's writer.
func offer(link transport.Link, last bool, frame ...[]byte) error {
	if !last {
		return link.Offer(frame...)
	}
	defer link.Flush()
	return link.Queue(frame...)
}

// disconnect breaks the connections that a command has stopped. Their replies were already delivered.
func (q *QueueManager) disconnect(stopped []qmgr.ConnID) {
	for _, id := range stopped {
		if k := q.sinks.get(id); k != nil {
			q.sinks.remove(id)
			k.lost(local.ConnectionBroken("the connection was stopped by a command"))
		}
	}
}

// publish updates the sample table with the turn's queues, and notifies the watchers of changes.
func (q *QueueManager) publish(t *turn) {
	q.samples.Publish(t.rows, t.old)
	if !q.watches.Watched() {
		return
	}
	q.changes = q.changes[:0]
	for i, now := range t.rows {
		name := now.Name
		if now.Gone {
			if t.old[i] == nil {
				continue
			}
			name = t.old[i].Name
		}
		if kind := changeOf(t.old[i], now); kind != 0 {
			q.changes = append(q.changes, local.Change{Queue: name, Kind: kind})
		}
	}
	if t.fx.ClusterChanged {
		q.changes = append(q.changes, local.Change{Kind: local.ClusterChanged})
	}
	q.watches.Tell(q.changes)
}
