package actions

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/situations/rule"
)

// move requests a manual run, and fails the test if the request is refused.
func (w *world) move(r MoveRequest) MoveRun {
	w.t.Helper()
	r.Queue = queueName
	if r.By == "" {
		r.By = "anna"
	}
	run, err := w.engine.Redistribute(r)
	must(w.t, err)
	synctest.Wait()
	return run
}

// startSlowMove starts a manual run on a queue with depth messages, and returns when some of them have moved.
func (w *world) startSlowMove(depth, perSecond int) MoveRun {
	w.t.Helper()
	w.depth, w.mover.perSecond = depth, perSecond
	w.tick()
	run := w.move(MoveRequest{})
	w.tick()
	w.sleep(1500 * time.Millisecond)
	if w.depth == 0 || w.depth == depth {
		w.t.Fatalf("%d of %d are left", w.depth, depth)
	}
	return run
}

func (w *world) runOf(id string) MoveRun {
	w.t.Helper()
	run, _, err := w.engine.MoveRun(id)
	must(w.t, err)
	return run
}

func TestManualRun_MovesOnce(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		w.depth = 40
		w.tick()
		run := w.move(MoveRequest{EvenIfBound: true, Rate: 7, Limit: 50, Timeout: time.Minute})
		if got := w.runOf(run.ID); got.State != RunWaiting || got.Over {
			t.Errorf("before a sample: %+v", got)
		}
		w.tick()
		got := w.runOf(run.ID)
		if !got.Over || got.State != RunEmpty || got.Report.Moved != 40 {
			t.Errorf("%+v", got)
		}
		want := []Order{{
			Queue: queueName, Base: queueName, Type: "QLOCAL", Lever: decide.LeverOf([]rule.Action{moveAction}, false),
			ByHand: true, EvenIfBound: true, Rate: 7, Limit: 50, Timeout: time.Minute, ID: "QM2:DCQ1:redistribute:946684800000000000.0",
		}}
		if diff := cmp.Diff(want, w.mover.orders); diff != "" {
			t.Error(diff)
		}
		w.depth = 10
		w.runIntervals(5)
		if w.mover.runs != 1 || w.store.pending() != 0 {
			t.Errorf("%d runs, %d intents left", w.mover.runs, w.store.pending())
		}
		lines := w.journal.all()
		if diff := cmp.Diff([]string{"redistribute started", "redistribute done"}, w.results()); diff != "" {
			t.Fatal(diff)
		}
		if l := lines[1]; l.Edge != rule.EdgeManual || l.By != "anna" || l.Moved != 40 || l.Situation != "" {
			t.Errorf("line %+v", l)
		}
	})
}

func TestManualRun_RefusedAtOnce(t *testing.T) {
	for name, c := range map[string]struct {
		prepare func(*world)
		want    error
	}{
		"held":     {func(w *world) { must(w.t, w.engine.Hold("bert", "DCQ*", "patching", time.Time{})) }, ErrHeld},
		"never":    {func(w *world) { w.items.set(func(f *fakeItems) { f.never = true }) }, ErrNever},
		"two":      {func(w *world) { w.mover.perSecond = 1; w.move(MoveRequest{By: "bert"}) }, ErrMoving},
		"the rule": {func(w *world) { w.mover.perSecond = 1; w.tick(w.intent("D", open, disableAll...)); w.runIntervals(3) }, ErrMoving},
	} {
		t.Run(name, func(t *testing.T) {
			withEngine(t, nil, func(t *testing.T, w *world) {
				w.depth = 40
				w.tick()
				c.prepare(w)
				runs := w.mover.runs
				if _, err := w.engine.Redistribute(MoveRequest{By: "anna", Queue: queueName}); !errors.Is(err, c.want) {
					t.Errorf("error %v, want %v", err, c.want)
				}
				if w.mover.runs != runs {
					t.Error("messages moved")
				}
			})
		})
	}
}

// An obstacle that appears after the request ends the run at its first sample.
func TestManualRun_RefusedAtItsFirstSample(t *testing.T) {
	for name, prepare := range map[string]func(*world){
		"never":       func(w *world) { w.items.set(func(f *fakeItems) { f.never = true }) },
		"held":        func(w *world) { must(w.t, w.engine.Hold("bert", queueName, "", time.Time{})) },
		"trigger":     func(w *world) { w.trigger = true },
		"gone":        func(w *world) { w.gone = true },
		"no instance": func(w *world) { w.others[0].Put = false },
		"no sample":   func(w *world) { w.sampleOK = false },
	} {
		t.Run(name, func(t *testing.T) {
			withEngine(t, nil, func(t *testing.T, w *world) {
				w.depth = 40
				w.tick()
				run := w.move(MoveRequest{})
				prepare(w)
				w.tick()
				got := w.runOf(run.ID)
				if !got.Over || got.Report.Moved != 0 || got.Report.Reason == "" || got.Report.Start != got.Report.Remaining {
					t.Errorf("%+v", got)
				}
				if w.depth != 40 {
					t.Errorf("depth %d", w.depth)
				}
				w.runIntervals(3)
				if n := w.store.pending(); n != 0 {
					t.Errorf("%d intents left", n)
				}
				if r := w.results(); len(r) == 0 || slices.Contains(r, "redistribute done") {
					t.Errorf("journal %q", r)
				}
			})
		})
	}
}

func TestManualRun_Cancel(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		run := w.startSlowMove(40, 10)
		who, err := w.engine.CancelMove("bert", queueName)
		if err != nil || !slices.Equal(who, []string{"anna"}) {
			t.Errorf("%v, %v", who, err)
		}
		w.runIntervals(2)
		got := w.runOf(run.ID)
		if !got.Over || got.State != RunCancelled || got.Report.Reason != "cancelled by bert, at the end of a unit of work" {
			t.Errorf("%+v", got)
		}
		if got.Report.Moved == 0 || got.Report.Moved+w.depth != 40 {
			t.Errorf("%d moved, %d left", got.Report.Moved, w.depth)
		}
		// The run's last line may be written before the line of the cancellation.
		want := []string{"cancel redistribute done", "redistribute done", "redistribute started"}
		lines := w.results()
		if diff := cmp.Diff(want, slices.Sorted(slices.Values(lines))); diff != "" || lines[0] != "redistribute started" {
			t.Error(lines, diff)
		}
		if _, err := w.engine.CancelMove("bert", queueName); !errors.Is(err, ErrNothingMoves) {
			t.Errorf("a second time: %v", err)
		}
	})
}

// A run that is cancelled while it waits never starts.
func TestManualRun_CancelBeforeStart(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		w.depth = 40
		w.tick()
		run := w.move(MoveRequest{})
		if _, err := w.engine.CancelMove("bert", queueName); err != nil {
			t.Fatal(err)
		}
		w.runIntervals(3)
		got := w.runOf(run.ID)
		if !got.Over || got.State != RunCancelled || got.Report.Reason != "cancelled by bert" {
			t.Errorf("%+v", got)
		}
		if w.mover.runs != 0 || w.depth != 40 || w.store.pending() != 0 {
			t.Errorf("%d runs, depth %d, %d intents left", w.mover.runs, w.depth, w.store.pending())
		}
	})
}

// A run that waits for a program reports its cancellation at once.
func TestManualRun_CancelWhileAProgramRuns(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		w.depth, w.programs.takes = 40, 3*time.Second
		w.tick(w.intent("S", open, script))
		w.runIntervals(1)
		run := w.move(MoveRequest{})
		if _, err := w.engine.CancelMove("bert", queueName); err != nil {
			t.Fatal(err)
		}
		if got := w.runOf(run.ID); !got.Over || got.State != RunCancelled || got.Report.Reason != "cancelled by bert" {
			t.Errorf("%+v", got)
		}
		if _, err := w.engine.CancelMove("bert", queueName); !errors.Is(err, ErrNothingMoves) {
			t.Errorf("a second time: %v", err)
		}
		w.runIntervals(5)
		if w.mover.runs != 0 || w.store.pending() != 0 {
			t.Errorf("%d runs, %d intents left", w.mover.runs, w.store.pending())
		}
	})
}

// After a cancellation a rule moves nothing until its next edge, even after a restart. Its lowering stays.
func TestCancelledRuleMovesAgainAtItsNextEdge(t *testing.T) {
	for name, when := range map[string]func(w *world){
		"while it moves": func(w *world) {
			w.mover.perSecond = 10
			w.tick(w.intent("D", open, disableAll...))
			w.runIntervals(4)
		},
		"while it watches": func(w *world) {
			w.mover.unmovable = 5
			w.tick(w.intent("D", open, disableAll...))
			w.runIntervals(4)
		},
		"while it waits": func(w *world) {
			w.others = append(w.others, w.others[0])
			w.tick(w.intent("D", open, disableAll...))
			must(w.t, w.engine.Hold("bert", queueName, "", time.Time{}))
			w.runIntervals(4)
		},
	} {
		t.Run(name, func(t *testing.T) {
			withEngine(t, nil, func(t *testing.T, w *world) {
				w.depth = 400
				when(w)
				who, err := w.engine.CancelMove("bert", queueName)
				if err != nil || !slices.Equal(who, []string{"situation D"}) {
					t.Fatalf("%v, %v", who, err)
				}
				_, _ = w.engine.ReleaseOnly("bert", queueName, "")
				w.runIntervals(2)
				runs := w.mover.runs
				w.mover.unmovable, w.mover.perSecond = 0, 0
				w.runIntervals(3)
				w.end()
				w.run()
				w.runIntervals(12)
				w.want(attrPut, disabled)
				if w.mover.runs != runs || w.depth == 0 {
					t.Fatalf("%d runs more, depth %d", w.mover.runs-runs, w.depth)
				}
				w.tick(w.intent("D", closed, put(enabled)))
				w.runIntervals(3)
				w.tick(w.intent("D", open, disableAll...))
				w.runIntervals(5)
				if w.depth != 0 {
					t.Errorf("depth %d after the next edge", w.depth)
				}
			})
		})
	}
}

// A manual run does not resume after a crash. The journal reports it as in doubt, and a new request moves the rest.
func TestManualRun_DoesNotResumeAfterACrash(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		w.startSlowMove(100, 10)
		w.crash()
		runs := w.mover.runs
		w.run()
		w.runIntervals(5)
		if diff := cmp.Diff([]string{"redistribute started", "redistribute in_doubt"}, w.results()); diff != "" {
			t.Error(diff)
		}
		if w.mover.runs != runs || w.store.pending() != 0 {
			t.Errorf("%d runs more, %d intents left", w.mover.runs-runs, w.store.pending())
		}
		w.move(MoveRequest{})
		w.runIntervals(12)
		if w.depth != 0 {
			t.Errorf("depth %d", w.depth)
		}
	})
}

func TestManualRun_UnstartedIsDroppedAfterACrash(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		w.depth = 100
		w.tick()
		w.move(MoveRequest{})
		w.crash()
		w.run()
		w.runIntervals(5)
		if w.mover.runs != 0 || w.store.pending() != 0 {
			t.Errorf("%d runs, %d intents left", w.mover.runs, w.store.pending())
		}
		if diff := cmp.Diff([]string{"redistribute superseded"}, w.results()); diff != "" {
			t.Error(diff)
		}
	})
}

// A rule that raises the instance does not wait for a manual run to finish.
func TestManualRun_EndedByARaising(t *testing.T) {
	withEngine(t, func(w *world) { w.values[attrPut] = disabled }, func(t *testing.T, w *world) {
		w.depth, w.mover.perSecond = 1000, 1
		w.tick()
		run := w.move(MoveRequest{})
		w.tick()
		w.runIntervals(3)
		w.tick(w.intent("E", open, put(enabled)))
		w.runIntervals(3)
		w.want(attrPut, enabled)
		if got := w.runOf(run.ID); !got.Over || got.Report.Moved == 0 || got.Report.Reason != "E puts the instance back into use" {
			t.Errorf("%+v", got)
		}
	})
}

// A queue has one running action at a time. The status of a waiting run names that action.
func TestManualRun_WaitsForTheRunningAction(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		w.depth, w.programs.takes = 40, 10*time.Second
		w.tick(w.intent("S", open, script))
		w.runIntervals(2)
		run := w.move(MoveRequest{})
		w.runIntervals(2)
		if got := w.runOf(run.ID); got.State != RunWaiting || got.Why != "the end of exec of situation S" || w.mover.runs != 0 {
			t.Errorf("%+v, %d runs", got, w.mover.runs)
		}
		w.runIntervals(12)
		if got := w.runOf(run.ID); got.Report.Moved != 40 {
			t.Errorf("%+v", got)
		}
	})
}

// A hold ends a manual run, and the report names the person who set the hold.
func TestManualRun_EndedByAHold(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		run := w.startSlowMove(1000, 1)
		must(w.t, w.engine.Hold("bert", queueName, "patching", time.Time{}))
		w.runIntervals(3)
		got := w.runOf(run.ID)
		if !got.Over || got.State != RunCancelled || !strings.HasPrefix(got.Report.Reason, "on hold by bert") || got.Report.Moved == 0 {
			t.Errorf("%+v", got)
		}
		if n := w.store.pending(); n != 0 {
			t.Errorf("%d intents left", n)
		}
	})
}

// A shutdown ends a run after its unit of work, and the report has that reason.
func TestManualRun_EndedByShutdown(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		run := w.startSlowMove(1000, 1)
		w.end()
		if got := w.runOf(run.ID); !got.Over || got.Report.Reason != "the daemon ends" {
			t.Errorf("%+v", got)
		}
		w.run()
		if n := w.store.pending(); n != 0 {
			t.Errorf("%d intents left", n)
		}
	})
}

// A shutdown also ends the runs that have not started. New requests are refused during and after the shutdown.
func TestShutdown_EndsWaitingRunsAndRefusesRequests(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		w.depth, w.programs.takes = 40, 3*time.Second
		w.tick(w.intent("S", open, script))
		w.runIntervals(1)
		run := w.move(MoveRequest{}) // waits for the program
		ending := make(chan struct{})
		go func() { w.end(); close(ending) }()
		synctest.Wait()
		if _, err := w.engine.Redistribute(MoveRequest{By: "bert", Queue: "OTHER"}); !errors.Is(err, ErrEnding) {
			t.Errorf("a run while the daemon ends: %v", err)
		}
		if _, err := w.engine.RevertFor(t.Context(), "bert", "", ""); !errors.Is(err, ErrEnding) {
			t.Errorf("revert while the daemon ends: %v", err)
		}
		for _, when := range []string{"while the program is waited for", "after the end"} {
			if got := w.runOf(run.ID); !got.Over || got.Report.Reason != "the daemon ends" || w.mover.runs != 0 {
				t.Errorf("%s: %+v, %d runs", when, got, w.mover.runs)
			}
			<-ending
		}
		if err := w.engine.MayMove("OTHER"); !errors.Is(err, ErrEnding) {
			t.Errorf("after the end: %v", err)
		}
		w.run()
		if n := w.store.pending(); n != 0 {
			t.Errorf("%d intents left", n)
		}
	})
}

// A run that is requested before Engine.Run must not be mistaken for a leftover of an earlier process.
func TestManualRun_RequestedBeforeTheEngineRuns(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		w.end()
		w.depth = 40
		w.newEngine()
		run := w.move(MoveRequest{})
		w.start()
		w.runIntervals(2)
		if got := w.runOf(run.ID); !got.Over || got.Report.Moved != 40 {
			t.Errorf("%+v", got)
		}
	})
}

// The engine keeps the status of at most maxRuns finished runs.
func TestManualRun_HistoryIsLimited(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		w.tick()
		first := w.move(MoveRequest{})
		w.runIntervals(1)
		for range maxRuns {
			w.move(MoveRequest{})
			w.runIntervals(1)
		}
		if _, _, err := w.engine.MoveRun(first.ID); !errors.Is(err, ErrNoSuchRun) {
			t.Errorf("the first run: %v", err)
		}
		if n := len(w.engine.runs.manual.runs); n != maxRuns || n != len(w.engine.runs.manual.order) {
			t.Errorf("%d runs are remembered", n)
		}
	})
}

func TestJob_RemembersBackedOutMessagesDuringARulesNextRun(t *testing.T) {
	for _, c := range []struct {
		next Job
		want int
	}{
		{Job{State: RunMoving, Remaining: 5}, 2},
		{Job{State: RunMoving, Remaining: 1}, 1},
		{Job{State: RunMoving, Remaining: 5, By: "anna"}, 0},
		{Job{State: RunLeft, Remaining: 5}, 0},
	} {
		c.next.inherit(&Job{Left: journal.Left{BackedOut: 2}})
		if c.next.Left.BackedOut != c.want {
			t.Errorf("got %+v, want %d backed out", c.next, c.want)
		}
	}
}

func TestJob_KeepsItsCountOverARestart(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		w.depth = 40
		w.tick(w.intent("D", open, disableAll...))
		w.runIntervals(5)
		w.crash()
		w.run()
		for range 3 {
			if jobs := w.engine.Snapshot().Jobs; len(jobs) != 1 || jobs[0].Moved != 40 {
				t.Fatalf("got %+v", jobs)
			}
			w.runIntervals(1)
		}
	})
}
