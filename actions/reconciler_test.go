package actions

import (
	"slices"
	"testing"
	"testing/synctest"

	"github.com/situationd/situationd/actions/decide"
)

// reconcile passes a sample with the keeper's records to a daemon that acts in the given term. If the inquiry is
// refused, the sample has no records.
func (w *world) reconcile(k *fakeKeeper, term int, refused bool) {
	w.sleep(w.interval)
	obs, records := w.observation(), &Records{Partial: refused}
	k.mu.Lock()
	if !refused {
		records.Lowered = slices.Clone(k.records[localQueue])
	}
	k.mu.Unlock()
	w.engine.Reconcile(obs, records, Role{Acting: true, Term: term})
	w.engine.Observe(obs)
	synctest.Wait()
}

// While this daemon was away, another one restored the queue and deleted the record. A person
// then disabled the queue.
func TestReconcile_RecordVanishedBeforeATakeover_TheValueStays(t *testing.T) {
	for name, refused := range map[string]bool{"records read at once": false, "first inquiry refused": true} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				keeper := &fakeKeeper{records: map[decide.Target][]decide.Out{}}
				w := newWorld(t)
				w.opt.Keeper = keeper
				w.run()
				w.reconcile(keeper, 1, false)
				w.tick(w.intent("S", open, claimed(put(disabled))))
				w.reconcile(keeper, 1, false)
				w.want(attrPut, disabled)

				must(t, keeper.Keep(t.Context(), localQueue, nil))
				w.reconcile(keeper, 2, refused)
				w.reconcile(keeper, 2, false)
				w.tick(w.intent("S", closed, revert))
				w.reconcile(keeper, 2, false)
				w.want(attrPut, disabled)
				if problems := w.engine.RecordProblems(); len(problems) != 1 {
					t.Errorf("problems %+v", problems)
				}
				w.end()
			})
		})
	}
}

// A record whose value a person has changed is deleted.
func TestReconcile_RecordOfAnotherDaemon_IsAdoptedOnlyWhileItIsTrue(t *testing.T) {
	for value, want := range map[string]int{"0": 1, "3": 0} {
		synctest.Test(t, func(t *testing.T) {
			keeper := &fakeKeeper{records: map[decide.Target][]decide.Out{localQueue: {{Target: localQueue, Attr: attrPriority, Before: "5", After: "0", Situation: "S"}}}}
			w := newWorld(t)
			w.opt.Keeper = keeper
			w.setByPerson(attrPriority, value)
			w.run()
			w.sleep(w.interval)
			adopted := w.engine.Reconcile(w.observation(), &Records{Lowered: slices.Clone(keeper.records[localQueue])}, Role{Acting: true, Term: 1})
			w.end()
			if len(adopted) != want || len(keeper.records) != want {
				t.Errorf("CLWLPRTY(%s): adopted %v, records %v", value, adopted, keeper.records)
			}
		})
	}
}
