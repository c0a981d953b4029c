package actions

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// landings are the journal's lines on moved messages.
func landings(w *world) []string {
	var out []string
	for _, e := range w.journal.all() {
		if e.Action == "redistribute" && e.Left != nil {
			out = append(out, fmt.Sprintf("%s %d: moved %d, in transit %d, refused %d", e.Result, e.Attempt, e.Moved, e.Left.InTransit, e.Left.Refused))
		}
	}
	return out
}

// A run whose messages are still on their way is not done. The journal tells what
// became of them, also if the daemon starts again meanwhile or the edge reverses.
func TestLanding_JournalTellsLater(t *testing.T) {
	for _, c := range []struct {
		name string
		then func(*world)
		want []string
	}{
		{"all arrive", func(w *world) { w.mover.onTheWay = 1; w.pass(1); w.mover.onTheWay = 0; w.pass(1) }, []string{
			"in_transit 1: moved 7, in transit 3, refused 0", "in_transit 1: moved 9, in transit 1, refused 0", "done 1: moved 10, in transit 0, refused 0",
		}},
		{"some come back", func(w *world) { w.mover.onTheWay, w.mover.refused = 0, 2; w.pass(1) }, []string{
			"in_transit 1: moved 7, in transit 3, refused 0", "blocked 1: moved 8, in transit 0, refused 2",
		}},
		{"the edge reverses", func(w *world) { w.mover.onTheWay = 0; w.tick(w.intent("S", closed)) }, []string{
			"in_transit 1: moved 7, in transit 3, refused 0", "done 1: moved 10, in transit 0, refused 0",
		}},
		{"the daemon starts again", func(w *world) { w.crash(); w.run(); w.mover.onTheWay = 0; w.pass(1) }, []string{
			"in_transit 1: moved 7, in transit 3, refused 0", "done 1: moved 10, in transit 0, refused 0",
		}},
		{"nobody knows any more", func(w *world) { w.mover.onTheWay = 0; w.mover.forgets = true; w.pass(2) }, []string{
			"in_transit 1: moved 7, in transit 3, refused 0",
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			bubble(t, nil, func(t *testing.T, w *world) {
				w.depth, w.mover.onTheWay = 10, 3
				w.tick(w.intent("S", open, moving))
				w.pass(3)
				c.then(w)
				w.pass(3)
				if diff := cmp.Diff(c.want, landings(w)); diff != "" {
					t.Error(diff)
				}
			})
		})
	}
}
