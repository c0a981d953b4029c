package actions

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// moveLines summarizes the journal lines that count moved messages.
func moveLines(w *world) []string {
	var out []string
	for _, e := range w.journal.all() {
		if e.Action == "redistribute" && e.Left != nil {
			out = append(out, fmt.Sprintf("%s %d: moved %d, in transit %d, refused %d", e.Result, e.Attempt, e.Moved, e.Left.InTransit, e.Left.Refused))
		}
	}
	return out
}

// A run is not done while its messages are in transit. A later journal line reports their outcome, even after a
// restart or a reversed edge.
func TestMessagesInTransit_OutcomeIsJournaledLater(t *testing.T) {
	for _, c := range []struct {
		name string
		then func(*world)
		want []string
	}{
		{"all arrive", func(w *world) { w.mover.inTransit = 1; w.runIntervals(1); w.mover.inTransit = 0; w.runIntervals(1) }, []string{
			"in_transit 1: moved 7, in transit 3, refused 0", "in_transit 1: moved 9, in transit 1, refused 0", "done 1: moved 10, in transit 0, refused 0",
		}},
		{"some come back", func(w *world) { w.mover.inTransit, w.mover.refused = 0, 2; w.runIntervals(1) }, []string{
			"in_transit 1: moved 7, in transit 3, refused 0", "blocked 1: moved 8, in transit 0, refused 2",
		}},
		{"the edge reverses", func(w *world) { w.mover.inTransit = 0; w.tick(w.intent("S", closed)) }, []string{
			"in_transit 1: moved 7, in transit 3, refused 0", "done 1: moved 10, in transit 0, refused 0",
		}},
		{"the daemon starts again", func(w *world) { w.crash(); w.run(); w.mover.inTransit = 0; w.runIntervals(1) }, []string{
			"in_transit 1: moved 7, in transit 3, refused 0", "done 1: moved 10, in transit 0, refused 0",
		}},
		{"the mover has forgotten the run", func(w *world) { w.mover.inTransit = 0; w.mover.forgets = true; w.runIntervals(2) }, []string{
			"in_transit 1: moved 7, in transit 3, refused 0",
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			withEngine(t, nil, func(t *testing.T, w *world) {
				w.depth, w.mover.inTransit = 10, 3
				w.tick(w.intent("S", open, moveAction))
				w.runIntervals(3)
				c.then(w)
				w.runIntervals(3)
				if diff := cmp.Diff(c.want, moveLines(w)); diff != "" {
					t.Error(diff)
				}
			})
		})
	}
}
