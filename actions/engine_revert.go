package actions

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/statedb"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// isManualRevert reports whether an intent is a person's revert. Such an intent supersedes all others on
// the queue.
func isManualRevert(in *rule.Intent) bool {
	return len(in.Actions) == 1 && in.Actions[0].Verb == sample.VerbRevert && in.Actions[0].All
}

// RevertFor restores the values that this daemon changed. queue is a name or a pattern; "" selects all
// queues. RevertFor returns when the restores have succeeded or failed. If ctx ends first, it returns and
// the work continues. With ErrEnding it returns the values that the next start will restore. Call
// Lowered to see which values remain.
func (e *Engine) RevertFor(ctx context.Context, by, reason, queue string) ([]decide.Standing, error) {
	e.mu.Lock()
	toRestore := e.revertibleValues()
	ending := e.stopping
	refusal := e.refuseIfOtherActs()
	e.mu.Unlock()
	if ending {
		return nil, ErrEnding
	}
	if refusal != nil {
		return nil, refusal
	}
	if queue != "" {
		names := rule.NewNames(queue)
		toRestore = slices.DeleteFunc(toRestore, func(s decide.Standing) bool { return !names.Match(s.Target.Queue) })
	}
	now := time.Now()
	var entries []*entry
	var keys []rule.Key
	e.mu.Lock()
	requested := map[decide.Target]bool{}
	for i := range toRestore {
		t := toRestore[i].Target
		if requested[t] {
			continue
		}
		requested[t] = true
		entries = append(entries, e.admitRevert(t, by, reason, now))
		keys = append(keys, rule.Key{QMgr: t.QMgr, Queue: t.Queue})
	}
	e.mu.Unlock()
	err := e.trySave()
	if err == nil {
		e.opt.Overruled(keys)
	}
	e.mu.Lock()
	for _, en := range entries {
		if err != nil { // the restore must not happen after the person was told of a failure
			e.outbox.supersede(en, "it could not be recorded")
		}
		e.workers.startWorker(e.outbox.targetOf(en.target), now)
	}
	e.mu.Unlock()
	e.wakeLoop()
	if err != nil {
		return nil, fmt.Errorf("restore: %w", err)
	}
	for _, en := range entries {
		select {
		case <-en.removed:
		case <-e.done:
			return toRestore, ErrEnding
		case <-ctx.Done():
			return toRestore, ctx.Err()
		}
	}
	return toRestore, nil
}

// admitRevert creates the intent of a person's revert. The lock is held.
func (e *Engine) admitRevert(t decide.Target, by, reason string, now time.Time) *entry {
	in := rule.Intent{
		ID:  fmt.Sprintf("%s:%s:revert:%d.1", t.QMgr, t.Queue, now.UnixNano()),
		Key: rule.Key{QMgr: t.QMgr, Queue: t.Queue}, Edge: rule.EdgeManual, At: now.UTC(), By: by, Reason: reason,
		Actions: []rule.Action{{Verb: sample.VerbRevert, All: true}}, Row: sample.Row{Queue: t.Queue},
	}
	en := &entry{intent: in, afterSample: e.guards.view.sampleCount, removed: make(chan struct{})}
	e.outbox.unsavedIntents = append(e.outbox.unsavedIntents, in)
	e.outbox.admit(en)
	return en
}

// revertibleValues lists the values that revert restores. With Options.Manual it includes the
// lowerings of interrupted attempts, which a running daemon would resolve itself. The lock is held.
func (st *state) revertibleValues() []decide.Standing {
	if !st.opt.Manual {
		return decide.MergeChangedValues(st.own.claims.All(), st.own.lowerings)
	}
	lowerings := st.own.lowerings.Clone()
	for _, en := range st.outbox.entries {
		statedb.AddInFlight(lowerings, en.target, &en.intent, &en.progress)
	}
	return decide.MergeChangedValues(st.own.claims.All(), lowerings)
}
