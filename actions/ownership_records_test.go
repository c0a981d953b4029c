package actions

import (
	"context"
	"errors"
	"slices"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/google/go-cmp/cmp"
)

// fakeKeeper is the part of a queue manager that holds records.
type fakeKeeper struct {
	mu      sync.Mutex
	records map[Target][]Out
	wrote   []string // attributes of each record, in order
	broken  bool
}

func (k *fakeKeeper) Keep(_ context.Context, t Target, lowered []Out) error {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.broken {
		return errors.New("not authorized")
	}
	text := ""
	for _, o := range lowered {
		text += o.Attr + " " + o.Before + "->" + o.After + " "
	}
	if len(k.wrote) == 0 || k.wrote[len(k.wrote)-1] != text {
		k.wrote = append(k.wrote, text)
	}
	if k.records[t] = slices.Clone(lowered); len(lowered) == 0 {
		delete(k.records, t)
	}
	return nil
}

// A lowering is recorded in the queue manager before it is made. A daemon without a
// state takes the record over and gives the queue back, and then the record is gone.
func TestKeeper_AnotherDaemonGivesBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		keeper := &fakeKeeper{records: map[Target][]Out{}}
		w := newWorld(t)
		w.opt.Keeper = keeper
		w.run()
		w.tick(w.intent("S", open, claimed(put(disabled))))
		w.pass(2)
		w.want(attrPut, disabled)
		w.crash()

		recorded := keeper.records[here]
		if len(recorded) != 1 || recorded[0].Before != enabled || recorded[0].Situation != "S" {
			t.Fatalf("recorded %+v", recorded)
		}
		w.store = newMemStore() // another host
		w.run()
		w.engine.Adopt(recorded)
		w.pass(2)
		w.tick(w.intent("S", open, claimed(put(disabled))))
		w.pass(2)
		w.tick(w.intent("S", closed, revert))
		w.pass(4)
		w.want(attrPut, enabled)
		w.end()
		if len(keeper.records) != 0 {
			t.Errorf("left: %+v", keeper.records)
		}
		if diff := cmp.Diff([]string{"PUT ENABLED->DISABLED ", ""}, keeper.wrote); diff != "" {
			t.Error(diff)
		}
	})
}

// Records that can't be written keep nothing from being lowered.
func TestKeeper_Broken_ActionsGoOn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t)
		w.opt.Keeper = &fakeKeeper{records: map[Target][]Out{}, broken: true}
		w.run()
		w.tick(w.intent("S", open, claimed(put(disabled))))
		w.pass(2)
		w.want(attrPut, disabled)
		w.end()
	})
}
