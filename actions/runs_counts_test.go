package actions

import (
	"testing"
	"time"

	"github.com/situationd/situationd/situations/rule"
)

func (w *world) wantMovedSince(since time.Time, want int, when string) {
	w.t.Helper()
	snap := w.engine.Snapshot()
	var job *Job
	if len(snap.Jobs) > 0 {
		job = &snap.Jobs[0]
	}
	if got := snap.MovedSince(queueName, job, since); got != want {
		w.t.Errorf("%s: %d moved, want %d", when, got, want)
	}
}

// moveByHand puts messages on the queue, and moves them before a rule can.
func (w *world) moveByHand(depth int) {
	w.move(MoveRequest{})
	w.depth = depth
	w.tick()
	w.runIntervals(1)
}

func TestMovedSince_CountsRulesAndPeople(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		opened := time.Now()
		w.depth = 17
		w.tick(w.intent("S", open, moveAction))
		w.runIntervals(1)
		w.moveByHand(0)
		w.wantMovedSince(opened, 17, "after a move by hand of none")
		w.depth = 2
		w.tick(w.intent("S", rule.EdgeRepeat, moveAction))
		w.runIntervals(2)
		w.wantMovedSince(opened, 19, "after the rule's next run")

		w.crash()
		w.run()
		w.moveByHand(0)
		w.wantMovedSince(opened, 19, "after a restart and a move by hand")

		w.tick(w.intent("S", closed))
		w.runIntervals(1)
		opened, w.depth = time.Now(), 4
		w.tick(w.intent("S", open, moveAction))
		w.runIntervals(1)
		w.wantMovedSince(opened, 4, "in the next outage")
	})
}

func TestMovedSince_MovesByHandAddUpAndSurviveARestart(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		w.moveByHand(100)
		opened := time.Now()
		w.tick(w.intent("S", open, put(disabled)))
		w.moveByHand(5)
		w.moveByHand(3)
		w.wantMovedSince(opened, 8, "after two moves")
		if job := w.engine.Snapshot().Jobs[0]; job.Moved != 3 {
			t.Errorf("the job of the last run has %d moved", job.Moved)
		}
		w.crash()
		w.run()
		w.wantMovedSince(opened, 8, "after a restart")
	})
}

func TestMovedSince_ARepeatedIntentContinuesARunningCount(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		opened := time.Now()
		w.depth, w.mover.perSecond = 50, 10
		w.tick(w.intent("S", open, moveAction))
		w.sleep(1500 * time.Millisecond)
		w.tick(w.intent("S", rule.EdgeRepeat, moveAction, put(disabled)))
		w.runIntervals(3)
		w.wantMovedSince(opened, 50, "at the end")
	})
}
