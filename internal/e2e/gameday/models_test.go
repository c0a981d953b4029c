package gameday

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/redistribute"
)

// This file has the watchdogs that situationd is compared with. Both are our own models, and their commands take
// no virtual time. A move costs the AMQSCLM model as much as a daemon, and the ideal watchdog nothing.

// Values that IBM's sample AMQSCLM uses.
const (
	clmActive     = 1 // CLWLPRTY of an instance with readers
	clmStartDelay = 10 * time.Second
)

// clmPriority is AMQSCLM's state table: the CLWLPRTY that an instance has after a poll.
func clmPriority(readers, priority int) int {
	switch {
	case readers == 0:
		return 0
	case priority == 0:
		return clmActive
	}
	return priority
}

func TestModel_FollowsTheStateTable(t *testing.T) {
	for state, row := range map[string]struct{ readers, before, after int }{
		"ACTIVE": {1, 1, 1}, "ACTIVE with a priority set by hand": {2, 5, 5}, "INACTIVE": {0, 0, 0},
		"BECOME_ACTIVE": {1, 0, 1}, "BECOME_INACTIVE": {0, 5, 0},
	} {
		if got := clmPriority(row.readers, row.before); got != row.after {
			t.Errorf("%s: CLWLPRTY(%d), want %d", state, got, row.after)
		}
	}
}

// amqsclm models AMQSCLM with -t and -u. It runs as a service, so it ends and starts with its queue manager.
func amqsclm(interval time.Duration) func(context.Context, *play, *instance) {
	return func(ctx context.Context, p *play, at *instance) {
		for pause(ctx, clmStartDelay) {
			// An error means that the queue manager is down.
			_ = at.session(ctx, "amqsclm", func(conn local.Conn) error {
				tick := time.NewTicker(interval)
				defer tick.Stop()
				for {
					if err := clmPoll(ctx, p, at, conn); err != nil {
						return err
					}
					select {
					case <-tick.C:
					case <-at.ended():
						return nil
					case <-ctx.Done():
						return nil
					}
				}
			})
		}
	}
}

func clmPoll(ctx context.Context, p *play, at *instance, conn local.Conn) error {
	queues, err := at.queues(ctx)
	if err != nil || p.site.alias { // it looks at local queues only
		return err
	}
	var stranded []string
	for i := range p.site.queues {
		q := queues[p.site.queue(i)]
		priority := clmPriority(len(q.Readers), q.Attributes.ClwlPrty)
		if priority != q.Attributes.ClwlPrty {
			if err := p.setPriority(ctx, conn, i, priority); err != nil {
				return err
			}
		}
		if priority == 0 && q.CurDepth > 0 {
			stranded = append(stranded, q.Name)
		}
	}
	// To favor the model, subscribe to the other instances and try twice. The first put may find their channel
	// still starting, and the real AMQSCLM would then wait for its next poll.
	if _, err := conn.Instances(ctx, api.InstancesReq{Queues: stranded, Subscribe: true}); err != nil {
		return err
	}
	for try := 0; try < 2 && len(stranded) > 0 && pause(ctx, time.Second); try++ {
		for _, name := range stranded {
			if err := clmMove(ctx, p, at, conn, name, queues[name].CurDepth); err != nil {
				return err
			}
		}
	}
	return nil
}

// clmMove moves messages if another instance has a priority above 0.
func clmMove(ctx context.Context, p *play, at *instance, conn local.Conn, queue string, depth int) error {
	instances, err := command(ctx, conn, "DISPLAY QCLUSTER(%s) CLWLPRTY CLUSQMGR", queue)
	active := func(r mqsc.Response) bool { return r.Value("CLUSQMGR") != at.name && number(r, "CLWLPRTY") > 0 }
	if !slices.ContainsFunc(instances, active) {
		return err
	}
	return p.requeue(ctx, conn, queue, mqi.OD{ObjectName: queue}, depth, moveCost{moveTime, commitTime})
}

func number(r mqsc.Response, keyword string) int {
	n, _ := strconv.Atoi(r.Value(keyword)) // a missing attribute counts as 0
	return n
}

// watchIdeally knows the health of every reader and the room of every instance. It keeps an
// unhealthy instance lowered and empty while a healthy one has room.
func watchIdeally(ctx context.Context, p *play, at *instance) {
	lowered := make([]bool, p.site.queues)
	for pause(ctx, time.Second) {
		if !slices.Contains(lowered, true) && !slices.ContainsFunc(at.readers, func(r *reader) bool { return !r.healthy() }) {
			continue
		}
		queues := map[*instance]map[string]local.QueueStatus{}
		for _, in := range p.instances {
			queues[in], _ = in.queues(ctx) // a queue manager that is down has no queues
		}
		// An error means that the queue manager is down.
		_ = at.session(ctx, "ideal", func(conn local.Conn) (err error) {
			for i, r := range at.readers {
				target := slices.IndexFunc(p.instances, func(in *instance) bool {
					q, up := queues[in][r.queue]
					return up && in.readers[i].healthy() && q.Attributes.Get && q.CurDepth < p.site.maxDepth/2
				})
				if lower := !r.healthy() && target >= 0; lower != lowered[i] {
					priority := at.priority
					if lower {
						priority = 0
					}
					if err := p.setPriority(ctx, conn, i, priority); err != nil {
						return err
					}
					lowered[i] = lower
				}
				if depth := queues[at][r.queue].CurDepth; lowered[i] && depth > 0 {
					to := mqi.OD{ObjectName: p.site.queue(i), ObjectQMgrName: p.instances[target].name}
					err = errors.Join(err, p.requeue(ctx, conn, r.queue, to, min(depth, p.site.maxDepth/2), moveCost{}))
				}
			}
			return err
		})
	}
}

func (p *play) setPriority(ctx context.Context, conn local.Conn, queue, priority int) error {
	useQ := "CLWLUSEQ(QMGR)"
	if p.site.alias {
		useQ = ""
	} else if priority == 0 {
		useQ = "CLWLUSEQ(ANY)"
	}
	_, err := command(ctx, conn, "ALTER %s(%s) CLWLPRTY(%d) %s", p.site.kind(), p.site.queue(queue), priority, useQ)
	if err == nil {
		p.ledger.modelAltered()
	}
	return err
}

// moveCost is the virtual time for each moved message, and for the commit of each unit of work.
type moveCost struct{ message, commit time.Duration }

// requeue gets up to limit messages and puts them to the queue to. It stops at the first message that would be
// routed back to this queue manager.
func (p *play) requeue(ctx context.Context, conn local.Conn, from string, to mqi.OD, limit int, cost moveCost) error {
	in, _, err := conn.Open(ctx, mqi.OD{ObjectName: from}, mqi.MQOO_INPUT_SHARED)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close(ctx, in, 0) }() // fails only if the connection is broken
	own, _ := conn.QMgr()
	for n := range limit {
		msg, err := conn.Get(ctx, in, mqi.NewMD(), mqi.GMO{Options: mqi.MQGMO_SYNCPOINT, MaxLength: -1})
		if err != nil {
			return nil //nolint:nilerr // the queue is empty, or GET is disabled
		}
		if res, err := conn.Put1(ctx, to, msg, mqi.PMO{Options: mqi.MQPMO_SYNCPOINT}); err != nil || res.ResolvedQMgrName == own {
			return conn.Back(ctx)
		}
		if err := conn.Commit(ctx); err != nil {
			return err
		}
		p.ledger.modelMoved()
		spent := cost.message
		if n%redistribute.UnitSize == 0 {
			spent += cost.commit
		}
		if spent > 0 && !pause(ctx, spent) {
			return nil
		}
	}
	return nil
}
