package actions

import (
	"context"
	"slices"
	"time"

	"github.com/situationd/situationd/actions/internal/decide"
	"github.com/situationd/situationd/situations"
)

// Witness finds out which queue managers have seen a change of a cluster queue.
type Witness interface {
	// SeenBy lists the other queue managers that see these values for the local instance, and those
	// that should see them but do not yet. Both lists are empty if this is unknown.
	SeenBy(ctx context.Context, queue string, values []Value) (seen, notYet []string)
}

// publishedAttrs lists the attributes that a queue manager publishes to the cluster.
var publishedAttrs = []string{situations.AttrPut, situations.AttrRank, situations.AttrPriority}

// firstWitnessPause is the first pause between calls of SeenBy. It doubles after each call.
const firstWitnessPause = 5 * time.Millisecond

// awaitPropagation waits until all queue managers see a lowering, or until maxPropagationWait has
// passed. It returns the queue managers that see the lowering, and those that do not and so still send
// messages to this instance.
func (e *executor) awaitPropagation(s *step) (seen, notYet []string) {
	var values []Value
	for _, c := range s.decision.Changes {
		if !c.Base && slices.Contains(publishedAttrs, c.Attr) {
			values = append(values, Value{Attr: c.Attr, Value: c.After})
		}
	}
	if e.opt.Witness == nil || s.decision.Kind != decide.KindLowering || len(values) == 0 || s.target.Item().Queue() == "" || len(s.row.Clusters) == 0 {
		return nil, nil
	}
	ctx, cancel := context.WithTimeout(e.workCtx, maxPropagationWait)
	defer cancel()
	timer := time.NewTimer(0)
	defer timer.Stop()
	for wait := firstWitnessPause; ; wait *= 2 {
		seenNow, notYetNow := e.opt.Witness.SeenBy(ctx, s.target.Queue, values)
		if ctx.Err() != nil && len(seen)+len(notYet) > 0 {
			return seen, notYet // this call was cut short, so use the previous result
		}
		if seen, notYet = seenNow, notYetNow; len(notYet) == 0 {
			return seen, nil
		}
		timer.Reset(wait)
		select {
		case <-ctx.Done():
			return seen, notYet
		case <-timer.C:
		}
	}
}
