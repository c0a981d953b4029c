package actions

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/situationd/situationd/actions/internal/decide"
)

// HoldKeeper is a Keeper that also records holds, so that they apply to every daemon of the queue
// manager.
type HoldKeeper interface {
	// KeepHold writes the record of a hold. Only a HoldsKeeper keeps the other records with the same pattern.
	KeepHold(ctx context.Context, h PersonHold) error
	// DropHold deletes the records with this pattern, if there are any.
	DropHold(ctx context.Context, queue string) error
}

// HoldsKeeper is a HoldKeeper that records several holds with the same pattern.
type HoldsKeeper interface {
	HoldKeeper
	// HoldKey returns a text that is the same for a hold and for its record, which may be less exact. It does no I/O.
	HoldKey(h *PersonHold) string
	// DropOneHold deletes the record of one hold, if there is one.
	DropOneHold(ctx context.Context, h *PersonHold) error
	// RepairHolds makes the records of a pattern agree, after a daemon of an earlier version has changed some of them.
	RepairHolds(ctx context.Context, queue string) error
}

// oneHoldKeeper adapts a HoldKeeper that has one record for each pattern.
type oneHoldKeeper struct{ HoldKeeper }

// HoldKey uses only the fields that every record has in full.
func (oneHoldKeeper) HoldKey(h *PersonHold) string {
	return fmt.Sprint(h.Queue, " ", h.Since.Unix(), h.AllowRestore)
}

// DropOneHold deletes the only record of the hold's pattern.
func (k oneHoldKeeper) DropOneHold(ctx context.Context, h *PersonHold) error {
	return k.DropHold(ctx, h.Queue)
}

// RepairHolds does nothing, because one record cannot disagree.
func (oneHoldKeeper) RepairHolds(context.Context, string) error { return nil }

// holdsKeeperOf returns the methods of a Keeper for holds, or nil.
func holdsKeeperOf(keeper Keeper) HoldsKeeper {
	switch k := keeper.(type) {
	case HoldsKeeper:
		return k
	case HoldKeeper:
		return oneHoldKeeper{k}
	}
	return nil
}

// ErrStillHeld is wrapped by the error for a shared hold that cannot be released from this host now.
var ErrStillHeld = errors.New("stays, because its record in the queue manager cannot be deleted")

// holdTimeout limits the time to write or delete a hold's record. It is short because a person is
// waiting for the result.
const holdTimeout = 5 * time.Second

// holdKeeper returns the Keeper that records holds, or nil if holds are stored on this host only.
func (st *state) holdKeeper() HoldsKeeper {
	if st.opt.Observe {
		return nil
	}
	return holdsKeeperOf(st.opt.Keeper)
}

// changeHoldRecords runs fn with exclusive access to the hold records. mergeHolds ignores samples that
// overlap with fn, because they may be out of date.
func (e *Engine) changeHoldRecords(ctx context.Context, fn func(context.Context)) {
	h := &e.guards.holds
	h.writeSlot <- struct{}{}
	defer func() {
		e.mu.Lock()
		defer e.mu.Unlock()
		h.wroteAt = time.Now()
		<-h.writeSlot
	}()
	ctx, cancel := context.WithTimeout(ctx, holdTimeout)
	defer cancel()
	fn(ctx)
}

// shareHolds writes a record for each hold that has no record yet, deletes the records of expired holds, and
// repairs the others.
func (e *Engine) shareHolds(ctx context.Context) {
	h, keeper := &e.guards.holds, e.holdKeeper()
	e.mu.Lock()
	upToDate := !h.needsWriter()
	e.mu.Unlock()
	if upToDate || keeper == nil {
		return
	}
	e.changeHoldRecords(ctx, func(ctx context.Context) {
		e.mu.Lock()
		expired, toRepair, local := h.expired, h.toRepair, slices.DeleteFunc(slices.Clone(h.list), func(p PersonHold) bool { return p.Shared })
		h.expired, h.toRepair = nil, nil
		e.mu.Unlock()
		for _, p := range local {
			err := keeper.KeepHold(ctx, p)
			e.mu.Lock()
			if h.shareErr = err; err == nil {
				if i := slices.Index(h.list, p); i >= 0 {
					h.list[i].Shared, h.dirty = true, true
				}
			}
			e.mu.Unlock()
		}
		for i := range expired {
			if err := keeper.DropOneHold(ctx, &expired[i]); err != nil {
				e.log.Debug("cannot delete the record of an expired hold", "queue", expired[i].Queue, "error", err)
			}
		}
		for _, queue := range toRepair {
			if err := keeper.RepairHolds(ctx, queue); err != nil {
				e.log.Debug("cannot repair the records of a hold", "queue", queue, "error", err)
			}
		}
	})
	e.wakeLoop()
}

// needsWriter reports whether records of holds must be written or deleted. The lock is held.
func (h *personHolds) needsWriter() bool {
	return len(h.expired)+len(h.toRepair) > 0 || slices.ContainsFunc(h.list, func(p PersonHold) bool { return !p.Shared })
}

// WhyNotShared returns the error of the last attempt to record a hold in the queue manager.
func (e *Engine) WhyNotShared() error {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.guards.holds.shareErr
}

// dropHoldRecord deletes the record of a hold that a person releases. A hold that is not marked as
// shared may still have a record, if the reply to the write was lost.
func (st *state) dropHoldRecord(ctx context.Context, p *PersonHold) error {
	var err error
	if keeper := st.holdKeeper(); keeper != nil {
		err = keeper.DropOneHold(ctx, p)
	} else if st.opt.Observe {
		err = errors.New("this daemon only observes")
	}
	if err != nil && p.Shared {
		return fmt.Errorf("the hold of %s %w: %w", p.Queue, ErrStillHeld, err)
	}
	return nil
}

// mergeHolds updates the list of holds from the records in a sample that began at the given time. The
// lock is held.
func (st *state) mergeHolds(at time.Time, r *Records) {
	h := &st.guards.holds
	if len(h.writeSlot) > 0 || !at.After(h.wroteAt) {
		return
	}
	now, key := time.Now(), oneHoldKeeper{}.HoldKey
	if k := holdsKeeperOf(st.opt.Keeper); k != nil {
		key = k.HoldKey
	}
	h.expired, h.toRepair = nil, r.HoldsToRepair
	recorded, known := make(map[string]bool, len(r.Holds)), make(map[string]bool, len(h.list))
	for i := range r.Holds {
		recorded[key(&r.Holds[i])] = true
	}
	mayBeHidden := r.Partial || slices.ContainsFunc(r.Damaged, func(d DamagedRecord) bool { return d.Hold })
	var list []PersonHold
	for _, p := range h.list { // the local copy is preferred, because the record may shorten the reason
		if k := key(&p); !p.Shared || recorded[k] || mayBeHidden {
			list, known[k] = append(list, p), true
		} else if !decide.HoldExpired(&p, now) {
			st.log.Info("a hold was released on another host", "queue", p.Queue, "by", p.By)
		}
	}
	for _, p := range r.Holds {
		switch p.Shared = true; {
		case decide.HoldExpired(&p, now) && st.own.cache.role.Acting:
			h.expired = append(h.expired, p)
		case !decide.HoldExpired(&p, now) && !known[key(&p)] && len(list) < maxHolds:
			st.log.Info("a hold was made on another host", "queue", p.Queue, "by", p.By, "reason", p.Reason)
			h.noteNewName(p.Queue, now)
			list = append(list, p)
		}
	}
	if !slices.Equal(list, h.list) {
		h.list, h.dirty = list, true
		st.haltHeldMoves(now)
	}
	if h.needsWriter() {
		st.own.cache.wakeWriter()
	}
}
