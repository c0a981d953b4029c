package actions

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/actions/statedb"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// The journal gets one line while the other instances are unknown, and one more when they become known.
func TestGuards_InstancesBecomeKnown_AreReported(t *testing.T) {
	withEngine(t, func(w *world) { w.known, w.others[0].Put = false, false }, func(t *testing.T, w *world) {
		w.tick(w.intent("S", open, put(disabled)))
		w.runIntervals(3)
		for range 3 {
			w.known = !w.known
			w.runIntervals(3)
		}
		var reasons []string
		for _, l := range w.journal.all() {
			reasons = append(reasons, l.Reason)
		}
		want := []string{"the other instances of " + queueName + " are not known yet", "no other instance of " + queueName + " could be chosen"}
		if diff := cmp.Diff(want, reasons); diff != "" {
			t.Error(diff)
		}
	})
}

func TestGuardsHoldLowering(t *testing.T) {
	t.Parallel()
	tests := []struct {
		name string
		set  func(*world)
		free func(*world) // removes the cause
		code decide.Code
		act  rule.Action
	}{
		{"last instance", func(w *world) { w.others[0].Put = false }, func(w *world) { w.others[0].Put = true }, decide.HoldLastInstance, put(disabled)},
		{"suspended", func(w *world) { w.others[0].Suspended = true }, func(w *world) { w.others[0].Suspended = false }, decide.HoldLastInstance, put(disabled)},
		{"channel down", func(w *world) { w.others[0].Reachable = false }, func(w *world) { w.others[0].Reachable = true }, decide.HoldLastInstance, put(disabled)},
		{"lower rank", func(w *world) { w.values[attrRank] = "3" }, func(w *world) { w.others[0].ClwlRank = 3 }, decide.HoldLastInstance, put(disabled)},
		{"not known", func(w *world) { w.known = false }, func(w *world) { w.known = true }, decide.HoldLastInstance, put(disabled)},
		{"same rank", func(w *world) { w.values[attrRank], w.others[0].ClwlRank = "9", 0 }, func(w *world) { w.others[0].ClwlRank = 9 }, decide.HoldLastInstance, rank("0")},
		{"stale repository", func(w *world) { w.stale = true }, func(w *world) { w.stale = false }, decide.HoldRepository, allowLast(put(disabled))},
		{"trigger queue", func(w *world) { w.trigger = true }, func(w *world) { w.trigger = false }, decide.HoldTrigger, put(disabled)},
		{"dynamic queue", func(w *world) { w.dynamic = true }, func(w *world) { w.dynamic = false }, decide.HoldDynamic, put(disabled)},
		{"flapping", func(w *world) { w.items.flapping = true }, func(w *world) { w.items.flapping = false }, decide.HoldFlapping, put(disabled)},
		{"journal", func(w *world) { w.journal.setFailing(true) }, func(w *world) { w.journal.setFailing(false) }, decide.HoldJournal, put(disabled)},
	}
	for _, tc := range tests {
		t.Run(tc.name, func(t *testing.T) {
			withEngine(t, tc.set, func(t *testing.T, w *world) {
				before := w.get(attrPut)
				w.tick(w.intent("S", open, tc.act))
				w.runIntervals(3)
				w.want(attrPut, before)
				w.wantHeld("S", tc.code)
				tc.free(w)
				w.runIntervals(2)
				w.want(tc.act.Verb.Attr(), tc.act.Value)
				if got := w.held("S"); len(got) != 0 {
					t.Errorf("still held: %v", got)
				}
				blocked := 0
				for _, l := range w.journal.all() {
					if l.Result == journal.Blocked {
						blocked++
					}
				}
				if want := 1; blocked != want && tc.code != decide.HoldJournal {
					t.Errorf("%d blocked lines, want %d", blocked, want)
				}
			})
		})
	}
}

func TestAllowLast(t *testing.T) {
	withEngine(t, func(w *world) { w.others = nil }, func(_ *testing.T, w *world) {
		w.tick(w.intent("S", open, allowLast(put(disabled))))
		w.want(attrPut, disabled)
		w.runIntervals(10) // the last-instance guard does not undo it
		w.want(attrPut, disabled)
	})
}

func TestRaisingIsNotHeld(t *testing.T) {
	withEngine(t, func(w *world) {
		w.opt.Grace = time.Hour
		w.interval = time.Minute
		w.values[attrPut] = disabled
		w.others = nil
		w.stale, w.items.flapping = true, true
		w.journal.setFailing(true)
	}, func(_ *testing.T, w *world) {
		w.tick(w.intent("S", open, put(enabled)))
		w.want(attrPut, enabled)
	})
}

func TestGrace(t *testing.T) {
	withEngine(t, func(w *world) { w.opt.Grace = 2 * time.Second }, func(_ *testing.T, w *world) {
		w.tick(w.intent("S", open, script, put(disabled)))
		w.wantHeld("S", decide.HoldGrace)
		w.sleep(2*time.Second - time.Millisecond)
		w.tick()
		w.wantHeld("S", decide.HoldGrace)
		w.sleep(time.Millisecond)
		w.tick()
		w.runIntervals(1) // a sample after the program
		w.want(attrPut, disabled)
		// A restart of the queue manager begins another grace.
		w.tick(w.intent("S", closed, put(enabled)))
		w.runIntervals(1)
		w.started, w.connect = time.Now(), time.Now()
		w.tick(w.intent("S", open, put(disabled)))
		w.wantHeld("S", decide.HoldGrace, decide.HoldDwell)
		w.runIntervals(2)
		w.want(attrPut, disabled)
		w.tick(w.intent("S", closed, put(enabled)))
		w.runIntervals(3)
		w.connect = time.Now() // a reconnect also begins another grace
		w.tick(w.intent("S", open, put(disabled)))
		w.wantHeld("S", decide.HoldGrace)
	})
}

func TestDwell(t *testing.T) {
	withEngine(t, func(w *world) { w.values[attrPut] = disabled }, func(_ *testing.T, w *world) {
		w.tick(w.intent("E", open, put(enabled)))
		w.want(attrPut, enabled)
		w.sleep(w.interval)
		w.tick(w.intent("E", closed), w.intent("D", open, put(disabled)))
		w.wantHeld("D", decide.HoldDwell)
		// The reversed edge supersedes the blocked lowering. The raising changes nothing, so it starts no new dwell time.
		w.tick(w.intent("D", closed), w.intent("E", open, put(enabled)))
		w.want(attrPut, enabled)
		w.sleep(w.interval)
		w.tick(w.intent("E", closed), w.intent("D", open, put(disabled)))
		w.want(attrPut, disabled)
	})
}

func TestBudget(t *testing.T) {
	withEngine(t, func(w *world) { w.opt.Budget = 2 }, func(t *testing.T, w *world) {
		for _, s := range []string{"A", "B", "C"} {
			w.tick(w.intent(s, open, script))
		}
		if n := w.programs.count(); n != 2 {
			t.Fatalf("%d programs ran, want 2", n)
		}
		w.wantHeld("C", decide.HoldBudget)
		w.runIntervals(58)
		if n := w.programs.count(); n != 2 {
			t.Fatalf("%d programs ran within a minute, want 2", n)
		}
		w.runIntervals(3)
		if n := w.programs.count(); n != 3 {
			t.Errorf("%d programs ran, want 3", n)
		}
	})
}

// The budget survives restarts, so a daemon in a crash loop cannot act without limit.
func TestBudget_SurvivesARestart(t *testing.T) {
	withEngine(t, func(w *world) { w.opt.Budget = 2 }, func(t *testing.T, w *world) {
		for i := range 4 {
			w.tick(w.intent("S"+strings.Repeat("x", i), open, script))
			w.runIntervals(1)
			w.crash()
			w.run()
		}
		w.runIntervals(2)
		if n := w.programs.count(); n != 2 {
			t.Errorf("%d programs ran, the budget is 2", n)
		}
		w.runIntervals(70)
		if n := w.programs.count(); n != 4 {
			t.Errorf("%d programs ran a minute later, want all 4", n)
		}
	})
}

func TestPriority_NeedsNoWitness(t *testing.T) {
	t.Parallel()
	for name, setup := range map[string]func(*world){
		"silent peers":         func(w *world) { w.opt.Peers = &fakePeers{err: errors.New("refused")} },
		"the other is lower":   func(w *world) { w.others[0].ClwlPrty = 0 },
		"no other instance":    func(w *world) { w.others = nil },
		"no full repository":   func(w *world) { w.stale, w.known = true, false },
		"the other is emptier": func(w *world) { w.opt.Peers, w.depth = &fakePeers{}, 55; w.setPeerReport(sample.ServiceServed, 50) },
	} {
		t.Run(name, func(t *testing.T) {
			withEngine(t, func(w *world) { w.values[attrPriority], w.others[0].ClwlPrty, w.maxDepth = "5", 5, 100; setup(w) }, func(t *testing.T, w *world) {
				w.tick(w.intent("D", open, claimed(priority("0"))))
				w.runIntervals(6)
				w.want(attrPriority, "0")
				if len(w.sets) != 1 || len(w.engine.Publishing()) != 0 {
					t.Errorf("changes %v, published %v", w.sets, w.engine.Publishing())
				}
			})
		})
	}
}

func TestPriority_StatedMinAvailable_Counts(t *testing.T) {
	withEngine(t, func(w *world) { w.values[attrPriority] = "5" }, func(_ *testing.T, w *world) {
		in := w.intent("D", open, priority("0"))
		in.Guard = rule.GuardLimits{Available: 1, AvailableSet: true}
		w.tick(in)
		w.wantHeld("D", decide.HoldLastInstance)
	})
}

func TestFlapping_DoesNotHoldAvailability(t *testing.T) {
	withEngine(t, func(w *world) { w.items.flapping = true }, func(_ *testing.T, w *world) {
		w.tick(w.intent("Q.idle", open, availability("Q", claimed(put(disabled)))))
		w.want(attrPut, disabled)
	})
}

func TestGrace_DefaultIsTwoSamples(t *testing.T) {
	withEngine(t, func(w *world) { w.opt.Grace, w.opt.GraceIsDefault, w.interval = 5*time.Minute, true, 10*time.Second }, func(_ *testing.T, w *world) {
		w.tick(w.intent("D", open, put(disabled)))
		w.runIntervals(1)
		w.wantHeld("D", decide.HoldGrace)
		w.runIntervals(1)
		w.want(attrPut, disabled)
	})
}

func TestBudget_SparesMovesUnlessStated(t *testing.T) {
	t.Parallel()
	down, now := put(disabled), time.Unix(0, 0)
	for _, c := range []struct {
		stated, want int
		moves        bool // redistribute is allowed after the budget is used up
	}{{0, 1000, true}, {7, 7, false}} {
		b := budget{configured: c.stated}
		taken, written := 0, 0
		for ; b.allows(&down, now); taken++ {
			b.charge(now)
			written += len(b.flush())
		}
		if taken != c.want || b.allows(&moveAction, now) != c.moves || written > budgetStoreFraction*taken {
			t.Errorf("%+v: %d acts, %d times written", c, taken, written)
		}
	}
}

// fourIntents returns the same intent for four queues of one situation.
func (w *world) fourIntents(edge rule.Edge, actions ...rule.Action) (intents []rule.Intent) {
	for _, queue := range []string{queueName, "Q2", "Q3", "Q4"} {
		in := w.intent("D", edge, actions...)
		in.Key.Queue, in.ID = queue, in.ID+queue
		intents = append(intents, in)
	}
	return intents
}

func TestBreaker_CountsOnlyLowerings(t *testing.T) {
	withEngine(t, func(w *world) { w.opt.Breaker, w.items.count = 30, 10 }, func(t *testing.T, w *world) {
		w.tick(w.fourIntents(open, revert, priority("1"), rule.Action{Verb: sample.VerbEvent, Value: "x"})...)
		if trips := w.engine.Tripped(); len(trips) != 0 {
			t.Errorf("trips %+v", trips)
		}
	})
}

func TestBreaker_ResetsWhenAllItemsClear(t *testing.T) {
	withEngine(t, func(w *world) { w.opt.Breaker, w.items.count = 30, 10 }, func(t *testing.T, w *world) {
		w.tick(w.fourIntents(open, put(disabled))...)
		cleared := w.fourIntents(closed)
		w.tick(cleared[1:]...)
		w.runIntervals(2)
		w.wantHeld("D", decide.HoldBreaker)
		w.tick(cleared[0])
		if trips := w.engine.Tripped(); len(trips) != 0 || len(w.store.tripped) != 0 {
			t.Errorf("trips %+v, stored %+v", trips, w.store.tripped)
		}
		w.tick(w.intent("D", open, put(disabled)))
		w.want(attrPut, disabled)
	})
}

// Release c6d1481 had a breaker by default on IBM MQ. A trip that it stored must not outlive the upgrade.
func TestBreaker_TurnedOff_ClosesStoredTrips(t *testing.T) {
	withEngine(t, func(w *world) { w.store.tripped = []statedb.Trip{{Situation: "D", Opened: 3, Items: 6}} }, func(_ *testing.T, w *world) {
		w.tick(w.intent("D", open, put(disabled)))
		w.want(attrPut, disabled)
	})
}

func TestBreaker_IgnoresItemsThatOpenOneByOne(t *testing.T) {
	withEngine(t, func(w *world) { w.opt.Breaker = 30; w.items.count = 10 }, func(_ *testing.T, w *world) {
		for i := range 6 {
			in := w.intent("D", open, allowLast(put(disabled)))
			in.Key.Queue = queueName + strings.Repeat("X", i)
			w.tick(in)
			w.runIntervals(1)
		}
		w.want(attrPut, disabled)
	})
}

func TestBreaker(t *testing.T) {
	withEngine(t, func(w *world) { w.opt.Breaker = 30; w.items.count = 10 }, func(t *testing.T, w *world) {
		var many []rule.Intent
		for _, queue := range []string{queueName, "Q2", "Q3", "Q4"} {
			in := w.intent("D", open, allowLast(put(disabled)))
			in.Key.Queue, in.ID = queue, in.ID+queue
			many = append(many, in)
		}
		w.tick(many...)
		w.want(attrPut, enabled)
		w.wantHeld("D", decide.HoldBreaker)
		if trips := w.engine.Tripped(); len(trips) != 1 || trips[0].Opened != 4 || trips[0].Items != 10 {
			t.Errorf("trips %+v", trips)
		}
		w.crash()
		w.run()
		w.runIntervals(2)
		w.want(attrPut, enabled)
		must(t, w.engine.ReleaseBreaker("anna", "D"))
		w.runIntervals(1)
		w.want(attrPut, disabled)
		if err := w.engine.ReleaseBreaker("anna", "D"); !errors.Is(err, ErrNothingHeld) {
			t.Errorf("released twice: %v", err)
		}
	})
}

// A rule's guard sets how many other instances must remain, and the dwell time.
func TestGuardOfARule(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		name  string
		guard rule.GuardLimits
		want  string
	}{
		{"two must be left", rule.GuardLimits{Available: 2, AvailableSet: true}, enabled},
		{"half of two", rule.GuardLimits{Available: 50, Percent: true, AvailableSet: true}, disabled},
		{"more than half of two", rule.GuardLimits{Available: 51, Percent: true, AvailableSet: true}, enabled},
		{"none", rule.GuardLimits{AvailableSet: true}, disabled},
	} {
		t.Run(tc.name, func(t *testing.T) {
			withEngine(t, nil, func(_ *testing.T, w *world) {
				in := w.intent("D", open, put(disabled))
				in.Guard = tc.guard
				w.tick(in)
				w.want(attrPut, tc.want)
			})
		})
	}
	t.Run("dwell", func(t *testing.T) {
		withEngine(t, nil, func(_ *testing.T, w *world) {
			w.setByPerson(attrPut, disabled)
			w.tick(w.intent("E", open, put(enabled)))
			in := w.intent("D", open, put(disabled))
			in.Guard = rule.GuardLimits{Dwell: rule.Persistence{Samples: 5}, DwellSet: true}
			w.tick(in)
			w.runIntervals(4)
			w.want(attrPut, enabled)
			w.wantHeld("D", decide.HoldDwell)
			w.runIntervals(2)
			w.want(attrPut, disabled)
		})
	})
}

// Two rules claim different values of one attribute. The first value stays until its rule releases it, and then
// the second rule sets its own.
func TestConflict(t *testing.T) {
	withEngine(t, func(w *world) { w.values[attrRank] = "5"; w.others[0].ClwlRank = 5 }, func(_ *testing.T, w *world) {
		w.tick(w.intent("A", open, claimed(allowLast(rank("0")))))
		w.want(attrRank, "0")
		w.tick(w.intent("B", open, claimed(allowLast(rank("3")))))
		w.runIntervals(2)
		w.want(attrRank, "0")
		w.wantHeld("B", decide.HoldConflict)
		w.tick(w.intent("A", closed, revert))
		w.runIntervals(3)
		w.want(attrRank, "3")
		w.tick(w.intent("B", closed, revert))
		w.runIntervals(1)
		w.want(attrRank, "5")
	})
}
