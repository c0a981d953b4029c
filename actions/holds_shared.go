package actions

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"
)

// HoldKeeper is a Keeper that also records holds, so that they apply to every daemon of the queue
// manager.
type HoldKeeper interface {
	// KeepHold writes the record of a hold, and replaces any record with the same pattern.
	KeepHold(ctx context.Context, h PersonHold) error
	// DropHold deletes the record of the hold with this pattern, if there is one.
	DropHold(ctx context.Context, queue string) error
}

// ErrStillHeld is wrapped by the error for a shared hold that cannot be released from this host now.
var ErrStillHeld = errors.New("stays, because its record in the queue manager cannot be deleted")

// holdTimeout limits the time to write or delete a hold's record. It is short because a person is
// waiting for the result.
const holdTimeout = 5 * time.Second

// holdKeeper returns the Keeper that records holds, or nil if holds are stored on this host only.
func (st *state) holdKeeper() HoldKeeper {
	if k, ok := st.opt.Keeper.(HoldKeeper); ok && !st.opt.Observe {
		return k
	}
	return nil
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

// shareHolds writes a record for each hold that has no record yet, and deletes the records of expired
// holds.
func (e *Engine) shareHolds(ctx context.Context) {
	h, keeper := &e.guards.holds, e.holdKeeper()
	e.mu.Lock()
	upToDate := len(h.expiredPatterns) == 0 && !slices.ContainsFunc(h.list, func(p PersonHold) bool { return !p.Shared })
	e.mu.Unlock()
	if upToDate || keeper == nil {
		return
	}
	e.changeHoldRecords(ctx, func(ctx context.Context) {
		e.mu.Lock()
		expired, local := h.expiredPatterns, slices.DeleteFunc(slices.Clone(h.list), func(p PersonHold) bool { return p.Shared })
		h.expiredPatterns = nil
		e.mu.Unlock()
		for _, queue := range expired {
			if err := keeper.DropHold(ctx, queue); err != nil {
				e.log.Debug("cannot delete the record of an expired hold", "queue", queue, "error", err)
			}
		}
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
	})
	e.wakeLoop()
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
		err = keeper.DropHold(ctx, p.Queue)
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
	now := time.Now()
	recorded := make(map[string]PersonHold, len(r.Holds))
	h.expiredPatterns = nil
	for _, p := range r.Holds {
		if p.Shared = true; !p.expired(now) {
			recorded[p.Queue] = p
		} else if st.own.cache.role.Acting {
			h.expiredPatterns = append(h.expiredPatterns, p.Queue)
		}
	}
	var list []PersonHold
	for _, p := range h.list {
		record, exists := recorded[p.Queue]
		delete(recorded, p.Queue)
		switch {
		case !p.Shared, exists && record.Since.Unix() == p.Since.Unix() && record.AllowRestore == p.AllowRestore: // prefer the local copy, because the record may shorten the reason
			list = append(list, p)
		case exists:
			list = append(list, record)
		case r.Partial || slices.ContainsFunc(r.Damaged, func(d DamagedRecord) bool { return d.Hold }):
			list = append(list, p) // the hold's record may be among the unreadable records
		default:
			st.log.Info("a hold was released on another host", "queue", p.Queue)
		}
	}
	for _, p := range r.Holds {
		if record, isNew := recorded[p.Queue]; isNew && len(list) < maxHolds {
			st.log.Info("a hold was made on another host", "queue", p.Queue, "by", p.By, "reason", p.Reason)
			list = append(list, record)
		}
	}
	if !slices.Equal(list, h.list) {
		h.list, h.dirty = list, true
		st.haltHeldMoves(now)
	}
	if len(h.expiredPatterns) > 0 || slices.ContainsFunc(list, func(p PersonHold) bool { return !p.Shared }) {
		st.own.cache.wakeWriter()
	}
}
