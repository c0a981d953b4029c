package actions

import (
	"context"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// decideStep passes a sample to the engine, and returns the next step without performing it.
func (w *world) decideStep(intents ...rule.Intent) *step {
	w.t.Helper()
	e := w.engine
	e.mu.Lock()
	tg := e.outbox.targetOf(localQueue)
	tg.hasWorker = true // the test acts as the worker
	e.mu.Unlock()
	w.tick(intents...)
	e.mu.Lock()
	defer e.mu.Unlock()
	s := e.workers.nextStep(tg, time.Now())
	if s == nil || s.kind != stepAct {
		w.t.Fatalf("decided %+v", s)
	}
	e.workers.busy++
	return s
}

// A hold, a cancellation or a reversed edge that arrives between a decision and its start prevents the action.
func TestOverruledBeforeItBegins(t *testing.T) {
	hold := func(w *world) { w.hold(queueName) }
	cancel := func(w *world) {
		_, err := w.engine.CancelMove("anna", queueName)
		must(w.t, err)
	}
	reversed := func(w *world) { w.tick(w.intent("D", closed, revert)) }
	for _, c := range []struct {
		name     string
		action   rule.Action // the zero value means a manual run
		overrule func(*world)
		line     string // the expected journal line
		later    bool   // the action runs after the hold is released
	}{
		{"a hold, a person's run", rule.Action{}, hold, "redistribute blocked: on hold by anna", false},
		{"a cancel, a person's run", rule.Action{}, cancel, "redistribute superseded: cancelled by anna", false},
		{"a hold, a rule's run", moveAction, hold, "redistribute blocked: on hold by anna", true},
		{"a cancel, a rule's run", moveAction, cancel, "redistribute no_change: cancelled by anna", false},
		{"a hold, a program", script, hold, "exec /opt/fix DCQ1 blocked: on hold by anna", true},
		{"a hold, a change", put(disabled), hold, "put DISABLED blocked: on hold by anna", true},
		{"the reversed edge, a rule's run", moveAction, reversed, "redistribute superseded: the situation opened or cleared in the meantime", false},
		{"the reversed edge, a program", script, reversed, "exec /opt/fix DCQ1 superseded: the situation opened or cleared in the meantime", false},
		{"the reversed edge, a change", put(disabled), reversed, "put DISABLED superseded: the situation opened or cleared in the meantime", false},
	} {
		t.Run(c.name, func(t *testing.T) {
			withEngine(t, nil, func(t *testing.T, w *world) {
				w.depth = 40
				var s *step
				var run MoveRun
				if c.action.Verb == "" {
					w.tick()
					run = w.move(MoveRequest{By: "bert"})
					s = w.decideStep()
				} else {
					s = w.decideStep(w.intent("D", open, c.action))
				}
				done := func() int { return w.mover.runs + w.programs.count() + len(w.sets) }
				c.overrule(w)
				w.engine.workers.runWorker(s.target, s)
				w.runIntervals(3)
				if n := done(); n != 0 {
					t.Errorf("%d actions ran", n)
				}
				var lines []string
				for _, l := range w.journal.all() {
					lines = append(lines, l.Action+" "+string(l.Result)+": "+l.Reason)
				}
				found := 0
				for _, l := range lines {
					if strings.HasPrefix(l, c.line) {
						found++
					}
				}
				if found != 1 {
					t.Errorf("journal %q, want one of %q", lines, c.line)
				}
				if run.ID != "" {
					if got := w.runOf(run.ID); !got.Over || !strings.Contains(got.Report.Reason, "by anna") {
						t.Errorf("run %+v", got)
					}
				}
				_, _ = w.engine.ReleaseOnly("anna", queueName, "")
				w.runIntervals(3)
				if n := done(); n > 0 != c.later {
					t.Errorf("%d actions ran after the release", n)
				}
			})
		})
	}
}

// A manual run that ends while it waits for a slot still gets a journal line.
func TestManualRun_EndedWhileWaitingForASlot(t *testing.T) {
	for name, c := range map[string]struct {
		end    func(*world)
		reason string
	}{
		"cancelled": {func(w *world) { _, err := w.engine.CancelMove("bert", queueName); must(w.t, err) }, "cancelled by bert"},
		"held":      {func(w *world) { w.hold(queueName) }, "on hold by anna"},
		"never": {
			func(w *world) { w.items.set(func(f *fakeItems) { f.never = true }) }, "redistribute: never",
		},
		"put back": {func(w *world) { w.tick(w.intent("E", open, put(enabled))) }, "E puts the instance back"},
		"shutdown": {func(w *world) { w.stop() }, reasonStopping},
	} {
		t.Run(name, func(t *testing.T) {
			withEngine(t, nil, func(t *testing.T, w *world) {
				w.depth = 40
				w.tick()
				for range maxMoves {
					w.engine.executor.moveSlots <- struct{}{}
				}
				run := w.move(MoveRequest{})
				w.tick()
				c.end(w)
				synctest.Wait()
				w.runIntervals(2)
				got := w.runOf(run.ID)
				if !got.Over || got.State != RunCancelled || !strings.Contains(got.Report.Reason, c.reason) {
					t.Errorf("run %+v", got)
				}
				var lines []journal.Entry
				for _, l := range w.journal.all() {
					if l.Action == "redistribute" {
						lines = append(lines, l)
					}
				}
				if len(lines) != 1 || lines[0].Result != journal.Superseded || lines[0].By != "anna" || !strings.Contains(lines[0].Reason, c.reason) {
					t.Errorf("journal %+v", lines)
				}
				if w.mover.runs != 0 || w.store.pending() > 0 {
					t.Errorf("%d runs, %d intents left", w.mover.runs, w.store.pending())
				}
			})
		})
	}
}

// An action counts as blocked from its first hold until it starts, even if the reason changes from the journal to
// the state file.
func TestBlockedUntilItBegins(t *testing.T) {
	for name, in := range map[string]func(*world) rule.Intent{
		"a program": func(w *world) rule.Intent {
			w.programs.takes = time.Hour
			return w.intent("S", open, script)
		},
		"a change": func(w *world) rule.Intent {
			w.setTakes = 20 * time.Second
			return w.intent("S", open, put(disabled))
		},
	} {
		t.Run(name, func(t *testing.T) {
			withEngine(t, nil, func(t *testing.T, w *world) {
				since := time.Now()
				w.journal.setFailing(true)
				w.tick(in(w))
				w.runIntervals(3)
				blocked := func(want bool) {
					t.Helper()
					got := w.engine.Blocked(time.Now())
					if len(got) > 0 != want || want && !got[0].Since.Equal(since) {
						t.Errorf("blocked %+v since %s: %t", got, since, want)
					}
				}
				blocked(true)
				w.store.setFailing(true)
				w.journal.setFailing(false)
				for range 10 {
					w.runIntervals(1)
					blocked(true)
				}
				w.store.setFailing(false)
				w.runIntervals(3)
				if lines := w.journal.all(); len(lines) == 0 || lines[len(lines)-1].Result != journal.Started {
					t.Errorf("journal %q", w.results())
				}
				blocked(false)
			})
		})
	}
}

const slowWrite = 3500 * time.Millisecond

// slowKeeper takes slowWrite to record a lowering.
type slowKeeper struct{ *fakeKeeper }

func (k slowKeeper) Keep(ctx context.Context, t decide.Target, lowered []decide.Out) error {
	if len(lowered) > 0 {
		time.Sleep(slowWrite)
	}
	return k.fakeKeeper.Keep(ctx, t, lowered)
}

func slowJournal(w *world) { w.journal.syncTakes = slowWrite }

func TestSlowStart_ReaderIsBack_NothingIsLowered(t *testing.T) {
	t.Parallel()
	for _, slow := range []string{"journal", "keeper"} {
		t.Run(slow, func(t *testing.T) {
			keeper := &fakeKeeper{records: map[decide.Target][]decide.Out{}}
			withEngine(t, func(w *world) {
				if w.opt.Keeper = (slowKeeper{keeper}); slow == "journal" {
					w.opt.Keeper, w.journal.syncTakes = keeper, slowWrite
				}
			}, func(t *testing.T, w *world) {
				w.tick(w.intent("S", open, claimed(put(disabled)), moveAction))
				w.runIntervals(1)
				w.tick(w.intent("S", closed, revert))
				w.runIntervals(10)
				want := []string{"put DISABLED started", "put DISABLED superseded", "revert no_change"}
				if diff := cmp.Diff(want, w.results()); diff != "" {
					t.Error(diff)
				}
				if len(w.sets) > 0 || len(keeper.records) > 0 || len(w.store.claims) > 0 {
					t.Errorf("changes %v, records %v, claims %v; want none", w.sets, keeper.records, w.store.claims)
				}
			})
		})
	}
}

func TestSlowStart_ReaderStaysAway_IsLowered(t *testing.T) {
	withEngine(t, slowJournal, func(_ *testing.T, w *world) {
		w.tick(w.intent("S", open, claimed(put(disabled))))
		w.runIntervals(3)
		w.want(attrPut, enabled)
		time.Sleep(time.Second)
		synctest.Wait()
		w.want(attrPut, disabled)
	})
}

func TestSlowStart_SituationCleared_NoActionRuns(t *testing.T) {
	t.Parallel()
	for _, a := range []rule.Action{script, {Verb: sample.VerbMQSC, Value: "PING QMGR"}, stopConnection(time.Second)} {
		t.Run(string(a.Verb), func(t *testing.T) {
			commands := 0
			withEngine(t, func(w *world) {
				slowJournal(w)
				withReader(&fakeConnections{})(w)
				w.opt.Commands = commandFunc(func() { commands++ })
			}, func(t *testing.T, w *world) {
				w.runIntervals(2)
				w.tick(w.intent("S", open, a, moveAction))
				w.runIntervals(1)
				w.tick(w.intent("S", closed))
				w.runIntervals(15)
				if commands > 0 || w.programs.count() > 0 || w.readers != 1 || w.depth != 50 {
					t.Errorf("%d commands and %d programs ran; %d readers and %d messages are left", commands, w.programs.count(), w.readers, w.depth)
				}
				if lines := w.journal.all(); len(lines) < 2 || lines[1].Result != journal.Superseded {
					t.Errorf("journal: %v", w.results())
				}
			})
		})
	}
}

// An obstacle that comes during the wait delays the lowering and does not cancel it.
func TestSlowStart_Obstacle_LowersAfterIt(t *testing.T) {
	t.Parallel()
	var inactive atomic.Value
	for name, obstacle := range map[string]struct{ begin, end func(*world) }{
		"hold":           {func(w *world) { w.hold(queueName) }, func(w *world) { w.release(queueName) }},
		"maintenance":    {func(w *world) { w.items.window = true }, func(w *world) { w.items.window = false }},
		"another daemon": {func(*world) { inactive.Store("host7 acts") }, func(*world) { inactive.Store("") }},
	} {
		t.Run(name, func(t *testing.T) {
			withEngine(t, func(w *world) {
				if slowJournal(w); name == "another daemon" {
					inactive.Store("")
					w.opt.Inactive = func() string { return inactive.Load().(string) }
				}
			}, func(t *testing.T, w *world) {
				w.tick(w.intent("S", open, claimed(put(disabled))))
				w.runIntervals(1)
				obstacle.begin(w)
				w.runIntervals(10)
				w.want(attrPut, enabled)
				obstacle.end(w)
				w.runIntervals(5)
				w.want(attrPut, disabled)
				w.tick(w.intent("S", closed, revert))
				w.runIntervals(5)
				w.want(attrPut, enabled)
				if !slices.Contains(w.results(), "put DISABLED superseded") {
					t.Errorf("the first attempt has no end: %v", w.results())
				}
			})
		})
	}
}
