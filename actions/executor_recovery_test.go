package actions

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/situations/rule"
)

func TestResumeFindsTheChangeMade(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		w.dieAfterSet = true // all later side effects fail
		w.tick(w.intent("S", open, claimed(put(disabled))))
		w.end()
		w.want(attrPut, disabled)
		w.run()
		w.runIntervals(1)
		want := []string{"put DISABLED started", "put DISABLED done"}
		if diff := cmp.Diff(want, w.results()); diff != "" {
			t.Error(diff)
		}
		w.tick(w.intent("S", closed, revert))
		w.want(attrPut, enabled)
	})
}

func TestResumeRedoesTheChangeNotMade(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		w.dieBeforeSet = true
		w.tick(w.intent("S", open, claimed(put(disabled))))
		w.end()
		w.want(attrPut, enabled)
		w.run()
		w.runIntervals(1)
		want := []string{"put DISABLED started", "put DISABLED in_doubt", "put DISABLED started", "put DISABLED done"}
		if diff := cmp.Diff(want, w.results()); diff != "" {
			t.Error(diff)
		}
		if l := w.journal.all(); l[1].Attempt != 1 || l[2].Attempt != 2 {
			t.Errorf("attempts %d, %d", l[1].Attempt, l[2].Attempt)
		}
	})
}

func TestProgramInDoubtIsEndedAndRunsAgain(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		w.programs.takes = time.Hour
		w.tick(w.intent("S", open, script))
		w.runIntervals(2)
		w.crash()
		w.programs.takes = 0
		w.run()
		if len(w.programs.ended) != 1 || w.programs.ended[0].PID != 4711 {
			t.Errorf("ended %v", w.programs.ended)
		}
		w.runIntervals(1)
		want := []string{"exec /opt/fix DCQ1 started", "exec /opt/fix DCQ1 in_doubt", "exec /opt/fix DCQ1 started", "exec /opt/fix DCQ1 done"}
		if diff := cmp.Diff(want, w.results()); diff != "" {
			t.Error(diff)
		}
	})
}

// A "blocked" line has the number of the next attempt, not of the attempt that has ended.
func TestBlockedLineHasTheNextAttemptNumber(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		w.programs.takes = time.Hour
		w.tick(w.intent("S", open, script))
		w.runIntervals(2)
		must(t, w.engine.Hold("anna", queueName, "", time.Time{}))
		w.crash()
		w.programs.takes = 0
		w.run()
		w.runIntervals(2)
		_, err := w.engine.ReleaseOnly("anna", queueName, "")
		must(t, err)
		w.runIntervals(2)
		var got []string
		for _, l := range w.journal.all() {
			if strings.HasPrefix(l.Action, "exec") {
				got = append(got, fmt.Sprintf("%s %d", l.Result, l.Attempt))
			}
		}
		want := []string{"started 1", "in_doubt 1", "blocked 2", "started 2", "done 2"}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Error(diff)
		}
	})
}

func TestMovingContinuesAfterARestart(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		w.depth, w.mover.perSecond = 100, 10
		w.tick(w.intent("D", open, disableAll...))
		w.runIntervals(3)
		w.crash()
		w.run()
		w.runIntervals(10)
		if w.depth != 0 {
			t.Errorf("depth %d", w.depth)
		}
		want := []string{
			"put DISABLED started", "put DISABLED done",
			"redistribute started", "redistribute in_doubt", "redistribute started", "redistribute done",
		}
		if diff := cmp.Diff(want, w.results()); diff != "" {
			t.Error(diff)
		}
	})
}

func TestShutdownStopsProgramsInTime(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		w.programs.takes = time.Hour
		w.tick(w.intent("S", open, script))
		start := time.Now()
		w.end()
		if d := time.Since(start); d != defaultDrain {
			t.Errorf("the end took %s", d)
		}
		w.programs.takes = 0
		w.run()
		w.runIntervals(1)
		if n := w.programs.count(); n != 2 {
			t.Errorf("%d runs", n)
		}
	})
}

func TestStateThatCannotBeStoredHoldsLowering(t *testing.T) {
	withEngine(t, nil, func(_ *testing.T, w *world) {
		in := w.intent("S", open, put(disabled))
		w.store.setFailing(true)
		w.tick(in)
		w.runIntervals(3)
		w.want(attrPut, enabled)
		w.wantHeld("S", decide.HoldJournal)
		w.store.setFailing(false)
		w.runIntervals(3)
		w.want(attrPut, disabled)
	})
}

func TestStoredIntentsSupersedeEachOtherAfterACrash(t *testing.T) {
	withEngine(t, func(w *world) { w.others[0].Put = false }, func(_ *testing.T, w *world) {
		w.tick(w.intent("D", open, put(disabled)))
		w.wantHeld("D", decide.HoldLastInstance)
		// The tick with the opposite edge was committed, but never dispatched.
		w.intent("D", closed)
		w.crash()
		w.others[0].Put = true
		w.run()
		w.runIntervals(5)
		w.want(attrPut, enabled)
		if n := w.store.pending(); n != 0 {
			w.t.Errorf("%d intents left", n)
		}
	})
}

// checkAttempts checks that every attempt in the journal starts once and has a result.
func checkAttempts(t *testing.T, w *world) {
	t.Helper()
	state := map[string]journal.Result{}
	for _, e := range w.journal.all() {
		key := journal.AttemptKey(e.ID, e.Attempt)
		switch before, known := state[key]; {
		case e.Result == journal.Started && known:
			t.Errorf("%s begins again; before it was %s", key, before)
		case e.Result == journal.Started:
			state[key] = journal.Started
		case before == journal.Started:
			state[key] = e.Result
		case known && e.Result != journal.Superseded && e.Result != journal.Blocked:
			t.Errorf("%s is %s, and was %s", key, e.Result, before)
		}
	}
	for key, result := range state {
		if result == journal.Started {
			t.Errorf("%s does not end", key)
		}
	}
}

func TestRepeatedMoveHasItsOwnAttemptNumbers(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		w.depth = 10
		w.tick(w.intent("D", open, disableAll...))
		w.runIntervals(3)
		if w.depth != 0 {
			t.Fatalf("depth %d", w.depth)
		}
		// More messages arrive, and the daemon crashes while it moves them.
		w.mu.Lock()
		w.depth, w.mover.perSecond = 100, 10
		w.mu.Unlock()
		w.runIntervals(3)
		w.crash()
		w.run()
		w.runIntervals(20)
		checkAttempts(t, w)
		want := []string{
			"put DISABLED started", "put DISABLED done", "redistribute started", "redistribute done",
			"redistribute started", "redistribute in_doubt", "redistribute started", "redistribute done",
		}
		if diff := cmp.Diff(want, w.results()); diff != "" {
			t.Error(diff)
		}
	})
}

// The guard undoes a lowering, and the daemon crashes before it repeats the change. The result of the first
// attempt must not count for the second.
func TestLoweringAfterAPutBackIsANewAttempt(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		w.tick(w.intent("D", open, put(disabled)))
		w.runIntervals(1)
		w.want(attrPut, disabled)
		w.others[0].Put = false
		w.runIntervals(6)
		w.want(attrPut, enabled)
		w.others[0].Put = true
		w.crasher.crashAt(3) // the save and the journal line succeed, the ALTER fails
		w.runIntervals(6)
		w.end()
		w.want(attrPut, enabled)
		w.run()
		w.runIntervals(6)
		w.want(attrPut, disabled)
		checkAttempts(t, w)
	})
}

// A lowering outlives its intent. It ends when a person raises the value, even while the daemon is down.
func TestLoweringEndsWhenAPersonRaises(t *testing.T) {
	for _, down := range []bool{false, true} {
		t.Run(map[bool]string{false: "running", true: "down meanwhile"}[down], func(t *testing.T) {
			withEngine(t, nil, func(t *testing.T, w *world) {
				lower := put(disabled)
				lower.AllowLast = true // so that the last-instance guard does not track it
				w.tick(w.intent("S", open, lower))
				w.runIntervals(3)
				if got := w.engine.Lowered(); len(got) != 1 || w.store.pending() != 0 {
					t.Fatalf("lowered %+v, %d intents left", got, w.store.pending())
				}
				if down {
					w.end()
				}
				w.setByPerson(attrPut, enabled)
				if down {
					w.run()
				}
				w.runIntervals(2)
				if got := w.engine.Lowered(); len(got) != 0 {
					t.Errorf("lowered %+v", got)
				}
				w.want(attrPut, enabled)
			})
		})
	}
}

// A run that fails before it starts is journaled under the number of the next attempt. That line is not the
// result of the attempt.
func TestJournalEnds_OnlyOfStartedAttempts(t *testing.T) {
	t.Parallel()
	j, err := journal.Open(filepath.Join(t.TempDir(), "actions.jsonl"))
	if err != nil {
		t.Fatal(err)
	}
	defer j.Close()
	for _, e := range []journal.Entry{
		{ID: "a", Attempt: 1, Result: journal.Failed}, {ID: "a", Attempt: 1, Result: journal.Started},
		{ID: "b", Attempt: 1, Result: journal.Started}, {ID: "b", Attempt: 1, Result: journal.Done},
	} {
		if err := j.Append(e, false); err != nil {
			t.Fatal(err)
		}
	}
	if diff := cmp.Diff(map[string]journal.Result{journal.AttemptKey("b", 1): journal.Done}, j.Ends()); diff != "" {
		t.Error(diff)
	}
}

// The ALTER that undoes a lowering works, but its reply is lost. After a restart the raised value must not count
// as a person's, so the daemon lowers again once the guard allows it.
func TestPutBackWithLostReply_IsRecognizedAfterARestart(t *testing.T) {
	withEngine(t, nil, func(_ *testing.T, w *world) {
		w.tick(w.intent("D", open, put(disabled)))
		w.runIntervals(1)
		w.want(attrPut, disabled)
		w.others[0].Put, w.lostSets = false, 1
		for range 10 {
			if w.runIntervals(1); w.get(attrPut) == enabled {
				break
			}
		}
		w.want(attrPut, enabled)
		w.end() // before a sample shows that it worked
		w.run()
		w.runIntervals(3)
		w.others[0].Put = true
		w.runIntervals(6)
		w.want(attrPut, disabled)
	})
}

// A restore that cannot be stored is stored with the next transaction. Otherwise the daemon would find the claim
// after a restart, and mistake its own change for a person's.
func TestRestoreOnAFullDisk_NextEdgeLowers(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		w.tick(w.intent("S", open, claimed(put(disabled))))
		w.runIntervals(3)
		w.want(attrPut, disabled)
		back := w.intent("S", closed, revert)
		w.store.setFailing(true)
		w.tick(back)
		w.runIntervals(2)
		w.want(attrPut, enabled)
		w.store.setFailing(false)
		w.runIntervals(2)
		w.end()
		w.run()
		w.runIntervals(3)
		w.tick(w.intent("S", open, claimed(put(disabled))))
		w.runIntervals(3)
		w.want(attrPut, disabled)
	})
}

// The dwell time after a raising survives a restart.
func TestDwell_SurvivesARestart(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		lower := func() rule.Intent {
			in := w.intent("D", open, put(disabled))
			in.Guard = rule.GuardLimits{DwellSet: true, Dwell: rule.Persistence{Duration: time.Minute}}
			return in
		}
		w.tick(lower())
		w.runIntervals(3)
		w.want(attrPut, disabled)
		w.tick(w.intent("D", closed), w.intent("E", open, put(enabled)))
		w.runIntervals(3)
		w.want(attrPut, enabled)
		w.end()
		w.run()
		w.runIntervals(10) // the grace after the start is over
		w.tick(w.intent("E", closed), lower())
		w.runIntervals(40)
		w.want(attrPut, enabled)
		w.wantHeld("D", decide.HoldDwell)
		w.runIntervals(10)
		w.want(attrPut, disabled)
	})
}

// A daemon journals that its change was not made, and crashes. A person then sets the same value.
func TestResume_ChangeAfterAnAttemptInDoubt_IsForeign(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		w.dieBeforeSet = true
		w.tick(w.intent("S", open, claimed(put(disabled))))
		w.end()
		w.setByPerson(attrPut, disabled)
		began := w.journal.all()[0]
		w.newEngine()
		w.engine.workers.executor.journaledResults = map[string]journal.Result{journal.AttemptKey(began.ID, began.Attempt): journal.InDoubt}
		w.start()
		w.runIntervals(1)
		if diff := cmp.Diff([]string{"put DISABLED started", "put DISABLED no_change"}, w.results()); diff != "" {
			t.Error(diff)
		}
	})
}

func TestResume_PutBackInDoubt_IsJournalledAsTheRaising(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		w.tick(w.intent("D", open, put(disabled)))
		w.runIntervals(1)
		w.others[0].Put, w.dieBeforeSet = false, true
		w.runIntervals(10)
		w.end()
		w.run()
		w.runIntervals(1)
		want := []string{"put DISABLED started", "put DISABLED done", "put ENABLED started", "put ENABLED in_doubt"}
		if diff := cmp.Diff(want, w.results()); diff != "" {
			t.Error(diff)
		}
	})
}

// The daemon journals the result of a raising, and crashes before it stores its state. A person then disables
// the queue, so the sample shows the value from before the raising.
func TestResume_RaisingDoneThenUndoneByAPerson_TheValueStays(t *testing.T) {
	for name, raise := range map[string]func(*world){
		"by the rule": func(w *world) { w.tick(w.intent("S", closed, revert)) },
		"by the guard": func(w *world) {
			w.others[0].Put = false
			w.runIntervals(10)
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := newWorld(t)
				var err error
				w.file, err = journal.Open(filepath.Join(t.TempDir(), "actions.jsonl"))
				must(t, err)
				defer w.file.Close()
				w.run()
				w.tick(w.intent("S", open, claimed(put(disabled))))
				w.runIntervals(2)
				w.onSet = func(setCall) { w.store.setFailing(true) }
				raise(w)
				w.want(attrPut, enabled)
				w.crash()

				w.onSet = nil
				w.store.setFailing(false)
				w.setByPerson(attrPut, disabled)
				w.run()
				defer w.end()
				w.runIntervals(10)
				if lowered := w.engine.Lowered(); len(lowered) > 0 {
					t.Errorf("the daemon owns the person's value: %+v", lowered)
				}
				w.tick(w.intent("S", open, claimed(put(disabled))))
				w.runIntervals(2)
				w.tick(w.intent("S", closed, revert))
				w.runIntervals(2)
				w.want(attrPut, disabled)
			})
		})
	}
}

// The daemon journals the result of a change, and crashes before it stores its state. It must not repeat the
// change, even if a person has altered the value since.
func TestResume_ResultInTheJournal_IsNotRepeated(t *testing.T) {
	t.Parallel()
	for _, since := range []string{"", enabled} {
		t.Run("changed to "+since, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := newWorld(t)
				var err error
				w.file, err = journal.Open(filepath.Join(t.TempDir(), "actions.jsonl"))
				must(t, err)
				defer w.file.Close()
				w.run()
				w.crasher.crashAt(6) // save, journal, set, read back and journal succeed; the next save fails
				w.tick(w.intent("D", open, put(disabled), script))
				w.end()
				w.want(attrPut, disabled)
				if since != "" {
					w.setByPerson(attrPut, since)
				}
				w.run()
				w.runIntervals(4)
				want := disabled
				if since != "" {
					want = since
				}
				w.want(attrPut, want)
				if len(w.sets) != 1 || w.programs.count() != 1 {
					t.Errorf("%d changes, %d programs", len(w.sets), w.programs.count())
				}
				w.end()
			})
		})
	}
}

// An attempt in doubt waits for a sample, so it can outlast the intent that superseded it.
func TestResume_SupersededAttemptInDoubt_StaysSupersededAfterAnotherRestart(t *testing.T) {
	for name, made := range map[string]bool{"change made": true, "change not made": false} {
		t.Run(name, func(t *testing.T) {
			withEngine(t, nil, func(t *testing.T, w *world) {
				w.dieAfterSet, w.dieBeforeSet = made, !made
				w.tick(w.intent("S", open, claimed(put(disabled)), script))
				w.intent("S", closed) // stored just before the crash
				w.end()
				w.run()
				w.end()
				w.run()
				w.runIntervals(10)
				want := []string{"put DISABLED started", "put DISABLED in_doubt", "put DISABLED superseded"}
				if made {
					want = []string{"put DISABLED started", "put DISABLED done", "exec /opt/fix DCQ1 superseded"}
				}
				if diff := cmp.Diff(want, w.results()); diff != "" {
					t.Error(diff)
				}
			})
		})
	}
}
