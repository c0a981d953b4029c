package actions

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// A trial would attract messages to a queue manager that is about to stop. Once a person has resumed the queue
// manager, trials are needed again, although the drain has not been ended.
func TestDrain_PreventsTrialsWhileSuspended(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		sample := func(suspended ...string) {
			for range 3 {
				w.sleep(w.interval)
				obs := w.observation()
				obs.Others = []sample.Row{{
					Queue: sample.QMgrItem("QM2").String(), Clusters: []string{"C1"}, Suspended: suspended, Env: sample.QMgrAttributes{QMGR: "QM2"},
				}}
				w.engine.Observe(obs)
			}
			w.sleep(0)
		}
		in := w.intent("D", open, claimed(put(disabled)))
		in.MaxWait = time.Minute
		w.tick(in)
		w.want(attrPut, disabled)

		must(t, DrainsOf(w.engine).Announce("alice"))
		sample("C1")
		w.items.mu.Lock()
		w.items.spared = "the instance is on probation"
		w.items.mu.Unlock()
		sample("C1")
		w.want(attrPut, disabled)

		sample()
		w.want(attrPut, enabled)
	})
}

// drainWorld is a world whose samples have both the queue and the queue manager.
type drainWorld struct{ *world }

func (w drainWorld) sample(intents ...rule.Intent) {
	w.sleep(w.interval)
	obs := w.observation()
	row := sample.Row{Queue: sample.QMgrItem("QM2").String(), Clusters: []string{"C1"}, Env: sample.QMgrAttributes{QMGR: "QM2", SUSPEND: w.get(suspendIn("C1"))}}
	if w.get(suspendIn("C1")) == sample.Yes {
		row.Suspended = []string{"C1"}
	}
	obs.Others = []sample.Row{row}
	w.engine.Dispatch(context.Background(), intents)
	w.engine.Observe(obs)
	w.sleep(0)
}

func (w drainWorld) samples(n int) {
	for range n {
		w.sample()
	}
}

// request runs a request of the drain beside the samples, for at most the time d.
func (w drainWorld) request(d time.Duration, do func(context.Context, Drains) error) error {
	ctx, cancel := context.WithTimeout(context.Background(), d)
	defer cancel()
	result := make(chan error, 1)
	drains := DrainsOf(w.engine)
	go func() { result <- do(ctx, drains) }()
	for len(result) == 0 {
		w.sample()
	}
	return <-result
}

func suspendForDrain(ctx context.Context, d Drains) error {
	return errors.Join(d.Announce("alice"), d.Suspend(ctx, "alice", "", []string{"C1"}))
}

func endDrain(ctx context.Context, d Drains) error {
	return d.EndFor(ctx, "alice", "", func(string) string { return "R" })
}

func TestDrain_LateSuspension_IsResumedByTheUndo(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name            string
		takes, patience time.Duration
		isKilled        bool
	}{
		{"a moment later", 200 * time.Millisecond, time.Minute, false},
		{"five seconds later", 5 * time.Second, time.Minute, false},
		{"after the attempt", 25 * time.Second, time.Minute, false},
		{"after the request", 25 * time.Second, 3 * time.Second, false},
		{"after a kill", 5 * time.Second, 2 * time.Second, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			withEngine(t, func(w *world) { w.suspendTakes, w.dieAfterSet = c.takes, c.isKilled }, func(t *testing.T, plain *world) {
				w := drainWorld{plain}
				if err := w.request(c.patience, suspendForDrain); (err == nil) != (c.patience > c.takes) {
					t.Errorf("suspend: %v", err)
				}
				if c.isKilled {
					w.crash()
					w.run()
				}
				must(t, w.request(2*time.Minute, endDrain))
				for range 60 {
					w.want(suspendIn("C1"), sample.No)
					w.sample()
				}
				if d := DrainsOf(w.engine).Current(); d != nil || len(w.sets) != 2 {
					t.Errorf("the drain is %+v after the commands %v", d, w.sets)
				}
			})
		})
	}
}

// ruleCauses answers for the availability rule R, whose reader is there or not.
type ruleCauses struct {
	*fakeItems
	isServed *atomic.Bool
}

func (c ruleCauses) Cause(rule, _, _, _ string) situations.Cause {
	return situations.Cause{Rule: rule, Claim: rule, Gone: c.isServed.Load()}
}

func TestDrain_Lowering_StaysUntilTheRuleGetsIt(t *testing.T) {
	t.Parallel()
	lower := priority("0")
	lower.UseQ = "any"
	edge := func(w drainWorld, e rule.Edge, a rule.Action) {
		in := w.intent("R", e, availability("R", a))
		in.MaxWait = time.Minute
		w.sample(in)
		w.samples(2)
	}
	for _, ruleIsFirst := range []bool{false, true} {
		t.Run(fmt.Sprint("the rule is first: ", ruleIsFirst), func(t *testing.T) {
			withEngine(t, func(w *world) { w.values[attrPriority] = "5" }, func(t *testing.T, plain *world) {
				w := drainWorld{plain}
				causes := ruleCauses{w.items, new(atomic.Bool)}
				w.engine.mu.Lock()
				w.engine.opt.Items = causes
				w.engine.mu.Unlock()
				wantLowered := func() {
					t.Helper()
					w.want(attrPriority, "0")
					w.want(attrUseQ, "ANY")
				}
				if ruleIsFirst {
					edge(w, open, lower)
				}
				must(t, w.request(time.Minute, suspendForDrain))
				if !ruleIsFirst {
					_, err := DrainsOf(w.engine).Lower("alice", "", []string{queueName})
					must(t, err)
					w.samples(2)
					wantLowered()
					edge(w, open, lower)
				}

				w.mu.Lock()
				w.others[0].Put = false // the last-instance guard would restore a rule's lowering
				w.mu.Unlock()
				w.samples(5)
				wantLowered()

				edge(w, closed, revert)
				wantLowered()

				must(t, w.request(time.Minute, endDrain))
				w.samples(3)
				if !ruleIsFirst {
					wantLowered() // the reader is not back
				}
				causes.isServed.Store(true)
				w.samples(3)
				w.want(attrPriority, "5")
				w.want(attrUseQ, "QMGR")
				if d, left := DrainsOf(w.engine).Current(), w.engine.Lowered(); d != nil || len(left) > 0 {
					t.Errorf("the drain is %+v, and lowered are %+v", d, left)
				}
			})
		})
	}
}

// The state of a restored backup has a drain that was undone later. Samples come before the daemon acts.
func TestDrain_EndedElsewhere_LeavesNoClaim(t *testing.T) {
	withEngine(t, func(w *world) { w.values[attrPriority] = "5" }, func(t *testing.T, plain *world) {
		w := drainWorld{plain}
		claimsAfterSample := func() int {
			w.engine.Reconcile(w.observation(), &Records{}, Role{Acting: true, Term: 1})
			w.engine.mu.Lock()
			defer w.engine.mu.Unlock()
			return w.engine.own.claims.Len()
		}
		must(t, w.request(time.Minute, suspendForDrain))
		_, err := DrainsOf(w.engine).Lower("alice", "", []string{queueName})
		must(t, err)
		w.samples(2)
		w.mu.Lock()
		w.values[attrPriority] = "5"
		w.values[attrUseQ] = "QMGR"
		w.values[suspendIn("C1")] = sample.No
		w.mu.Unlock()
		w.samples(2)
		if n := claimsAfterSample(); n != 3 {
			t.Errorf("a drain that has its hold has %d claims, want 3", n)
		}

		_, err = w.engine.ReleaseOnly("bob", sample.QMgrItem("QM2").String(), DrainName)
		must(t, err)
		if n := claimsAfterSample(); n != 0 {
			t.Errorf("the ended drain has left %d claims", n)
		}
	})
}

// pausingItems treats every rule as one about readers.
type pausingItems struct{ Items }

func (pausingItems) PauseAfterDrain(rule.Key) (rule.Persistence, bool) {
	return rule.Persistence{Samples: 6}, true
}

func TestDrain_WaitingProgram_RunsOnlyAfterTheUndoAndItsPause(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, plain *world) {
		w := drainWorld{plain}
		w.engine.mu.Lock()
		w.engine.opt.Items = pausingItems{w.engine.opt.Items}
		w.engine.mu.Unlock()
		w.sample()
		must(t, w.request(time.Hour, suspendForDrain))
		w.sample(w.customIntent(open, rule.Action{Verb: sample.VerbExec, Args: []string{"restart"}}))
		w.samples(10)
		must(t, w.request(time.Hour, endDrain))
		w.samples(2)
		early := len(w.programs.runs)
		w.samples(5)
		if early != 0 || len(w.programs.runs) != 1 {
			t.Errorf("%d early runs; journal %q", early, w.results())
		}
	})
}
