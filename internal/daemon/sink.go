package daemon

import (
	"context"

	"github.com/situationd/situationd/situations"
)

// sink passes the runner's results to the engine. After each sample it also wakes the warnings and the
// notifier.
type sink struct{ daemon *Daemon }

var _ situations.Sink = sink{}

// Dispatch passes on confirmed intents.
func (s sink) Dispatch(ctx context.Context, intents []situations.Intent) {
	s.daemon.engine.Dispatch(ctx, intents)
}

// Rename passes on the new name of a situation.
func (s sink) Rename(from, to situations.Key) { s.daemon.engine.Rename(from, to) }

// Suppress passes on the intents that a maintenance window suppresses.
func (s sink) Suppress(intents []situations.Intent) { s.daemon.engine.Suppress(intents) }

// Observe passes on a sample.
func (s sink) Observe(obs *situations.Observation) {
	if obs.Err != nil && s.daemon.lease != nil {
		s.daemon.lease.SampleFailed()
	}
	for _, engine := range coordination(s).engines() {
		engine.Observe(obs)
	}
	s.daemon.warnings.requestUpdate()
	s.daemon.disk.notifySample()
	s.daemon.protector.notifySample()
	s.daemon.alerts.hung.notifySample()
	s.daemon.alerts.kick()
}
