package daemon

import (
	"context"
	"slices"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/situations"
)

// graceSampler requests extra samples: one after each new connection, and one at the end of each startup
// grace period. Actions that were delayed by the grace period are then decided on a fresh sample, however
// long the sample interval is.
type graceSampler struct {
	qmgr          string
	length        time.Duration // startup_grace
	explicit      bool          // the daemon file sets startup_grace
	rules         func() *situations.RuleSet
	sampleSoon    func()
	newConnection chan struct{} // capacity 1
}

// notifyConnected signals a new connection to the queue manager.
func (g *graceSampler) notifyConnected() {
	select {
	case g.newConnection <- struct{}{}:
	default: // a signal is pending already
	}
}

func (g *graceSampler) run(ctx context.Context) {
	var ends []time.Time // the ends of the grace periods since the last connection, earliest first
	timer := time.NewTimer(time.Hour)
	defer timer.Stop()
	for {
		wait := time.Hour
		if len(ends) > 0 {
			wait = time.Until(ends[0])
		}
		timer.Reset(wait)
		select {
		case <-ctx.Done():
			return
		case <-g.newConnection:
			ends = g.endTimes(time.Now())
		case <-timer.C:
			if len(ends) == 0 || time.Now().Before(ends[0]) {
				continue
			}
			ends = ends[1:]
		}
		g.sampleSoon()
	}
}

// endTimes returns the end of each situation's grace period, if the periods begin now. It adds a margin,
// because the engine may have recorded the start or the connection slightly later.
func (g *graceSampler) endTimes(now time.Time) []time.Time {
	const margin = 50 * time.Millisecond
	var ends []time.Time
	for _, s := range timingRules(g.rules(), g.qmgr) {
		length := actions.GraceFor(s.Version, g.length, g.explicit, s.Schedule.Interval(now))
		if end := now.Add(length + margin); s.Runs(g.qmgr) && length > 0 && !slices.Contains(ends, end) {
			ends = append(ends, end)
		}
	}
	slices.SortFunc(ends, time.Time.Compare)
	return ends
}
