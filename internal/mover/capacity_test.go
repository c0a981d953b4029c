package mover

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/situations/sample"
)

// The daemon of QM2 reports once, and is silent for the rest of the run.
func TestCapacity_VerdictOfASilentDaemon(t *testing.T) {
	t.Parallel()
	const memory = time.Minute
	for name, tt := range map[string]struct {
		report       Room
		confirm      decide.Confirmation
		first, later int // free space
	}{
		"served":                   {Room{Free: 7}, decide.ConfirmUnlessUnserved, 7, 7},
		"unserved":                 {Room{Free: 7, Unserved: true}, decide.ConfirmUnlessUnserved, 0, unlimited},
		"remembered":               {Room{Unserved: true, Remembered: true}, decide.ConfirmUnlessUnserved, 0, unlimited},
		"remembered, must confirm": {Room{Unserved: true, Remembered: true}, decide.ConfirmServed, 0, 0},
		"remembered, a manual run": {Room{Unserved: true, Remembered: true}, decide.ConfirmNone, unlimited, unlimited},
	} {
		synctest.Test(t, func(t *testing.T) {
			tt.report.QMgr = "QM2"
			if tt.report.Unserved {
				tt.report.Expires = time.Now().Add(memory)
			}
			answer := []Room{tt.report}
			mover := &Mover{rooms: func(context.Context, string, []string) []Room { return answer }}
			c := mover.newCapacity(&actions.Order{Confirm: tt.confirm})
			c.setInstances(&sample.Row{Instances: []sample.Instance{{QMgr: "QM2", Put: true, Reachable: true}}}, decide.Lever{})
			freeAfter := func(d time.Duration) int {
				time.Sleep(d)
				return c.targets(t.Context(), []string{"QM2"}, 1)[0].free
			}
			first := freeAfter(0)
			answer = nil
			if soon, later := freeAfter(memory/2), freeAfter(memory/2); first != tt.first || soon != tt.first || later != tt.later {
				t.Errorf("%s: room for %d, %d and %d messages", name, first, soon, later)
			}
		})
	}
}
