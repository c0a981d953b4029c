package actions

import (
	"testing"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/statedb"
)

func TestRevertRestoresTheOriginalValue(t *testing.T) {
	withEngine(t, func(w *world) { w.values[attrRank], w.others[0].ClwlRank = "4", 9 }, func(t *testing.T, w *world) {
		w.tick(w.intent("S", open, claimed(rank("0"))))
		w.want(attrRank, "0")
		w.runIntervals(1)
		w.tick(w.intent("S", closed, revert))
		w.want(attrRank, "4")
		w.runIntervals(1)
		if c := w.engine.Claims(); len(c) != 0 || len(w.store.claims) != 0 {
			t.Errorf("claims left: %v", c)
		}
	})
}

func TestValueThatIsAlreadySetIsNotClaimed(t *testing.T) {
	withEngine(t, func(w *world) { w.values[attrPut] = disabled }, func(_ *testing.T, w *world) {
		w.tick(w.intent("S", open, claimed(put(disabled))))
		w.runIntervals(1)
		w.tick(w.intent("S", closed, revert))
		w.runIntervals(1)
		w.want(attrPut, disabled)
	})
}

func TestRevertWithoutRecordDoesNothing(t *testing.T) {
	withEngine(t, func(w *world) { w.values[attrPut] = disabled }, func(_ *testing.T, w *world) {
		w.tick(w.intent("Q.read", open, availability("Q", revert)))
		w.want(attrPut, disabled)
		w.tick(w.intent("E", open, put(enabled))) // but an explicit put acts
		w.want(attrPut, enabled)
	})
}

func TestEnableByAPersonStays(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		w.tick(w.intent("Q.idle", open, availability("Q", put(disabled))))
		w.runIntervals(2)
		w.setByPerson(attrPut, enabled)
		w.runIntervals(5)
		w.want(attrPut, enabled)
		w.tick(w.intent("Q.idle", closed), w.intent("Q.read", open, availability("Q", revert)))
		w.runIntervals(1)
		w.want(attrPut, enabled)
		if c := w.engine.Claims(); len(c) != 0 {
			t.Errorf("claims left: %v", c)
		}
		// The next outage lowers the queue again.
		w.tick(w.intent("Q.read", closed), w.intent("Q.idle", open, availability("Q", put(disabled))))
		w.want(attrPut, disabled)
	})
}

func TestDisableByAPersonStays(t *testing.T) {
	withEngine(t, nil, func(_ *testing.T, w *world) {
		w.readers = 1
		w.tick(w.intent("Q.read", open, availability("Q", revert)))
		w.setByPerson(attrPut, disabled)
		w.runIntervals(2)
		w.tick(w.intent("Q.read", closed), w.intent("Q.idle", open, availability("Q", put(disabled))))
		w.runIntervals(2)
		w.tick(w.intent("Q.idle", closed), w.intent("Q.read", open, availability("Q", revert)))
		w.runIntervals(2)
		w.want(attrPut, disabled)
	})
}

func TestPlainActionSetsOncePerEdge(t *testing.T) {
	withEngine(t, nil, func(_ *testing.T, w *world) {
		w.tick(w.intent("D", open, put(disabled)))
		w.runIntervals(1)
		w.setByPerson(attrPut, enabled)
		w.runIntervals(5)
		w.want(attrPut, enabled)
		w.tick(w.intent("D", closed), w.intent("E", open, put(enabled)))
		w.runIntervals(2)
		w.tick(w.intent("E", closed), w.intent("D", open, put(disabled)))
		w.want(attrPut, disabled)
	})
}

func TestChangeByAPersonWhileTheDaemonIsDown(t *testing.T) {
	withEngine(t, nil, func(_ *testing.T, w *world) {
		w.tick(w.intent("S", open, claimed(put(disabled))))
		w.runIntervals(1)
		w.end()
		w.setByPerson(attrPut, enabled)
		w.run()
		w.runIntervals(3)
		w.want(attrPut, enabled)
		w.tick(w.intent("S", closed, revert))
		w.runIntervals(1)
		w.want(attrPut, enabled)
	})
}

func TestClaimSurvivesRestart(t *testing.T) {
	withEngine(t, nil, func(_ *testing.T, w *world) {
		w.tick(w.intent("S", open, claimed(put(disabled))))
		w.runIntervals(1)
		w.end()
		w.run()
		w.runIntervals(3)
		w.want(attrPut, disabled)
		w.tick(w.intent("S", closed, revert))
		w.runIntervals(1)
		w.want(attrPut, enabled)
	})
}

func TestChangeByAProgramIsNotForeign(t *testing.T) {
	withEngine(t, func(w *world) { w.values[attrRank], w.others[0].ClwlRank = "5", 9 }, func(_ *testing.T, w *world) {
		w.tick(w.intent("S", open, claimed(rank("0"))))
		w.runIntervals(1)
		w.programs.do = func() { w.setByPerson(attrRank, "2") }
		w.tick(w.intent("T", open, script))
		w.runIntervals(2)
		w.tick(w.intent("S", closed, revert))
		w.runIntervals(1)
		w.want(attrRank, "5")
	})
}

func TestAvailabilityByRankSharesItsClaim(t *testing.T) {
	withEngine(t, func(w *world) { w.values[attrRank], w.others[0].ClwlRank = "3", 9 }, func(t *testing.T, w *world) {
		read, idle := availability("Q", rank("9")), availability("Q", rank("0"))
		w.readers = 1
		w.tick(w.intent("Q.read", open, read))
		w.want(attrRank, "9")
		w.runIntervals(3)
		w.tick(w.intent("Q.read", closed), w.intent("Q.idle", open, idle))
		w.want(attrRank, "0")
		w.runIntervals(3)
		w.tick(w.intent("Q.idle", closed), w.intent("Q.read", open, read))
		w.want(attrRank, "9")
		c := w.engine.Claims()
		if len(c) != 1 || c[0].Baseline != "3" || c[0].Set != "9" || len(c[0].Holders) != 1 {
			t.Fatalf("claims %+v", c)
		}
		w.runIntervals(3)
		// The rule is removed, so the original value is restored.
		gone := w.intent("Q.read", closed, availability("Q", revert))
		gone.Row.Env, gone.Reason = nil, "situation removed"
		w.tick(gone)
		w.want(attrRank, "3")
		lines := w.journal.all()
		if l := lines[len(lines)-1]; l.Reason != "situation removed" || l.Action != "revert" || *l.Before != "9" || *l.After != "3" {
			t.Errorf("line %+v", l)
		}
	})
}

func TestTwoRulesHoldOneValue(t *testing.T) {
	withEngine(t, nil, func(_ *testing.T, w *world) {
		w.tick(w.intent("A", open, claimed(put(disabled))))
		w.tick(w.intent("B", open, claimed(put(disabled))))
		w.runIntervals(1)
		w.tick(w.intent("A", closed, revert))
		w.runIntervals(1)
		w.want(attrPut, disabled) // B still holds it
		w.tick(w.intent("B", closed, revert))
		w.runIntervals(1)
		w.want(attrPut, enabled)
	})
}

func TestUseQIsSetAndRestoredWithTheLever(t *testing.T) {
	withEngine(t, func(w *world) { w.values[attrPriority], w.others[0].ClwlPrty = "1", 1 }, func(t *testing.T, w *world) {
		down := priority("0")
		down.UseQ = "any"
		w.tick(w.intent("D", open, down))
		w.want(attrPriority, "0")
		w.want(attrUseQ, useAny)
		if n := len(w.sets); n != 1 {
			t.Errorf("%d commands, want one for both attributes", n)
		}
		w.runIntervals(1)
		w.tick(w.intent("D", closed), w.intent("E", open, priority("1")))
		w.want(attrPriority, "1")
		w.want(attrUseQ, "QMGR")
		w.runIntervals(3)
		w.tick(w.intent("E", closed), w.intent("D", open, down))
		w.runIntervals(1)
		w.setByPerson(attrUseQ, "LOCAL")
		w.runIntervals(1)
		w.tick(w.intent("D", closed), w.intent("E", open, priority("1")))
		w.want(attrUseQ, "LOCAL")
	})
}

func TestLastEdgeWins(t *testing.T) {
	withEngine(t, func(w *world) { w.others[0].Put = false }, func(t *testing.T, w *world) {
		w.tick(w.intent("D", open, put(disabled)))
		w.wantHeld("D", decide.HoldLastInstance)
		w.runIntervals(1)
		w.tick(w.intent("E", open, put(enabled))) // D stays open, as overlapping rules may
		w.others[0].Put = true
		w.runIntervals(5)
		w.want(attrPut, enabled)
		if held := w.held("D"); len(held) != 0 {
			t.Errorf("D is still held: %v", held)
		}
	})
}

func TestRankSetByAPersonStaysForOneEdge(t *testing.T) {
	withEngine(t, func(w *world) { w.values[attrRank], w.others[0].ClwlRank = "9", 9 }, func(t *testing.T, w *world) {
		read, idle := availability("Q", rank("9")), availability("Q", rank("0"))
		w.tick(w.intent("Q.idle", open, idle))
		w.want(attrRank, "0")
		w.runIntervals(1)
		w.setByPerson(attrRank, "5")
		w.runIntervals(2)
		w.tick(w.intent("Q.idle", closed), w.intent("Q.read", open, read))
		w.runIntervals(1)
		w.want(attrRank, "5") // the edge drops the claim and leaves the value
		if c := w.engine.Claims(); len(c) != 0 {
			t.Errorf("claims %v", c)
		}
		w.tick(w.intent("Q.read", closed), w.intent("Q.idle", open, idle))
		w.want(attrRank, "0") // the next edge lowers again
	})
}

func TestRevertOnClearLeavesAForeignValue(t *testing.T) {
	withEngine(t, func(w *world) { w.values[attrRank], w.others[0].ClwlRank = "4", 9 }, func(_ *testing.T, w *world) {
		w.tick(w.intent("S", open, claimed(rank("0"))))
		w.runIntervals(1)
		w.setByPerson(attrRank, "7")
		w.runIntervals(1)
		w.setByPerson(attrRank, "0") // the daemon's value again, but now it is the person's
		w.runIntervals(1)
		w.tick(w.intent("S", closed, revert))
		w.runIntervals(1)
		w.want(attrRank, "0")
	})
}

func TestPlainActionOverridesAPerson(t *testing.T) {
	withEngine(t, func(w *world) { w.values[attrRank], w.others[0].ClwlRank = "9", 9 }, func(_ *testing.T, w *world) {
		w.tick(w.intent("D", open, rank("0")))
		w.runIntervals(1)
		w.setByPerson(attrRank, "5")
		w.runIntervals(2)
		w.want(attrRank, "5")
		w.tick(w.intent("D", closed), w.intent("E", open, rank("9")))
		w.want(attrRank, "9")
	})
}

func TestLastOfSeveralDaemonsAlsoRestores(t *testing.T) {
	withEngine(t, func(w *world) { w.others[0].ClwlRank = 9 }, func(_ *testing.T, w *world) {
		w.tick(w.intent("Q.read", open, availability("Q", rank("9"))))
		w.want(attrRank, "9")
		w.others[0].ClwlRank = 0 // the other daemon has already restored its rank
		w.runIntervals(3)
		w.tick(w.intent("Q.read", closed, availability("Q", revert)))
		w.want(attrRank, "0")
	})
}

// The revert of a raised value goes down, but it leaves nothing to restore.
func TestRevertOfARaisingIsNoLowering(t *testing.T) {
	withEngine(t, func(w *world) { w.values[attrRank], w.others[0].ClwlRank = "3", 9 }, func(t *testing.T, w *world) {
		w.tick(w.intent("S", open, claimed(rank("4"))))
		w.runIntervals(3)
		w.want(attrRank, "4")
		w.tick(w.intent("S", closed, revert))
		w.runIntervals(3)
		w.want(attrRank, "3")
		if got := w.engine.Lowered(); len(got) != 0 {
			t.Errorf("lowered %+v", got)
		}
		replay := statedb.NewReplay(localQueue.QMgr)
		for _, line := range w.journal.all() {
			replay.Add(&line)
		}
		if got := replay.Finish(); len(got) != 0 {
			t.Errorf("lowered according to the journal: %+v", got)
		}
		revertNow(t, w, "anna")
		w.want(attrRank, "3")
	})
}
