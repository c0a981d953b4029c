package sampler

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/util/sleep"
	"github.com/situationd/situationd/situations/sample"
)

// idleSetups describes the queues with `to_idle` among the rows of a complete sample.
func (s *Source) idleSetups(rows []sample.Row) (setups []idleSetup) {
	for i := range rows {
		row := &rows[i]
		rule := s.ruled.byName[row.Queue]
		move := MoveToIdle(rule)
		if move == nil {
			continue
		}
		env, _ := row.QueueAttrs()
		setup := idleSetup{
			name: row.Queue, base: row.Base, maxWait: rule.MaxWait, move: move,
			backout: s.backouts.localName(row.Backout.Queue), backoutDepth: row.Backout.Depth,
			isBound: env.DEFBIND == "OPEN" || env.DEFBIND == "GROUP", obstacle: s.idleObstacle(row),
		}
		for in := range row.OtherInstances() {
			setup.others = append(setup.others, in.QMgr)
		}
		setups = append(setups, setup)
	}
	return setups
}

// idleObstacle returns the reason against looks that a sampled row shows, or "".
func (s *Source) idleObstacle(row *sample.Row) string {
	switch {
	case row.Triggered():
		return IdleIsTriggered
	case s.pulse.queues[row.Base] == nil:
		return IdleLacksPulse
	case slices.Contains(row.Missing, "MSGAGE"):
		return IdleLacksMonQ
	case s.ruled.backouts[row.Queue] != row.Backout.Queue:
		return IdleLacksBackout
	}
	return ""
}

// lookForIdle follows a pulse with a look, which may wake the sampler. It returns the rest of the pause.
func (s *Source) lookForIdle(ctx context.Context, c connection, pulseBegan time.Time, pause time.Duration, skips func(*idleQueue) bool) time.Duration {
	p := &s.pulse
	if p.obstacle != nil {
		return pause
	}
	sent := sentPulse{began: pulseBegan, names: p.names, pause: pause, awaitsConfirmation: p.awaitsConfirmation(), skips: skips}
	due, pause := s.idle.lookAfter(ctx, c, &s.inspector, sent)
	for _, queue := range due {
		s.wake(queue)
	}
	return pause
}

// lookAtLimits looks at each long job at the moment when it exceeds max_job, if that is between two pulses. It returns
// the rest of the pause. An early pulse would do too, but would shorten the grace for a reader's restart.
func (s *Source) lookAtLimits(ctx context.Context, lookedAt, nextPulse time.Time) time.Duration {
	for {
		at := s.idle.nextOverrun(lookedAt, nextPulse)
		if at.Equal(nextPulse) || !sleep.For(ctx, time.Until(at)) || s.takeTurn(ctx) != nil {
			return time.Until(nextPulse)
		}
		lookedAt = time.Now()
		if c, isSampled := s.sampledConnection(); isSampled && s.isActing() {
			ctx, cancel := context.WithTimeout(ctx, pulseTimeout)
			s.lookForIdle(ctx, c, lookedAt, 0, func(q *idleQueue) bool {
				overrun := q.load.OverrunsAt()
				return overrun.IsZero() || overrun.After(lookedAt)
			})
			cancel()
		}
		s.endTurn()
	}
}

// ReportIdle answers a peer with the last looks, and makes the next pulses look at these queues. It sends no command,
// so the peers cannot exceed the budget of the pulse.
func (s *Source) ReportIdle(queues []string) map[string]IdleReport {
	return s.idle.reports(queues, s.PulseStatus())
}

// LookAtBackout reads the backout queue of an instance to which a peer with `to_idle` moves messages. The window of a
// move would double several times before the next pulse. The depth is nil if it is unknown.
func (s *Source) LookAtBackout(queue string, look func(backout string) (backend.Look, bool)) (depth *int, isRejecting bool) {
	return s.idle.lookAtBackout(queue, look)
}

// TryIdleLook sends the inquiries of a look, for a Source that does not act. Call it after Sample. It returns the obstacle
// of each queue with `to_idle`, which may be "".
func (s *Source) TryIdleLook(ctx context.Context) map[string]string {
	if s.takeTurn(ctx) != nil {
		return nil
	}
	defer s.endTurn()
	c, isSampled := s.sampledConnection()
	if !isSampled {
		return nil
	}
	return s.idle.tryLook(ctx, c, func() map[string]bool { return s.tryBackouts(ctx, c.conn) })
}

// tryBackouts reports for each queue with a backout queue whether that can be read.
func (s *Source) tryBackouts(ctx context.Context, conn backend.Conn) map[string]bool {
	depths := s.backouts.readDepths(ctx, conn, &s.table, slices.Compact(slices.Sorted(maps.Values(s.ruled.backouts))))
	isReadable := map[string]bool{}
	for queue, backout := range s.ruled.backouts {
		_, isReadable[queue] = depths[backout]
	}
	return isReadable
}
