package simtest

import (
	"context"
	"errors"
	"fmt"
	"hash/fnv"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/actions/statedb"
	"github.com/situationd/situationd/internal/alerting/notify"
	"github.com/situationd/situationd/internal/daemon"
	"github.com/situationd/situationd/internal/e2e/readback"
	"github.com/situationd/situationd/redistribute"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/rule"
)

var (
	errDead = errors.New("this process is dead")
	errFull = errors.New("no space left on device")
)

// disk wraps a daemon's state and journal, and can kill the daemon between any two writes. Later writes are
// discarded, so the next life finds the files as they were at the moment of death.
type disk struct {
	d *simDaemon

	mu       sync.Mutex
	state    daemon.State
	recorder actions.Recorder
	synced   int64                    // length of the journal that survives a power failure
	full     bool                     // the journal cannot be written
	ended    bool                     // the files have been copied for the next life
	open     map[string]journal.Entry // by queue: the attempt that the journal shows as in progress
	// flights are the attempts that the state records as started, by intent.
	flights map[string]*statedb.Flight
}

func newDisk(d *simDaemon) *disk {
	return &disk{d: d, open: map[string]journal.Entry{}, flights: map[string]*statedb.Flight{}}
}

func (k *disk) wrap(s daemon.State, r actions.Recorder) (daemon.State, actions.Recorder) {
	k.state = readback.Wrap(s, func(err error) { k.d.h.w.fail("%s: %v", k.d.h.name, err) })
	k.recorder = r
	k.synced = k.length()
	return k, k
}

func (k *disk) Check() error { return k.state.Check() }

func (k *disk) journal() string {
	return filepath.Join(k.d.data, "daemon", k.d.h.name, "actions.jsonl")
}

func (k *disk) length() int64 {
	info, err := os.Stat(k.journal())
	if err != nil {
		return 0
	}
	return info.Size()
}

// write performs one write, and may kill the daemon before or after it.
func (k *disk) write(what string, do func() error) error {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.maybeDie("before " + what) {
		return errDead
	}
	err := do()
	if k.maybeDie("after " + what) {
		return errDead
	}
	return err
}

func (k *disk) maybeDie(when string) bool {
	if !k.d.alive.Load() {
		return true
	}
	w := k.d.h.w
	if !k.d.shouldDie(when) {
		return false
	}
	k.markDead(false)
	w.onDriver(k.d.h.number, "died", func() {
		w.counts.DaemonDiedWriting++
		k.d.afterDeath("died at its disk")
	})
	return true
}

// shouldDie decides at random whether the daemon dies at a write.
func (d *simDaemon) shouldDie(when string) bool {
	w := d.h.w
	w.mu.Lock()
	off := w.deathsOff
	w.mu.Unlock()
	return !off && float64(d.draw(when, 1<<30)) < w.params.dieAtWrite*(1<<30)
}

// draw returns a pseudo-random number below most. A daemon runs many goroutines, so the number depends on the
// purpose what and not on the order in which they call.
func (d *simDaemon) draw(what string, most int64) int64 {
	d.drawing.Lock()
	d.drawn[what]++
	n := d.drawn[what]
	d.drawing.Unlock()
	h := fnv.New64a()
	fmt.Fprintf(h, "%d %s %d %s %d", d.h.w.seed, d.h.name, d.life, what, n)
	return int64(rand.New(rand.NewPCG(h.Sum64(), d.h.w.seed)).Uint64N(uint64(most)))
}

// die marks the daemon as dead and copies its disk. It returns false if the daemon was already dead.
func (k *disk) die(power bool) bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	if !k.d.alive.Load() {
		return false
	}
	k.markDead(power)
	return true
}

func (k *disk) markDead(power bool) {
	k.d.alive.Store(false)
	k.copy(power)
}

// end copies the disk of a daemon that shut down normally.
func (k *disk) end() {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.d.alive.Swap(false) {
		k.copy(false)
	}
}

// copy copies the daemon's files to the folder of its next life. If power is set, a random part of the journal's
// unsynced tail is lost.
func (k *disk) copy(power bool) {
	if k.ended {
		return
	}
	k.ended = true
	from, to := filepath.Join(k.d.data, "daemon", k.d.h.name), filepath.Join(k.d.h.data(k.d.life+1), "daemon", k.d.h.name)
	if err := os.MkdirAll(to, 0o750); err != nil {
		k.d.h.w.fail("%v", err)
		return
	}
	entries, err := os.ReadDir(from)
	if err != nil {
		k.d.h.w.fail("%v", err)
		return
	}
	for _, e := range entries {
		if e.IsDir() || e.Name() == "lock" {
			continue
		}
		text, err := os.ReadFile(filepath.Join(from, e.Name()))
		if errors.Is(err, os.ErrNotExist) && filepath.Ext(e.Name()) == ".new" {
			continue // the daemon has renamed it since the listing
		}
		if err == nil && power && e.Name() == "actions.jsonl" {
			lost := int64(len(text)) - k.synced
			if lost > 0 {
				text = text[:int64(len(text))-k.d.draw("power", lost+1)]
			}
		}
		if err == nil {
			err = os.WriteFile(filepath.Join(to, e.Name()), text, 0o600)
		}
		if err != nil {
			k.d.h.w.fail("%v", err)
		}
	}
}

// setFull makes journal writes fail, or succeed again.
func (k *disk) setFull(full bool) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.full = full
}

// budgetMinute is a minute minus the time that peers may take to agree. That time passes between the reservation
// of the budget and the journal line.
const budgetMinute = time.Minute - 6*time.Second

// lowers reports whether a journal line is about lowering an instance.
func lowers(e *journal.Entry) bool {
	return e.Action == "put DISABLED" || e.Action == "rank 0" || e.Action == "priority 0"
}

// checkBudget checks that no more actions start in a minute than the daemon's configuration allows. It needs no
// lock, because only one goroutine writes the journal at a time.
func (h *host) checkBudget(e *journal.Entry) {
	first, _, _ := strings.Cut(e.Action, " ")
	if e.Result != "started" || !lowers(e) && first != "exec" && first != "mqsc" {
		return
	}
	now := time.Now()
	h.taken = slices.DeleteFunc(h.taken, func(at time.Time) bool { return now.Sub(at) >= budgetMinute })
	h.taken = append(h.taken, now)
	if most := h.w.params.limits.Budget; len(h.taken) > most {
		h.w.fail("the daemon of %s started %d actions within a minute; the budget is %d", h.name, len(h.taken), most)
	}
}

func (k *disk) unwritable() bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.full
}

func (k *disk) Append(e journal.Entry, sync bool) error {
	err := k.write(fmt.Sprint(e.ID, e.Attempt, e.Result), func() error {
		if k.full {
			if e.Result != journal.Started {
				k.d.moves.onJournalLine(&e) // the run is over, although its line is lost
			}
			return errFull
		}
		if err := k.recorder.Append(e, sync); err != nil {
			return err
		}
		if sync {
			k.synced = k.length()
		}
		k.d.moves.onJournalLine(&e)
		if a := k.d.h.w.account; a != nil {
			a.onJournalLine(e)
		}
		k.d.h.checkBudget(&e)
		if e.Result == "started" && sync {
			k.open[e.Queue] = e
		} else if o := k.open[e.Queue]; o.ID == e.ID && o.Attempt == e.Attempt {
			delete(k.open, e.Queue)
		}
		k.d.h.w.note("journal %s %s %s %s %s %s.%d %s moved %d remaining %d", k.d.h.name, e.Queue, e.Action, e.Edge, e.Result, e.ID, e.Attempt, e.Reason, e.Moved, e.Remaining)
		return nil
	})
	if err != nil && e.Result == journal.Started {
		k.d.h.unwritten.Store(journal.AttemptKey(e.ID, e.Attempt), true)
	}
	return err
}

func (k *disk) Ready() bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	return !k.full && k.d.alive.Load() && k.recorder.Ready()
}

func (k *disk) Ends() map[string]journal.Result { return k.recorder.Ends() }

func (k *disk) FileID() string { return k.recorder.FileID() }

func (k *disk) Unstarted(fileIDs map[string]string) []string { return k.recorder.Unstarted(fileIDs) }

// inProgress returns the unfinished attempt on a queue whose start line has been synced.
func (k *disk) inProgress(queue string) (journal.Entry, bool) {
	k.mu.Lock()
	defer k.mu.Unlock()
	e, ok := k.open[queue]
	return e, ok
}

func (k *disk) Load() ([]situations.ItemRecord, error) { return k.state.Load() }

func (k *disk) Commit(ctx context.Context, changes []situations.ItemChange, intents []rule.Intent) error {
	return k.write("commit", func() error { return k.state.Commit(ctx, changes, intents) })
}

func (k *disk) LoadActions() (statedb.Stored, error) {
	stored, err := k.state.LoadActions()
	for i := range stored.Intents {
		k.flights[stored.Intents[i].Intent.ID] = stored.Intents[i].Progress.Flight
	}
	return stored, err
}

func (k *disk) SaveActions(u statedb.Update) error {
	return k.write("save "+keyOf(&u), func() error {
		if err := k.state.SaveActions(u); err != nil {
			return err
		}
		for id, p := range u.Progress {
			k.flights[id] = p.Flight
		}
		for _, id := range u.Finished {
			delete(k.flights, id)
		}
		return nil
	})
}

// pendingFlights returns the attempts on a queue whose result the daemon has not stored.
func (k *disk) pendingFlights(queue string) (flights []*statedb.Flight) {
	k.mu.Lock()
	defer k.mu.Unlock()
	for id, f := range k.flights {
		if f == nil || !strings.HasPrefix(id, k.d.h.name+":"+queue+":") {
			continue
		}
		flights = append(flights, f)
	}
	return flights
}

// keyOf returns a key that identifies a transaction of the action engine.
func keyOf(u *statedb.Update) string {
	ids := slices.Sorted(maps.Keys(u.Progress))
	return strings.Join(append(ids, u.Finished...), " ")
}

func (k *disk) LoadAlerts() ([]notify.SentAlert, error) { return k.state.LoadAlerts() }

func (k *disk) SaveAlerts(a []notify.SentAlert) error {
	return k.write("alerts", func() error { return k.state.SaveAlerts(a) })
}

func (k *disk) LoadLedger(queue string, since time.Time) ([]redistribute.LedgerEntry, error) {
	var out []redistribute.LedgerEntry
	err := k.write("ledger "+queue, func() (err error) { out, err = k.state.LoadLedger(queue, since); return err })
	return out, err
}

func (k *disk) AppendLedger(queue string, entries []redistribute.LedgerEntry) error {
	return k.write("ledger "+queue, func() error { return k.state.AppendLedger(queue, entries) })
}
