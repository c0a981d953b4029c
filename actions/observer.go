package actions

import (
	"slices"

	"github.com/situationd/situationd/actions/internal/decide"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/situations"
)

// maxObserverRequests limits the observer's concurrent requests to the peers, and its previews of moves. Both share
// their connections with the acting engine, whose requests would time out behind thousands of others.
const maxObserverRequests = 2

// newObserver returns the engine for the rules that have `observe: true`. It decides as the acting engine would,
// and writes `would` instead of acting. The two engines share no lock, claim, budget, breaker or planned
// lowering, so an observing rule cannot influence an acting one.
func newObserver(opt Options, stored *Stored) *Engine {
	opt.Observe, opt.Breaker = true, 0
	opt.Keeper, opt.Inactive, opt.Confirm, opt.Reapply, opt.Redo = nil, nil, nil, nil, nil
	opt.Store, opt.Journal = observerStore{opt.Store}, observerJournal{opt.Journal, make(chan struct{}, 1)}
	e := newEngine(&opt, stored)
	e.saveLater = true
	e.executor.peerSlots, e.executor.moveSlots = make(chan struct{}, maxObserverRequests), make(chan struct{}, maxObserverRequests)
	return e
}

// engineFor returns the engine that carries out an intent.
func (e *Engine) engineFor(in *situations.Intent) *Engine {
	if in.Observer != "" {
		return e.observer
	}
	return e
}

// passToObserver gives the observer a sample, together with the facts that only the acting engine has.
func (st *state) passToObserver(o *Engine, obs *situations.Observation) {
	o.mu.Lock()
	idle := len(o.outbox.entries) == 0
	o.mu.Unlock()
	var restoring map[situations.Key]bool
	st.mu.Lock()
	holds := slices.Clone(st.guards.holds.list)
	if !idle {
		restoring = st.unrestoredItems(obs)
	}
	st.mu.Unlock()
	o.mu.Lock()
	o.guards.holds.list, o.guards.restoring = holds, restoring
	o.mu.Unlock()
	o.acceptSample(obs)
}

// unrestoredItems returns the items whose rule has switched to observing, and whose real changes the sample may
// still show. The lock is held.
func (st *state) unrestoredItems(obs *situations.Observation) map[situations.Key]bool {
	items := map[situations.Key]bool{}
	for _, en := range st.outbox.entries {
		if en.intent.Reason == situations.ReasonObserves && (en.willChange() || !obs.At.After(st.outbox.targetOf(en.target).changedAt)) {
			items[en.intent.Key] = true
		}
	}
	for out := range st.own.lowerings.All {
		if out.Record != RecordMissing {
			items[situations.Key{Situation: out.Situation, QMgr: out.Target.QMgr, Queue: out.Target.Queue}] = true
		}
	}
	return items
}

// forgetSimulated removes the simulated values that equal the real ones and are not claimed. They would
// otherwise hide a later change by a person. The lock is held.
func (st *state) forgetSimulated(tg *target, row *situations.Row) {
	tg.simulated = slices.DeleteFunc(tg.simulated, func(v Value) bool {
		value, _ := decide.SampledValue(row, v.Attr)
		return value == v.Value && st.own.claims.Get(tg.Target, v.Attr) == nil
	})
}

// Simulated lists the values that the observing rule with this name would have changed on an item. For an
// availability, the name is that of the rule, not of its situation.
func (e *Engine) Simulated(rule, item string) []Standing {
	o := e.observer
	o.mu.Lock()
	defer o.mu.Unlock()
	claims, _ := o.own.copyOf(Target{QMgr: o.opt.QMgr, Queue: item, Observer: rule})
	return decide.MergeChangedValues(claims, decide.NewLowerings(nil))
}

// observerStore stores the observer's intents and claims. All other stored data belongs to the acting engine.
type observerStore struct{ Store }

// SaveActions stores the observer's part of an update.
func (s observerStore) SaveActions(u Update) error {
	u = Update{Progress: u.Progress, Finished: u.Finished, Claims: u.Claims, Unclaimed: u.Unclaimed}
	if isEmptyUpdate(&u) {
		return nil
	}
	return s.Store.SaveActions(u)
}

// observerJournal serializes the writes of the observer's workers. Thousands of workers would otherwise wait for the
// journal ahead of an acting rule.
type observerJournal struct {
	Recorder
	turn chan struct{}
}

// Append writes one line.
func (j observerJournal) Append(e journal.Entry, sync bool) error {
	j.turn <- struct{}{}
	defer func() { <-j.turn }()
	return j.Recorder.Append(e, sync)
}
