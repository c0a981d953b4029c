package actions

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// Records are the daemons' records in one sample of the queue manager.
type Records struct {
	Lowered []decide.Out // the lowered values
	Holds   []decide.PersonHold
	// HoldsToRepair lists the patterns for HoldsKeeper.RepairHolds.
	HoldsToRepair []string
	Damaged       []DamagedRecord
	// Partial is set if some records could not be read, so that a missing one proves nothing.
	Partial bool
}

// DamagedRecord is a record that a person has edited, so that it cannot be read.
type DamagedRecord struct {
	Name   string        // name of the MQ object
	Target decide.Target // Queue is blank if the record does not show its item
	Hold   bool          // set for the record of a hold
}

// RecordProblem describes a record that a person must repair.
type RecordProblem struct {
	Target decide.Target
	Text   string
	Since  time.Time
}

// Reconcile compares the records of a good sample with the engine's state. Call it before the rules
// evaluate that sample. The records are authoritative: an acting daemon adopts the records that it
// does not know, and a waiting daemon forgets its own lowerings.
//
// It returns the items whose lowerings it adopted, which were open when they were lowered.
func (e *Engine) Reconcile(obs *sample.Observation, r *Records, role Role) (opened []rule.Key) {
	e.mu.Lock()
	defer e.mu.Unlock()
	k := &e.own.cache
	k.role, k.reconciled = role, true
	e.mergeHolds(obs.At, r)
	recorded := k.refresh(obs.At, r)
	switch {
	case e.opt.Observe:
	case role.Acting:
		takeover := k.adoptedTerm != role.Term
		k.adoptedTerm = role.Term
		for _, t := range recorded {
			opened = append(opened, e.reconciler.reconcile(t, obs, takeover)...)
		}
		if !r.Partial {
			e.reconciler.findUnrecorded(k.fullyReadTerm != role.Term)
			e.forgetEndedDrain()
			k.fullyReadTerm = role.Term
		}
	case role.Other != "":
		e.reconciler.yieldToActingDaemon()
	}
	e.reconciler.collectProblems(obs.At, r.Damaged)
	if len(k.stale) > 0 {
		k.wakeWriter()
	}
	e.wakeLoop()
	return opened
}

// reconciler compares the records in the queue manager with the engine's state, the rules and the
// samples. Its methods are called with the lock held.
type reconciler struct{ *state }

// refresh copies the records of a sample that began at the given time. It returns the targets
// whose records the sample shows.
func (k *recordCache) refresh(at time.Time, r *Records) (recorded []decide.Target) {
	found := map[decide.Target][]decide.Out{}
	for i := range r.Lowered {
		found[r.Lowered[i].Target] = append(found[r.Lowered[i].Target], r.Lowered[i])
	}
	for _, d := range r.Damaged {
		if _, ok := found[d.Target]; !ok && d.Target.Queue != "" {
			found[d.Target] = nil
		}
	}
	for t := range found {
		k.recordOf(t)
	}
	for t, rec := range k.records {
		lowered, exists := found[t]
		switch {
		case rec.writing != nil || !at.After(rec.wroteAt):
		case exists:
			slices.SortFunc(lowered, func(a, b decide.Out) int { return strings.Compare(a.Attr, b.Attr) })
			rec.lowered, rec.unknown = lowered, lowered == nil
			recorded = append(recorded, t)
		case !r.Partial:
			delete(k.records, t)
		}
	}
	slices.SortFunc(recorded, func(a, b decide.Target) int { return strings.Compare(a.Queue, b.Queue) })
	return recorded
}

// reconcile compares one record with the engine's state and with the item's values.
func (e *reconciler) reconcile(t decide.Target, obs *sample.Observation, takeover bool) (opened []rule.Key) {
	k := &e.own.cache
	rec := k.records[t]
	if rec.unknown { // damaged: rewrite it from the state, or else collectProblems reports it
		if len(e.wantedRecord(t)) > 0 {
			e.log.Warn("a record in the queue manager was edited; writing it again from the daemon's state", itemKind(t.Queue), t.Queue)
			k.markStale(t)
		}
		return nil
	}
	tg := e.outbox.targets[t]
	isNewer := tg != nil && tg.isNewerThan(obs)
	awaitsWrite := k.stale[t] && !takeover
	if isNewer || awaitsWrite {
		return nil // the state is newer than the record
	}
	row, ok := decide.RowOf(obs, t.Queue)
	if !ok {
		// The first sample may not have asked for the item.
		if provesAbsence(obs, t.Queue) {
			rec.missingSamples++
		}
		if rec.missingSamples > samplesToProveDeletion {
			k.markStale(t)
		}
		return nil
	}
	rec.missingSamples = 0
	own := e.wantedRecord(t)
	// At a takeover the state may be older than the record. Equal times show that both describe the
	// same lowering.
	trusted := !takeover || slices.ContainsFunc(own, func(o decide.Out) bool { return o.At.Unix() == rec.lowered[0].At.Unix() })
	complete := true
	for _, out := range rec.lowered {
		value, known := decide.SampledValue(&row, out.Attr)
		complete = complete && known
		i := slices.IndexFunc(own, func(o decide.Out) bool { return o.Attr == out.Attr })
		switch {
		case !known:
		case i >= 0 && own[i].After == value && (trusted || own[i].Before == out.Before):
			e.own.lowerings.SetRecordState(t, out.Attr, decide.RecordWritten)
		case value == out.After:
			opened = append(opened, e.adoptRecord(out))
		}
	}
	differs := complete && !rec.matches(e.wantedRecord(t))
	isLeftOver := !complete && len(own) == 0 && rec.leftAllClusters(&row)
	if differs || isLeftOver {
		k.markStale(t)
	}
	return opened
}

// leftAllClusters reports whether a queue manager has left every cluster for which the record lists a
// SUSPEND.
func (r *record) leftAllClusters(row *sample.Row) bool {
	return !slices.ContainsFunc(r.lowered, func(o decide.Out) bool {
		return decide.ClusterIn(o.Attr) == "" || len(row.Missing) > 0 || slices.Contains(row.Clusters, decide.ClusterIn(o.Attr))
	})
}

// adoptRecord makes a recorded lowering the engine's own, as if its rule had made it here.
func (e *reconciler) adoptRecord(out decide.Out) rule.Key {
	t := out.Target
	cause := e.causeOf(&out, out.Situation)
	out.Situation = cmp.Or(cause.Rule, out.Situation)
	out.Restored = true
	out.Record = decide.RecordWritten
	e.own.claims.Drop(t, out.Attr)
	e.own.lowerings.Put(&out)
	if cause.Claim != "" || out.Attr == decide.AttrUseQ {
		e.own.claimExisting(&out, cmp.Or(cause.Claim, out.Situation))
	}
	e.outbox.targetOf(t) // so that samples show changes by others
	e.log.Info("took over a lowering that is recorded in the queue manager; its rule or `situationd revert` restores the value",
		itemKind(t.Queue), t.Queue, "attribute", out.Attr, "value", out.After, "before", out.Before, "situation", out.Situation)
	return rule.Key{Situation: out.Situation, QMgr: t.QMgr, Queue: t.Queue}
}

// findUnrecorded looks for lowerings without a record. The engine writes the record again,
// unless it vanished while another daemon could act.
func (e *reconciler) findUnrecorded(takeover bool) {
	k := &e.own.cache
	for out := range e.own.lowerings.All {
		switch {
		case k.records[out.Target] != nil, out.Record == decide.RecordMissing:
		case takeover && out.Record == decide.RecordWritten:
			e.own.markRecordMissing(out.Target)
		default:
			k.markStale(out.Target)
		}
	}
}

// collectProblems updates the list of records that a person must repair.
func (e *reconciler) collectProblems(now time.Time, damaged []DamagedRecord) {
	k := &e.own.cache
	var list []RecordProblem
	add := func(t decide.Target, format string, args ...any) {
		p := RecordProblem{Target: t, Text: fmt.Sprintf(format, args...), Since: now}
		if i := slices.IndexFunc(k.problems, func(old RecordProblem) bool { return old.Text == p.Text }); i >= 0 {
			p.Since = k.problems[i].Since
		}
		list = append(list, p)
	}
	for _, d := range damaged {
		if d.Hold {
			add(d.Target, "%s was edited and cannot be read, so not every daemon knows this hold; DELETE %[1]s, then repeat situationd hold", d.Name)
		} else if len(e.wantedRecord(d.Target)) == 0 {
			add(d.Target, "%s was edited and cannot be read, so no daemon acts on it; set the values by hand, then DELETE %[1]s", d.Name)
		}
	}
	for out := range e.own.lowerings.All {
		if tg := e.outbox.targets[out.Target]; out.Record == decide.RecordMissing && out.Attr != decide.AttrUseQ && tg != nil && tg.sampledValues[out.Attr] == out.After {
			add(out.Target, "%s has %s(%s) as this daemon once set it, but its namelist in the queue manager is gone, so somebody may have kept the value on purpose; "+
				"if not, restore %[2]s(%[4]s) with %[5]s", out.Target.Queue, out.Attr, out.After, out.Before, cmdline.For(out.Target.QMgr, "revert", out.Target.Queue))
		}
	}
	slices.SortFunc(list, func(a, b RecordProblem) int { return strings.Compare(a.Text, b.Text) })
	k.problems = list
}

// RecordProblems lists the records that a person must repair.
func (e *Engine) RecordProblems() []RecordProblem {
	e.mu.Lock()
	defer e.mu.Unlock()
	return slices.Clone(e.own.cache.problems)
}
