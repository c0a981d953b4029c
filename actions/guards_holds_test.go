package actions

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// A hold blocks lowering, raising and programs. After its release, the actions that are still wanted run.
func TestHold_BlocksAllActions(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		must(t, w.engine.Hold("anna", queueName, "patching", time.Time{}))
		w.tick(w.intent("D", open, put(disabled), script))
		w.runIntervals(5)
		w.want(attrPut, enabled)
		w.wantHeld("D", decide.HoldPerson)
		w.crash() // the hold survives a restart
		w.run()
		w.runIntervals(2)
		w.want(attrPut, enabled)
		gone, err := w.engine.ReleaseOnly("bert", queueName, "")
		must(t, err)
		if len(gone) != 1 || gone[0].By != "anna" {
			t.Errorf("released %+v", gone)
		}
		w.runIntervals(2)
		w.want(attrPut, disabled)
		if w.programs.count() != 1 {
			t.Errorf("%d programs ran", w.programs.count())
		}
		must(t, w.engine.Hold("anna", "DC*", "", time.Time{}))
		w.tick(w.intent("D", closed), w.intent("E", open, put(enabled)))
		w.runIntervals(3)
		w.want(attrPut, disabled) // a hold blocks raising, too
		w.wantHeld("E", decide.HoldPerson)
		if _, err := w.engine.ReleaseOnly("anna", queueName, ""); !errors.Is(err, ErrNothingHeld) || !strings.Contains(err.Error(), "DC*") {
			t.Errorf("release by another name: %v", err)
		}
		_, err = w.engine.ReleaseOnly("anna", "*", "")
		must(t, err)
		w.runIntervals(1)
		w.want(attrPut, enabled)
		var by []string
		for _, l := range w.journal.all() {
			if l.Action == "hold" || l.Action == "release" {
				by = append(by, l.Action+" "+l.Queue+" by "+l.By)
				if l.Edge != rule.EdgeManual || l.Result != journal.Done {
					t.Errorf("line %+v", l)
				}
			}
		}
		want := []string{"hold DCQ1 by anna", "release DCQ1 by bert", "hold DC* by anna", "release DC* by anna"}
		if diff := cmp.Diff(want, by); diff != "" {
			t.Error(diff)
		}
	})
}

// A hold stops a running move, and the move continues when the hold expires.
func TestHold_StopsAMoveUntilItExpires(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		w.depth, w.mover.perSecond = 100, 5
		w.tick(w.intent("D", open, disableAll...))
		w.runIntervals(3)
		left := w.depth
		if left == 100 || left == 0 {
			t.Fatalf("depth %d", left)
		}
		must(t, w.engine.Hold("anna", queueName, "", time.Now().Add(10*time.Second)))
		synctest.Wait()
		w.runIntervals(8)
		if moved := left - w.depth; moved > 5 {
			t.Errorf("%d messages moved while it was held", moved)
		}
		w.runIntervals(30)
		if w.depth != 0 {
			t.Errorf("depth %d after the hold", w.depth)
		}
		if len(w.engine.Holds()) != 0 {
			t.Error("it is still listed")
		}
	})
}

// A hold also keeps the last-instance guard from undoing a lowering that two daemons made at once.
func TestHold_BlocksTheLastInstanceGuard(t *testing.T) {
	withEngine(t, func(w *world) { w.qmid = "QM2_A"; lowerBoth(w) }, func(t *testing.T, w *world) {
		w.tick(w.intent("D", open, put(disabled)))
		must(t, w.engine.Hold("anna", queueName, "", time.Time{}))
		w.runIntervals(6)
		w.want(attrPut, disabled)
		_, err := w.engine.ReleaseOnly("anna", queueName, "")
		must(t, err)
		w.runIntervals(2)
		w.want(attrPut, enabled)
	})
}

func TestMaintenance_BlocksEarlierIntents(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		w.items.set(func(f *fakeItems) { f.window = true })
		w.tick(w.intent("D", open, put(disabled), event))
		w.runIntervals(3)
		w.want(attrPut, enabled)
		w.wantHeld("D", decide.HoldMaintenance)
		w.items.set(func(f *fakeItems) { f.window = false })
		w.runIntervals(1)
		w.want(attrPut, disabled)
		if got := w.results(); got[0] != "put DISABLED blocked" || len(got) != 4 {
			t.Errorf("journal %v", got)
		}
		w.engine.Suppress([]rule.Intent{w.intent("X", open, put(disabled))})
		lines := w.journal.all()
		if l := lines[len(lines)-1]; l.Result != journal.Blocked || l.Situation != "X" || !strings.Contains(l.Reason, "maintenance") {
			t.Errorf("line %+v", l)
		}
	})
}

func freeze(t *testing.T, w *world) {
	t.Helper()
	_, err := w.engine.SetHold(decide.PersonHold{Queue: "*", By: "anna", AllowRestore: true})
	must(t, err)
}

func TestFreeze_RestoresAndDoesNothingElse(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		w.tick(w.intent("D", open, put(disabled)))
		w.want(attrPut, disabled)
		freeze(t, w)
		w.crash()
		w.run()
		w.tick(w.intent("D", closed, put(enabled), script))
		w.runIntervals(2)
		w.want(attrPut, enabled)
		w.wantHeld("D", decide.HoldPerson)

		w.depth = 10
		w.tick(w.intent("E", open, put(disabled)), w.intent("F", open, disableAll[1]))
		w.runIntervals(30)
		w.want(attrPut, enabled)
		w.wantHeld("E", decide.HoldPerson)
		w.wantHeld("F", decide.HoldPerson)
		if w.programs.count() != 0 || w.depth != 10 {
			t.Errorf("%d programs ran, and %d of 10 messages are left", w.programs.count(), w.depth)
		}
	})
}

func TestFreeze_AFullHoldWinsInAnyOrder(t *testing.T) {
	for name, freezeFirst := range map[string]bool{"freeze first": true, "freeze last": false} {
		t.Run(name, func(t *testing.T) {
			withEngine(t, nil, func(t *testing.T, w *world) {
				w.tick(w.intent("D", open, put(disabled)))
				if freezeFirst {
					freeze(t, w)
				}
				must(t, w.engine.Hold("bert", queueName, "", time.Time{}))
				if !freezeFirst {
					freeze(t, w)
				}
				w.tick(w.intent("D", closed, put(enabled)))
				w.runIntervals(3)
				w.want(attrPut, disabled)
				_, err := w.engine.ReleaseOnly("bert", queueName, "")
				must(t, err)
				w.runIntervals(2)
				w.want(attrPut, enabled)
			})
		})
	}
}

func TestFreeze_TheLastInstanceGuardStillRestores(t *testing.T) {
	withEngine(t, func(w *world) { w.qmid = "QM2_A"; lowerBoth(w) }, func(t *testing.T, w *world) {
		w.tick(w.intent("D", open, put(disabled)))
		w.want(attrPut, disabled)
		freeze(t, w)
		w.runIntervals(6)
		w.want(attrPut, enabled)
	})
}

func TestFreeze_RaisesOnlyWhatIsLowered(t *testing.T) {
	priority := func(value string) rule.Action {
		return rule.Action{Verb: sample.VerbPriority, Value: value}
	}
	start, stop := rule.Action{Verb: sample.VerbStartChannel}, rule.Action{Verb: sample.VerbStopChannel, AllowLast: true}
	channel := sample.ChannelItem("TO.QM2").String()
	for name, c := range map[string]struct {
		item, attr, value string
		before            []rule.Action
		raise             rule.Action
		want              string
	}{
		"a promotion":                 {queueName, attrPriority, "5", nil, priority("9"), "5"},
		"a queue that a rule lowered": {queueName, attrPriority, "5", []rule.Action{priority("2")}, priority("5"), "5"},
		"a queue that was found at 0": {queueName, attrPriority, "0", nil, priority("1"), "1"},
		"a channel stopped by hand":   {channel, attrStatus, sample.Stopped, nil, start, sample.Stopped},
		"a channel stopped by a rule": {channel, attrStatus, sample.Started, []rule.Action{stop}, start, sample.Started},
	} {
		t.Run(name, func(t *testing.T) {
			withEngine(t, func(w *world) { w.item, w.values[c.attr] = c.item, c.value }, func(t *testing.T, w *world) {
				if c.before != nil {
					w.tick(w.intent("Down", open, c.before...))
					w.runIntervals(2)
					w.want(c.attr, c.before[0].Wanted())
				}
				freeze(t, w)
				w.tick(w.intent("Up", open, c.raise))
				w.runIntervals(3)
				w.want(c.attr, c.want)
			})
		})
	}
}

func TestHold_ThatCannotBeStored_IsNotInForce(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		must(t, w.engine.Hold("anna", "OTHER", "", time.Time{}))
		w.store.setFailing(true)
		for _, queue := range []string{queueName, "OTHER"} {
			if err := w.engine.Hold("anna", queue, "", time.Time{}); err == nil {
				t.Errorf("the hold on %s has succeeded", queue)
			}
		}
		if err := DrainsOf(w.engine).Announce("anna"); err == nil {
			t.Error("the drain has begun")
		}
		w.store.setFailing(false)
		w.runIntervals(1)
		w.crash()
		w.run()
		if holds := w.engine.Holds(); len(holds) != 1 || holds[0].Queue != "OTHER" {
			t.Errorf("holds %+v", holds)
		}
		if lines := w.journal.all(); len(lines) != 1 {
			t.Errorf("journal %+v", lines)
		}
	})
}

func TestRelease_ThatCannotBeStored_LeavesTheHold(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		must(t, w.engine.Hold("anna", queueName, "", time.Time{}))
		w.store.setFailing(true)
		if released, err := w.engine.ReleaseOnly("anna", queueName, ""); err == nil || len(released) > 0 || len(w.engine.Holds()) != 1 {
			t.Errorf("released %+v, error %v, holds %+v", released, err, w.engine.Holds())
		}
		w.store.setFailing(false)
		w.runIntervals(1)
		w.crash()
		w.run()
		if lines := w.journal.all(); len(lines) != 1 || len(w.engine.Holds()) != 1 {
			t.Errorf("journal %+v, holds %+v", lines, w.engine.Holds())
		}
	})
}

func TestReleaseOne_LeavesTheOtherHolds(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		must(t, w.engine.Hold("anna", "*", "", time.Time{}))
		w.runIntervals(1)
		chosen, err := w.engine.SetHold(decide.PersonHold{Queue: "*", By: "bruno"})
		must(t, err)
		_, err = w.engine.ReleaseOne("bruno", "*", chosen.Since)
		must(t, err)
		w.crash()
		w.run()
		if holds := w.engine.Holds(); len(holds) != 1 || holds[0].By != "anna" {
			t.Errorf("holds %+v", holds)
		}
	})
}
