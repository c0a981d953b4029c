package mqengine

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/mqengine/transport"
)

// Cluster is a cluster of queue managers in memory.
type Cluster struct {
	name    string
	members []*QueueManager
}

// NewCluster starts queue managers as [NewMemory] does and joins them in a cluster. The first two are the
// full repositories. The address of each is its name, as in CONNAME(QM2).
//
// Other members learn of a queue with CLUSTER(name) shortly after it is defined. Use [Cluster.Settle] to wait
// for that.
func NewCluster(ctx context.Context, name string, qmgrs ...string) (*Cluster, error) {
	return NewDelayedCluster(ctx, 0, name, qmgrs...)
}

// NewDelayedCluster is [NewCluster] with the same Options.ClusterDelay for all queue managers.
func NewDelayedCluster(ctx context.Context, delay time.Duration, name string, qmgrs ...string) (*Cluster, error) {
	c := &Cluster{name: name}
	network := transport.NewMemory(channelLinks())
	full := qmgrs[:min(2, len(qmgrs))]
	for _, qm := range qmgrs {
		commands := []string{fmt.Sprintf("DEFINE CHANNEL(TO.%s) CHLTYPE(CLUSRCVR) CLUSTER(%s) CONNAME('%s') SHORTTMR(1)", qm, name, qm)}
		if slices.Contains(full, qm) {
			commands = append(commands, fmt.Sprintf("ALTER QMGR REPOS(%s)", name))
		}
		q, err := newMemory(ctx, Options{Name: qm, Network: network, Listen: qm + ":1414", ClusterDelay: delay}, commands)
		if err != nil {
			return nil, errors.Join(err, c.Close())
		}
		c.members = append(c.members, q)
	}
	if err := c.join(ctx, full); err != nil {
		return nil, errors.Join(err, c.Close())
	}
	return c, nil
}

// join connects each member to a full repository. All of them must listen by now, because a refused channel holds its
// messages until its retry.
func (c *Cluster) join(ctx context.Context, repositories []string) error {
	for _, q := range c.members {
		other := slices.IndexFunc(repositories, func(name string) bool { return name != q.name })
		if other < 0 {
			continue
		}
		const define = "DEFINE CHANNEL(TO.%[1]s) CHLTYPE(CLUSSDR) CLUSTER(%[2]s) CONNAME('%[1]s') SHORTTMR(1)"
		if _, err := q.Command(ctx, fmt.Sprintf(define, repositories[other], c.name)); err != nil {
			return err
		}
	}
	return c.Settle(ctx)
}

// QMgr returns the queue manager of that name, or nil.
func (c *Cluster) QMgr(name string) *QueueManager {
	for _, q := range c.members {
		if q.name == name {
			return q
		}
	}
	return nil
}

// Close ends all queue managers.
func (c *Cluster) Close() error {
	errs := make([]error, len(c.members))
	for i, q := range c.members {
		errs[i] = q.Close()
	}
	return errors.Join(errs...)
}

// settlePoll is the polling interval of Settle.
const settlePoll = 2 * time.Millisecond

// Settle waits until every running queue manager knows the current definitions of the cluster's queues.
func (c *Cluster) Settle(ctx context.Context) error {
	var conns []local.Conn
	defer func() {
		for _, conn := range conns {
			_ = conn.Disconnect(context.WithoutCancel(ctx)) // there is nothing to commit
		}
	}()
	for _, q := range c.members {
		if q.ended() {
			continue
		}
		conn, err := q.Connect(ctx, api.Appl{Tag: "settle"})
		if err != nil {
			return err
		}
		conns = append(conns, conn)
	}
	poll := time.NewTicker(settlePoll)
	defer poll.Stop()
	for {
		settled, err := c.settled(ctx, conns)
		if err != nil || settled {
			return err
		}
		select {
		case <-poll.C:
		case <-ctx.Done():
			return fmt.Errorf("cluster %s has not settled: %w", c.name, ctx.Err())
		}
	}
}

// instanceState holds the attributes of a queue instance on which all members must agree.
type instanceState struct {
	queue, qmgr    string
	put, suspended bool
	rank, priority int
}

// settled reports whether all running members have the same view of the cluster's queues.
func (c *Cluster) settled(ctx context.Context, conns []local.Conn) (bool, error) {
	queues, err := c.queues(ctx, conns)
	if err != nil {
		return false, err
	}
	defined, seen := map[instanceState]bool{}, make([]map[instanceState]bool, len(conns))
	for i, conn := range conns {
		res, err := conn.Instances(ctx, api.InstancesReq{Queues: queues, Subscribe: true})
		if err != nil || !res.Repository {
			return false, err
		}
		seen[i] = map[instanceState]bool{}
		for _, in := range res.Instances {
			if q := c.QMgr(in.QMgr); in.Cluster != c.name || q == nil || q.ended() {
				continue
			}
			k := instanceState{in.Queue, in.QMgr, in.Put, in.Suspended, in.Rank, in.Prty}
			seen[i][k] = true
			if in.Local {
				defined[k] = true
			}
		}
	}
	for _, s := range seen {
		if !maps.Equal(s, defined) {
			return false, nil
		}
	}
	return true, nil
}

// queues returns the names of all cluster queues that any member knows.
func (c *Cluster) queues(ctx context.Context, conns []local.Conn) ([]string, error) {
	show, err := mqsc.ParseCommand("DISPLAY QCLUSTER(*) CLUSTER")
	if err != nil {
		return nil, err
	}
	names := map[string]bool{}
	for _, conn := range conns {
		res, err := conn.Command(ctx, show) // res has no queues if the cluster has none
		if err != nil {
			return nil, err
		}
		for _, r := range res.Responses {
			if r.Value("CLUSTER") == c.name {
				names[r.Value("QUEUE")] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(names)), nil
}
