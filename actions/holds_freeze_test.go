package actions

import (
	"testing"
	"time"

	"github.com/situationd/situationd/situations"
)

func freeze(t *testing.T, w *world) {
	t.Helper()
	_, err := w.engine.SetHold(PersonHold{Queue: "*", By: "anna", AllowRestore: true})
	must(t, err)
}

func TestFreeze_RestoresAndDoesNothingElse(t *testing.T) {
	bubble(t, nil, func(t *testing.T, w *world) {
		w.tick(w.intent("D", open, put(disabled)))
		w.want(attrPut, disabled)
		freeze(t, w)
		w.crash()
		w.run()
		w.tick(w.intent("D", closed, put(enabled), script))
		w.pass(2)
		w.want(attrPut, enabled)
		w.wantHeld("D", HoldPerson)

		w.depth = 10
		w.tick(w.intent("E", open, put(disabled)), w.intent("F", open, disableAll[1]))
		w.pass(30)
		w.want(attrPut, enabled)
		w.wantHeld("E", HoldPerson)
		w.wantHeld("F", HoldPerson)
		if w.programs.count() != 0 || w.depth != 10 {
			t.Errorf("%d programs ran, and %d of 10 messages are left", w.programs.count(), w.depth)
		}
	})
}

func TestFreeze_AFullHoldWinsInAnyOrder(t *testing.T) {
	for name, freezeFirst := range map[string]bool{"freeze first": true, "freeze last": false} {
		t.Run(name, func(t *testing.T) {
			bubble(t, nil, func(t *testing.T, w *world) {
				w.tick(w.intent("D", open, put(disabled)))
				if freezeFirst {
					freeze(t, w)
				}
				must(t, w.engine.Hold("bert", queueName, "", time.Time{}))
				if !freezeFirst {
					freeze(t, w)
				}
				w.tick(w.intent("D", closed, put(enabled)))
				w.pass(3)
				w.want(attrPut, disabled)
				_, err := w.engine.Release("bert", queueName)
				must(t, err)
				w.pass(2)
				w.want(attrPut, enabled)
			})
		})
	}
}

func TestFreeze_TheLastInstanceGuardStillRestores(t *testing.T) {
	bubble(t, func(w *world) { w.qmid = "QM2_A"; lowerBoth(w) }, func(t *testing.T, w *world) {
		w.tick(w.intent("D", open, put(disabled)))
		w.want(attrPut, disabled)
		freeze(t, w)
		w.pass(6)
		w.want(attrPut, enabled)
	})
}

func TestFreeze_RaisesOnlyWhatIsLowered(t *testing.T) {
	priority := func(value string) situations.Action {
		return situations.Action{Verb: situations.VerbPriority, Value: value}
	}
	start, stop := situations.Action{Verb: situations.VerbStartChannel}, situations.Action{Verb: situations.VerbStopChannel, AllowLast: true}
	channel := situations.ChannelItem("TO.QM2").String()
	for name, c := range map[string]struct {
		item, attr, value string
		before            []situations.Action
		raise             situations.Action
		want              string
	}{
		"a promotion":                 {queueName, attrPriority, "5", nil, priority("9"), "5"},
		"a queue that a rule lowered": {queueName, attrPriority, "5", []situations.Action{priority("2")}, priority("5"), "5"},
		"a queue that was found at 0": {queueName, attrPriority, "0", nil, priority("1"), "1"},
		"a channel stopped by hand":   {channel, attrStatus, situations.Stopped, nil, start, situations.Stopped},
		"a channel stopped by a rule": {channel, attrStatus, situations.Started, []situations.Action{stop}, start, situations.Started},
	} {
		t.Run(name, func(t *testing.T) {
			bubble(t, func(w *world) { w.item, w.values[c.attr] = c.item, c.value }, func(t *testing.T, w *world) {
				if c.before != nil {
					w.tick(w.intent("Down", open, c.before...))
					w.pass(2)
					w.want(c.attr, c.before[0].Wanted())
				}
				freeze(t, w)
				w.tick(w.intent("Up", open, c.raise))
				w.pass(3)
				w.want(c.attr, c.want)
			})
		})
	}
}
