package actions

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/situations/rule"
)

// deployment is a world whose rule D has lowered the priority of a queue that had CLWLPRTY(5) and CLWLUSEQ(QMGR).
type deployment struct {
	*world
	refuses bool // the rule does not lower again
	asked   bool
}

func lowerPriority() rule.Action {
	a := claimed(priority("0"))
	a.UseQ = "any"
	return a
}

func withLoweredQueue(t *testing.T, test func(*testing.T, *deployment)) {
	t.Helper()
	d := &deployment{}
	withEngine(t, func(w *world) {
		d.world, w.values[attrPriority], w.others[0].ClwlPrty = w, "5", 5
		w.opt.Redo = func(claim, item string) bool {
			accepted := claim == "D" && item == queueName && !d.refuses
			d.asked = d.asked || accepted
			return accepted
		}
	}, func(t *testing.T, w *world) {
		w.tick(w.intent("D", open, lowerPriority()))
		d.wantValues("0", useAny)
		test(t, d)
	})
}

func (d *deployment) define(priority, useQ string) {
	d.setByPerson(attrPriority, priority)
	d.setByPerson(attrUseQ, useQ)
}

// settle takes samples, and repeats the rule's action whenever the engine asks for it.
func (d *deployment) settle() {
	for range 4 {
		if d.runIntervals(1); d.asked {
			d.asked = false
			d.repeat()
		}
	}
}

// repeat runs the action of an availability rule again, as the second stage of an outage does.
func (d *deployment) repeat() {
	in := d.intent("D", rule.EdgeRepeat, lowerPriority())
	in.Origin, in.MaxWait = rule.BuiltInRule, time.Minute
	d.tick(in)
}

func (d *deployment) wantValues(priority, useQ string) {
	d.t.Helper()
	d.want(attrPriority, priority)
	d.want(attrUseQ, useQ)
}

// wantRestored clears the rule, and checks the values that the queue is left with.
func (d *deployment) wantRestored(priority, useQ string) {
	d.t.Helper()
	d.tick(d.intent("D", closed, revert))
	d.runIntervals(2)
	d.wantValues(priority, useQ)
	if left := d.engine.Lowered(); len(left)+len(d.engine.Claims()) > 0 {
		d.t.Errorf("still lowered: %+v, claims %+v", left, d.engine.Claims())
	}
}

func TestDeployment_LowersAgainAndRestoresItsValues(t *testing.T) {
	t.Parallel()
	type values struct{ priority, useQ string }
	namesRevert := func(line journal.Entry) bool { return strings.Contains(line.Reason, "run revert or hold") }
	for name, c := range map[string]struct{ set, last values }{
		"REPLACE":                        {values{"5", "QMGR"}, values{"5", "QMGR"}},
		"REPLACE with a higher priority": {values{"7", "QMGR"}, values{"7", "QMGR"}},
		"REPLACE with other values":      {values{"3", "LOCAL"}, values{"3", "LOCAL"}},
		"REPLACE without a priority":     {values{"0", "QMGR"}, values{"5", "QMGR"}},
		"DEFINE from a dump":             {values{"0", useAny}, values{"5", "QMGR"}},
		"ALTER of the priority":          {values{"5", useAny}, values{"5", "QMGR"}},
		"ALTER to a low priority":        {values{"3", useAny}, values{"3", "QMGR"}},
	} {
		t.Run(name, func(t *testing.T) {
			withLoweredQueue(t, func(t *testing.T, d *deployment) {
				d.define(c.set.priority, c.set.useQ)
				d.settle()
				d.wantValues("0", useAny)
				if isRepeated := c.set.priority != "0"; d.engine.Lowered()[0].Repeated != isRepeated {
					t.Errorf("the lowerings are %+v", d.engine.Lowered())
				} else if isRepeated && !slices.ContainsFunc(d.journal.all(), namesRevert) {
					t.Errorf("the journal does not name revert: %+v", d.journal.all())
				}
				d.wantRestored(c.last.priority, c.last.useQ)
			})
		})
	}
}

func TestDeployment_InSeveralSteps(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]func(*testing.T, *deployment){
		"two changes": func(_ *testing.T, d *deployment) {
			d.define("2", useAny)
			d.settle()
			d.define("4", "QMGR")
			d.settle()
			d.wantValues("0", useAny)
			d.wantRestored("4", "QMGR")
		},
		"a sample without the priority": func(_ *testing.T, d *deployment) {
			d.missing = []string{attrPriority}
			d.define("2", "LOCAL")
			d.settle()
			d.missing = nil
			d.settle()
			d.wantValues("0", useAny)
			d.wantRestored("2", "LOCAL")
		},
		"a program of a rule sets both values": func(_ *testing.T, d *deployment) {
			d.runIntervals(1)
			d.tick(d.intent("S", open, script))
			d.define("5", "QMGR")
			d.settle()
			d.wantValues("0", useAny)
		},
		"a formula leaves the values": func(_ *testing.T, d *deployment) {
			d.refuses = true
			d.define("7", "QMGR")
			d.settle()
			d.wantValues("7", "QMGR")
			d.wantRestored("7", "QMGR")
		},
		"a formula with act_again sets them again": func(_ *testing.T, d *deployment) {
			d.refuses = true
			d.define("7", "LOCAL")
			d.settle()
			d.tick(d.intent("D", rule.EdgeRepeat, lowerPriority()))
			d.settle()
			d.wantValues("0", useAny)
			d.wantRestored("7", "LOCAL")
		},
		"after revert": func(t *testing.T, d *deployment) {
			go func() { _, _ = d.engine.RevertFor(t.Context(), "anna", "", "") }()
			d.settle()
			d.define("7", "QMGR")
			d.settle()
			d.wantValues("7", "QMGR")
		},
		"while the daemon is down": func(_ *testing.T, d *deployment) {
			d.end()
			d.define("2", useAny)
			d.run()
			d.settle()
			d.wantValues("0", useAny)
			d.wantRestored("2", "QMGR")
		},
		"the daemon restarts before it lowers again": func(t *testing.T, d *deployment) {
			d.define("7", "QMGR")
			d.runIntervals(1)
			d.asked = false
			if d.runIntervals(1); d.asked {
				t.Error("the rule is asked at every sample")
			}
			d.end()
			d.run()
			d.settle()
			d.wantValues("0", useAny)
			d.end()
			d.run()
			if d.runIntervals(1); d.asked {
				t.Error("the rule is asked although it has lowered again")
			}
			d.wantRestored("7", "QMGR")
		},
		"another rule holds the priority too": func(_ *testing.T, d *deployment) {
			d.wantRestored("5", "QMGR")
			d.define("5", useAny)
			d.tick(d.intent("D", open, lowerPriority()))
			d.runIntervals(3)
			d.tick(d.intent("E", open, lowerPriority()))
			d.runIntervals(1)
			d.define("5", useAny)
			d.settle()
			d.wantValues("0", useAny)
		},
		"the reader returns first": func(_ *testing.T, d *deployment) {
			d.define("7", "QMGR")
			d.runIntervals(1)
			d.wantRestored("7", "QMGR")
		},
		"an ALTER that fails": func(t *testing.T, d *deployment) {
			d.wantRestored("5", "QMGR")
			d.setErrs = 1
			d.tick(d.intent("D", open, lowerPriority()))
			if d.runIntervals(1); d.asked {
				t.Error("the failure counts as a deployment")
			}
		},
	} {
		t.Run(name, func(t *testing.T) { withLoweredQueue(t, test) })
	}
}

// If a startup script of the queue manager or other automation undoes a value, the rule is applied again. Any
// other change is a person's, including one after the first sample that follows a restart.
func TestReapply_ValueUndoneByARestart(t *testing.T) {
	for _, c := range []struct {
		name                      string
		restart, later, automated bool
		again                     string
		foreign                   bool
	}{
		{name: "by a person", foreign: true},
		{name: "by automation", automated: true, again: "D"},
		{name: "by the restart", restart: true, again: "D"},
		{name: "by a person after the restart", restart: true, later: true, foreign: true},
	} {
		t.Run(c.name, func(t *testing.T) {
			var again []string
			withEngine(t, func(w *world) {
				w.opt.Reapply = func(claim, item string) { again = append(again, claim) }
			}, func(t *testing.T, w *world) {
				w.tick(w.intent("D", open, allowLast(claimed(put(disabled)))))
				w.runIntervals(3)
				w.want(attrPut, disabled)
				if c.restart {
					w.sleep(100 * time.Millisecond)
					w.started = time.Now()
				}
				if c.later {
					w.runIntervals(2)
				}
				if c.automated {
					w.engine.Automated(map[string]bool{queueName: true})
				}
				w.setByPerson(attrPut, enabled)
				w.runIntervals(2)
				cl := w.engine.own.claims.Get(localQueue, attrPut)
				if got := strings.Join(again, " "); got != c.again || (cl != nil && cl.Foreign) != c.foreign {
					t.Errorf("again %q, claim %+v", got, cl)
				}
			})
		})
	}
}

func TestReapply_SurvivesARestartOfTheDaemon(t *testing.T) {
	requests := 0
	withEngine(t, func(w *world) {
		w.opt.Reapply = func(string, string) { requests++ }
	}, func(t *testing.T, w *world) {
		restartAndWant := func(want int) {
			t.Helper()
			w.end()
			requests = 0
			w.run()
			if w.runIntervals(3); requests != want {
				t.Errorf("the rule was asked %d times, want %d", requests, want)
			}
		}
		lower := allowLast(claimed(put(disabled)))
		w.tick(w.intent("D", open, lower))
		w.runIntervals(3)
		w.engine.Automated(map[string]bool{queueName: true})
		w.setByPerson(attrPut, enabled)
		w.runIntervals(1)
		restartAndWant(1)

		w.tick(w.intent("D", rule.EdgeRepeat, lower))
		w.runIntervals(3)
		w.want(attrPut, disabled)
		restartAndWant(0)

		w.tick(w.intent("D", closed, revert))
		w.runIntervals(2)
		w.want(attrPut, enabled)
	})
}

func TestReapply_LeavesALaterChangeByAPerson(t *testing.T) {
	withEngine(t, func(w *world) { w.opt.Reapply = func(string, string) {} }, func(t *testing.T, w *world) {
		lower := allowLast(claimed(put(disabled)))
		w.tick(w.intent("D", open, lower))
		w.runIntervals(3)
		w.engine.Automated(map[string]bool{queueName: true})
		w.setByPerson(attrPut, enabled)
		w.runIntervals(1)
		if claims := w.engine.Claims(); len(claims) != 1 || !claims[0].Undone {
			t.Fatalf("claims %+v, want one that is undone", claims)
		}
		w.end()
		w.setByPerson(attrPut, disabled)
		w.run()
		w.runIntervals(3)
		w.tick(w.intent("D", rule.EdgeRepeat, lower))
		w.runIntervals(3)
		w.tick(w.intent("D", closed, revert))
		w.runIntervals(2)
		w.want(attrPut, disabled)
	})
}
