package actions

import (
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/actions/statedb"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// lowerBoth disables the instance on QM3 at the moment when the local one is disabled.
func lowerBoth(w *world) {
	w.onSet = func(c setCall) {
		if c.values[0].Value == disabled && c.values[0].Attr == attrPut {
			w.others[0].Put = false
		}
	}
}

func TestTwoDaemonsLowerAtOnce(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		name string
		qmid string
		wait int // intervals until the local lowering is undone
	}{
		{"lowest", "QM2_A", 2},
		{"second", "QM4_Z", 3}, // the first sample shows the shortage, and this daemon waits two more intervals
	} {
		t.Run(tc.name, func(t *testing.T) {
			withEngine(t, func(w *world) { w.qmid = tc.qmid; lowerBoth(w) }, func(t *testing.T, w *world) {
				w.depth, w.mover.perSecond = 100, 1
				w.tick(w.intent("D", open, disableAll...))
				w.want(attrPut, disabled)
				w.runIntervals(tc.wait - 1)
				w.want(attrPut, disabled)
				w.runIntervals(1)
				w.want(attrPut, enabled)
				w.wantHeld("D", decide.HoldDwell, decide.HoldLastInstance)
				lines := w.journal.all()
				guard := lines[len(lines)-2]
				if guard.Edge != rule.EdgeGuard || guard.Action != "put ENABLED" || guard.Result != journal.Done {
					t.Errorf("line %+v", guard)
				}
				w.runIntervals(5)
				w.want(attrPut, enabled)
				w.wantHeld("D", decide.HoldLastInstance)
				w.mu.Lock()
				w.onSet, w.others[0].Put = nil, true
				w.mu.Unlock()
				w.runIntervals(1)
				w.want(attrPut, disabled) // the lowering was only deferred
			})
		})
	}
}

func TestTheOtherPutsBackFirst(t *testing.T) {
	withEngine(t, func(w *world) { w.qmid = "QM4_Z"; lowerBoth(w) }, func(_ *testing.T, w *world) {
		w.tick(w.intent("D", open, put(disabled)))
		w.runIntervals(1)
		w.others[0].Put = true
		w.runIntervals(5)
		w.want(attrPut, disabled)
	})
}

func TestPutBackGivesUpAClaim(t *testing.T) {
	withEngine(t, func(w *world) { w.qmid = "QM2_A"; lowerBoth(w) }, func(t *testing.T, w *world) {
		w.tick(w.intent("S", open, claimed(put(disabled))))
		w.runIntervals(3)
		w.want(attrPut, enabled)
		if c := w.engine.Claims(); len(c) != 0 {
			t.Errorf("claims %v", c)
		}
		w.setByPerson(attrPut, disabled)
		w.runIntervals(3)
		w.tick(w.intent("S", closed, revert))
		w.runIntervals(1)
		w.want(attrPut, disabled)
	})
}

// setPeerReport sets the peer's report on the other instance.
func (w *world) setPeerReport(service sample.Service, depth int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.others[0].Peer = sample.PeerReport{ServiceReport: sample.ServiceReport{Service: service}, Known: true, CurDepth: depth, MaxDepth: 100}
}

func (w *world) wantLastReason(part string) {
	w.t.Helper()
	lines := w.journal.all()
	for i := len(lines) - 1; i >= 0; i-- {
		if lines[i].Edge == rule.EdgeGuard {
			if !strings.Contains(lines[i].Reason, part) {
				w.t.Errorf("the guard's reason is %q, want %q", lines[i].Reason, part)
			}
			return
		}
	}
	w.t.Error("the guard took nothing back")
}

func TestPriority_OthersHalfFull_IsNotKeptLowered(t *testing.T) {
	withEngine(t, func(w *world) { w.opt.Peers, w.values[attrPriority], w.maxDepth = &fakePeers{}, "5", 100 }, func(_ *testing.T, w *world) {
		down := claimed(priority("0"))
		down.UseQ = "any"
		w.setPeerReport(sample.ServiceServed, 49)
		w.tick(w.intent("D", open, down))
		w.want(attrPriority, "0")
		w.setPeerReport(sample.ServiceServed, 54) // moves alone fill it to half
		w.runIntervals(1)
		w.want(attrPriority, "0")
		w.setPeerReport(sample.ServiceServed, 55)
		w.runIntervals(1)
		w.want(attrPriority, "5")
		w.want(attrUseQ, "QMGR")
		w.wantLastReason("half full")
		w.setPeerReport(sample.ServiceServed, 50)
		w.runIntervals(4)
		w.wantHeld("D", decide.HoldLastInstance)
		w.others[0].Peer = sample.PeerReport{} // a missing report does not block the lowering
		w.runIntervals(1)
		w.want(attrPriority, "0")
	})
}

func TestLastInstance_WithPeers_ComesBack(t *testing.T) {
	t.Parallel()
	leaves := func(w *world) { w.others = nil }
	unserved := func(w *world) { w.setPeerReport(sample.ServiceUnserved, 0) }
	for _, c := range []struct {
		name   string
		action rule.Action
		lost   bool // the reply to the ALTER is lost
		then   func(*world)
		want   string
	}{
		{"the other leaves", claimed(put(disabled)), false, leaves, enabled},
		{"after a lost reply", claimed(put(disabled)), true, leaves, enabled},
		{"after a lost reply, unclaimed", put(disabled), true, leaves, enabled},
		{"allow_last", allowLast(put(disabled)), false, leaves, disabled},
		{"held by a person", put(disabled), false, func(w *world) { w.hold(queueName); leaves(w) }, disabled},
		{"none served", put(disabled), false, unserved, enabled},
		{"no report", put(disabled), false, func(*world) {}, disabled},
	} {
		t.Run(c.name, func(t *testing.T) {
			p := &fakePeers{rows: witnessOnQM3()}
			withEngine(t, func(w *world) { w.opt.Peers = p }, func(_ *testing.T, w *world) {
				if c.lost {
					w.lostSets = 1
				}
				in := w.intent("D", open, c.action)
				w.tick(in)
				w.runIntervals(3)
				w.want(attrPut, disabled)
				p.rows = nil
				c.then(w)
				w.runIntervals(2)
				w.want(attrPut, c.want)
			})
		})
	}
}

// A person enables and disables the queue while its messages move. The value is then the person's.
func TestLastInstance_ValueOfAPersonDuringAMove_Stays(t *testing.T) {
	withEngine(t, func(w *world) { w.depth, w.mover.perSecond = 100, 1 }, func(_ *testing.T, w *world) {
		w.tick(w.intent("D", open, claimed(put(disabled)), moveAction))
		w.runIntervals(2)
		w.setByPerson(attrPut, enabled)
		w.runIntervals(1)
		w.setByPerson(attrPut, disabled)
		w.others[0].Put = false
		w.runIntervals(5)
		w.want(attrPut, disabled)
	})
}

// The ALTER was not carried out, and a person disables the queue before the next attempt.
func TestLastInstance_ValueOfAPersonAfterAFailure_Stays(t *testing.T) {
	withEngine(t, func(w *world) { w.setErrs, w.opt.Budget = 1, 1 }, func(_ *testing.T, w *world) {
		w.tick(w.intent("D", open, claimed(put(disabled))))
		w.runIntervals(3)
		w.setByPerson(attrPut, disabled)
		w.others[0].Put = false
		w.runIntervals(5)
		w.want(attrPut, disabled)
	})
}

// Only a sample that began after a failed attempt to undo a lowering shows that the attempt had no effect.
func TestPruneLowered_ForgetsAFailedAttemptOnlyAfterIt(t *testing.T) {
	t.Parallel()
	now := time.Now()
	row := sample.Row{Env: sample.Attributes{PUT: disabled}}
	for name, c := range map[string]struct {
		back, want time.Time
	}{
		"no attempt":        {},
		"an earlier sample": {back: now.Add(time.Second), want: now.Add(time.Second)},
		"a later sample":    {back: now.Add(-time.Second)},
	} {
		en := &entry{progress: statedb.Progress{Lowered: []statedb.Lowered{{Changes: []decide.Change{{Attr: attrPut, Before: enabled, After: disabled}}, FailedUndoAt: c.back}}}}
		changed := en.pruneLowered(&row, now)
		if got := en.progress.Lowered[0].FailedUndoAt; !got.Equal(c.want) || changed == c.back.Equal(c.want) {
			t.Errorf("%s: Back is %s; must be stored: %v", name, got, changed)
		}
	}
}
