package actions

import (
	"context"
	"slices"
	"time"

	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/situations"
)

// Follower is a Mover that can report whether messages have arrived, after their run has ended.
type Follower interface {
	// Landed returns the current counts of a run. ok is false if the run is no longer known.
	Landed(ctx context.Context, queue string, l *Landing) (now Landing, ok bool)
}

const (
	maxTrackedRuns      = 16        // per intent
	maxTrackingTime     = time.Hour // per run
	transitCheckTimeout = 5 * time.Second
)

// trackTransit remembers a run whose messages are still in transit. The lock is held.
func (e *executor) trackTransit(s *step, m *Moved, unfinished bool) {
	if _, ok := e.opt.Mover.(Follower); !ok || m.Run == 0 || m.Left.InTransit == 0 {
		return
	}
	p := &s.entry.progress
	p.Landings = append(p.Landings, Landing{
		Run: m.Run, Base: s.row.Base, Index: s.index, Attempt: p.Attempt, At: time.Now().UTC(),
		Moved: m.Moved, Remaining: m.Remaining, Left: m.Left, Back: m.Back, Unfinished: unfinished,
	})
	if n := len(p.Landings) - maxTrackedRuns; n > 0 {
		p.Landings = slices.Delete(p.Landings, 0, n)
	}
	s.entry.transitCheckedSample = e.guards.view.sampleCount
}

// nextTransitCheck returns a step that checks the messages in transit: once for each sample, and once
// more when the intent ends. The lock is held.
func (e *workers) nextTransitCheck(en *entry) *step {
	if len(en.progress.Landings) == 0 || e.stopping || en.live() && e.guards.view.sampleCount <= en.transitCheckedSample {
		return nil
	}
	en.transitCheckedSample = e.guards.view.sampleCount
	return &step{kind: stepCheckTransit, index: en.progress.Landings[0].Index}
}

// checkTransit checks the tracked runs. If a run's counts have changed, it writes another journal line
// with the ID and attempt of that run.
func (e *executor) checkTransit(s *step) {
	follower, ok := e.opt.Mover.(Follower)
	e.mu.Lock()
	list, isLastCheck := slices.Clone(s.entry.progress.Landings), !s.entry.live()
	e.mu.Unlock()
	var stillInTransit []Landing
	changed, arrived := false, 0
	for i := range list {
		l := &list[i]
		updated, known := Landing{}, false
		if ok {
			ctx, cancel := context.WithTimeout(e.workCtx, transitCheckTimeout)
			updated, known = follower.Landed(ctx, s.target.Queue, l)
			cancel()
		}
		switch {
		case !known:
			changed = true // the last journal line stays final
			continue
		case updated.Left.InTransit != l.Left.InTransit:
			arrived += updated.Moved - l.Moved
			changed = true
			e.journalTransit(s, &updated)
		}
		if updated.Left.InTransit > 0 && !isLastCheck && time.Since(l.At) < maxTrackingTime {
			stillInTransit = append(stillInTransit, updated)
		}
	}
	e.mu.Lock()
	s.entry.progress.Landings = stillInTransit
	e.runs.updateTransit(s.target.Target, stillInTransit, s.entry.progress.Moved+arrived)
	s.entry.progress.Moved += arrived
	e.stats.moved += uint64(max(arrived, 0))
	e.mu.Unlock()
	if changed || len(stillInTransit) != len(list) {
		e.save(s.entry)
	}
}

func (e *executor) journalTransit(s *step, l *Landing) {
	result, reason := journal.Done, "the messages that were on their way have arrived"
	switch {
	case l.Left.InTransit > 0:
		result, reason = journal.InTransit, "some of the messages that were on their way have arrived"
	case l.Left.Refused+l.Left.DeadLetter > 0:
		result, reason = journal.Blocked, "not all messages that were on their way have arrived"
	case l.Unfinished:
		result, reason = journal.Blocked, "the messages that were on their way have arrived; others still wait"
	}
	line := s.journalEntry(result, reason)
	line.Attempt, line.Moved, line.Remaining, line.Left = l.Attempt, l.Moved, l.Remaining, &l.Left
	e.writeJournal(line, situations.VerbRedistribute)
}
