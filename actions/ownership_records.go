package actions

import (
	"context"
	"slices"
	"time"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/statedb"
)

// Keeper records lowered values in the queue manager itself, so that a daemon on another host
// can restore them.
type Keeper interface {
	// Keep replaces the record of one item. If lowered is empty, Keep deletes the record.
	Keep(ctx context.Context, t decide.Target, lowered []decide.Out) error
}

const (
	recordTimeout         = 30 * time.Second // for one record
	recordRetry           = time.Minute
	recordShutdownTimeout = 5 * time.Second // for writing all stale records at shutdown
)

// record is the engine's copy of one target's record in the queue manager.
type record struct {
	lowered []decide.Out // the lowered values, sorted by attribute; empty if there is no record
	// unknown is set if the record is damaged, or if the last write failed.
	unknown        bool
	writing        chan struct{} // closed when the current write ends; nil if no write is running
	wroteAt        time.Time     // end of the last write: a sample that began earlier is out of date
	missingSamples int           // consecutive samples that lack the target
}

// recordCache is the engine's copy of all records in the queue manager. The engine's lock guards it.
type recordCache struct {
	records map[decide.Target]*record
	stale   map[decide.Target]bool // targets whose record may have to be written
	wake    chan struct{}

	role          Role // this daemon's role at the last sample
	reconciled    bool // Reconcile was called, so role and records come from samples
	adoptedTerm   int  // the last Role.Term in which this daemon adopted the records
	fullyReadTerm int  // the last Role.Term in which a sample could read all records
	problems      []RecordProblem
	overdueSince  time.Time // see Engine.Overdue
	refusedAt     time.Time // when the queue manager last refused a record
}

func newRecordCache() recordCache {
	return recordCache{records: map[decide.Target]*record{}, stale: map[decide.Target]bool{}, wake: make(chan struct{}, 1)}
}

// markStale marks the record of a target as stale.
func (k *recordCache) markStale(t decide.Target) {
	k.stale[t] = true
	k.wakeWriter()
}

func (k *recordCache) wakeWriter() {
	select {
	case k.wake <- struct{}{}:
	default:
	}
}

// markRecordsStale marks the records that a transaction makes stale. It skips the targets that are
// being changed, because their workers write the records. The lock is held.
func (st *state) markRecordsStale(u *statedb.Update) {
	mark := func(t decide.Target) {
		if tg := st.outbox.targets[t]; tg == nil || !tg.isBeingChanged() {
			st.own.cache.markStale(t)
		}
	}
	for _, out := range slices.Concat(u.Out, u.In) {
		mark(out.Target)
	}
	for _, cl := range slices.Concat(u.Claims, u.Unclaimed) {
		mark(cl.Target)
	}
}

// recordOf returns the copy of a target's record, and creates it if necessary.
func (k *recordCache) recordOf(t decide.Target) *record {
	r := k.records[t]
	if r == nil {
		r = &record{unknown: !k.reconciled}
		k.records[t] = r
	}
	return r
}

// matches reports whether the record is known to contain exactly these values.
func (r *record) matches(lowered []decide.Out) bool {
	return !r.unknown && slices.EqualFunc(r.lowered, lowered, func(a, b decide.Out) bool {
		return a.Attr == b.Attr && a.Before == b.Before && a.After == b.After && a.Situation == b.Situation
	})
}

// wantedRecord returns the values that a target's record must have: those that are lowered, and
// those that are being lowered or restored. The lock is held.
func (st *state) wantedRecord(t decide.Target) []decide.Out {
	claims, lowered := st.own.copyOf(t)
	for out := range lowered.All {
		if out.Record == decide.RecordMissing {
			lowered.Drop(t, out.Attr)
		}
	}
	for i := range claims {
		if cl := &claims[i]; cl.Doubt && cl.Set == cl.Baseline { // the restore is unconfirmed, and may still fail
			cl.Set = cl.Prev
		}
	}
	if tg := st.outbox.targets[t]; tg != nil {
		for _, en := range tg.entries {
			statedb.AddInFlight(lowered, t, &en.intent, &en.progress)
		}
	}
	values := decide.MergeChangedValues(claims, lowered)
	list := make([]decide.Out, len(values))
	for i := range values {
		list[i] = values[i].Out
		// CLWLUSEQ has only a claim. It belongs to the situation that lowered the lever.
		lever := slices.IndexFunc(values, func(s decide.Standing) bool {
			return s.Attr != decide.AttrUseQ && slices.Contains(s.Rules, list[i].Situation)
		})
		if list[i].Attr == decide.AttrUseQ && lever >= 0 {
			list[i].Situation = values[lever].Situation
		}
	}
	return list
}

// writeRecord brings the record of a target up to date. It writes nothing if the record is right
// already, because every DEFINE is an event in the site's audit trail.
func (st *state) writeRecord(ctx context.Context, t decide.Target) error {
	if st.opt.Keeper == nil || st.recheckInactive(ctx) != "" {
		return nil // the acting daemon compares the record at its next sample
	}
	ctx, cancel := context.WithTimeout(ctx, recordTimeout)
	defer cancel()
	k := &st.own.cache
	st.mu.Lock()
	for busy := k.recordOf(t).writing; busy != nil; busy = k.recordOf(t).writing {
		st.mu.Unlock()
		<-busy
		st.mu.Lock()
	}
	r, wanted := k.recordOf(t), st.wantedRecord(t)
	delete(k.stale, t)
	if r.matches(wanted) || !st.ownsRecords() {
		st.markWritten(t, r)
		st.mu.Unlock()
		return nil
	}
	r.writing = make(chan struct{})
	st.mu.Unlock()

	err := st.opt.Keeper.Keep(ctx, t, wanted)

	st.mu.Lock()
	defer st.mu.Unlock()
	close(r.writing)
	r.writing = nil
	r.wroteAt = time.Now()
	r.lowered = wanted
	r.unknown = err != nil
	st.markWritten(t, r)
	if err != nil {
		k.stale[t] = true
	}
	if err != nil && !isUnavailable(err) {
		k.refusedAt = r.wroteAt
	}
	return err
}

// markWritten sets RecordWritten on the lowerings that the record contains. The lock is held.
func (st *state) markWritten(t decide.Target, r *record) {
	for _, out := range r.lowered {
		if !r.unknown {
			st.own.lowerings.SetRecordState(t, out.Attr, decide.RecordWritten)
		}
	}
}

// writeRecordBefore records a lowering before it is made, so that a failover at that moment cannot
// lose it. If the record cannot be written, the lowering still proceeds, because the state file and
// the journal contain it.
func (e *executor) writeRecordBefore(s *step) {
	if s.decision.Kind != decide.KindLowering {
		return
	}
	if err := e.writeRecord(e.workCtx, s.target.Target); err != nil {
		e.log.Warn("cannot record the lowering in the queue manager", itemKind(s.target.Queue), s.target.Queue, "error", err)
	}
}

// writeRecordAfter updates the record after a step. If this daemon has lost the lease in the middle of a
// lowering, the acting daemon may have deleted the record because the value was not lowered yet. The
// record is then written again, so that the acting daemon restores the value.
func (e *executor) writeRecordAfter(s *step) {
	if e.opt.Keeper == nil {
		return
	}
	var err error
	if s.decision.Kind == decide.KindLowering && e.recheckInactive(e.workCtx) != "" {
		ctx, cancel := context.WithTimeout(e.workCtx, recordTimeout)
		defer cancel()
		err = e.opt.Keeper.Keep(ctx, s.target.Target, e.recordWithChanges(s))
	} else {
		err = e.writeRecord(e.workCtx, s.target.Target)
	}
	if err != nil {
		e.log.Debug("cannot update the record in the queue manager", itemKind(s.target.Queue), s.target.Queue, "error", err)
	}
}

// recordWithChanges adds the changes of a step to the last known record of its target.
func (e *executor) recordWithChanges(s *step) []decide.Out {
	e.mu.Lock()
	defer e.mu.Unlock()
	list := slices.Clone(e.own.cache.recordOf(s.target.Target).lowered)
	for _, c := range s.decision.Changes {
		if decide.NeedsRestore(c) && !slices.ContainsFunc(list, func(o decide.Out) bool { return o.Attr == c.Attr }) {
			list = append(list, decide.Out{Target: s.target.Target, Attr: c.Attr, Before: c.Before, After: c.After, Situation: s.entry.intent.Key.Situation, At: s.at.UTC()})
		}
	}
	return list
}

// runRecordWriter writes stale records until ctx ends. A failed write is repeated after the next
// sample, and a write that the queue manager refused is repeated after recordRetry.
func (e *Engine) runRecordWriter(ctx context.Context) {
	if e.opt.Keeper == nil || e.opt.Observe {
		return
	}
	retry := time.NewTicker(recordRetry)
	defer retry.Stop()
	for {
		e.writeStaleRecords(ctx)
		select {
		case <-ctx.Done():
			return
		case <-e.own.cache.wake:
		case <-retry.C:
		}
	}
}

// writeFinalRecords writes the records that became stale while the engine ended.
func (e *Engine) writeFinalRecords() {
	if e.opt.Keeper == nil || e.opt.Observe {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), recordShutdownTimeout)
	defer cancel()
	e.writeStaleRecords(ctx)
}

func (e *Engine) writeStaleRecords(ctx context.Context) {
	e.shareHolds(ctx)
	for _, t := range e.staleRecords() {
		if err := e.writeRecord(ctx, t); err != nil {
			e.log.Debug("cannot update the record in the queue manager", itemKind(t.Queue), t.Queue, "error", err)
		}
	}
}

// staleRecords lists the stale records that no worker is about to write.
func (e *Engine) staleRecords() []decide.Target {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.inactiveReason() != "" || time.Since(e.own.cache.refusedAt) < recordRetry {
		return nil
	}
	var list []decide.Target
	for t := range e.own.cache.stale {
		if tg := e.outbox.targets[t]; tg == nil || !tg.isBeingChanged() {
			list = append(list, t)
		}
	}
	return list
}
