package sampler

import (
	"context"
	"slices"
	"time"

	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/situations/presence"
)

// idleFinder looks for idle readers, for rules with `to_idle`. It decides when a look may follow a pulse.
type idleFinder struct {
	link        *backend.Link
	askForIdle  func(ctx context.Context, queues, qmgrs []string) IdleReports
	interest    func(queue string) presence.Interest
	openedSince func(queue string, since time.Time) bool

	idleQueues

	// Source.turn guards these fields.
	budget      presence.Budget
	noLookUntil time.Time // after a failure
}

func newIdleFinder(link *backend.Link, o *SourceOptions) *idleFinder {
	return &idleFinder{link: link, askForIdle: o.AskForIdle, interest: o.IdleInterest, openedSince: o.OpenedSince}
}

// resetPacing forgets the time spent and the failures on an earlier connection.
func (f *idleFinder) resetPacing() { f.budget, f.noLookUntil = presence.Budget{}, time.Time{} }

// sentPulse describes the pulse that a look follows.
type sentPulse struct {
	began              time.Time
	names              []string
	pause              time.Duration // before the next pulse
	awaitsConfirmation bool
	skips              func(*idleQueue) bool // selects the queues for which it came too soon
}

// queueBrowser runs a browse, unless the queue is known to forbid it.
type queueBrowser interface {
	browseQueue(ctx context.Context, c connection, queue string, browse func(local.Conn) error)
}

// lookAfter takes the look that follows a pulse, if the pulses have left time for it. It returns the local queues that
// need a sample, and the rest of the pause.
func (f *idleFinder) lookAfter(ctx context.Context, c connection, browser queueBrowser, p sentPulse) (due []string, pause time.Duration) {
	l := idleLook{c: c, browser: browser, names: p.names, queues: f.withoutObstacle(), at: time.Now()}
	l.queues = slices.DeleteFunc(l.queues, p.skips)
	if len(l.queues) == 0 || f.askForIdle == nil {
		return nil, p.pause
	}
	f.budget.AddPulse(p.began, l.at)
	took := l.at.Sub(p.began)
	switch {
	case took > SlowPulse, l.at.Before(f.noLookUntil):
		return nil, p.pause
	case f.budget.IsSpent() && p.awaitsConfirmation:
		return nil, p.pause
	case f.budget.IsSpent(): // the pulses leave up to half of the time, or they could prevent all looks
		return nil, max(p.pause, min(2*pauseFactor*took, presence.MaxGap/2))
	}
	due, err := f.look(ctx, &l)
	if err != nil {
		f.link.DropIfBroken(c.conn, err)
		f.link.Logger().Warn("cannot look for idle readers, so moves by to_idle are paused", "for", failurePause, "error", err)
		f.noLookUntil = time.Now().Add(failurePause)
	}
	return due, max(p.pause-time.Since(l.at), p.pause/2)
}
