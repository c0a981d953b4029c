package actions

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/situations"
)

// PersonHold is a person's order to leave some queues alone. The actions of all situations on these
// queues wait, and the status shows the hold.
type PersonHold struct {
	Queue  string    `json:"queue"` // a name or pattern; * for all
	By     string    `json:"by"`
	Reason string    `json:"reason,omitempty"`
	Since  time.Time `json:"since"`
	Until  time.Time `json:"until,omitzero"` // zero: until it is released
	// AllowRestore lets instances come back: changes that end a lowering still run.
	AllowRestore bool `json:"allow_restore,omitempty"`
	// Shared is set once the hold has a record in the queue manager, where every daemon sees it.
	Shared bool `json:"shared,omitempty"`
}

func (h *PersonHold) expired(now time.Time) bool { return !h.Until.IsZero() && !now.Before(h.Until) }

// blocks reports whether the hold stops an action of this kind. h may be nil.
func (h *PersonHold) blocks(k kind) bool { return h != nil && (k != kindRaising || !h.AllowRestore) }

// Sentence describes the hold.
func (h *PersonHold) Sentence() string {
	s := "held by " + h.By + " since " + h.Since.UTC().Format(time.RFC3339)
	if !h.Until.IsZero() {
		s += " until " + h.Until.UTC().Format(time.RFC3339)
	}
	if h.AllowRestore {
		s += ", restoring is allowed"
	}
	if h.Reason != "" {
		s += ": " + h.Reason
	}
	return s
}

// maxHolds limits the number of holds.
const maxHolds = 1000

// Errors of Hold and Release.
var (
	ErrTooMany     = errors.New("too many holds; release some")
	ErrNothingHeld = errors.New("there is no hold on it")
)

// personHolds contains the holds that people have set, either on this host or through another daemon
// of the queue manager.
type personHolds struct {
	list  []PersonHold
	dirty bool

	writeSlot       chan struct{} // semaphore of size 1, taken while hold records are written or deleted
	wroteAt         time.Time     // when the last write or deletion ended
	shareErr        error         // error of the last attempt to write a record
	expiredPatterns []string      // expired holds whose records must be deleted
}

func newHolds(stored []PersonHold) personHolds {
	return personHolds{list: stored, writeSlot: make(chan struct{}, 1)}
}

// HoldsOn returns the holds in force on an item, the strictest first. A hold protects the local queue, so it
// applies under the name of the base queue and of every alias. row is the item's row in the newest sample. If it is
// nil, only the item's own name is known. HoldsOn is pure, and the guards decide by its result.
func HoldsOn(list []PersonHold, item string, row *situations.Row, now time.Time) []PersonHold {
	var found []PersonHold
	for i := range list {
		if h := &list[i]; !h.expired(now) && h.Covers(item, row) {
			found = append(found, *h)
		}
	}
	slices.SortStableFunc(found, compareStrictness)
	return found
}

// StrictestHold returns the first result of HoldsOn, or nil.
func StrictestHold(list []PersonHold, item string, row *situations.Row, now time.Time) *PersonHold {
	if found := HoldsOn(list, item, row, now); len(found) > 0 {
		return &found[0]
	}
	return nil
}

// HoldOf returns the strictest hold on a name. It knows no aliases; use StrictestHold if there is a sample.
func HoldOf(list []PersonHold, queue string, now time.Time) *PersonHold {
	return StrictestHold(list, queue, nil, now)
}

// Covers reports whether the hold's name or pattern matches an item under any of its names. row may be nil.
func (h *PersonHold) Covers(item string, row *situations.Row) bool {
	names := situations.NewNames(h.Queue)
	return names.Match(item) || row != nil && row.AnyName(names.Match)
}

// compareStrictness sorts holds that forbid restoring first, and then by their end, the latest first.
func compareStrictness(a, b PersonHold) int {
	switch {
	case a.AllowRestore != b.AllowRestore && b.AllowRestore:
		return -1
	case a.AllowRestore != b.AllowRestore:
		return 1
	case a.Until.IsZero() || b.Until.IsZero():
		return a.Until.Compare(b.Until) // the zero time is the earliest, and means no end
	}
	return b.Until.Compare(a.Until)
}

// holdOn returns the strictest hold on an item, under the names that the last good sample shows. The lock is held.
func (g *guards) holdOn(item string, now time.Time) *PersonHold {
	if len(g.holds.list) == 0 {
		return nil
	}
	var row situations.Row
	if good := g.view.lastGood; good != nil {
		row, _ = rowOf(good, item)
	}
	return StrictestHold(g.holds.list, item, &row, now)
}

// flush returns the holds to store, or nil if they have not changed.
func (h *personHolds) flush() *[]PersonHold {
	if !h.dirty {
		return nil
	}
	h.dirty = false
	list := slices.Clone(h.list)
	return &list
}

// Hold stops all actions on the queues that match a name or pattern. The hold lasts until it is
// released, or until the given time if that is not zero. A run that moves messages ends after its unit
// of work. A change or a program that has begun runs to its end.
//
// The hold is stored on this host first, and then recorded in the queue manager. If that fails,
// the hold is not Shared, and the engine tries again after each sample.
func (e *Engine) Hold(by, queue, reason string, until time.Time) error {
	_, err := e.SetHold(PersonHold{Queue: queue, By: by, Reason: reason, Until: until})
	return err
}

// SetHold is like Hold, but takes all fields that a person can set. It returns the hold as it is stored.
func (e *Engine) SetHold(h PersonHold) (PersonHold, error) {
	h.Since, h.Shared = time.Now().UTC(), false
	e.mu.Lock()
	e.guards.holds.list = slices.DeleteFunc(e.guards.holds.list, func(p PersonHold) bool { return p.Queue == h.Queue })
	if len(e.guards.holds.list) >= maxHolds {
		e.mu.Unlock()
		return h, ErrTooMany
	}
	e.guards.holds.list = append(e.guards.holds.list, h)
	e.guards.holds.dirty = true
	e.haltHeldMoves(h.Since)
	e.mu.Unlock()
	e.journalRequest("hold", h.By, h.Queue, h.Sentence(), h.Since)
	if err := e.trySave(); err != nil {
		return h, err
	}
	e.shareHolds(context.Background())
	e.save()
	h.Shared = slices.ContainsFunc(e.Holds(), func(p PersonHold) bool { return p.Queue == h.Queue && p.Shared })
	return h, nil
}

// haltHeldMoves ends the runs that move messages off held queues. The lock is held.
func (st *state) haltHeldMoves(now time.Time) {
	for _, en := range st.outbox.entries {
		if !en.isMoving() {
			continue
		}
		if h := st.guards.holdOn(en.target.Queue, now); h != nil {
			en.haltMove(h.Sentence())
		}
	}
}

// Release ends the hold with exactly this name or pattern; * ends all holds. The waiting actions are
// decided on the next sample. A shared hold stays if its record cannot be deleted.
func (e *Engine) Release(by, queue string) (released []PersonHold, err error) {
	now, held := time.Now().UTC(), e.Holds()
	matches := func(p PersonHold) bool { return p.Queue == queue || queue == "*" }
	if !slices.ContainsFunc(held, matches) {
		if covering := HoldOf(held, queue, now); covering != nil {
			return nil, fmt.Errorf("%w by this name; %s is on hold as %s", ErrNothingHeld, queue, covering.Queue)
		}
		return nil, ErrNothingHeld
	}
	e.changeHoldRecords(context.Background(), func(ctx context.Context) {
		for _, p := range e.Holds() {
			if !matches(p) {
				continue
			}
			if dropErr := e.dropHoldRecord(ctx, &p); dropErr != nil {
				err = dropErr
				continue
			}
			released = append(released, p)
			e.mu.Lock()
			e.guards.holds.list = slices.DeleteFunc(e.guards.holds.list, func(o PersonHold) bool { return o == p })
			e.guards.holds.dirty = true
			e.mu.Unlock()
		}
	})
	for i := range released {
		e.journalRequest("release", by, released[i].Queue, "", now)
	}
	return released, errors.Join(err, e.trySave())
}

// Holds lists the holds that people have set.
func (e *Engine) Holds() []PersonHold {
	e.mu.Lock()
	defer e.mu.Unlock()
	return slices.Clone(e.guards.holds.list)
}

// expireHolds removes the expired holds. The lock is held.
func (st *state) expireHolds(now time.Time) {
	st.guards.holds.list = slices.DeleteFunc(st.guards.holds.list, func(p PersonHold) bool {
		expired := p.expired(now)
		if expired {
			st.guards.holds.dirty = true
			st.log.Info("a hold has expired", "queue", p.Queue, "by", p.By)
		}
		return expired
	})
}

// journalRequest writes the journal line for a person's request that changes no attribute.
func (st *state) journalRequest(action, by, queue, reason string, now time.Time) {
	line := journal.Entry{
		Time: now, ID: fmt.Sprintf("%s:%s:%s:%d", st.opt.QMgr, queue, action, now.UnixNano()), Attempt: 1,
		QMgr: st.opt.QMgr, Queue: situations.ParseItem(queue).Queue(), Channel: situations.ParseItem(queue).Channel(), Item: situations.ParseItem(queue).Other(), Edge: situations.EdgeManual, Action: action, By: by, Result: journal.Done, Reason: reason,
	}
	if err := st.opt.Journal.Append(line, true); err != nil {
		st.log.Error("journal not writable", "error", err)
	}
	st.log.Info(action, "queue", queue, "by", by, "reason", reason)
}
