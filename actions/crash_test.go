package actions

import (
	"fmt"
	"path/filepath"
	"testing"
	"testing/synctest"

	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/actions/statedb"
	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/situations/sample"
)

// TestCrashAtEveryEffect kills the daemon at each of its side effects in turn: each transaction, journal line
// and command. The journal and the state are on disk. After the restart the queue must match the rule, no claim
// or lowering may be left over, and the journal must have a result for every attempt.
func TestCrashAtEveryEffect(t *testing.T) {
	t.Parallel()
	killAtEach(t, 15, crashQueueAt)
}

// killAtEach runs a scenario for n = 1, 2, ... until the daemon survives. The scenario kills the daemon at its
// n-th side effect. The test fails if there are fewer than least crash points.
func killAtEach(t *testing.T, least int, scenario func(t *testing.T, n int) (killed bool)) {
	t.Helper()
	points := 0
	for killed := true; killed; points++ {
		killed = false
		t.Run(fmt.Sprint(points+1), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { killed = scenario(t, points+1) })
		})
	}
	if points--; points < least { // the last run had no crash
		t.Errorf("only %d points to crash at", points)
	}
	t.Logf("killed at %d points", points)
}

// openFiles makes the world use a state file and a journal in dir.
func (w *world) openFiles(dir string) {
	w.t.Helper()
	var err error
	w.db, err = statedb.Open(filepath.Join(dir, "state.db"))
	must(w.t, err)
	w.file, err = journal.Open(filepath.Join(dir, "actions.jsonl"))
	must(w.t, err)
}

func (w *world) closeFiles() {
	w.t.Helper()
	must(w.t, w.db.Close())
	must(w.t, w.file.Close())
}

// diskJournal writes to a journal file until the daemon crashes. It also keeps the lines in memory.
type diskJournal struct {
	file *journal.Journal
	mem  *memJournal
	g    *crashSwitch
}

func (j diskJournal) Append(e journal.Entry, sync bool) error {
	if e.Result == journal.Started && j.g.atStartLine.Load() {
		j.g.kill()
	}
	if err := j.g.check(); err != nil {
		return err
	}
	if err := j.file.Append(e, sync); err != nil {
		return err
	}
	return j.mem.Append(e, sync)
}

func (j diskJournal) Ready() bool { return j.file.Ready() }

func (j diskJournal) Ends() map[string]journal.Result { return j.file.Ends() }

func (j diskJournal) FileID() string { return j.file.FileID() }

func (j diskJournal) Unstarted(fileIDs map[string]string) []string { return j.file.Unstarted(fileIDs) }

func crashQueueAt(t *testing.T, n int) bool {
	w := newWorld(t)
	dir := t.TempDir()
	w.openFiles(dir)
	defer w.closeFiles()
	w.run()
	w.depth = 30
	w.crasher.crashAt(n)
	w.send(w.intent("Q", open, claimed(put(disabled)), moveAction, script))
	lowering := w.runWithRestarts(6)
	w.want(attrPut, disabled)
	if w.depth != 0 || w.programs.count() == 0 || w.programs.count() > 2 {
		t.Errorf("depth %d, %d programs", w.depth, w.programs.count())
	}
	if s := w.engine.Lowered(); len(s) != 1 || s[0].Before != enabled || !s[0].Claimed {
		t.Errorf("lowered %+v", s)
	}
	w.readers = 1
	w.send(w.intent("Q", closed, revert))
	raising := w.runWithRestarts(6)
	w.want(attrPut, enabled)
	if len(w.engine.Lowered())+len(w.engine.Claims()) > 0 {
		t.Errorf("left %+v %+v", w.engine.Lowered(), w.engine.Claims())
	}
	checkJournal(t, filepath.Join(dir, "actions.jsonl"), w)
	w.end()
	return lowering || raising
}

// checkJournal checks that the file has all lines, that every started attempt has a result, and that the queue
// was lowered once.
func checkJournal(t *testing.T, path string, w *world) {
	t.Helper()
	page, err := journal.Read(path, "", 1000)
	must(t, err)
	if len(page.Lines) != len(w.journal.all()) {
		t.Errorf("%d lines in the file, %d were written", len(page.Lines), len(w.journal.all()))
	}
	d := &driver{world: w}
	d.checkAttemptsEnded()
	sets := 0
	for _, l := range w.journal.all() {
		if l.Action == "put DISABLED" && l.Result == journal.Done {
			sets++
		}
	}
	if sets != 1 {
		t.Errorf("the journal has %d lowerings that were done", sets)
	}
}

// crashingDB writes to a state file until the daemon crashes.
type crashingDB struct {
	*statedb.DB
	g *crashSwitch
}

func (s crashingDB) SaveActions(u statedb.Update) error {
	if err := s.g.check(); err != nil {
		return err
	}
	return s.DB.SaveActions(u)
}

// TestCrashAtEveryEffect_OtherItems is like TestCrashAtEveryEffect, but lowers and restores a channel or the
// queue manager. No change may be made twice, and every value must be restored.
func TestCrashAtEveryEffect_OtherItems(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	for kind := weightRevert; kind < suspendResume; kind++ {
		t.Run(kind.item(), func(t *testing.T) {
			killAtEach(t, 8, func(t *testing.T, n int) bool { return crashItemAt(t, kind, n) })
		})
	}
}

func crashItemAt(t *testing.T, kind ruleKind, n int) bool {
	w := newWorld(t)
	w.item = kind.item()
	w.openFiles(t.TempDir())
	defer w.closeFiles()
	attr, idle, read := kind.values()
	d := &driver{world: w, kind: kind}
	intervals := 6
	if takesEffectLater(attr) { // the restarted daemon first waits for the effect of a command that it may have sent
		intervals += int(effectTimeout / w.interval)
	}
	w.run()
	w.crasher.crashAt(n)
	w.send(w.intent("S", open, d.lowering()))
	lowering := w.runWithRestarts(intervals)
	w.want(attr, idle)
	if s := w.engine.Lowered(); len(s) != 1 || s[0].Before != read || !s[0].Claimed || s[0].Target.Queue != w.item {
		t.Errorf("lowered %+v", s)
	}
	w.send(w.intent("S", closed, revert))
	raising := w.runWithRestarts(intervals)
	w.want(attr, read)
	if left := len(w.engine.Lowered()) + len(w.engine.Claims()); left > 0 || len(w.sets) != 2 {
		t.Errorf("%d left, %d changes", left, len(w.sets))
	}
	d.checkAttemptsEnded()
	for _, l := range w.journal.all() {
		if l.Queue != "" || l.Channel != sample.ParseItem(w.item).Channel() {
			t.Errorf("a line is of queue %q, channel %q", l.Queue, l.Channel)
		}
	}
	w.end()
	return lowering || raising
}
