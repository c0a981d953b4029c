package sampler

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/local"
)

// resubscribeInterval is how often the subscriptions to watched cluster queues are renewed.
// The repositories drop subscriptions that are not used.
const resubscribeInterval = time.Minute

// subscriptions keeps the engine subscribed to the watched cluster queues, for one connection. Source.turn guards it.
type subscriptions struct {
	wants      *Wants   // the filter that produced subscribed and observed
	subscribed []string // the cluster queues in the last call of Instances
	observed   []string // the cluster queues that only Wants.Observe selects
	revision   uint64   // of the last answer
	renewedAt  time.Time
}

// expire makes the next call of readInstances subscribe again.
func (s *subscriptions) expire() { s.renewedAt = time.Time{} }

// readInstances subscribes to the watched cluster queues, and reads their instances from the repository into a table.
func (s *subscriptions) readInstances(ctx context.Context, conn local.Conn, t *table, wants *Wants, at time.Time) (reposReachable bool, _ error) {
	names, observed := s.watchedQueues(t, wants)
	changed := !slices.Equal(names, s.subscribed)
	req := api.InstancesReq{Queues: names, Since: s.revision}
	if changed || !slices.Equal(observed, s.observed) {
		req.Since = 0
	}
	if changed || at.Sub(s.renewedAt) >= resubscribeInterval {
		req.Subscribe = true
	}
	result, err := conn.Instances(ctx, req)
	if err != nil {
		return false, fmt.Errorf("instances of cluster queues: %w", err)
	}
	reposReachable, s.revision = result.Repository, result.Revision
	if req.Subscribe {
		s.subscribed, s.renewedAt = names, at
	}
	if result.Unchanged {
		return reposReachable, nil
	}
	byQueue := make(map[string]instances, len(names)+len(observed))
	addInstances(byQueue, names, result)
	s.observed = observed
	if len(observed) > 0 {
		if result, err = conn.Instances(ctx, api.InstancesReq{Queues: observed}); err != nil {
			return false, fmt.Errorf("instances of observed cluster queues: %w", err)
		}
		addInstances(byQueue, observed, result)
	}
	t.setInstances(byQueue)
	return reposReachable, nil
}

// addInstances adds the answer about the named queues to byQueue.
func addInstances(byQueue map[string]instances, names []string, result *api.InstancesResult) {
	for i, name := range names {
		byQueue[name] = instances{known: i < len(result.Known) && result.Known[i]}
	}
	fillInstances(byQueue, result.Instances)
}

// watchedQueues returns the sorted names of the cluster queues that the rules watch, and of those that they only
// observe.
func (s *subscriptions) watchedQueues(t *table, wants *Wants) (names, observed []string) {
	if !t.membershipChanged && wants == s.wants {
		return s.subscribed, s.observed
	}
	s.wants, t.membershipChanged = wants, false
	for i := range t.rows {
		switch row := &t.rows[i]; {
		case len(row.Clusters) == 0:
		case wants.Watch != nil && wants.Watch(row):
			names = append(names, row.Queue)
		case wants.Observe != nil && wants.Observe(row):
			observed = append(observed, row.Queue)
		}
	}
	return names, observed
}
