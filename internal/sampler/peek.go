package sampler

import (
	"context"

	"github.com/situationd/situationd/situations/sample"
)

// Peek takes a single sample of the items in w, which may differ from the daemon's usual items. It subscribes to no
// queue, and has no effect on later samples.
func (s *Source) Peek(ctx context.Context, w Wants) (*sample.Observation, error) {
	other := NewSource(s.link, SourceOptions{
		TriedSince: s.triedSince, MeasureHost: w.MeasureHost,
		QMgr: s.qmgr, Owner: s.owner, Wants: w, Once: true, AddPeerReport: s.addPeerReport, OpenedSince: s.openedSince, LastMoveTimes: s.lastMoveTimes,
	})
	other.peeking = true
	return other.Sample(ctx)
}
