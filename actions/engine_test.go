package actions

import (
	"encoding/json"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/internal/e2e/testzone"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// Two instances lose their readers at the same moment, and both daemons lower. Neither may move its messages to
// the other, disabled instance.
func TestMoving_BothLowerAtOnce_NothingMoves(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		w.depth = 50
		lower := put(disabled)
		lower.AllowLast = true
		w.tick(w.intent("MQQueueDisable", open, lower, moveAction))
		w.want(attrPut, disabled)
		w.sleep(maxPropagationWait / 2) // the other lowering becomes visible during the wait
		for i := range w.others {
			w.others[i].Put = false
		}
		w.runIntervals(3)
		if w.depth != 50 {
			t.Errorf("%d messages moved to a disabled instance", 50-w.depth)
		}
		w.others[0].Put = true
		w.runIntervals(2)
		if w.depth != 0 {
			t.Errorf("depth %d, although another instance is ready", w.depth)
		}
	})
}

func TestDisableMoveAndEnable(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		w.readers = 1
		w.tick(w.intent("MQQueueEnable", open, put(enabled)))
		w.readers, w.depth = 0, 50
		w.sleep(time.Second)
		w.tick(w.intent("MQQueueEnable", closed), w.intent("MQQueueDisable", open, disableAll...))
		w.want(attrPut, disabled)
		w.sleep(maxPropagationWait)
		if w.depth != 0 {
			t.Errorf("depth %d", w.depth)
		}
		w.runIntervals(5)
		w.readers = 1
		w.tick(w.intent("MQQueueDisable", closed), w.intent("MQQueueEnable", open, put(enabled)))
		w.want(attrPut, enabled)
		want := []string{
			"put ENABLED no_change",
			"put DISABLED started", "put DISABLED done",
			"redistribute started", "redistribute done",
			"put ENABLED started", "put ENABLED done",
		}
		if diff := cmp.Diff(want, w.results()); diff != "" {
			t.Error(diff)
		}
		lines := w.journal.all()
		if l := lines[4]; l.Moved != 50 || l.Remaining != 0 || l.Edge != open || l.ID != lines[3].ID || l.Attempt != 1 {
			t.Errorf("redistribute line %+v", l)
		}
		if l := lines[2]; *l.Before != enabled || *l.After != disabled || l.By != "rule" {
			t.Errorf("put line %+v", l)
		}
		w.runIntervals(1)
		if n := w.store.pending(); n != 0 {
			t.Errorf("%d intents left in the outbox", n)
		}
	})
}

func TestUnknownValueBlocksActions(t *testing.T) {
	withEngine(t, nil, func(_ *testing.T, w *world) {
		w.sampleOK = false
		w.tick(w.intent("S", open, put(disabled), script))
		w.runIntervals(3)
		w.want(attrPut, enabled)
		w.wantHeld("S", decide.HoldUnknown)
		w.sampleOK, w.missing = true, []string{"PUT"}
		w.runIntervals(1)
		w.wantHeld("S", decide.HoldUnknown)
		w.missing = nil
		w.runIntervals(1)
		w.want(attrPut, disabled)
	})
}

func TestFailedIsRetriedUntilTheEdgeReverses(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		w.programs.exit = []int{1, 1, 1, 1}
		w.tick(w.intent("S", open, script, event))
		at := []int{1, 2, 2, 3, 3, 3, 3, 4} // after 0, 1, 3 and 7 seconds
		for i, want := range at {
			if n := w.programs.count(); n != want {
				t.Fatalf("after %d s: %d runs, want %d", i, n, want)
			}
			w.runIntervals(1)
		}
		if w.journal.all()[1].Reason != "exit 1: said" {
			t.Errorf("reason %q", w.journal.all()[1].Reason)
		}
		w.tick(w.intent("S", closed))
		w.runIntervals(30)
		if n := w.programs.count(); n != 4 {
			t.Errorf("%d runs after the edge reversed, want 4", n)
		}
		lines := w.journal.all()
		if l := lines[len(lines)-1]; l.Result != journal.Superseded {
			t.Errorf("last line %+v", l)
		}
	})
}

func TestProgramWaitsForTheQueueManagerAndRunsOnceAfterIt(t *testing.T) {
	withEngine(t, func(w *world) { w.interval = 10 * time.Second }, func(t *testing.T, w *world) {
		w.programs.exit = []int{1, 1, 1, 1, 1, 1}
		w.tick(w.intent("S", open, script))
		w.sampleOK = false
		w.runIntervals(1) // retries after 1, 3 and 7 s, then the sample that fails
		w.runIntervals(20)
		if n := w.programs.count(); n != 4 {
			t.Fatalf("%d runs while the queue manager was down, want none beyond the 4 before", n)
		}
		w.sampleOK, w.started, w.connect = true, time.Now(), time.Now()
		w.tick()
		if n := w.programs.count(); n != 5 {
			t.Errorf("%d runs at the first sample after the restart, want 5", n)
		}
	})
}

func TestActionsRunInOrder(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		w.others[0].Put = false
		w.depth = 10
		w.tick(w.intent("S", open, event, put(disabled), moveAction, script))
		w.runIntervals(2)
		if w.programs.count() != 0 || w.mover.runs != 0 {
			t.Error("an action after a held lowering ran")
		}
		w.others[0].Put = true
		w.setErrs = 2
		w.runIntervals(1)
		if w.programs.count() != 0 || w.mover.runs != 0 {
			t.Error("an action after a failed lowering ran")
		}
		w.runIntervals(5)
		if w.programs.count() != 1 || w.depth != 0 {
			t.Errorf("%d programs, depth %d", w.programs.count(), w.depth)
		}
	})
}

func TestNoChangeContinuesWithTheNextAction(t *testing.T) {
	withEngine(t, func(w *world) { w.values[attrPut] = disabled }, func(t *testing.T, w *world) {
		w.depth = 10
		w.tick(w.intent("S", open, disableAll...))
		if w.depth != 0 || len(w.sets) != 0 {
			t.Errorf("depth %d, %d changes", w.depth, len(w.sets))
		}
	})
}

func TestReversedEdgeDoesNotInterruptAProgram(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		w.programs.takes = 90 * time.Second
		w.tick(w.intent("D", open, script))
		w.runIntervals(5)
		w.tick(w.intent("D", closed), w.intent("E", open, script))
		w.runIntervals(60)
		if n := w.programs.count(); n != 1 {
			t.Fatalf("%d programs at once", n)
		}
		w.runIntervals(40)
		if n := w.programs.count(); n != 2 {
			t.Errorf("%d programs ran, want the other edge's after the first", n)
		}
		if diff := cmp.Diff([]string{"exec /opt/fix DCQ1 started", "exec /opt/fix DCQ1 done", "exec /opt/fix DCQ1 started"}, w.results()); diff != "" {
			t.Error(diff)
		}
		w.runIntervals(100)
	})
}

func TestReversedEdgeEndsMoving(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		w.mover.perSecond = 10
		w.depth = 1000
		w.tick(w.intent("D", open, disableAll...))
		w.runIntervals(3)
		w.readers = 1
		w.tick(w.intent("D", closed), w.intent("E", open, put(enabled)))
		w.runIntervals(1)
		w.want(attrPut, enabled)
		if w.depth == 0 || w.depth == 1000 {
			t.Errorf("depth %d", w.depth)
		}
		want := []string{
			"put DISABLED started", "put DISABLED done", "redistribute started", "redistribute superseded",
			"put ENABLED started", "put ENABLED done",
		}
		if diff := cmp.Diff(want, w.results()); diff != "" {
			t.Error(diff)
		}
	})
}

func TestLateMessagesMoveToo(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		w.depth = 5
		w.tick(w.intent("D", open, disableAll...))
		w.runIntervals(2)
		w.depth = 3 // a reader's unit of work was backed out
		w.runIntervals(2)
		if w.depth != 0 {
			t.Errorf("depth %d", w.depth)
		}
		runs := w.mover.runs
		w.runIntervals(10)
		if w.mover.runs != runs {
			t.Errorf("%d runs over an empty queue", w.mover.runs-runs)
		}
	})
}

func TestWaitsForAnInstanceElsewhere(t *testing.T) {
	withEngine(t, func(w *world) { w.others = nil }, func(t *testing.T, w *world) {
		w.depth = 5
		w.tick(w.intent("D", open, allowLast(put(disabled)), moveAction))
		w.runIntervals(5)
		if w.depth != 5 {
			t.Fatal("messages moved without another instance")
		}
		w.others = []sample.Instance{{QMgr: "QM3", QMID: "QM3_C", Cluster: "C1", Put: true, Reachable: true}}
		w.runIntervals(2)
		if w.depth != 0 {
			t.Errorf("depth %d after an instance became ready", w.depth)
		}
		want := []string{"put DISABLED started", "put DISABLED done", "redistribute blocked", "redistribute started", "redistribute done"}
		if diff := cmp.Diff(want, w.results()); diff != "" {
			t.Error(diff)
		}
	})
}

func TestUnmovableMessagesSlowDownRuns(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		w.depth, w.mover.unmovable = 5, 3
		w.tick(w.intent("D", open, disableAll...))
		w.runIntervals(100)
		if w.mover.runs > 10 {
			t.Errorf("%d runs in 100 samples", w.mover.runs)
		}
		w.mover.unmovable = 0
		w.depth = 4 // a new message starts a run at once
		w.runIntervals(2)
		if w.depth != 0 {
			t.Errorf("depth %d", w.depth)
		}
	})
}

func TestRedistributeNeverWins(t *testing.T) {
	withEngine(t, func(w *world) { w.items.never = true }, func(t *testing.T, w *world) {
		w.depth = 5
		w.tick(w.intent("D", open, disableAll...))
		w.runIntervals(3)
		if w.mover.runs != 0 {
			t.Error("moved although a rule sets redistribute: never")
		}
	})
}

func TestRepeat_LowersAgainWhileALaterActionRuns(t *testing.T) {
	withEngine(t, nil, func(_ *testing.T, w *world) {
		lower := claimed(put(disabled))
		w.programs.takes = 5500 * time.Millisecond
		w.tick(w.customIntent(open, lower, script))
		w.want(attrPut, disabled)
		w.setByPerson(attrPut, enabled)
		w.runIntervals(2)
		w.tick(w.customIntent(rule.EdgeRepeat, lower, script))
		w.runIntervals(6)
		w.want(attrPut, disabled)
	})
}

func TestRepeatDoesNotPileUp(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		w.programs.takes = 5500 * time.Millisecond
		w.tick(w.intent("S", open, script))
		for range 11 {
			w.sleep(w.interval)
			w.tick(w.intent("S", rule.EdgeRepeat, script))
		}
		if n := w.programs.count(); n != 2 {
			t.Errorf("%d runs, want 2", n)
		}
		w.runIntervals(6)
		if n := w.store.pending(); n != 0 {
			t.Errorf("%d intents in the outbox", n)
		}
	})
}

func TestRepeatOfAnAvailabilityReplacesItsWaitingActions(t *testing.T) {
	t.Parallel()
	b := newOutbox()
	old := &entry{intent: rule.Intent{ID: "1", Edge: open, MaxWait: time.Minute, Actions: []rule.Action{put(disabled), moveAction}}}
	repeat := &entry{intent: rule.Intent{ID: "2", Edge: rule.EdgeRepeat, MaxWait: time.Minute, Actions: old.intent.Actions[:1]}}
	b.runs = &runs{}
	b.admit(old)
	b.admit(repeat)
	if old.live() || b.entries["2"] != repeat {
		t.Error("the rule no longer moves messages, but its old intent stays in force")
	}
}

func TestDeletedQueueEndsItsClaimsAndIntents(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		w.tick(w.intent("S", open, claimed(put(disabled)), moveAction))
		w.gone = true
		w.runIntervals(1)
		if len(w.engine.Claims()) != 1 {
			t.Error("gone after one sample")
		}
		w.runIntervals(2)
		if c := w.engine.Claims(); len(c) != 0 || w.store.pending() != 0 {
			t.Errorf("claims %v, %d intents", c, w.store.pending())
		}
	})
}

func TestEvent(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		w.tick(w.intent("S", open, event))
		if diff := cmp.Diff([]string{"event nobody reads DCQ1 done"}, w.results()); diff != "" {
			t.Error(diff)
		}
		want := []Count{{Verb: sample.VerbEvent, Result: journal.Done, N: 1}}
		if diff := cmp.Diff(want, w.engine.Stats().Counts); diff != "" {
			t.Error(diff)
		}
	})
}

func TestOnlyIf(t *testing.T) {
	ready, mistakes := formula.Compile(sample.QueueTable, "READY_ELSEWHERE > 0", sample.Lever{Verb: sample.VerbPut})
	if len(mistakes) > 0 {
		t.Fatal(mistakes)
	}
	move := moveAction
	move.OnlyIf = ready
	withEngine(t, func(w *world) { w.others[0].Put = false }, func(t *testing.T, w *world) {
		w.depth = 5
		w.tick(w.intent("D", open, allowLast(put(disabled)), move, event))
		w.runIntervals(3)
		want := []string{"put DISABLED started", "put DISABLED done", "redistribute no_change", "event nobody reads DCQ1 done"}
		if diff := cmp.Diff(want, w.results()); diff != "" || w.depth != 5 {
			t.Errorf("depth %d %s", w.depth, diff)
		}
		w.others[0].Put = true
		w.runIntervals(2)
		if w.depth != 0 {
			t.Errorf("depth %d after its condition became true", w.depth)
		}
	})
}

func TestSampleBeforeRun(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t)
		w.newEngine()
		w.engine.Dispatch(t.Context(), []rule.Intent{w.intent("S", open, put(disabled))})
		w.engine.Observe(w.observation())
		w.want(attrPut, enabled)
		w.start()
		w.want(attrPut, disabled)
		w.end()
	})
}

func TestViewCountsGraceFromTheLatestStart(t *testing.T) {
	t.Parallel()
	at := func(s int) time.Time { return time.Date(2026, 11, 30, 10, 0, s, 0, time.UTC) }
	v := sampleView{graceFrom: at(0)}
	step := func(obs *sample.Observation, restarted bool, from time.Time) {
		t.Helper()
		if got := v.addSample(obs); got != restarted || !v.graceFrom.Equal(from) {
			t.Errorf("sample at %s: restarted %v, grace from %s; want %v, %s", obs.At, got, v.graceFrom, restarted, from)
		}
	}
	step(&sample.Observation{At: at(10), Started: at(5), Connected: at(8)}, false, at(8))
	step(&sample.Observation{At: at(11), Err: errCrashed}, false, at(8))
	step(&sample.Observation{At: at(20), Started: at(15), Connected: at(18)}, true, at(18))
	step(&sample.Observation{At: at(30), Started: at(15), Connected: at(29)}, false, at(29))
	// The reported start time is impossible, so the grace begins at the time of the sample.
	step(&sample.Observation{At: at(40), Started: at(59), Connected: at(29)}, true, at(40))
	step(&sample.Observation{At: at(50), Started: at(1), Connected: at(29)}, true, at(50))
	step(&sample.Observation{At: at(60), Started: at(1), Connected: at(29)}, false, at(50))
}

func TestActionAlerts_ThirdFailureInARow(t *testing.T) {
	t.Parallel()
	key, at := rule.Key{Situation: "S", QMgr: "QM2", Queue: "Q"}, time.Now()
	failing := []Failure{{Key: key, Action: "put DISABLED", Reason: "2035", Tries: 2}, {Key: key, Action: "put DISABLED", Reason: "2035", Tries: 3, Since: at}}
	alerts := ActionAlerts(failing)
	if len(alerts) != 1 || alerts[0].Labels["alertname"] != "ActionFailed" || alerts[0].Annotations["description"] != "2035" {
		t.Errorf("%+v", alerts)
	}
}

// The journal and the texts for people use UTC on every host, so that times can be compared across a cluster.
func TestTimes_AnyZone_AreUTC(t *testing.T) {
	if !testzone.Entered(t) {
		return
	}
	withEngine(t, func(w *world) { w.depth = 10 }, func(t *testing.T, w *world) {
		w.tick(w.intent("S", open, put(disabled), moveAction))
		w.runIntervals(3)
		lowered := w.engine.Lowered()
		revertNow(t, w, "anna")
		hold := decide.PersonHold{Since: time.Now(), Until: time.Now()}
		for _, value := range []any{w.journal.all(), lowered, hold.Sentence()} {
			text, err := json.Marshal(value)
			must(t, err)
			if strings.Contains(string(text), "+05:30") || !strings.Contains(string(text), "2000-01-01T00:") {
				t.Errorf("not in UTC: %s", text)
			}
		}
	})
}
