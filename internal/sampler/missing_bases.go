package sampler

import (
	"context"
	"maps"
	"slices"
	"sync"

	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/protection/setup"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/situations/sample"
)

// requestedNames are the queues about which peers have asked, and that have no row of a local queue. An alias without its
// queue is among them, although a rule's pattern does not find it.
type requestedNames struct {
	mu    sync.Mutex
	names map[string]bool
}

// LookUp makes the next sample look for an alias with this name. Names beyond ibmmq.MaxNames are dropped.
func (s *Source) LookUp(name string) {
	r := &s.requested
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.names == nil {
		r.names = map[string]bool{}
	}
	if len(r.names) < ibmmq.MaxNames && setup.IsName(name) {
		r.names[name] = true
	}
}

// namesToLookUp returns the requested names. It forgets those that have a row again, or belong to no queue.
func (s *Source) namesToLookUp() []string {
	r := &s.requested
	r.mu.Lock()
	defer r.mu.Unlock()
	maps.DeleteFunc(r.names, func(name string, _ bool) bool { return s.table.find(name) >= 0 || s.indirect.absent[name] })
	return slices.Sorted(maps.Keys(r.names))
}

// aliasTarget is the kind of queue to which a clustered alias without a local base leads.
type aliasTarget uint8

const (
	targetDefined   aliasTarget = iota + 1 // a definition on this queue manager, as far as the daemon may know
	targetElsewhere                        // a cluster queue, unless the repositories deny that later
	targetMissing
)

// markAliasTargets sets Row.Gateway and Row.BaseFault for the clustered aliases that lead to no local queue. Each answer
// is kept for absenceTime.
func (s *Source) markAliasTargets(ctx context.Context, c driver) error {
	q := &s.indirect
	for i := range q.rows {
		row := &q.rows[i]
		if row.Base == row.Queue || len(row.IndirectClusters) == 0 {
			continue
		}
		if q.targets[row.Base] == 0 {
			target, err := s.findTarget(ctx, c, row.Base)
			if err != nil {
				return err
			}
			q.targets[row.Base] = target
		}
		row.Gateway = q.targets[row.Base] == targetElsewhere
		if q.targets[row.Base] == targetMissing {
			row.BaseFault = sample.FaultBaseMissing
		}
	}
	return nil
}

func (s *Source) findTarget(ctx context.Context, c driver, name string) (aliasTarget, error) {
	definitions := []*mqsc.Command{backend.InquiryOf("QLOCAL", name, nil, "PUT"), backend.InquiryOf("QREMOTE", name, nil, "PUT")}
	found, refused, err := c.inquire(ctx, definitions)
	if err != nil || len(found) > 0 {
		return targetDefined, err
	}
	instances, _, err := c.inquire(ctx, []*mqsc.Command{backend.InquiryOf("QCLUSTER", name, nil, "PUT")})
	switch {
	case len(refused) > 0 && len(instances) == 0:
		return targetDefined, err
	case len(instances) == 0 && s.reposReachable && isUnknownToCluster(ctx, c, name): // without a repository, the open would wait
		return targetMissing, err
	}
	return targetElsewhere, err
}

// isUnknownToCluster opens a name, because a partial repository lists a cluster queue only after that.
func isUnknownToCluster(ctx context.Context, c driver, name string) bool {
	err := c.withMQI(ctx, func(conn local.Conn) error {
		h, _, err := conn.Open(ctx, mqi.OD{ObjectName: name}, mqi.MQOO_OUTPUT|mqi.MQOO_BIND_NOT_FIXED|mqi.MQOO_FAIL_IF_QUIESCING)
		if err != nil {
			return err
		}
		return conn.Close(ctx, h, 0)
	})
	return mqi.ReasonOf(err) == mqi.MQRC_UNKNOWN_OBJECT_NAME
}
