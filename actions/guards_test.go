package actions

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/situations"
)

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

func TestPriority_NeedsNoConsent(t *testing.T) {
	t.Parallel()
	for name, setup := range map[string]func(*world){
		"silent peers":        func(w *world) { w.opt.Peers = &fakePeers{err: errors.New("refused")} },
		"the other is lower":  func(w *world) { w.others[0].ClwlPrty = 0 },
		"no other instance":   func(w *world) { w.others = nil },
		"no full repository":  func(w *world) { w.stale, w.known = true, false },
		"the other half full": func(w *world) { w.opt.Peers, w.depth = &fakePeers{}, 50; w.reported(situations.ServiceServed, 50) },
	} {
		t.Run(name, func(t *testing.T) {
			bubble(t, func(w *world) { w.values[attrPriority], w.others[0].ClwlPrty, w.maxDepth = "5", 5, 100; setup(w) }, func(t *testing.T, w *world) {
				w.tick(w.intent("D", open, claimed(priority("0"))))
				w.pass(6)
				w.want(attrPriority, "0")
				if len(w.sets) != 1 || len(w.engine.Publishing()) != 0 {
					t.Errorf("changes %v, published %v", w.sets, w.engine.Publishing())
				}
			})
		})
	}
}

func TestPriority_StatedMinAvailable_Counts(t *testing.T) {
	bubble(t, func(w *world) { w.values[attrPriority] = "5" }, func(_ *testing.T, w *world) {
		in := w.intent("D", open, priority("0"))
		in.Guard = situations.GuardLimits{Available: 1, AvailableSet: true}
		w.tick(in)
		w.wantHeld("D", HoldLastInstance)
	})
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

func TestPublication_LostReply_StaysUntilAGoodSample(t *testing.T) {
	t.Parallel()
	for _, restart := range []bool{false, true} {
		t.Run(fmt.Sprint("restart=", restart), func(t *testing.T) {
			bubble(t, func(w *world) { w.opt.Peers = &fakePeers{rows: quietQM3()} }, func(t *testing.T, w *world) {
				w.lostSets, w.dieAfterSet = 1, restart
				w.tick(w.intent("D", open, put(disabled)))
				w.sampleOK = false
				if restart {
					w.end()
					w.run()
				}
				w.pass(30)
				if len(w.engine.Publishing()) != 1 {
					t.Error("the lowering is not published, and no sample has shown its result")
				}
				w.sampleOK = true
				w.pass(1)
				if got := w.engine.Publishing(); len(got) != 0 {
					t.Errorf("still published after a good sample: %v", got)
				}
			})
		})
	}
}

func TestObserve_WithoutAWitness_WritesNoWould(t *testing.T) {
	p := &fakePeers{}
	bubble(t, func(w *world) { w.opt.Peers, w.opt.Observe = p, true }, func(t *testing.T, w *world) {
		p.onAsk = func() {
			if len(w.engine.Publishing()) > 0 {
				t.Error("an observing daemon publishes an intent")
			}
		}
		w.tick(w.intent("D", open, put(disabled)))
		w.pass(2)
		p.rows = quietQM3()
		w.pass(1)
		if got := strings.Join(w.results(), ", "); got != "put DISABLED blocked, put DISABLED would" {
			t.Error(got)
		}
	})
}

func TestFlapping_DoesNotHoldAvailability(t *testing.T) {
	bubble(t, func(w *world) { w.items.flapping = true }, func(_ *testing.T, w *world) {
		w.tick(w.intent("Q.idle", open, availability("Q", claimed(put(disabled)))))
		w.want(attrPut, disabled)
	})
}

func TestGrace_Version2_IsTwoSamples(t *testing.T) {
	bubble(t, func(w *world) { w.opt.Grace, w.opt.GraceIsDefault, w.interval = 5*time.Minute, true, 10*time.Second }, func(_ *testing.T, w *world) {
		in := w.intent("D", open, put(disabled))
		in.Version = 2
		w.tick(in)
		w.pass(1)
		w.wantHeld("D", HoldGrace)
		w.pass(1)
		w.want(attrPut, disabled)
	})
}

func TestBudget_DependsOnTheVersionUnlessStated(t *testing.T) {
	t.Parallel()
	down, now := put(disabled), time.Unix(0, 0)
	for _, c := range []struct {
		stated, version, want int
		moves                 bool // after the budget is used up
	}{{0, 0, 60, false}, {0, 2, 1000, true}, {7, 2, 7, false}} {
		b, in := budget{configured: c.stated}, situations.Intent{Version: c.version}
		taken, written := 0, 0
		for ; b.allows(&in, &down, now); taken++ {
			b.charge(now)
			written += len(b.flush())
		}
		if taken != c.want || b.allows(&in, &moving, now) != c.moves || written > budgetStoreFraction*taken {
			t.Errorf("%+v: %d acts, %d times written", c, taken, written)
		}
	}
}

// storm opens a situation for four of its ten queues at once.
func (w *world) storm(edge situations.Edge, actions ...situations.Action) (intents []situations.Intent) {
	for _, queue := range []string{queueName, "Q2", "Q3", "Q4"} {
		in := w.intent("D", edge, actions...)
		in.Key.Queue, in.ID = queue, in.ID+queue
		intents = append(intents, in)
	}
	return intents
}

func TestBreaker_CountsOnlyLowerings(t *testing.T) {
	bubble(t, func(w *world) { w.opt.Breaker, w.items.count = 30, 10 }, func(t *testing.T, w *world) {
		w.tick(w.storm(open, revert, priority("1"), situations.Action{Verb: situations.VerbEvent, Value: "x"})...)
		if trips := w.engine.Tripped(); len(trips) != 0 {
			t.Errorf("trips %+v", trips)
		}
	})
}

func TestBreaker_EndsWithTheStorm(t *testing.T) {
	bubble(t, func(w *world) { w.opt.Breaker, w.items.count = 30, 10 }, func(t *testing.T, w *world) {
		w.tick(w.storm(open, put(disabled))...)
		cleared := w.storm(closed)
		w.tick(cleared[1:]...)
		w.pass(2)
		w.wantHeld("D", HoldBreaker)
		w.tick(cleared[0])
		if trips := w.engine.Tripped(); len(trips) != 0 || len(w.store.tripped) != 0 {
			t.Errorf("trips %+v, stored %+v", trips, w.store.tripped)
		}
		w.tick(w.intent("D", open, put(disabled)))
		w.want(attrPut, disabled)
	})
}

// c6d1481 had a breaker by default on IBM MQ. One that it left open must not outlive the upgrade.
func TestBreaker_TurnedOff_ClosesStoredTrips(t *testing.T) {
	bubble(t, func(w *world) { w.store.tripped = []Trip{{Situation: "D", Opened: 3, Items: 6}} }, func(_ *testing.T, w *world) {
		w.tick(w.intent("D", open, put(disabled)))
		w.want(attrPut, disabled)
	})
}
