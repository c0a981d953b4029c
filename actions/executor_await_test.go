package actions

import (
	"testing"
	"time"

	"github.com/situationd/situationd/actions/journal"
)

// A rule's STOP CHANNEL or SUSPEND stays the daemon's own while it is awaited, so the rule's end undoes it. That also
// holds if the rule clears before the effect.
func TestRule_LateEffect_IsUndoneWithoutFailure(t *testing.T) {
	t.Parallel()
	const takes = 5 * time.Second
	for _, kind := range []ruleKind{stopRevert, suspendRevert} {
		for _, lasts := range []time.Duration{takes / 2, 3 * takes} {
			t.Run(kind.item()+"/"+lasts.String(), func(t *testing.T) {
				withEngine(t, func(w *world) { w.item, w.suspendTakes = kind.item(), takes }, func(t *testing.T, w *world) {
					attr, lowered, usual := kind.values()
					d := &driver{world: w, kind: kind, allowLast: true}
					w.tick(w.intent("S", open, d.lowering()))
					w.runIntervals(int(lasts / w.interval))
					if lasts > takes {
						w.want(attr, lowered)
					}
					w.tick(w.intent("S", closed, revert))
					w.runIntervals(int(4 * takes / w.interval))
					w.want(attr, usual)
					if len(w.sets) != 2 || len(w.engine.Lowered()) > 0 {
						t.Errorf("the commands are %v, and %v is lowered", w.sets, w.engine.Lowered())
					}
					for _, line := range w.journal.lines {
						if line.Result == journal.Failed {
							t.Errorf("%s has failed: %s", line.Action, line.Reason)
						}
					}
				})
			})
		}
	}
}
