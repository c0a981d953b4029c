package situations

import (
	"context"
	"slices"
	"time"

	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// Pacer shares out the time of a slow queue manager.
type Pacer interface {
	// Prepare makes the inquiries that are too long for a sample, within its own time limits. awaited returns the names
	// and patterns of the queues whose values this sample needs most, in that order.
	Prepare(ctx context.Context, awaited func() []string)
	// Rest returns the time after the last sample in which only woken samples may follow.
	Rest() time.Duration
}

// rest takes only woken samples for a while.
func (r *Runner) rest(ctx context.Context, d time.Duration) {
	if r.opts.Waker == nil || d <= 0 {
		return
	}
	end := time.After(d)
	for {
		select {
		case <-r.opts.Waker.WakeUps():
			r.sampleWoken(ctx)
		case <-r.pings:
		case <-end:
			return
		case <-ctx.Done():
			return
		}
	}
}

// awaitedQueues returns the queues of the cron lines that are due. Those of the due items that are not inactive follow.
func (r *Runner) awaitedQueues(kind SampleKind) (names []string) {
	if kind != DueSample {
		return nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, s := range r.evaluator.live {
		if s.due && !s.Observe && s.Schedule.Cron != "" && rule.WatchedGroup(&s.Watch) == sample.GroupQueue {
			names = append(names, s.Watch.Queue.Included()...)
		}
	}
	var active []*item
	for _, sl := range r.evaluator.slots {
		for _, it := range sl.items {
			isActive := it.state != nil && it.state.Phase != Inactive
			if isActive && it.situation.due && !it.situation.Observe && sl.name.Group == sample.GroupQueue {
				active = append(active, it)
			}
		}
	}
	// The latest changes come first, so that many old ones do not delay a new alert.
	slices.SortStableFunc(active, func(a, b *item) int { return b.verdictSince.Compare(a.verdictSince) })
	for _, it := range active {
		names = append(names, it.slot.queue)
	}
	return names
}
