package actions

import (
	"context"
	"errors"
	"slices"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/google/go-cmp/cmp"

	"github.com/situationd/situationd/actions/decide"
)

// fakeKeeper is a Keeper that stores the records in memory.
type fakeKeeper struct {
	mu      sync.Mutex
	records map[decide.Target][]decide.Out
	wrote   []string // attributes of each record, in order
	broken  bool
}

func (k *fakeKeeper) Keep(_ context.Context, t decide.Target, lowered []decide.Out) error {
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

// A lowering is recorded in the queue manager. A daemon without a state adopts the record, restores the queue and
// deletes the record.
func TestKeeper_AnotherDaemonRestores(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		keeper := &fakeKeeper{records: map[decide.Target][]decide.Out{}}
		w := newWorld(t)
		w.opt.Keeper = keeper
		w.run()
		w.tick(w.intent("S", open, claimed(put(disabled))))
		w.runIntervals(2)
		w.want(attrPut, disabled)
		w.crash()

		recorded := keeper.records[localQueue]
		if len(recorded) != 1 || recorded[0].Before != enabled || recorded[0].Situation != "S" {
			t.Fatalf("recorded %+v", recorded)
		}
		w.store = newMemStore() // another host
		w.run()
		w.engine.Adopt(recorded)
		w.runIntervals(2)
		w.tick(w.intent("S", open, claimed(put(disabled))))
		w.runIntervals(2)
		w.tick(w.intent("S", closed, revert))
		w.runIntervals(4)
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

// A record that cannot be written does not prevent the lowering.
func TestKeeper_WriteFails_ActionsContinue(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t)
		w.opt.Keeper = &fakeKeeper{records: map[decide.Target][]decide.Out{}, broken: true}
		w.run()
		w.tick(w.intent("S", open, claimed(put(disabled))))
		w.runIntervals(2)
		w.want(attrPut, disabled)
		w.end()
	})
}
