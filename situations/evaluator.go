package situations

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// evaluator keeps the active situations of one queue manager and the state of every item that they watch. It
// is the pure part of the runner: it takes observations and returns state changes and intents.
type evaluator struct {
	qmgr           string
	rules          *RuleSet
	anchor         time.Time
	minInterval    time.Duration // shortest sample interval of the active situations
	recheckAfter   time.Duration // if set, the last tick asks for an extra sample after this time
	live           []*liveSituation
	order          []*liveSituation // evaluation order: a situation comes before those that it may end
	index          situationIndex
	usedAttrs      [groupCount]uint64 // for each group, the attributes that any formula uses
	slots          []*slot
	disabledStates map[Key]*State // kept until their situations are enabled again
	lastEpoch      int64
	unstored       batch            // changes from dropped or renamed items that are not stored yet
	suspectSample  [groupCount]bool // the last complete sample lacked so many items that it was not trusted
	eval           evaluation
	maxRefLevel    int            // deepest nesting of SITUATION references, 0 for none
	deferred       []deferredItem // buffer that each tick reuses
	refs           []Verdict      // buffer that each tick reuses
	samples        sampleTracker
	rowChanged     []bool // Sampled.Fresh, during a replay
	slotsAligned   bool   // the slots match the rows of the last replayed sample one to one
	// assumedOpen lists the items that were open but whose state was lost.
	assumedOpen map[Key]bool
	// cachedStates is the result of availabilityStates; nil after a change.
	cachedStates func() []ItemRecord
	// lastStatesLen and lastActiveLen are the lengths of the last results of availabilityStates and activeItems.
	// They size the next allocation.
	lastStatesLen, lastActiveLen int
}

// sampleTracker keeps the last good sample and counts failed ones.
type sampleTracker struct {
	rows         []Row     // queues of the last good sample, sorted by name
	others       []Row     // its rows of all other groups
	at           time.Time // time of that sample
	failures     int       // consecutive scheduled samples that failed
	unknownSince time.Time // time of the first of those failures
}

// liveSituation is a situation that runs on this queue manager.
type liveSituation struct {
	*Situation
	index            int
	evalOrder        int // position in the evaluation order
	fingerprint      uint64
	claimName        string
	observerName     string    // see Intent.Observer
	historyCallCount int       // number of history functions in the formula and the recovery
	nextDue          time.Time // when the next sample is due
	due, extra       bool      // this tick is a scheduled or an extra sample for the situation
	dueAt            time.Time // scheduled time of this sample; zero if the following one has passed too
	// tickInterval is the interval at this tick. It is cached, because a cron line's interval is costly to compute.
	tickInterval time.Duration
	// inMaintenance is set if a maintenance window suppresses actions at this tick. mutedSince is the start
	// of a window that suppresses alerts.
	inMaintenance   bool
	readersExpected bool // this tick is within the hours of Situation.Served
	mutedSince      time.Time
	endedBy         *liveSituation   // the situation that ends this one
	idlePartner     *liveSituation   // for NAME.read, its partner NAME.idle
	refs            []*liveSituation // situations that its formulas refer to; nil for one that does not run here
	isReferenced    bool             // other situations refer to this one
	rowOnly         bool             // cached result of dependsOnlyOnRow
	level           int              // it is evaluated after all situations of lower levels
	counts          itemCounts
	usedHostRefs    []hostRef   // host and probe values that its formulas use
	hostValues      []hostValue // those values at its last sample
	endsAnother     bool        // it ends another situation
	openItem        *item       // with act_on: first_item, the item that is open
	pendingOpenItem *item       // openItem during a tick that is not committed yet
}

// evaluatedNow reports whether the situation is evaluated at this tick.
func (s *liveSituation) evaluatedNow() bool { return s.due || s.extra }

// storedByVersion1Rule reports whether an open state was stored while its availability rule was in a version
// 1 file, and the rule is now in a version 2 file. The upgrade removes the situation NAME.read, which
// restores the instance. So the open item must lower it again.
func (s *liveSituation) storedByVersion1Rule(st *State) bool {
	return s.checksService() && st.isOpen() && st.Fingerprint != s.fingerprint
}

// tooOld reports whether a sample of this age is too old to evaluate the situation.
func (s *liveSituation) tooOld(age time.Duration) bool { return age > 2*s.tickInterval }

// effectiveTime returns the time that the state machine uses for a sample. A scheduled sample uses its due time,
// because its real time is a little later and varies. With real times, three intervals would often add up to
// slightly less than three times the interval, and a condition that must last that long would need a fourth
// sample.
func (s *liveSituation) effectiveTime(at time.Time) time.Time {
	if !s.due || s.dueAt.IsZero() || s.dueAt.After(at) {
		return at
	}
	return s.dueAt.In(at.Location())
}

// item is the pair of one situation and one queue, or other object, that it watches. A tick visits every
// item, and most items are always false. So an item fits in one cache line, and the rare fields are behind
// pointers.
type item struct {
	situation      *liveSituation
	slot           *slot
	state          *State       // nil for an item without history
	history        *itemHistory // nil until ensureHistory is called
	verdictSince   time.Time
	verdict        Verdict
	ended          bool  // to be removed after the current iteration over the slot
	settled        bool  // during a replay: repeating the verdict changes nothing
	absentSamples  uint8 // samples that lacked the queue, while state is nil
	unknownSamples uint8 // consecutive scheduled samples without a verdict, up to unknownSamplesToBlind
	// muted is set if the item opened during a window that suppresses alerts, and that window is still
	// open. An alert that opened earlier is still sent, because it would otherwise look resolved.
	muted bool
	// reapply is set if the effect of the item's actions was undone, so they must run again while it is open.
	reapply bool
}

// itemHistory has the fields that few items need.
type itemHistory struct {
	unknownSince  time.Time       // time of the first sample that item.unknownSamples counts
	suppressed    Edge            // the edge that a maintenance window suppresses, reported once
	flappingSince time.Time       // when the flapping began; zero if that was before a restart
	series        []series        // earlier samples, nil unless a formula uses them
	tracker       *serviceTracker // nil except for NAME.idle of an availability
}

// ensureHistory returns the history of the item, and creates it if there is none.
func (it *item) ensureHistory() *itemHistory {
	if it.history == nil {
		it.history = &itemHistory{}
	}
	return it.history
}

func (it *item) suppressedEdge() Edge {
	if it.history == nil {
		return ""
	}
	return it.history.suppressed
}

func newEvaluator(qmgr string, rules *RuleSet, anchor time.Time) *evaluator {
	ev := &evaluator{qmgr: qmgr, anchor: anchor, disabledStates: map[Key]*State{}}
	ev.rules, ev.live = rules, liveSituations(qmgr, rules)
	ev.deriveFields()
	ev.addExpectedItems()
	return ev
}

func liveSituations(qmgr string, rules *RuleSet) []*liveSituation {
	var out []*liveSituation
	for _, s := range rules.Situations {
		if s.Runs(qmgr) {
			out = append(out, &liveSituation{Situation: s, index: len(out), fingerprint: s.fingerprint(), claimName: s.Claims(), observerName: s.observer()})
		}
	}
	return out
}

// deriveFields computes the fields that derive from the active situations.
func (ev *evaluator) deriveFields() {
	ev.usedAttrs, ev.order, ev.index = [groupCount]uint64{}, linkUntil(ev.live), newSituationIndex(ev.live)
	for i, s := range ev.order {
		s.evalOrder = i
	}
	ev.maxRefLevel = linkRefs(ev.live)
	linkIdlePartners(ev.live)
	ev.minInterval = ev.shortestInterval()
	for _, s := range ev.live {
		uses := &ev.usedAttrs[s.Watch.group().index()]
		*uses |= s.Formula.usedAttrs
		s.historyCallCount, s.usedHostRefs, s.hostValues = len(s.Formula.historyCalls), s.hostRefs(), nil
		if s.Recovery != nil {
			*uses |= s.Recovery.usedAttrs
			s.historyCallCount += len(s.Recovery.historyCalls)
		}
		s.rowOnly = s.dependsOnlyOnRow()
	}
}

func (ev *evaluator) key(s *liveSituation, queue string) Key {
	return Key{Situation: s.Name, QMgr: ev.qmgr, Queue: queue}
}

// loadRecords loads the stored records. It drops the records of situations that are no longer in the rules.
func (ev *evaluator) loadRecords(records []ItemRecord) error {
	byName := map[string]*liveSituation{}
	for _, s := range ev.live {
		byName[s.Name] = s
	}
	disabled := map[string]bool{}
	for _, s := range ev.rules.Situations {
		disabled[s.Name] = !s.Enabled
	}
	renamed := renamedSituations(ev.rules)
	for i := range records { // ignore a rename if the new name already has records
		for from, to := range renamed {
			if records[i].Key.Situation == to {
				delete(renamed, from)
			}
		}
	}
	slices.SortFunc(records, func(x, y ItemRecord) int { return compareKeys(x.Key, y.Key) })
	for _, r := range records {
		if r.Key.QMgr != ev.qmgr {
			continue
		}
		st, err := decodeState(r.Data)
		if err != nil {
			return fmt.Errorf("queue %s of situation %s: %w", r.Key.Queue, r.Key.Situation, err)
		}
		ev.lastEpoch = max(ev.lastEpoch, st.Epoch)
		if to := renamed[r.Key.Situation]; to != "" {
			if err := ev.unstored.rename(&r.Key, &st, to); err != nil {
				return err
			}
		}
		switch s := byName[r.Key.Situation]; {
		case s != nil && ev.unstored.endIfModeChanged(r.Key, &st, s, ev.anchor):
		case s != nil:
			sl := ev.ensureSlot(r.Key.Item())
			it := &item{situation: s, slot: sl, state: &st, reapply: s.storedByVersion1Rule(&st)}
			ev.unstored.adaptAndStore(r.Key, &st, s)
			sl.put(it)
			if st.isOpen() {
				s.openItem = it
			}
		case disabled[r.Key.Situation]:
			ev.disabledStates[r.Key] = &st
		default:
			ev.unstored.drop(r.Key, &st, ev.anchor, "situation removed")
		}
	}
	return nil
}

func compareKeys(a, b Key) int {
	if c := a.Item().compare(b.Item()); c != 0 {
		return c
	}
	if c := strings.Compare(a.Situation, b.Situation); c != 0 {
		return c
	}
	return strings.Compare(a.QMgr, b.QMgr)
}

// ensureSlot returns the slot of an item, and creates it if necessary.
func (ev *evaluator) ensureSlot(name Item) *slot {
	i, found := ev.search(name)
	if !found {
		ev.slots = slices.Insert(ev.slots, i, newSlot(name, name.String()))
	}
	return ev.slots[i]
}

// search returns the index of a slot, and whether it exists.
func (ev *evaluator) search(name Item) (int, bool) {
	return slices.BinarySearchFunc(ev.slots, name, func(s *slot, n Item) int { return s.name.compare(n) })
}

// reload activates new rules. Each state moves to the situation of the same name. Reloading the
// same rules changes nothing.
func (ev *evaluator) reload(rules *RuleSet, now time.Time) {
	previous := ev.live
	ev.slotsAligned, ev.cachedStates = false, nil
	renamed := renamedSituations(rules)
	for _, s := range ev.rules.Situations { // ignore a rename if the new name already existed
		for from, successors := range renamed {
			if s.Name == successors {
				delete(renamed, from)
			}
		}
	}
	ev.rules, ev.live = rules, liveSituations(ev.qmgr, rules)
	ev.deriveFields()
	byName := map[string]*liveSituation{}
	for _, s := range ev.live {
		byName[s.Name] = s
	}
	successors := make([]*liveSituation, len(previous)) // the successor of each old situation
	for i, s := range previous {
		if n := byName[currentName(renamed, s.Name)]; n != nil {
			successors[i] = n
			n.nextDue = s.nextDue
			if !n.Schedule.sameTimes(&s.Schedule) {
				n.nextDue = n.Schedule.Next(now, ev.anchor)
			}
		}
	}
	for _, n := range ev.live {
		if n.nextDue.IsZero() {
			n.nextDue = n.Schedule.Next(now, ev.anchor)
		}
	}
	enabled := map[string]bool{}
	for _, s := range rules.Situations {
		enabled[s.Name] = s.Enabled
	}
	for _, sl := range ev.slots {
		ev.moveItems(sl, successors, renamed, enabled, now)
	}
	ev.reviewDisabledStates(byName, renamed, enabled, now)
	ev.addExpectedItems()
}

// moveItems transfers a queue's items to the new situations.
func (ev *evaluator) moveItems(sl *slot, successors []*liveSituation, renamed map[string]string, enabled map[string]bool, now time.Time) {
	oldItems := sl.items
	sl.items = make([]*item, 0, len(oldItems))
	sl.matchedOn, sl.settled = matchFacts{}, false // match the queue again at the next sample
	for _, it := range oldItems {
		old := it.situation
		name := currentName(renamed, old.Name)
		k := ev.key(old, sl.queue)
		if it.state != nil && name != old.Name {
			ev.renameLoadedState(&k, it.state, name)
		}
		if n := successors[old.index]; n != nil {
			if it.history != nil && !sameHistoryCalls(old.Situation, n.Situation) {
				it.history.series = nil
			}
			it.situation, it.settled = n, false
			sl.put(it)
			if it.state != nil && ev.unstored.endIfModeChanged(k, it.state, n, now) {
				it.state, it.reapply = nil, false
			}
			if it.state != nil {
				it.reapply = it.reapply || n.storedByVersion1Rule(it.state)
				ev.unstored.adaptAndStore(k, it.state, n)
				if it.state.isOpen() {
					n.openItem = it
				}
			}
			continue
		}
		if it.state == nil {
			continue
		}
		if isEnabled, exists := enabled[name]; exists && !isEnabled {
			ev.disabledStates[k] = it.state // keeps its state until it is enabled again
			continue
		}
		ev.unstored.drop(k, it.state, now, "situation removed")
	}
}

// reviewDisabledStates reactivates the states of situations that are enabled again, and drops the states of
// removed situations.
func (ev *evaluator) reviewDisabledStates(byName map[string]*liveSituation, renamed map[string]string, enabled map[string]bool, now time.Time) {
	keys := make([]Key, 0, len(ev.disabledStates))
	for k := range ev.disabledStates {
		keys = append(keys, k)
	}
	slices.SortFunc(keys, compareKeys)
	for _, k := range keys {
		st := ev.disabledStates[k]
		if name := currentName(renamed, k.Situation); name != k.Situation {
			delete(ev.disabledStates, k)
			ev.renameLoadedState(&k, st, name)
			ev.disabledStates[k] = st
		}
		if n := byName[k.Situation]; n != nil && ev.unstored.endIfModeChanged(k, st, n, now) {
			delete(ev.disabledStates, k)
		} else if n != nil {
			ev.unstored.adaptAndStore(k, st, n)
			sl := ev.ensureSlot(k.Item())
			it := &item{situation: n, slot: sl, state: st}
			sl.put(it)
			if st.isOpen() {
				n.openItem = it
			}
			delete(ev.disabledStates, k)
		} else if isEnabled, exists := enabled[k.Situation]; !exists || isEnabled {
			delete(ev.disabledStates, k)
			ev.unstored.drop(k, st, now, "situation removed")
		}
	}
}

// batch is the result of a tick or reload. It is stored first and applied afterwards.
type batch struct {
	changes []ItemChange
	intents []Intent
	updates []stateUpdate
	// suppressed lists the edges that a maintenance window began to suppress at this tick.
	suppressed     []Intent
	decisions      []Decision
	revertedClaims map[Key]bool // claims that this batch already reverts
	at             time.Time    // time of the sample
}

// stateUpdate is a new state that takes effect once it is stored.
type stateUpdate struct {
	item    *item
	state   *State
	removed bool
}

// adaptAndStore adapts a state to an edited situation and stores the result. Otherwise the old count would
// come back if the edit were undone before a restart.
func (b *batch) adaptAndStore(k Key, st *State, s *liveSituation) {
	before := *st
	if st.adaptToFormula(s.fingerprint); *st == before {
		return
	}
	if data, err := st.encode(); err == nil { // plain fields only: cannot fail
		b.changes = append(b.changes, ItemChange{Key: k, Data: data})
	}
}

// drop removes an item that its situation no longer watches. Values that its actions claimed are
// restored. Its waiting, retried and running actions end, even if they claimed nothing.
func (b *batch) drop(k Key, st *State, now time.Time, reason string) {
	b.changes = append(b.changes, ItemChange{Key: k})
	if st.isOpen() {
		b.decisions = append(b.decisions, Decision{Key: k, Edge: EdgeClear, Observe: st.observer != ""})
	}
	intent := Intent{
		ID: intentID(k, st.Epoch, st.Sequence+1), Key: k, Edge: EdgeClear, At: now,
		Row: Row{Queue: k.Queue}, Reason: reason,
	}
	claim := Key{Situation: st.Claim, QMgr: k.QMgr, Queue: k.Queue}
	switch {
	case st.observer != "":
		intent.Observer, intent.Forget = st.observer, true
	case st.Claim != "" && !b.revertedClaims[claim]:
		if b.revertedClaims == nil {
			b.revertedClaims = map[Key]bool{}
		}
		b.revertedClaims[claim] = true
		intent.Actions = []Action{{Verb: VerbRevert, ClaimName: st.Claim}}
	case !st.Acted:
		return
	}
	b.intents = append(b.intents, intent)
}

// intentID returns an id that never repeats: an epoch is never used twice, and the names of queue
// managers and queues contain no colon.
func intentID(k Key, epoch int64, sequence int) string {
	return fmt.Sprintf("%s:%s:%s:%d.%d", k.QMgr, k.Queue, k.Situation, epoch, sequence)
}
