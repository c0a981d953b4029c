package actions

import (
	"context"
	"maps"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/google/go-cmp/cmp"

	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/situations/rule"
)

// A person's revert restores the previous values after every kind of lowering. The queue is not lowered again
// before the next edge.
func TestLowered_Revert(t *testing.T) {
	t.Parallel()
	lowerPriority := priority("0")
	lowerPriority.UseQ = "any"
	for _, tc := range []struct {
		name    string
		actions []rule.Action
		attrs   string
		claimed bool
	}{
		{"plain", []rule.Action{put(disabled)}, "PUT", false},
		{"allow_last", []rule.Action{allowLast(put(disabled))}, "PUT", false},
		{"claimed", []rule.Action{claimed(put(disabled))}, "PUT", true},
		{"rank", []rule.Action{rank("0")}, "CLWLRANK", false},
		{"priority with useq", []rule.Action{lowerPriority}, "CLWLPRTY CLWLUSEQ", false},
		{"program", []rule.Action{script}, "PUT", false},
	} {
		t.Run(tc.name, func(t *testing.T) {
			withEngine(t, func(w *world) {
				w.values[attrRank], w.values[attrPriority] = "5", "4"
				w.others[0].ClwlRank, w.others[0].ClwlPrty = 5, 4
				w.programs.do = func() { w.setByPerson(attrPut, disabled) }
			}, func(t *testing.T, w *world) {
				before := map[string]string{}
				maps.Copy(before, w.values)
				w.runIntervals(2)
				w.tick(w.intent("D", open, tc.actions...))
				w.runIntervals(2)
				var attrs []string
				for _, s := range w.engine.Lowered() {
					attrs = append(attrs, s.Attr)
					if s.Situation != "D" || s.At.IsZero() || s.Before != before[s.Attr] || s.After != w.get(s.Attr) {
						t.Errorf("standing %+v", s)
					}
					if s.Claimed != tc.claimed && s.Attr != attrUseQ {
						t.Errorf("claimed %v", s.Claimed)
					}
				}
				if got := strings.Join(attrs, " "); got != tc.attrs {
					t.Fatalf("lowered %q, want %q", got, tc.attrs)
				}
				w.crash()
				w.run()
				w.runIntervals(1)
				revertNow(t, w, "anna")
				if diff := cmp.Diff(before, w.values); diff != "" {
					t.Error(diff)
				}
				if left := w.engine.Lowered(); len(left) != 0 {
					t.Errorf("still lowered: %+v", left)
				}
				lines := w.journal.all()
				if l := lines[len(lines)-1]; l.By != "anna" || l.Edge != rule.EdgeManual || l.Action != "revert" || l.Result != journal.Done {
					t.Errorf("last line %+v", l)
				}
				w.runIntervals(5)
				if diff := cmp.Diff(before, w.values); diff != "" {
					t.Error("later:", diff)
				}
			})
		})
	}
}

// A revert leaves a value that a person has changed since the lowering.
func TestRevert_LeavesAValueSetByAPerson(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		w.values[attrRank] = "7"
		w.others[0].ClwlRank = 7
		w.tick(w.intent("D", open, claimed(rank("0"))))
		w.runIntervals(1)
		w.setByPerson(attrRank, "3")
		w.runIntervals(1)
		if got := w.engine.Lowered(); len(got) != 0 {
			t.Errorf("lowered %+v", got)
		}
		revertNow(t, w, "anna")
		w.want(attrRank, "3")
	})
}

// The daemon crashes at each side effect of a revert in turn. After the restart it finishes the revert and
// writes the result to the journal.
func TestRevert_AtEveryCrash(t *testing.T) {
	for n := 1; n <= 6; n++ {
		t.Run("", func(t *testing.T) {
			withEngine(t, nil, func(t *testing.T, w *world) {
				w.tick(w.intent("D", open, claimed(put(disabled)), moveAction))
				w.runIntervals(2)
				w.crasher.crashAt(n)
				go func() { _, _ = w.engine.RevertFor(context.Background(), "anna", "", "") }()
				synctest.Wait()
				w.runIntervals(2)
				w.end()
				w.run()
				w.runIntervals(3)
				if n == 1 { // the request was never stored, so it was not accepted
					w.want(attrPut, disabled)
					return
				}
				w.want(attrPut, enabled)
				if len(w.engine.Claims())+len(w.engine.Lowered()) != 0 {
					t.Errorf("left: %+v %+v", w.engine.Claims(), w.engine.Lowered())
				}
				if got := w.results(); got[len(got)-1] != "revert done" {
					t.Errorf("after a crash at effect %d: %v", n, got)
				}
			})
		})
	}
}

// TestLowered_DaemonDiedLowering kills the daemon at each side effect of a lowering. The stored state must list
// the lowered value, and a manual engine must restore it. The restarted daemon must not lower it again.
func TestLowered_DaemonDiedLowering(t *testing.T) {
	t.Parallel()
	down := 0
	killAtEach(t, 2, func(t *testing.T, n int) bool {
		killed, lowered := crashWhileLowering(t, n)
		if killed && lowered {
			down++
		}
		return killed
	})
	if down < 2 {
		t.Errorf("only %d crashes left the queue lowered", down)
	}
}

func crashWhileLowering(t *testing.T, n int) (crashed, lowered bool) {
	w := newWorld(t)
	w.openFiles(t.TempDir())
	defer w.closeFiles()
	w.run()
	w.crasher.crashAt(n)
	w.send(w.intent("D", open, put(disabled), moveAction))
	w.runIntervals(2)
	crashed, lowered = w.crasher.isDead(), w.get(attrPut) == disabled
	w.end()
	stored, err := w.db.LoadActions()
	must(t, err)
	listed := len(stored.Lowered()) == 1 && stored.Lowered()[0].Attr == attrPut && stored.Lowered()[0].Before == enabled
	if lowered && !listed {
		t.Errorf("killed at %d: the queue is lowered, but the state lists %+v", n, stored.Lowered())
	}
	if !lowered {
		return crashed, lowered
	}
	w.opt.Manual = true
	w.run()
	revertNow(t, w, "anna")
	w.want(attrPut, enabled)
	w.end()
	w.opt.Manual = false
	w.run()
	w.runIntervals(5)
	w.want(attrPut, enabled)
	w.end()
	return crashed, lowered
}

func TestRevert_ThatCannotBeStored_DoesNotHappenLater(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		w.tick(w.intent("D", open, claimed(put(disabled))))
		w.runIntervals(1)
		w.store.setFailing(true)
		if _, err := w.engine.RevertFor(context.Background(), "anna", "", ""); err == nil {
			t.Error("the revert has succeeded")
		}
		w.store.setFailing(false)
		w.runIntervals(3)
		w.want(attrPut, disabled)
	})
}
