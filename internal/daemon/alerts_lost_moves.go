package daemon

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/mover"
)

const (
	// lostMovesInterval also gives the queue manager time to back out the work of a helper that has just ended.
	lostMovesInterval = 5 * time.Second
	// longestForeignUnit is how long a unit of work may take while another daemon acts.
	longestForeignUnit = time.Minute
)

// lostMoves finds the connections that a daemon lost during a move. IBM MQ keeps their units of work until the
// channel's heartbeat fails, and CURDEPTH omits those messages.
type lostMoves struct {
	mover   movingConnections // nil if the daemon cannot lose a move
	link    *backend.Link
	acts    func() bool
	changed func()
	logger  hclog.Logger

	found     atomic.Pointer[[]triage.LostMove]
	isSettled atomic.Bool // the connections of the first inquiry are judged

	// Only the goroutine of run uses these:
	checked lossOccasion
	seen    map[mover.Connection]sighting
}

type movingConnections interface {
	ReadConnections(context.Context) ([]mover.Connection, error)
	HasUnitFrom(queue string, before time.Time) bool
	FailedUnits() uint64
}

// lossOccasion changes whenever a connection may have been lost. A healthy daemon therefore sends no inquiries.
type lossOccasion struct {
	connectedAt time.Time
	failedUnits uint64
	acts        bool
}

type sighting struct {
	since             time.Time
	isLost, isAtStart bool
}

func newLostMoves(d *Daemon) *lostMoves {
	l := &lostMoves{
		link:    d.link,
		logger:  d.logger.Named("alerts"),
		changed: d.feedback.kickNotifier,
		acts:    d.acts,
	}
	if d.config.QueueManager.Connect == config.MQI && !d.observe {
		l.mover = d.acting.mover
	}
	return l
}

func (l *lostMoves) current() []triage.LostMove {
	if found := l.found.Load(); found != nil {
		return *found
	}
	return nil
}

// ready reports whether an alert from before the daemon's start may resolve.
func (l *lostMoves) ready() bool { return l.mover == nil || l.isSettled.Load() }

func (l *lostMoves) run(ctx context.Context) {
	if l.mover == nil {
		return
	}
	for tried := l.link.Tried(); ; tried = nil {
		select {
		case <-ctx.Done():
			return
		case <-tried:
		case <-time.After(lostMovesInterval):
		}
		if _, connectedAt, err := l.link.Conn(); err == nil {
			l.check(ctx, lossOccasion{connectedAt, l.mover.FailedUnits(), l.acts()})
		}
	}
}

// check counts a connection as lost if its unit of work is unchanged since the last check, and no running move owns it.
func (l *lostMoves) check(ctx context.Context, occasion lossOccasion) {
	if occasion == l.checked && len(l.seen) == 0 {
		return
	}
	defer l.changed()
	hasOwner := map[mover.Connection]bool{} // determined first, because a unit may end during the inquiry
	for c, s := range l.seen {
		mayBeForeign := !occasion.acts && time.Since(s.since) < longestForeignUnit
		hasOwner[c] = mayBeForeign || l.mover.HasUnitFrom(c.Queue, s.since.Add(time.Second)) // units of one second look alike
	}
	connections, err := l.mover.ReadConnections(ctx)
	if backend.IsRefusal(err) {
		l.logger.Warn("cannot display the connections, so uncommitted messages of a lost connection raise no alert", "reason", err)
	} else if err != nil {
		l.isSettled.Store(true) // a lasting failure must not keep other alerts open
		return
	}
	var found []triage.LostMove
	seen, isSettled := map[mover.Connection]sighting{}, true
	for _, c := range connections {
		s, isKnown := l.seen[c]
		if !isKnown {
			s = sighting{since: time.Now(), isAtStart: l.seen == nil}
		} else if !s.isLost && !hasOwner[c] {
			s.isLost = true
			l.logger.Warn("the queue manager has kept a connection that was lost during a move", "queue", c.Queue, "connection", c.ID)
		}
		if s.isLost {
			found = append(found, triage.LostMove{Connection: c.ID, Queue: c.Queue, HoldsMessages: c.Unit != "", Since: s.since})
		} else if s.isAtStart {
			isSettled = false
		}
		seen[c] = s
	}
	slices.SortStableFunc(found, func(a, b triage.LostMove) int { return a.Since.Compare(b.Since) })
	l.seen, l.checked = seen, occasion
	l.found.Store(&found)
	l.isSettled.Store(isSettled)
}
