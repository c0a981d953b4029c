package estate

import (
	"cmp"
	"context"
	"fmt"
	"sync"
	"time"
)

// The defaults of Options.
const (
	DefaultTimeout  = 5 * time.Second
	defaultParallel = 64
	defaultMaxBytes = 8 << 20
)

// Member is a queue manager with its daemons.
type Member struct {
	QMgr      string // "" if the name is known only from the answer
	Labels    map[string]string
	Endpoints []Endpoint
}

// Options set the limits of Ask and Each. A zero field selects the default.
type Options struct {
	// Timeout limits the time in which a daemon must identify itself.
	Timeout time.Duration
	// Work limits the time of the actual request, after identification. It is never less than Timeout.
	Work time.Duration
	// Parallel is the number of members that are asked at a time.
	Parallel int
	// MaxBytes limits the size of one response.
	MaxBytes int64
	// Progress receives the number of finished members after each one. Its calls do not overlap.
	Progress func(done, total int)
}

// Request queries one daemon that has answered under the member's name. Calls run concurrently.
type Request[T any] func(ctx context.Context, d *Daemon) (T, error)

// Ask runs a request on every daemon of every member, and returns the answers in the order of the members.
// If ctx ends, the remaining members fail with its cause.
func Ask[T any](ctx context.Context, members []Member, o Options, request Request[T]) []Answer[T] {
	return forEach(members, &o, func(m *Member) Answer[T] { return askMember(ctx, m, &o, request) })
}

// Each identifies the daemons of each member, and then passes them to work. It is for a change in which the
// request to one daemon depends on the answer of another. Options.Work limits each call.
func Each[T any](ctx context.Context, members []Member, o Options, work func(context.Context, *Daemons) T) []T {
	return forEach(members, &o, func(m *Member) T {
		daemons := askMember(ctx, m, &o, func(context.Context, *Daemon) (struct{}, error) { return struct{}{}, nil })
		ctx, cancel := within(ctx, o.Work)
		defer cancel()
		return work(ctx, &daemons)
	})
}

// forEach fills in the defaults of o, and calls do for a bounded number of members at a time.
func forEach[M, T any](members []M, o *Options, do func(*M) T) []T {
	o.Timeout = cmp.Or(o.Timeout, DefaultTimeout)
	o.Work, o.MaxBytes = max(o.Work, o.Timeout), cmp.Or(o.MaxBytes, defaultMaxBytes)
	var (
		results = make([]T, len(members))
		slots   = make(chan struct{}, cmp.Or(o.Parallel, defaultParallel))
		running sync.WaitGroup
		mu      sync.Mutex
		done    int
	)
	for i := range members {
		slots <- struct{}{}
		running.Go(func() {
			defer func() { <-slots }()
			results[i] = do(&members[i])
			mu.Lock()
			defer mu.Unlock()
			done++
			if o.Progress != nil {
				o.Progress(done, len(members))
			}
		})
	}
	running.Wait()
	return results
}

func askMember[T any](ctx context.Context, m *Member, o *Options, request Request[T]) Answer[T] {
	a := Answer[T]{QMgr: m.QMgr, Labels: m.Labels, Replies: make([]Reply[T], len(m.Endpoints))}
	var running sync.WaitGroup
	for i, e := range m.Endpoints {
		running.Go(func() {
			r := &a.Replies[i]
			r.Daemon = Daemon{Endpoint: e, maxBytes: o.MaxBytes}
			identifyCtx, cancel := within(ctx, o.Timeout)
			defer cancel()
			r.Err = r.identify(identifyCtx, m.QMgr)
			if r.Err != nil {
				return
			}
			work, cancel := within(ctx, o.Work)
			defer cancel()
			r.Value, r.Err = request(work, &r.Daemon)
		})
	}
	running.Wait()
	return a
}

func within(ctx context.Context, limit time.Duration) (context.Context, context.CancelFunc) {
	return context.WithTimeoutCause(ctx, limit, fmt.Errorf("no answer within %v", limit))
}

// Again sends a further request to daemons that have identified themselves, and returns their errors in order.
func Again(ctx context.Context, daemons []*Daemon, o Options, request func(context.Context, *Daemon) error) []error {
	return forEach(daemons, &o, func(d **Daemon) error {
		ctx, cancel := within(ctx, o.Work)
		defer cancel()
		return request(ctx, *d)
	})
}
