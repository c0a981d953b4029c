package actions

import (
	"context"
	"testing"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// A blocked intent and a claim continue under the situation's new name.
func TestRename_KeepsIntentsAndClaims(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		w.items.set(func(f *fakeItems) { f.flapping = true })
		w.tick(w.intent("Old", open, claimed(rank("0")), claimed(put(disabled))))
		from := rule.Key{Situation: "Old", QMgr: localQueue.QMgr, Queue: queueName}
		to := from
		to.Situation = "New"
		w.engine.Rename(from, to)
		w.wantHeld("New", decide.HoldFlapping)
		w.items.set(func(f *fakeItems) { f.flapping = false })
		w.runIntervals(2)
		w.want(attrPut, disabled)
		to.Situation = "Newest"
		w.engine.Rename(rule.Key{Situation: "New", QMgr: localQueue.QMgr, Queue: queueName}, to)
		w.tick(w.intent("Newest", closed, revert))
		w.want(attrPut, enabled)
		if c := w.engine.Claims(); len(c) != 0 {
			t.Errorf("claims %+v", c)
		}
	})
}

// commandFunc is a Commander that calls a function.
type commandFunc func()

func (f commandFunc) Command(context.Context, string) error {
	f()
	return nil
}

// The renames continue while the attempt ends, so that the race detector can see a conflict.
func TestRename_WhileACommandRuns_FreesItsSlot(t *testing.T) {
	from := rule.Key{Situation: "Old", QMgr: localQueue.QMgr, Queue: queueName}
	to := rule.Key{Situation: "New", QMgr: localQueue.QMgr, Queue: queueName}
	renamed := make(chan struct{}, 1)
	withEngine(t, func(w *world) {
		w.opt.Commands = commandFunc(func() {
			w.engine.Rename(from, to)
			begun := make(chan struct{})
			go func() {
				close(begun)
				for range 1000 {
					w.engine.Rename(to, to)
				}
				renamed <- struct{}{}
			}()
			<-begun
		})
	}, func(t *testing.T, w *world) {
		w.tick(w.intent("Old", open, rule.Action{Verb: sample.VerbMQSC, Value: "PING QMGR"}))
		w.runIntervals(2)
		if taken := w.engine.executor.slots.inUse; len(renamed) == 0 || len(taken) > 0 {
			t.Errorf("%d commands ran; slots still in use: %v", len(renamed), taken)
		}
	})
}

func TestRename_WhileACommandWaits_FreesItsSlot(t *testing.T) {
	from := rule.Key{Situation: "Old", QMgr: localQueue.QMgr, Queue: queueName}
	to := rule.Key{Situation: "New", QMgr: localQueue.QMgr, Queue: queueName}
	ran := 0
	withEngine(t, func(w *world) { w.opt.Commands = commandFunc(func() { ran++ }) }, func(t *testing.T, w *world) {
		slots := w.engine.executor.slots
		for range slotsPerAction {
			slots.acquire(t.Context(), "Old.0")
		}
		if w.tick(w.intent("Old", open, rule.Action{Verb: sample.VerbMQSC, Value: "PING QMGR"})); ran > 0 {
			t.Fatal("the command did not wait")
		}
		w.engine.Rename(from, to)
		for range slotsPerAction {
			slots.release("Old.0")
		}
		if w.runIntervals(2); ran != 1 || len(slots.inUse) > 0 {
			t.Errorf("%d commands ran; slots still in use: %v", ran, slots.inUse)
		}
	})
}
