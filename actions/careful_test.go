package actions

import (
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/situations"
)

// On IBM MQ a rule's messages move only off queues that it names, and only while the
// daemon of another instance says that somebody reads there.
func TestMoving_Careful_NeedsANameAndAReader(t *testing.T) {
	careful := func(w *world) { w.opt.Careful, w.depth = true, 5 }
	order := func(w *world, named bool) situations.Intent {
		in := w.intent("D", open, last(put(disabled)), situations.Action{Verb: situations.VerbRedistribute})
		in.Named = named
		return in
	}
	t.Run("by a pattern", func(t *testing.T) {
		bubble(t, careful, func(t *testing.T, w *world) {
			w.others[0].ReadersKnown, w.others[0].Readers = true, 1
			w.tick(order(w, false))
			w.pass(5)
			if w.depth != 5 || !strings.Contains(strings.Join(w.results(), "\n"), "blocked") {
				t.Errorf("depth %d of a queue that only a pattern names: %q", w.depth, w.results())
			}
		})
	})
	t.Run("without a reader elsewhere", func(t *testing.T) {
		bubble(t, careful, func(t *testing.T, w *world) {
			w.tick(order(w, true))
			w.pass(5)
			if w.depth != 5 {
				t.Errorf("depth %d, and nobody has said that there are readers", w.depth)
			}
			w.others[0].ReadersKnown, w.others[0].Readers = true, 1
			w.pass(2)
			if w.depth != 0 {
				t.Errorf("depth %d two samples after a peer told of a reader", w.depth)
			}
		})
	})
	t.Run("uncommitted messages", func(t *testing.T) {
		bubble(t, careful, func(t *testing.T, w *world) {
			w.mover.stays, w.mover.locked = 5, true
			w.others[0].ReadersKnown, w.others[0].Readers = true, 1
			w.tick(order(w, true))
			for range 4 {
				w.sleep(10 * time.Minute)
				w.pass(1)
			}
			entries := w.journal.all()
			if last := entries[len(entries)-1]; !strings.HasPrefix(last.Reason, "held by a transaction: ") {
				t.Errorf("the journal ends with %+v", last)
			}
			runs := w.mover.runs
			w.sleep(time.Hour)
			w.pass(3)
			if w.mover.runs != runs {
				t.Errorf("%d runs more while nothing has changed", w.mover.runs-runs)
			}
			w.mu.Lock()
			w.depth, w.mover.stays = 6, 0
			w.mu.Unlock()
			w.pass(2)
			if w.depth != 0 {
				t.Errorf("depth %d after the transaction ended", w.depth)
			}
		})
	})
	t.Run("while the reader goes", func(t *testing.T) {
		bubble(t, careful, func(t *testing.T, w *world) {
			w.depth, w.mover.perSecond = 100, 5
			w.others[0].ReadersKnown, w.others[0].Readers = true, 1
			w.tick(order(w, true))
			w.pass(4)
			w.others[0].Readers = 0
			w.pass(2)
			left := w.depth
			w.pass(10)
			if left == 100 || left == 0 || w.depth != left {
				t.Errorf("depth %d, then %d without a reader anywhere", left, w.depth)
			}
		})
	})
}

// What a script at the start of the queue manager sets is no person's word: the rule is
// applied again. A change without a restart is a person's, and so is one after the first
// sample.
func TestJudge_ValueUndoneByARestart_IsAppliedAgain(t *testing.T) {
	for _, c := range []struct {
		name                      string
		restart, later, automated bool
		again                     string
		foreign                   bool
	}{
		{name: "by a person", foreign: true},
		{name: "by automation", automated: true, again: "D"},
		{name: "by the restart", restart: true, again: "D"},
		{name: "by a person after the restart", restart: true, later: true, foreign: true},
	} {
		t.Run(c.name, func(t *testing.T) {
			var again []string
			bubble(t, func(w *world) {
				w.opt.Reapply = func(claim, item string) { again = append(again, claim) }
			}, func(t *testing.T, w *world) {
				w.tick(w.intent("D", open, last(claimed(put(disabled)))))
				w.pass(3)
				w.want(attrPut, disabled)
				if c.restart {
					w.sleep(100 * time.Millisecond)
					w.started = time.Now()
				}
				if c.later {
					w.pass(2)
				}
				if c.automated {
					w.engine.Automated(map[string]bool{queueName: true})
				}
				w.person(attrPut, enabled)
				w.pass(2)
				cl := w.engine.own.claims.Get(here, attrPut)
				if got := strings.Join(again, " "); got != c.again || (cl != nil && cl.Foreign) != c.foreign {
					t.Errorf("again %q, claim %+v", got, cl)
				}
			})
		})
	}
}
