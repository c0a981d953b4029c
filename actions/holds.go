package actions

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/situationd/situationd/actions/internal/decide"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/situations"
)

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

	writeSlot chan struct{} // semaphore of size 1, taken while hold records are written or deleted
	wroteAt   time.Time     // when the last write or deletion ended
	shareErr  error         // error of the last attempt to write a record
	expired   []PersonHold  // holds whose records must be deleted
	toRepair  []string      // see Records.HoldsToRepair

	// namedAt is when a hold last brought a new name. Earlier samples may not show that the name is an alias.
	namedAt time.Time
}

func newHolds(stored []PersonHold) personHolds {
	return personHolds{list: stored, writeSlot: make(chan struct{}, 1)}
}

// holdOn returns the strictest hold on an item, under the names that the last good sample shows. The lock is held.
func (g *guards) holdOn(item string, now time.Time) *PersonHold {
	if len(g.holds.list) == 0 {
		return nil
	}
	var row situations.Row
	if good := g.view.lastGood; good != nil {
		row, _ = decide.RowOf(good, item)
	}
	return decide.StrictestHold(g.holds.list, item, &row, now)
}

// noteNewName must be called before a hold is added to the list. The lock is held.
func (h *personHolds) noteNewName(name string, now time.Time) {
	if mayNameAnAlias(name) && !slices.ContainsFunc(h.list, func(p PersonHold) bool { return p.Queue == name }) {
		h.namedAt = now
	}
}

// mayNameAnAlias reports whether a hold may cover more queues than those that its name matches.
func mayNameAnAlias(name string) bool {
	return name != "*" && situations.ParseItem(name).Group == situations.GroupQueue
}

// HeldNames returns the names and patterns of the holds that may name an alias. Samples must resolve them, see
// situations.Row.OtherNames.
func HeldNames(list []PersonHold) (names []string) {
	for i := range list {
		if mayNameAnAlias(list[i].Queue) {
			names = append(names, list[i].Queue)
		}
	}
	return names
}

// HasNewHold reports whether a hold has brought a new name after a sample began. All actions then wait for the next
// sample, which shows whether the name is an alias.
func (e *Engine) HasNewHold(sampleBegan time.Time) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return sampleBegan.Before(e.guards.holds.namedAt)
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

// SetHold is like Hold, but takes all fields that a person can set. It returns the hold as it is stored. A request that
// repeats a hold without an end returns that hold.
func (e *Engine) SetHold(h PersonHold) (PersonHold, error) {
	h.Since, h.Shared = time.Now().UTC(), false
	e.mu.Lock()
	stored, err := e.guards.holds.add(h)
	if err != nil {
		e.mu.Unlock()
		return h, err
	}
	e.haltHeldMoves(h.Since)
	e.mu.Unlock()
	e.journalRequest("hold", h.By, h.Queue, stored.Sentence(), h.Since)
	if err := e.trySave(); err != nil {
		return h, err
	}
	e.shareHolds(context.Background())
	e.save()
	stored.Shared = slices.ContainsFunc(e.Holds(), func(p PersonHold) bool { return p.Shared && p.Same(&stored) })
	return stored, nil
}

// add adds a hold, unless it repeats one without an end. It returns the hold in the list. The lock is held.
func (h *personHolds) add(hold PersonHold) (PersonHold, error) {
	for _, old := range h.list {
		repeated := hold
		if repeated.Since = old.Since; old.Until.IsZero() && old.Same(&repeated) {
			return old, nil
		}
	}
	if len(h.list) >= maxHolds {
		return hold, ErrTooMany
	}
	h.noteNewName(hold.Queue, hold.Since)
	h.list, h.dirty = append(h.list, hold), true
	return hold, nil
}

// haltHeldMoves ends the runs that move messages off held queues. The lock is held.
func (st *state) haltHeldMoves(now time.Time) {
	for _, en := range st.outbox.entries {
		if !en.isMoving() {
			continue
		}
		if h := st.guards.holdOn(en.target.Queue, now); h != nil {
			en.haltMove(h.SentenceFor(en.target.Queue))
		}
	}
}

// Release ends the holds with exactly this name or pattern; * ends all holds. The waiting actions are
// decided on the next sample. A shared hold stays if its record cannot be deleted.
func (e *Engine) Release(by, queue string) (released []PersonHold, err error) {
	return e.ReleaseOnly(by, queue, "")
}

// ReleaseOnly is like Release, but ends only the holds with this reason, unless it is blank.
func (e *Engine) ReleaseOnly(by, queue, reason string) (released []PersonHold, err error) {
	now := time.Now().UTC()
	matches := func(p PersonHold) bool { return p.EndedBy(queue, reason) }
	if !slices.ContainsFunc(e.Holds(), matches) {
		return nil, e.nothingToRelease(queue, reason, now)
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
		e.journalRequest("release", by, released[i].Queue, "it was "+released[i].Sentence(), now)
	}
	return released, errors.Join(err, e.trySave())
}

// nothingToRelease returns the error for a release that matches no hold.
func (st *state) nothingToRelease(queue, reason string, now time.Time) error {
	if reason != "" {
		return fmt.Errorf("%w with the reason %q; write the reason as situationd status shows it", ErrNothingHeld, reason)
	}
	st.mu.Lock()
	defer st.mu.Unlock()
	if covering := st.guards.holdOn(queue, now); covering != nil {
		return fmt.Errorf("%w by this name; %s is on hold as %s", ErrNothingHeld, queue, covering.Queue)
	}
	return ErrNothingHeld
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
		expired := decide.HoldExpired(&p, now)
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
