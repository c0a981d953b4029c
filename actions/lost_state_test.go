package actions

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/actions/statedb"
	"github.com/situationd/situationd/internal/e2e/testseed"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// diskDaemon is a world with files on disk, whose state file can be deleted between two runs.
type diskDaemon struct {
	*world
	dir string
}

func (l *diskDaemon) boot() {
	l.t.Helper()
	l.openFiles(l.dir)
	_, err := l.db.Restore(filepath.Join(l.dir, "actions.jsonl"), localQueue.QMgr)
	must(l.t, err)
	l.run()
}

func (l *diskDaemon) shutDown(deleteState bool) {
	l.t.Helper()
	l.end()
	l.closeFiles()
	if deleteState {
		must(l.t, os.Remove(filepath.Join(l.dir, "state.db")))
	}
}

func (l *diskDaemon) send(in rule.Intent) {
	l.t.Helper()
	l.world.send(in)
	l.runIntervals(4)
}

// The state file is deleted while a value is lowered. The daemon rebuilds the lowering from the journal, lists it,
// and restores it as it would have with the state.
func TestLostState_LoweringsAreRebuiltFromTheJournal(t *testing.T) {
	priority := rule.Action{Verb: sample.VerbPriority, Value: "0", UseQ: "any", Claim: true}
	byPerson := func(t *testing.T, l *diskDaemon) { revertNow(t, l.world, "anna") }
	type lostCase struct {
		name, attr, found, low string
		lower                  []rule.Action
		back                   func(t *testing.T, l *diskDaemon)
		listed                 int
		item                   string
	}
	cases := []lostCase{
		{"the rule finds it idle again, and then served", attrPut, enabled, disabled, []rule.Action{claimed(put(disabled))}, func(t *testing.T, l *diskDaemon) {
			l.send(l.intent("S", open, claimed(put(disabled))))
			if c := l.engine.Claims(); len(c) != 1 || c[0].Baseline != enabled || c[0].Set != disabled {
				t.Errorf("claims %+v", c)
			}
			l.send(l.intent("S", closed, revert))
		}, 1, queueName},
		{"the rule finds it idle in the first sample", attrPut, enabled, disabled, []rule.Action{claimed(put(disabled))}, nil, 1, queueName},
		{"an availability finds it served", attrPut, enabled, disabled, []rule.Action{availability("S", put(disabled))}, func(t *testing.T, l *diskDaemon) {
			l.send(l.intent("S.read", open, availability("S", revert)))
		}, 1, queueName},
		{"a person", attrPut, enabled, disabled, []rule.Action{claimed(put(disabled))}, byPerson, 1, queueName},
		{"priority and useq", attrPriority, "5", "0", []rule.Action{priority}, func(t *testing.T, l *diskDaemon) {
			l.send(l.intent("S", open, priority))
			l.send(l.intent("S", closed, revert))
			l.want(attrUseQ, "QMGR")
		}, 2, queueName},
	}
	for kind := weightRevert; kind <= suspendResume; kind++ {
		attr, low, found := kind.values()
		lower := claimed((&driver{kind: kind}).lowering())
		again := func(_ *testing.T, l *diskDaemon) {
			l.send(l.intent("S", open, lower))
			if c := l.engine.Claims(); len(c) != 1 || c[0].Baseline != found || c[0].Set != low {
				l.t.Errorf("claims %+v", c)
			}
			l.send(l.intent("S", closed, revert))
		}
		cases = append(cases,
			lostCase{lower.String() + ", the rule", attr, found, low, []rule.Action{lower}, again, 1, kind.item()},
			lostCase{lower.String() + ", a person", attr, found, low, []rule.Action{lower}, byPerson, 1, kind.item()})
	}
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				l := &diskDaemon{world: newWorld(t), dir: t.TempDir()}
				l.item = c.item
				l.values[attrPriority], l.values[attrUseQ] = "5", "QMGR"
				l.others[0].ClwlPrty = 9
				situation := "S"
				if c.lower[0].ClaimName != "" {
					situation = "S.idle"
				}
				l.boot()
				l.send(l.intent(situation, open, c.lower...))
				l.want(c.attr, c.low)
				l.shutDown(true)
				l.boot()
				if c.back == nil {
					l.send(l.intent("S", open, c.lower...))
					c.back = func(t *testing.T, l *diskDaemon) { l.send(l.intent("S", closed, revert)) }
				}
				l.runIntervals(2)
				if got := l.engine.Lowered(); len(got) != c.listed {
					t.Errorf("lowered %+v", got)
				}
				c.back(t, l)
				l.runIntervals(2)
				l.want(c.attr, c.found)
				if n := len(l.engine.Lowered()) + len(l.engine.Claims()); n != 0 {
					t.Errorf("left: %+v %+v", l.engine.Lowered(), l.engine.Claims())
				}
				l.shutDown(false)
			})
		})
	}
}

// The daemon is killed just before or after a change, and its state file is lost.
func TestLostState_UnfinishedAttempt(t *testing.T) {
	for i := range 4 {
		made, first := i%2 == 1, i > 1
		t.Run(fmt.Sprintf("made %t, idle in the first sample %t", made, first), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				l := &diskDaemon{world: newWorld(t), dir: t.TempDir()}
				l.boot()
				before, after := enabled, disabled
				must(t, l.file.Append(journal.Entry{
					Time: time.Now(), ID: "S/1.0", Attempt: 1, Situation: "S", QMgr: localQueue.QMgr, Queue: localQueue.Queue, Edge: open,
					Action: "put DISABLED", Before: &before, After: &after, Result: journal.Started,
				}, true))
				if made {
					l.setByPerson(attrPut, disabled)
				}
				l.shutDown(true)
				l.boot()
				if first {
					l.send(l.intent("S", open, claimed(put(disabled))))
					l.want(attrPut, disabled)
					l.send(l.intent("S", closed, revert))
					l.want(attrPut, enabled)
					l.shutDown(false)
					return
				}
				l.runIntervals(2)
				if got := l.engine.Lowered(); len(got) == 1 != made || made && got[0].Before != enabled {
					t.Errorf("lowered %+v", got)
				}
				// The queue is still idle, so the rule lowers it and later restores it.
				l.send(l.intent("S", open, claimed(put(disabled))))
				l.want(attrPut, disabled)
				l.send(l.intent("S", closed, revert))
				l.want(attrPut, enabled)
				l.shutDown(false)
			})
		})
	}
}

// An unfinished lowering of a channel or of the queue manager is rebuilt, too.
func TestLostState_UnfinishedAttemptOnOtherItems(t *testing.T) {
	for kind := weightRevert; kind <= suspendResume; kind++ {
		t.Run(fmt.Sprint(kind), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				l := &diskDaemon{world: newWorld(t), dir: t.TempDir()}
				l.item = kind.item()
				attr, low, found := kind.values()
				l.boot()
				l.dieAfterSet = true
				l.send(l.intent("S", open, (&driver{kind: kind}).lowering()))
				l.shutDown(true)
				l.want(attr, low)
				l.boot()
				l.runIntervals(2)
				if got := l.engine.Lowered(); len(got) != 1 || got[0].Attr != attr || got[0].Before != found || got[0].Target.Queue != l.item {
					t.Errorf("lowered %+v", got)
				}
				revertNow(t, l.world, "anna")
				l.runIntervals(2)
				l.want(attr, found)
				l.shutDown(false)
			})
		})
	}
}

// A state file counts as new until Restore has read the whole journal once. An error or a restart does not end that.
func TestLostState_NewUntilTheJournalWasRead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := &diskDaemon{world: newWorld(t), dir: t.TempDir()}
		l.boot()
		l.send(l.intent("S", open, put(disabled)))
		l.shutDown(true)
		l.openFiles(l.dir)
		l.closeFiles()
		l.openFiles(l.dir)
		path := filepath.Join(l.dir, "actions.jsonl")
		if _, err := l.db.Restore(filepath.Join(path, "no folder"), localQueue.QMgr); err == nil {
			t.Error("an unreadable journal counts as missing")
		}
		l.closeFiles()
		l.openFiles(l.dir)
		for i, want := range []int{1, 0} {
			got, err := l.db.Restore(path, localQueue.QMgr)
			must(t, err)
			if len(got) != want {
				t.Errorf("time %d: %+v", i, got)
			}
		}
		l.closeFiles()
	})
}

// The journal yields no lowering for a value that was restored, or that a person has changed. If the state file
// exists, the journal is ignored.
func TestLostState_NothingElseComesFromTheJournal(t *testing.T) {
	for _, c := range []struct {
		name        string
		since       func(t *testing.T, l *diskDaemon)
		deleteState bool
	}{
		{"restored", func(t *testing.T, l *diskDaemon) { l.send(l.intent("S", closed, revert)) }, true},
		{"changed by a person", func(_ *testing.T, l *diskDaemon) { l.setByPerson(attrPut, enabled) }, true},
		{"changed by a person, the state is there", func(_ *testing.T, l *diskDaemon) { l.setByPerson(attrPut, enabled) }, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				l := &diskDaemon{world: newWorld(t), dir: t.TempDir()}
				l.boot()
				l.send(l.intent("S", open, claimed(put(disabled))))
				c.since(t, l)
				l.shutDown(c.deleteState)
				l.boot()
				l.runIntervals(3)
				if got := l.engine.Lowered(); len(got) != 0 {
					t.Errorf("lowered %+v", got)
				}
				l.want(attrPut, enabled)
				l.shutDown(false)
			})
		})
	}
}

// Several rules lower, raise and restore the levers of one item at random. A replay of the journal must always
// yield the engine's lowerings.
func TestLostState_ReplayMatchesTheEngine(t *testing.T) {
	t.Parallel()
	lever := func(v sample.Verb, value string, claim bool) rule.Action {
		a := rule.Action{Verb: v, Value: value, AllowLast: true, Claim: claim}
		if v == sample.VerbPriority {
			a.UseQ = "any"
		}
		return a
	}
	synctest.Test(t, func(t *testing.T) {
		testseed.Check(struct{ testing.TB }{t}, func(rt *rapid.T) {
			w := newWorld(rapidReporter{t, rt})
			verbs := []sample.Verb{sample.VerbRank, sample.VerbPriority}
			if rapid.Bool().Draw(rt, "channel") {
				w.item = channelItem
				verbs = append(verbs, sample.VerbWeight)
			}
			for _, attr := range []string{attrRank, attrPriority, attrWeight} {
				w.values[attr] = rapid.SampledFrom([]string{"0", "5"}).Draw(rt, "found") // equal values are the hardest to distinguish
			}
			w.run()
			defer w.end()
			for range rapid.IntRange(1, 12).Draw(rt, "edges") {
				verb := rapid.SampledFrom(verbs).Draw(rt, "verb")
				value := rapid.SampledFrom([]string{"0", "3", "5"}).Draw(rt, "value")
				switch rapid.IntRange(0, 4).Draw(rt, "edge") {
				case 0, 1:
					w.tick(w.intent(string(verb)+value, open, lever(verb, value, true)))
				case 2:
					w.tick(w.intent(string(verb)+value, closed, revert))
				case 3:
					w.tick(w.intent("P"+string(verb)+value, open, lever(verb, value, false)))
				default:
					revertNow(t, w, "anna")
				}
				w.runIntervals(4)
				want := map[string]string{}
				for out := range w.engine.own.lowerings.All {
					want[out.Attr] = out.After + " for " + out.Before
				}
				if c := w.engine.own.claims.Get(decide.Target{QMgr: localQueue.QMgr, Queue: w.item}, attrUseQ); c != nil {
					want[attrUseQ] = c.Set + " for " + c.Baseline
				}
				r := statedb.NewReplay(localQueue.QMgr)
				for _, line := range w.journal.all() {
					r.Add(&line)
				}
				got := map[string]string{}
				for _, out := range r.Finish() {
					if out.Target.Queue != w.item {
						rt.Errorf("a lowering of another item: %s", out.Target.Queue)
					}
					got[out.Attr] = out.After + " for " + out.Before
				}
				if diff := cmp.Diff(want, got); diff != "" {
					for _, l := range w.journal.all() {
						rt.Log(l.ID, l.Action, l.Result, l.Attribute, l.Reason)
					}
					rt.Fatal(diff)
				}
			}
		})
	})
}
