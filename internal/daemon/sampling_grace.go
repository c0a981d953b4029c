package daemon

import (
	"context"
	"slices"
	"time"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/situations/rule"
)

// graceSampler requests extra samples: one after each new connection, and one at the end of each startup
// grace period. Actions that were delayed by the grace period are then decided on a fresh sample, however
// long the sample interval is.
type graceSampler struct {
	qmgr          string
	length        time.Duration // startup_grace
	explicit      bool          // the configuration file sets startup_grace
	rules         func() *rule.Set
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
	// The margin is needed because the engine may have recorded the start or the connection slightly later.
	const margin = 50 * time.Millisecond
	began := time.Now().Add(margin) // of the grace periods
	var passed time.Duration        // the periods up to this length have ended
	for {
		var ended <-chan time.Time
		length, found := g.nextLength(passed)
		if found {
			ended = time.After(time.Until(began.Add(length)))
		}
		select {
		case <-ctx.Done():
			return
		case <-g.newConnection:
			began, passed = time.Now().Add(margin), 0
			g.sampleSoon()
		case <-ended:
			passed = length
			if slices.Contains(g.lengths(), length) {
				g.sampleSoon()
			}
		}
	}
}

// nextLength returns the shortest grace period that is longer than passed. It includes the periods of rules that
// sample rarely, because a reload may still add one.
func (g *graceSampler) nextLength(passed time.Duration) (length time.Duration, found bool) {
	const rarely = 24 * time.Hour
	lengths := append(g.lengths(), decide.GraceFor(g.length, g.explicit, rarely))
	lengths = slices.DeleteFunc(lengths, func(length time.Duration) bool { return length <= passed })
	if len(lengths) == 0 {
		return 0, false
	}
	return slices.Min(lengths), true
}

// lengths returns the grace periods of the rules in force.
func (g *graceSampler) lengths() []time.Duration {
	var lengths []time.Duration
	for _, s := range timingRules(g.rules(), g.qmgr) {
		if s.Runs(g.qmgr) {
			lengths = append(lengths, decide.GraceFor(g.length, g.explicit, s.Schedule.Interval(time.Now())))
		}
	}
	return lengths
}
