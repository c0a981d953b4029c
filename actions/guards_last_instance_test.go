package actions

import (
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/actions/internal/decide"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/situations"
)

// lowerBoth lets the daemon of QM3 lower at the moment ours does.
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
		wait int // intervals until ours is put back
	}{
		{"lowest", "QM2_A", 2},
		{"second", "QM4_Z", 3}, // seen at the first sample, two intervals later its turn
	} {
		t.Run(tc.name, func(t *testing.T) {
			bubble(t, func(w *world) { w.qmid = tc.qmid; lowerBoth(w) }, func(t *testing.T, w *world) {
				w.depth, w.mover.perSecond = 100, 1
				w.tick(w.intent("D", open, disableAll...))
				w.want(attrPut, disabled)
				w.pass(tc.wait - 1)
				w.want(attrPut, disabled)
				w.pass(1)
				w.want(attrPut, enabled)
				w.wantHeld("D", HoldDwell, HoldLastInstance)
				lines := w.journal.all()
				guard := lines[len(lines)-2]
				if guard.Edge != situations.EdgeGuard || guard.Action != "put ENABLED" || guard.Result != journal.Done {
					t.Errorf("line %+v", guard)
				}
				w.pass(5)
				w.want(attrPut, enabled)
				w.wantHeld("D", HoldLastInstance)
				w.mu.Lock()
				w.onSet, w.others[0].Put = nil, true
				w.mu.Unlock()
				w.pass(1)
				w.want(attrPut, disabled) // deferred, not dropped
			})
		})
	}
}

func TestTheOtherPutsBackFirst(t *testing.T) {
	bubble(t, func(w *world) { w.qmid = "QM4_Z"; lowerBoth(w) }, func(_ *testing.T, w *world) {
		w.tick(w.intent("D", open, put(disabled)))
		w.pass(1)
		w.others[0].Put = true
		w.pass(5)
		w.want(attrPut, disabled)
	})
}

func TestPutBackGivesUpAClaim(t *testing.T) {
	bubble(t, func(w *world) { w.qmid = "QM2_A"; lowerBoth(w) }, func(t *testing.T, w *world) {
		w.tick(w.intent("S", open, claimed(put(disabled))))
		w.pass(3)
		w.want(attrPut, enabled)
		if c := w.engine.Claims(); len(c) != 0 {
			t.Errorf("claims %v", c)
		}
		w.person(attrPut, disabled)
		w.pass(3)
		w.tick(w.intent("S", closed, revert))
		w.pass(1)
		w.want(attrPut, disabled)
	})
}

// reported sets the peer's report on the other instance.
func (w *world) reported(service situations.Service, depth int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.others[0].Peer = situations.PeerReport{ServiceReport: situations.ServiceReport{Service: service}, Known: true, CurDepth: depth, MaxDepth: 100}
}

func (w *world) wantLastReason(part string) {
	w.t.Helper()
	lines := w.journal.all()
	for i := len(lines) - 1; i >= 0; i-- {
		if lines[i].Edge == situations.EdgeGuard {
			if !strings.Contains(lines[i].Reason, part) {
				w.t.Errorf("the guard's reason is %q, want %q", lines[i].Reason, part)
			}
			return
		}
	}
	w.t.Error("the guard took nothing back")
}

func TestPriority_OthersHalfFull_IsNotKeptLowered(t *testing.T) {
	bubble(t, func(w *world) { w.opt.Peers, w.values[attrPriority], w.maxDepth = &fakePeers{}, "5", 100 }, func(_ *testing.T, w *world) {
		down := claimed(priority("0"))
		down.UseQ = "any"
		w.reported(situations.ServiceServed, 49)
		w.tick(w.intent("D", open, down))
		w.want(attrPriority, "0")
		w.reported(situations.ServiceServed, 50)
		w.pass(1)
		w.want(attrPriority, "5")
		w.want(attrUseQ, "QMGR")
		w.wantLastReason("half full")
		w.pass(4)
		w.wantHeld("D", HoldLastInstance)
		w.others[0].Peer = situations.PeerReport{} // silence holds nothing
		w.pass(1)
		w.want(attrPriority, "0")
	})
}

func TestLastInstance_WithPeers_ComesBack(t *testing.T) {
	t.Parallel()
	leaves := func(w *world) { w.others = nil }
	unserved := func(w *world) { w.reported(situations.ServiceUnserved, 0) }
	for _, c := range []struct {
		name    string
		action  situations.Action
		version int
		lost    bool // the reply to the ALTER
		then    func(*world)
		want    string
	}{
		{"the other leaves", claimed(put(disabled)), 1, false, leaves, enabled},
		{"after a lost reply", claimed(put(disabled)), 1, true, leaves, enabled},
		{"after a lost reply, unclaimed", put(disabled), 1, true, leaves, enabled},
		{"allow_last", last(put(disabled)), 2, false, leaves, disabled},
		{"held by a person", put(disabled), 1, false, func(w *world) { w.hold(queueName); leaves(w) }, disabled},
		{"none served, version 1", put(disabled), 1, false, unserved, disabled},
		{"none served, version 2", put(disabled), 2, false, unserved, enabled},
		{"no report, version 2", put(disabled), 2, false, func(*world) {}, disabled},
	} {
		t.Run(c.name, func(t *testing.T) {
			p := &fakePeers{rows: quietQM3()}
			bubble(t, func(w *world) { w.opt.Peers = p }, func(_ *testing.T, w *world) {
				if c.lost {
					w.lostSets = 1
				}
				in := w.intent("D", open, c.action)
				in.Version = c.version
				w.tick(in)
				w.pass(3)
				w.want(attrPut, disabled)
				p.rows = nil
				c.then(w)
				w.pass(2)
				w.want(attrPut, c.want)
			})
		})
	}
}

// A person enables and disables the queue while its messages move. The value is then the person's.
func TestLastInstance_ValueOfAPersonDuringAMove_Stays(t *testing.T) {
	bubble(t, func(w *world) { w.depth, w.mover.perSecond = 100, 1 }, func(_ *testing.T, w *world) {
		w.tick(w.intent("D", open, claimed(put(disabled)), moving))
		w.pass(2)
		w.person(attrPut, enabled)
		w.pass(1)
		w.person(attrPut, disabled)
		w.others[0].Put = false
		w.pass(5)
		w.want(attrPut, disabled)
	})
}

// The ALTER was not carried out, and a person disables the queue before the next attempt.
func TestLastInstance_ValueOfAPersonAfterAFailure_Stays(t *testing.T) {
	bubble(t, func(w *world) { w.setErrs, w.opt.Budget = 1, 1 }, func(_ *testing.T, w *world) {
		w.tick(w.intent("D", open, claimed(put(disabled))))
		w.pass(3)
		w.person(attrPut, disabled)
		w.others[0].Put = false
		w.pass(5)
		w.want(attrPut, disabled)
	})
}

// Only a sample that began after a failed attempt to undo a lowering shows that the attempt had no effect.
func TestPruneLowered_ForgetsAFailedAttemptOnlyAfterIt(t *testing.T) {
	t.Parallel()
	now := time.Now()
	row := situations.Row{Env: situations.Attributes{PUT: disabled}}
	for name, c := range map[string]struct {
		back, want time.Time
	}{
		"no attempt":        {},
		"an earlier sample": {back: now.Add(time.Second), want: now.Add(time.Second)},
		"a later sample":    {back: now.Add(-time.Second)},
	} {
		en := &entry{progress: Progress{Lowered: []Lowered{{Changes: []decide.Change{{Attr: attrPut, Before: enabled, After: disabled}}, Back: c.back}}}}
		changed := en.pruneLowered(&row, now)
		if got := en.progress.Lowered[0].Back; !got.Equal(c.want) || changed == c.back.Equal(c.want) {
			t.Errorf("%s: Back is %s; must be stored: %v", name, got, changed)
		}
	}
}
