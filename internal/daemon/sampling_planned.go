package daemon

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/internal/peers"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/sample"
)

const (
	// quietUntilNote is the name of plannedSource.quietUntil in state.db.
	quietUntilNote = "planned stop until"
	// quietUntilStep limits how often that note is written.
	quietUntilStep = time.Minute
)

// plannedSource adds the drains of this queue manager and its peers to the samples.
type plannedSource struct {
	source       situations.Source
	drain        func() *actions.Drain
	leftMessages func() bool // the last successful sample has messages that contradict a planned stop
	drainedPeers func() []string
	notes        situations.NoteStore
	logger       hclog.Logger

	// quietUntil is the time until which a stop counts as planned. It is stored, because the host may reboot.
	quietUntil time.Time
	// isUnplanned is set while a drained queue manager is down beyond quietUntil.
	isUnplanned atomic.Bool
}

func newPlannedSource(d *Daemon) (*plannedSource, error) {
	s := &plannedSource{
		source:       d.sampling.down,
		drainedPeers: d.peers.PlannedStops,
		notes:        d.folder.sampling,
		logger:       d.logger,
		drain:        d.feedback.currentDrain,
		leftMessages: d.feedback.drainHasLeftMessages,
	}
	return s, s.load()
}

func (s *plannedSource) load() error {
	text, err := s.notes.Noted(quietUntilNote)
	s.quietUntil, _ = time.Parse(time.RFC3339Nano, text) // without a valid note, the hour counts from the drain
	return err
}

// Sample implements situations.Source.
func (s *plannedSource) Sample(ctx context.Context) (*sample.Observation, error) {
	obs, err := s.source.Sample(ctx)
	drain, now := s.drain(), time.Now()
	answers := err == nil && obs.Err == nil
	if drain.InEffect() {
		s.updateQuietTime(drain, answers, now)
	}
	hasStopped, isQuiet := drain.InEffect() && !answers, now.Before(s.quietUntil)
	s.isUnplanned.Store(hasStopped && !isQuiet)
	if err != nil {
		return nil, err
	}
	marked := *obs // the sampler shares the original
	marked.Planned.Drained = drain.InEffect()
	marked.Planned.Stopped = hasStopped && isQuiet
	marked.Planned.Peers = s.drainedPeers()
	return &marked, nil
}

func (s *plannedSource) updateQuietTime(drain *actions.Drain, answers bool, now time.Time) {
	until := s.quietUntil
	if until.Before(drain.Since) && !drain.Since.After(now) { // it belongs to an earlier drain
		until = drain.Since.Add(peers.PlannedStopLimit)
	}
	latest := now.Add(peers.PlannedStopLimit + quietUntilStep)
	if until.After(latest) { // the clock was set back
		until = latest
	}
	switch {
	case answers && until.Sub(now) < peers.PlannedStopLimit:
		until = latest
	case !answers && now.Before(until) && s.leftMessages():
		until = now
	}
	if until.Equal(s.quietUntil) {
		return
	}
	s.quietUntil = until
	if err := s.notes.Note(quietUntilNote, until.UTC().Format(time.RFC3339Nano)); err != nil {
		s.logger.Error("state could not be stored", "error", err)
	}
}
