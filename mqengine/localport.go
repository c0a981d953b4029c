package mqengine

import (
	"context"
	"slices"
	"sync"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/internal/qmgr"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

// localPort is an in-process connection. It posts calls directly to the mailbox.
type localPort struct {
	qm     *QueueManager
	id     qmgr.ConnID
	owner  string
	calls  *local.Calls
	ctx    context.Context // ends with the connection
	cancel context.CancelFunc
	wg     sync.WaitGroup
	once   sync.Once

	watchMu sync.Mutex // keeps a watch from starting while Leave waits for wg
}

var (
	_ local.Port = (*localPort)(nil)
	_ sink       = (*localPort)(nil)
)

// Connect is MQCONN for a program in this process. The caller must disconnect the connection. It breaks when
// the queue manager ends.
func (q *QueueManager) Connect(_ context.Context, appl api.Appl) (local.Conn, error) {
	if q.quiescing() {
		return nil, mqi.Errorf("MQCONN", q.name, mqi.MQRC_Q_MGR_QUIESCING, "the queue manager is ending")
	}
	p := &localPort{qm: q, owner: appl.Owner, calls: local.NewCalls()}
	p.ctx, p.cancel = context.WithCancel(context.Background())
	var err error
	if p.id, err = q.sinks.add(p); err == nil && !q.mailbox.post(item{event: qmgr.Connect{Conn: p.id, Appl: appl}}) {
		err = local.ConnectionBroken("the queue manager has ended")
	}
	if err != nil {
		p.cancel()
		return nil, local.CallError("MQCONN", q.name, &local.Reply{}, err)
	}
	return local.NewClient(p), nil
}

func (p *localPort) RoundTrip(ctx context.Context, req api.Request, body []byte) (local.Reply, error) {
	if refusal, isRefused := p.qm.refuseIfHung(p.owner, 0, req); isRefused {
		return refusal, nil
	}
	c, tag, err := p.calls.Begin(ctx)
	if err != nil {
		return local.Reply{}, err
	}
	it := item{}
	switch r := req.(type) {
	case *api.PutReq:
		put := *r
		put.Body.Len = len(body)
		if len(body) > 0 {
			// Copy the body, because the caller may reuse its buffer after the call.
			it.body = numberedBody{id: p.qm.numbers.next(), data: slices.Clone(body)}
			put.Body.ID = it.body.id
		}
		req = put
	case *api.GetReq:
		req = *r
	}
	it.event = qmgr.Call{Conn: p.id, Tag: tag, Request: req}
	if !p.qm.mailbox.post(it) {
		p.calls.Fail(local.ConnectionBroken("the queue manager has ended"))
	}
	rep, err := p.calls.Wait(ctx, c, tag, p.canceller(req, tag))
	rep.Body = slices.Clone(rep.Body) // the queue manager keeps the body after a browse or a backout
	return rep, err
}

// canceller returns a function that cancels a waiting call, or nil if the request never waits.
func (p *localPort) canceller(req api.Request, tag uint64) func() error {
	if !local.MayWait(req) {
		return nil
	}
	return func() error {
		if !p.qm.mailbox.post(item{event: qmgr.Call{Conn: p.id, Request: api.CancelReq{Tag: tag}}}) {
			return local.ConnectionBroken("the queue manager has ended")
		}
		return nil
	}
}

func (p *localPort) SampleSince(_ context.Context, since uint64) (*local.Sample, error) {
	if p.ctx.Err() != nil {
		return nil, local.ConnectionBroken("the connection has ended")
	}
	return &sampleSince(p.qm.samples, since).Sample, nil
}

func (p *localPort) Subscribe(ctx context.Context) (<-chan local.Change, error) {
	p.watchMu.Lock()
	defer p.watchMu.Unlock()
	w := p.qm.watches.Subscribe()
	if w == nil || p.ctx.Err() != nil {
		if w != nil {
			w.Cancel()
		}
		return nil, local.ConnectionBroken("the connection has ended")
	}
	out := make(chan local.Change)
	ctx, cancel := context.WithCancel(ctx)
	stop := context.AfterFunc(p.ctx, cancel)
	p.wg.Go(func() {
		defer cancel()
		defer stop()
		w.Stream(ctx, out)
	})
	return out, nil
}

func (p *localPort) Names() (name, qmid string) { return p.qm.name, p.qm.qmid }

func (p *localPort) Leave(ctx context.Context) error {
	var err error
	p.once.Do(func() {
		p.qm.sinks.remove(p.id)
		p.calls.Fail(local.ErrDisconnected)
		p.cancel()
		p.watchMu.Lock()
		p.wg.Wait()
		p.watchMu.Unlock()
		gone := make(chan struct{})
		if !p.qm.mailbox.post(item{event: qmgr.Disconnect{Conn: p.id}, after: func() { close(gone) }}) {
			return // the queue manager has ended
		}
		select {
		case <-gone:
		case <-ctx.Done():
			err = ctx.Err()
		}
	})
	return err
}

func (p *localPort) deliver(rep local.Reply) {
	if rep.Tag != 0 && !p.calls.Finish(rep) {
		p.calls.Late()
	}
}

func (p *localPort) lost(err error) {
	p.calls.Fail(err)
	p.cancel()
}
