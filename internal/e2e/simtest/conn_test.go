package simtest

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/enginetest"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// simConn is a daemon's connection to its queue manager. Requests and replies are delayed but stay in order.
// If the daemon or the queue manager dies in between, the outcome of the call is unknown.
type simConn struct {
	local.Conn     // a client of simPort
	d              *simDaemon
	sess           *enginetest.Session // owned by the driver
	qmid           string
	broken         chan struct{}
	once           sync.Once
	change         chan local.Change
	ending         chan struct{} // closed by Disconnect
	disconnectOnce sync.Once

	arrive, answer time.Time // when the last request and reply arrive; owned by the driver

	// sampling is when the queues were read for a sample that still lacks its instances, or nil.
	sampling atomic.Pointer[time.Time]
}

func broken(what string) error {
	return mqi.Errorf(what, "", mqi.MQRC_CONNECTION_BROKEN, "the connection is gone")
}

// dial connects to the queue manager, or returns an error if it is down.
func (d *simDaemon) dial(ctx context.Context, appl api.Appl) (local.Conn, error) {
	l := &simConn{d: d, broken: make(chan struct{}), ending: make(chan struct{}), change: make(chan local.Change, 1)}
	l.Conn = local.NewClient(simPort{conn: l})
	done := make(chan error, 1)
	d.onDriver("connect", func() {
		l.sess = d.h.m.Connect(appl, func() {
			d.ownPendingValues()
			l.breakOff()
		})
		if l.sess == nil {
			done <- mqi.Errorf("MQCONN", d.h.name, mqi.MQRC_Q_MGR_NOT_AVAILABLE, "it does not run")
		} else {
			l.qmid = l.sess.QMID()
			d.conns = append(d.conns, l)
			l.sess.Watch(l.notifyChange)
			done <- nil
		}
		d.h.w.touched = true
	})
	select {
	case err := <-done:
		if err != nil {
			return nil, err
		}
		return l, nil
	case <-d.dead:
		return nil, broken("MQCONN")
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// onDriver runs do on the driver's goroutine, unless the daemon has died by then.
func (d *simDaemon) onDriver(key string, do func()) {
	d.h.w.onDriver(d.h.number, key, func() {
		if d.alive.Load() {
			do()
		}
	})
}

// breakOff wakes all callers that wait on the connection, because the queue manager has died.
func (l *simConn) breakOff() {
	l.once.Do(func() { close(l.broken) })
	l.notifyChange()
	l.d.h.w.touched = true
}

// notifyChange signals a change to the watcher, unless a signal is already pending.
func (l *simConn) notifyChange() {
	select {
	case l.change <- local.Change{}:
		l.d.h.w.touched = true
	default:
	}
}

// later schedules do after a random delay, but not before *last, which it updates. This keeps calls in order.
func (l *simConn) later(last *time.Time, do func()) {
	w := l.d.h.w
	now := w.cluster.Now()
	at := now.Add(w.between(0, w.params.lag))
	if at.Before(*last) {
		at = *last
	}
	*last = at
	w.cluster.After(at.Sub(now), do)
}

// call makes one call. The driver runs do when the request arrives, and do passes the reply to then.
func (l *simConn) call(ctx context.Context, what string, do func(then func(any, error))) (any, error) {
	type result struct {
		value any
		err   error
	}
	done := make(chan result, 1)
	l.d.onDriver(what, func() {
		l.later(&l.arrive, func() {
			if !l.d.alive.Load() {
				return
			}
			do(func(value any, err error) {
				l.later(&l.answer, func() {
					done <- result{value, err}
					l.d.h.w.touched = true
				})
			})
		})
	})
	select {
	case r := <-done:
		return r.value, r.err
	case <-ctx.Done():
		return nil, ctx.Err()
	case <-l.broken:
	case <-l.d.dead:
	case <-l.ending:
	}
	return nil, broken(what)
}

// request sends req to the queue manager and waits for the reply.
func (l *simConn) request(ctx context.Context, what, object string, req api.Request) (any, error) {
	return l.call(ctx, what+object, func(then func(any, error)) {
		l.d.h.beforeRequest(req)
		l.sess.Call(req, func(ans enginetest.Answer) {
			l.d.h.onReply(l.d, req, &ans)
			then(ans.Result, ans.Err(what, object))
		})
		l.d.h.afterRequest(l.d, req)
	})
}

func (l *simConn) Command(ctx context.Context, cmd *mqsc.Command) (mqsc.Result, error) {
	res, err := l.request(ctx, "MQSC", cmd.Name, api.CommandReq{Command: cmd})
	result, _ := res.(mqsc.Result)
	return result, err
}

func (l *simConn) Move(ctx context.Context, req api.MoveReq) (*api.MoveResult, error) {
	l.d.moves.onRequest(&req)
	res, err := l.request(ctx, "MOVE", req.From, req)
	result, _ := res.(*api.MoveResult)
	l.d.moves.onReply(&req, result, err)
	return result, err
}

func (l *simConn) Instances(ctx context.Context, req api.InstancesReq) (*api.InstancesResult, error) {
	res, err := l.request(ctx, "INSTANCES", "", req)
	l.endSample(err)
	if err != nil {
		return nil, err
	}
	result, ok := res.(*api.InstancesResult)
	if !ok {
		return nil, fmt.Errorf("INSTANCES has returned %T", res)
	}
	return result, nil
}

func (l *simConn) Sample(ctx context.Context, since uint64) (*local.Sample, error) {
	res, err := l.call(ctx, "SAMPLE", func(then func(any, error)) {
		s := l.sess.Sample(since)
		now := time.Now()
		l.sampling.Store(&now)
		l.d.h.onSample(s)
		then(s, nil)
	})
	if err != nil {
		l.endSample(err)
	}
	sample, _ := res.(*local.Sample)
	return sample, err
}

// endSample ends the sample in progress, if there is one. A daemon learns nothing from a sample that fails.
func (l *simConn) endSample(err error) {
	if at := l.sampling.Swap(nil); at != nil && err != nil {
		h := l.d.h
		h.w.onDriver(h.number, "sample lost", func() { h.onSampleLost(*at) })
	}
}

func (l *simConn) Watch(context.Context) (<-chan local.Change, error) {
	out := make(chan local.Change)
	l.d.h.w.goroutines.Go(func() {
		defer close(out)
		for {
			select {
			case c := <-l.change:
				select {
				case out <- c:
				case <-l.broken:
					return
				case <-l.d.dead:
					return
				case <-l.ending:
					return
				}
			case <-l.broken:
				return
			case <-l.d.dead:
				return
			case <-l.ending:
				return
			}
		}
	})
	return out, nil
}

func (l *simConn) QMgr() (name, qmid string) { return l.d.h.name, l.qmid }

func (l *simConn) Disconnect(context.Context) error {
	l.disconnectOnce.Do(func() {
		close(l.ending)
		l.d.onDriver("disconnect", func() { l.sess.Close(false) })
	})
	return nil
}

// simPort carries the calls that the simulation does not follow, such as those that browse dead letters.
type simPort struct {
	local.Port // nil: simConn has the other methods
	conn       *simConn
}

func (p simPort) RoundTrip(ctx context.Context, req api.Request, body []byte) (local.Reply, error) {
	l := p.conn
	if _, isPut := req.(*api.PutReq); isPut {
		l.d.h.w.fail("the daemon of %s puts a message of %d bytes, which is not simulated", l.d.h.name, len(body))
	}
	res, err := l.call(ctx, fmt.Sprintf("%T", req), func(then func(any, error)) {
		l.sess.Call(req, func(ans enginetest.Answer) {
			if ans.Lost {
				then(nil, broken("MQI"))
				return
			}
			then(local.Reply{CompCode: ans.CompCode, Reason: ans.Reason, Detail: ans.Detail, Result: ans.Result, Body: ans.Body}, nil)
		})
	})
	reply, _ := res.(local.Reply)
	return reply, err
}
