package actions

import (
	"fmt"
	"path/filepath"
	"testing"
	"testing/synctest"

	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/situations"
)

// TestCrashAtEveryEffect kills a daemon at each thing it does to the world, one
// by one: each transaction, each line of the journal, each command. It has a
// journal and a state of its own on disk. After the restart the queue is as the
// rule says, nothing is claimed or lowered without a reason, and the journal
// tells of every attempt how it ended.
func TestCrashAtEveryEffect(t *testing.T) {
	t.Parallel()
	killAtEach(t, 15, crashAt)
}

// killAtEach runs a life in which the daemon is killed at its n-th effect, for
// every n until it comes through, and wants at least so many of them.
func killAtEach(t *testing.T, least int, life func(t *testing.T, n int) (killed bool)) {
	t.Helper()
	points := 0
	for killed := true; killed; points++ {
		killed = false
		t.Run(fmt.Sprint(points+1), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { killed = life(t, points+1) })
		})
	}
	if points--; points < least { // the last life was whole
		t.Errorf("only %d points to crash at", points)
	}
	t.Logf("killed at %d points", points)
}

// toDisk gives a world a state and a journal on disk.
func (w *world) toDisk(dir string) {
	w.t.Helper()
	var err error
	w.db, err = OpenDB(filepath.Join(dir, "state.db"))
	must(w.t, err)
	w.file, err = journal.Open(filepath.Join(dir, "actions.jsonl"))
	must(w.t, err)
}

func (w *world) offDisk() {
	w.t.Helper()
	must(w.t, w.db.Close())
	must(w.t, w.file.Close())
}

// diskJournal is the journal on disk, behind a gate, and remembers its lines.
type diskJournal struct {
	file *journal.Journal
	mem  *memJournal
	g    *gate
}

func (j diskJournal) Append(e journal.Entry, sync bool) error {
	if err := j.g.pass(); err != nil {
		return err
	}
	if err := j.file.Append(e, sync); err != nil {
		return err
	}
	return j.mem.Append(e, sync)
}

func (j diskJournal) Ready() bool { return j.file.Ready() }

func (j diskJournal) Ends() map[string]journal.Result { return j.file.Ends() }

func crashAt(t *testing.T, n int) bool {
	w := newWorld(t)
	dir := t.TempDir()
	w.toDisk(dir)
	defer w.offDisk()
	w.run()
	w.depth = 30
	w.gate.set(n)
	w.send(w.intent("Q", open, claimed(put(disabled)), moving, script))
	lowering := w.survive(6)
	w.want(attrPut, disabled)
	if w.depth != 0 || w.programs.count() == 0 || w.programs.count() > 2 {
		t.Errorf("depth %d, %d programs", w.depth, w.programs.count())
	}
	if s := w.engine.Lowered(); len(s) != 1 || s[0].Before != enabled || !s[0].Claimed {
		t.Errorf("lowered %+v", s)
	}
	w.readers = 1
	w.send(w.intent("Q", closed, revert))
	raising := w.survive(6)
	w.want(attrPut, enabled)
	if len(w.engine.Lowered())+len(w.engine.Claims()) > 0 {
		t.Errorf("left %+v %+v", w.engine.Lowered(), w.engine.Claims())
	}
	journalTells(t, filepath.Join(dir, "actions.jsonl"), w)
	w.end()
	return lowering || raising
}

// journalTells reads the file: every attempt that started has an end.
func journalTells(t *testing.T, path string, w *world) {
	t.Helper()
	page, err := journal.Read(path, "", 1000)
	must(t, err)
	if len(page.Lines) != len(w.journal.all()) {
		t.Errorf("%d lines in the file, %d were written", len(page.Lines), len(w.journal.all()))
	}
	d := &drive{world: w}
	d.pairs()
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

// gatedDB is the state on disk behind a gate.
type gatedDB struct {
	*DB
	g *gate
}

func (s gatedDB) SaveActions(u Update) error {
	if err := s.g.pass(); err != nil {
		return err
	}
	return s.DB.SaveActions(u)
}

// TestCrashAtEveryEffect_OtherItems kills a daemon at each thing it does while it
// lowers a channel or the queue manager and gives it back, on a journal and a
// state on disk: nothing is set twice that was set, and all of it is given back.
func TestCrashAtEveryEffect_OtherItems(t *testing.T) {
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
	w.toDisk(t.TempDir())
	defer w.offDisk()
	attr, idle, read := kind.values()
	d := &drive{world: w, kind: kind}
	w.run()
	w.gate.set(n)
	w.send(w.intent("S", open, d.lowering()))
	lowering := w.survive(6)
	w.want(attr, idle)
	if s := w.engine.Lowered(); len(s) != 1 || s[0].Before != read || !s[0].Claimed || s[0].Target.Queue != w.item {
		t.Errorf("lowered %+v", s)
	}
	w.send(w.intent("S", closed, revert))
	raising := w.survive(6)
	w.want(attr, read)
	if left := len(w.engine.Lowered()) + len(w.engine.Claims()); left > 0 || len(w.sets) != 2 {
		t.Errorf("%d left, %d changes", left, len(w.sets))
	}
	d.pairs()
	for _, l := range w.journal.all() {
		if l.Queue != "" || l.Channel != situations.ParseItem(w.item).Channel() {
			t.Errorf("a line is of queue %q, channel %q", l.Queue, l.Channel)
		}
	}
	w.end()
	return lowering || raising
}
