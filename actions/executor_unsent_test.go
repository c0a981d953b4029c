package actions

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/actions/statedb"
)

// withJournalFile runs a test with a running engine. Like a daemon's, its journal begins with a line about the rules.
func withJournalFile(t *testing.T, test func(t *testing.T, w *world, path string)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		w, path := newWorld(t), filepath.Join(t.TempDir(), "actions.jsonl")
		var err error
		w.file, err = journal.Open(path)
		must(t, err)
		defer w.file.Close()
		must(t, w.file.Append(journal.Entry{ID: "rules"}, true))
		w.run()
		defer w.end()
		test(t, w, path)
	})
}

// rotateJournal does what logrotate does. The new file gets a line.
func (w *world) rotateJournal(path string) {
	w.t.Helper()
	must(w.t, os.Rename(path, path+"-old"))
	must(w.t, w.file.Append(journal.Entry{ID: "rules again"}, true))
}

// wantPersonsValueKept lets a person set a value while the daemon is down. It must outlast the situation S.
func (w *world) wantPersonsValueKept(attr, value string) {
	w.t.Helper()
	w.setByPerson(attr, value)
	w.run()
	w.runIntervals(3)
	if lowered := w.engine.Lowered(); len(lowered) > 0 {
		w.t.Errorf("the daemon owns the person's value: %+v", lowered)
	}
	w.tick(w.intent("S", closed, revert))
	w.runIntervals(3)
	w.want(attr, value)
}

func TestUnsent_NoStartLine_APersonsValueStays(t *testing.T) {
	for kind := weightRevert; kind < suspendResume; kind++ {
		t.Run(kind.item(), func(t *testing.T) {
			withJournalFile(t, func(_ *testing.T, w *world, _ string) {
				w.item = kind.item()
				w.crasher.atStartLine.Store(true)
				w.tick(w.intent("S", open, (&driver{world: w, kind: kind}).lowering()))
				w.end()
				attr, lowered, _ := kind.values()
				w.wantPersonsValueKept(attr, lowered)
			})
		})
	}
	withJournalFile(t, func(_ *testing.T, w *world, _ string) {
		w.crasher.atStartLine.Store(true)
		w.tick(w.intent("S", open, claimed(put(disabled))))
		w.end()
		w.wantPersonsValueKept(attrPut, disabled)
	})
}

func TestUnsent_NoStartLine_CostsNoAttempt(t *testing.T) {
	withJournalFile(t, func(t *testing.T, w *world, _ string) {
		once := script
		once.Attempts = 1
		w.crasher.atStartLine.Store(true)
		w.tick(w.intent("S", open, once))
		w.runWithRestarts(3)
		if diff := cmp.Diff([]string{"exec /opt/fix DCQ1 started", "exec /opt/fix DCQ1 done"}, w.results()); diff != "" {
			t.Fatal(diff)
		}
		if n := w.journal.all()[0].Attempt; n != 1 {
			t.Errorf("the program ran as attempt %d", n)
		}
	})
}

// Another goroutine may store the state as soon as the lock is free. A restart could not drop a claim without its attempt.
func TestUnsent_ClaimIsNeverStoredWithoutItsAttempt(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		in := w.intent("S", open, claimed(put(disabled)))
		s := w.decideStep(in)
		var next statedb.Update
		must(t, w.engine.executor.beginAttempt(s, flightOf(s), func() { w.engine.outbox.flush(&next) }))
		if next.Progress[in.ID].Flight == nil {
			t.Error("the transaction that gets the claims lacks the attempt")
		}
		w.engine.workers.runWorker(s.target, s)
	})
}

// The disk is full at the start line. A person stops the daemon, and takes the journal away to make room.
func TestUnsent_RefusedStartLine_APersonsValueStays(t *testing.T) {
	withEngine(t, nil, func(_ *testing.T, w *world) {
		s := w.decideStep(w.intent("S", open, claimed(put(disabled))))
		w.journal.setFailing(true)
		w.engine.workers.runWorker(s.target, s)
		w.end()
		w.journal.setFailing(false)
		w.wantPersonsValueKept(attrPut, disabled)
	})
}

func TestUnsent_Withdrawn_APersonsValueStays(t *testing.T) {
	withJournalFile(t, func(t *testing.T, w *world, _ string) {
		w.journal.syncTakes = time.Second
		w.tick(w.intent("S", open, claimed(put(disabled))))
		w.hold(queueName)
		w.store.setFailing(true)
		w.runIntervals(2)
		if !slices.Contains(w.results(), "put DISABLED superseded") {
			t.Fatalf("journal %q", w.results())
		}
		w.crash()
		w.store.setFailing(false)
		w.store.holds = nil
		w.wantPersonsValueKept(attrPut, disabled)
	})
}

// A second daemon finds that the change was not made, and dies as soon as the journal says so.
func TestUnsent_FoundNotMade_APersonsValueStays(t *testing.T) {
	withJournalFile(t, func(t *testing.T, w *world, _ string) {
		w.dieBeforeSet = true
		w.tick(w.intent("S", open, claimed(put(disabled))))
		w.end()
		w.newEngine() // it does not run, so its loop cannot happen to store the state first
		w.sleep(w.interval)
		w.engine.Observe(w.observation())
		w.engine.opt.Journal = lastLineJournal{w.engine.opt.Journal, w.crasher}
		w.engine.executor.perform(w.engine.workers.nextStep(w.engine.outbox.targets[localQueue], time.Now()))
		if !slices.Contains(w.results(), "put DISABLED in_doubt") {
			t.Errorf("journal %q", w.results())
		}
		w.wantPersonsValueKept(attrPut, disabled)
	})
}

// lastLineJournal kills the daemon after one line.
type lastLineJournal struct {
	Recorder
	crasher *crashSwitch
}

func (j lastLineJournal) Append(e journal.Entry, sync bool) error {
	defer j.crasher.kill()
	return j.Recorder.Append(e, sync)
}

// In each case the daemon has disabled the queue, although the journal's last word suggests otherwise.
func TestUnsent_ChangeThatWasSent_IsRestored(t *testing.T) {
	lower := func(w *world) { w.tick(w.intent("S", open, claimed(put(disabled)))) }
	for name, play := range map[string]func(w *world, path string){
		"the start line was rotated away": func(w *world, path string) {
			w.dieAfterSet = true
			lower(w)
			w.rotateJournal(path)
		},
		"the reply was lost, and the retry has no start line": func(w *world, _ string) {
			w.lostSets = 1
			lower(w)
			w.crasher.atStartLine.Store(true)
			w.sleep(backoffFirst)
		},
		"the reply was lost, and the retry could not be stored": func(w *world, _ string) {
			w.lostSets = 1
			lower(w)
			w.store.setFailing(true)
			w.sleep(backoffFirst)
			w.store.setFailing(false)
			w.engine.save()
		},
		"the reply was lost, and the intent ended on a full disk": func(w *world, _ string) {
			w.lostSets = 1
			w.onSet = func(setCall) { w.store.setFailing(true) }
			lower(w)
			w.tick(w.intent("S", closed))
			w.onSet = nil
		},
	} {
		t.Run(name, func(t *testing.T) {
			withJournalFile(t, func(_ *testing.T, w *world, path string) {
				play(w, path)
				w.crash()
				w.want(attrPut, disabled)
				w.store.setFailing(false)
				w.run()
				w.runIntervals(3)
				w.tick(w.intent("S", closed, revert))
				w.runIntervals(3)
				w.want(attrPut, enabled)
			})
		})
	}
}
