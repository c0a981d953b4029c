package actions

import (
	"strings"
	"testing"
	"time"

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
		d.world, w.created, w.values[attrPriority], w.others[0].ClwlPrty = w, "Monday", "5", 5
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

func (d *deployment) define(created, priority, useQ string) {
	d.created = created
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
	lowered := values{"0", useAny}
	for name, c := range map[string]struct {
		created              string
		set, meanwhile, last values
	}{
		"REPLACE":                        {"Monday", values{"5", "QMGR"}, lowered, values{"5", "QMGR"}},
		"REPLACE with a higher priority": {"Monday", values{"7", "QMGR"}, lowered, values{"7", "QMGR"}},
		"DELETE and DEFINE":              {"Tuesday", values{"3", "LOCAL"}, lowered, values{"3", "LOCAL"}},
		"DEFINE with CLWLUSEQ(ANY)":      {"Tuesday", values{"3", useAny}, lowered, values{"3", useAny}},
		"DEFINE without a priority":      {"Tuesday", values{"0", "QMGR"}, lowered, values{"0", "QMGR"}},
		"DEFINE from a dump":             {"Tuesday", lowered, lowered, values{"5", "QMGR"}},
		"a person sets the priority":     {"Monday", values{"5", useAny}, values{"5", useAny}, values{"5", "QMGR"}},
		"a person, and CRDATE unknown":   {"", values{"5", useAny}, values{"5", useAny}, values{"5", "QMGR"}},
		"a person sets CLWLUSEQ":         {"Monday", values{"0", "QMGR"}, values{"0", "QMGR"}, values{"5", "QMGR"}},
		"a person sets a low priority":   {"Monday", values{"3", "QMGR"}, values{"3", "QMGR"}, values{"3", "QMGR"}},
		"a person sets another CLWLUSEQ": {"Monday", values{"5", "LOCAL"}, values{"5", "LOCAL"}, values{"5", "LOCAL"}},
	} {
		t.Run(name, func(t *testing.T) {
			withLoweredQueue(t, func(_ *testing.T, d *deployment) {
				d.define(c.created, c.set.priority, c.set.useQ)
				d.settle()
				d.repeat()
				d.wantValues(c.meanwhile.priority, c.meanwhile.useQ)
				d.wantRestored(c.last.priority, c.last.useQ)
			})
		})
	}
}

func TestDeployment_InSeveralSteps(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]func(*testing.T, *deployment){
		"a rule that does not lower again": func(_ *testing.T, d *deployment) {
			d.refuses = true
			d.define("Tuesday", "7", "QMGR")
			d.settle()
			d.repeat()
			d.wantValues("7", "QMGR")
		},
		"another kind of rule sets CLWLUSEQ again": func(_ *testing.T, d *deployment) {
			d.define("Monday", "0", "LOCAL")
			d.settle()
			d.tick(d.intent("D", rule.EdgeRepeat, lowerPriority()))
			d.settle()
			d.wantValues("0", useAny)
		},
		"a deployment after a person": func(_ *testing.T, d *deployment) {
			d.define("Monday", "2", useAny)
			d.settle()
			d.define("Tuesday", "4", "QMGR")
			d.settle()
			d.wantValues("0", useAny)
			d.wantRestored("4", "QMGR")
		},
		"a person after a dump": func(_ *testing.T, d *deployment) {
			d.define("Tuesday", "0", useAny)
			d.settle()
			d.define("Tuesday", "2", useAny)
			d.settle()
			d.wantValues("2", useAny)
		},
		"a sample without CRDATE in between": func(_ *testing.T, d *deployment) {
			d.created = ""
			d.settle()
			d.define("Tuesday", "2", useAny)
			d.settle()
			d.wantValues("0", useAny)
		},
		"a sample without the priority": func(_ *testing.T, d *deployment) {
			d.missing = []string{attrPriority}
			d.define("Tuesday", "2", "LOCAL")
			d.settle()
			d.missing = nil
			d.settle()
			d.wantValues("0", useAny)
			d.wantRestored("2", "LOCAL")
		},
		"a program of a rule sets both values": func(_ *testing.T, d *deployment) {
			d.runIntervals(1)
			d.tick(d.intent("S", open, script))
			d.define("Monday", "5", "QMGR")
			d.settle()
			d.wantValues("5", "QMGR")
		},
		"a person raises a queue that had CLWLUSEQ(ANY)": func(_ *testing.T, d *deployment) {
			d.wantRestored("5", "QMGR")
			d.define("Monday", "5", useAny)
			d.tick(d.intent("D", open, lowerPriority()))
			d.runIntervals(3)
			d.wantValues("0", useAny)
			d.define("Monday", "5", useAny)
			d.settle()
			d.wantValues("5", useAny)
		},
		"a person sets CLWLUSEQ of a queue that had priority 0": func(_ *testing.T, d *deployment) {
			d.wantRestored("5", "QMGR")
			d.define("Monday", "0", "QMGR")
			d.tick(d.intent("D", open, lowerPriority()))
			d.runIntervals(3)
			d.wantValues("0", useAny)
			d.define("Monday", "0", "QMGR")
			d.settle()
			d.wantValues("0", "QMGR")
		},
		"CRDATE was unknown when the rule lowered": func(_ *testing.T, d *deployment) {
			d.wantRestored("5", "QMGR")
			d.created = ""
			d.tick(d.intent("D", open, lowerPriority()))
			d.runIntervals(3)
			d.define("Monday", "2", useAny)
			d.settle()
			d.wantValues("2", useAny)
		},
		"automation alters the priority": func(_ *testing.T, d *deployment) {
			d.engine.Automated(map[string]bool{queueName: true})
			d.define("Monday", "2", useAny)
			d.settle()
			d.wantValues("0", useAny)
			d.wantRestored("2", "QMGR")
		},
		"automation alters something else after a person": func(_ *testing.T, d *deployment) {
			d.define("Monday", "2", useAny)
			d.settle()
			d.engine.Automated(map[string]bool{queueName: true})
			d.settle()
			d.wantValues("2", useAny)
		},
		"while the daemon is down": func(_ *testing.T, d *deployment) {
			d.end()
			d.define("Tuesday", "2", useAny)
			d.run()
			d.settle()
			d.wantValues("0", useAny)
			d.wantRestored("2", useAny)
		},
		"the daemon restarts before it lowers again": func(t *testing.T, d *deployment) {
			d.define("Monday", "7", "QMGR")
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
		"a person overrules the deployment while the daemon is down": func(_ *testing.T, d *deployment) {
			d.define("Monday", "7", "QMGR")
			d.runIntervals(1)
			d.end()
			d.define("Monday", "3", "QMGR")
			d.run()
			d.settle()
			d.wantValues("3", "QMGR")
		},
		"another rule holds the priority too": func(_ *testing.T, d *deployment) {
			d.wantRestored("5", "QMGR")
			d.define("Monday", "5", useAny)
			d.tick(d.intent("D", open, lowerPriority()))
			d.runIntervals(3)
			d.tick(d.intent("E", open, lowerPriority()))
			d.runIntervals(1)
			d.define("Tuesday", "5", useAny)
			d.settle()
			d.wantValues("0", useAny)
		},
		"the reader returns first": func(_ *testing.T, d *deployment) {
			d.define("Monday", "7", "QMGR")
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
	for name, undo := range map[string]func(*testing.T, *world){
		"automation": func(_ *testing.T, w *world) {
			w.engine.Automated(map[string]bool{queueName: true})
			w.setByPerson(attrPut, enabled)
			w.runIntervals(1)
		},
		"deployment": func(t *testing.T, w *world) {
			w.setByPerson(attrPut, enabled)
			w.runIntervals(1)
			if _, ok := AdoptReset(w.engine, Reset{Key: w.intent("D", open).Key, Claim: "D", SampledAt: time.Now()}); !ok {
				t.Fatal("the reset was not adopted")
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			withEngine(t, func(w *world) {
				w.opt.Reapply = func(string, string) {}
				w.opt.Redo = func(string, string) bool { return name == "deployment" }
			}, func(t *testing.T, w *world) {
				lower := allowLast(claimed(put(disabled)))
				w.tick(w.intent("D", open, lower))
				w.runIntervals(3)
				undo(t, w)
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
		})
	}
}
