package sampler

import (
	"context"
	"maps"
	"slices"
	"sync"

	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/protection/setup"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/situations"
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

// markMissingBases sets Row.BaseFault for the clustered aliases that lead to no queue. A gateway's alias leads to a
// remote queue or to a cluster queue. Each answer is kept for absenceTime.
func (s *Source) markMissingBases(ctx context.Context, c driver) error {
	q := &s.indirect
	for i := range q.rows {
		row := &q.rows[i]
		if row.Base == row.Queue || len(row.IndirectClusters) == 0 {
			continue
		}
		if _, isKnown := q.isMissingBase[row.Base]; !isKnown {
			var cmds []*mqsc.Command
			for _, noun := range []string{"QLOCAL", "QREMOTE", "QCLUSTER"} {
				cmds = append(cmds, backend.InquiryOf(noun, row.Base, nil, "PUT"))
			}
			found, refused, err := c.inquire(ctx, cmds)
			if err != nil {
				return err
			}
			q.isMissingBase[row.Base] = len(found)+len(refused) == 0
		}
		if q.isMissingBase[row.Base] {
			row.BaseFault = situations.FaultBaseMissing
		}
	}
	return nil
}
