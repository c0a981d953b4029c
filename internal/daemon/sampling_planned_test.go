package daemon

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/situations"
)

// Each step is a new run of the daemon.
func TestPlannedSource_StopIsPlannedForAnHour(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		notes, drained := memoryNotes{}, &actions.Drain{Since: time.Now()}
		for _, step := range []struct {
			name                    string
			after                   time.Duration
			drain                   *actions.Drain
			runs, hasMessages, want bool
		}{
			{name: "no drain"},
			{name: "resumed by hand", drain: &actions.Drain{Active: []string{"C1"}}},
			{name: "stopped at once", drain: drained, want: true},
			{name: "runs for long", after: 3 * time.Hour, drain: drained, runs: true},
			{name: "within the hour", after: time.Hour, drain: drained, want: true},
			{name: "beyond the hour", after: time.Minute, drain: drained},
			{name: "runs again", drain: drained, runs: true},
			{name: "stopped with messages", drain: drained, hasMessages: true},
			{name: "no sample shows the messages", drain: drained},
		} {
			time.Sleep(step.after)
			s := &plannedSource{
				notes: notes, drain: func() *actions.Drain { return step.drain },
				leftMessages: func() bool { return step.hasMessages }, drainedPeers: func() []string { return nil },
				source: testDownSource(t, notes, func(context.Context) error {
					if step.runs {
						return nil
					}
					return situations.ErrEnded
				}),
			}
			if err := s.load(); err != nil {
				t.Fatal(err)
			}
			if obs, err := s.Sample(t.Context()); err != nil || obs.Planned.Stopped != step.want {
				t.Errorf("%s: %+v, %v", step.name, obs, err)
			}
		}
	})
}
