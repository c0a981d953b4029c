package situations

import (
	"fmt"
	"slices"
	"time"

	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// SampleKind selects the situations that a sample is evaluated for.
type SampleKind uint8

// The kinds of samples.
const (
	DueSample    SampleKind = iota // situations that are due
	ExtraSample                    // all situations
	ChangeSample                   // situations with on_change
	WokenSample                    // acting availability rules with Quick, on the rows of an Observation with Woken
)

// Decision is an edge of an item, with the actions that it requested.
type Decision struct {
	Key     rule.Key  `json:"key"`
	Edge    rule.Edge `json:"edge"`
	Actions []string  `json:"actions,omitempty"` // as the journal shows them
	// Held is set if a maintenance window suppressed the actions.
	Held bool `json:"held,omitempty"`
	// Observe is set if the rule only observed.
	Observe bool `json:"observe,omitempty"`
}

// newDecision returns a decision of the situation.
func (s *liveSituation) newDecision(k rule.Key, edge rule.Edge, actions []rule.Action, suppressed bool) Decision {
	d := Decision{Key: k, Edge: edge, Held: suppressed, Observe: s.Observe}
	for i := range actions {
		d.Actions = append(d.Actions, actions[i].String())
	}
	return d
}

// Sampled is the record of one evaluated sample, with the resulting decisions. It has everything that a
// Replay needs to reach the same decisions.
type Sampled struct {
	Observation *sample.Observation
	Kind        SampleKind
	Now         time.Time     // when the runner evaluated it
	Due         time.Time     // when the runner checked which situations were due
	Anchor      time.Time     // the start of the runner, from which intervals are counted
	Every       time.Duration // the shortest interval of the rules in force
	Decisions   []Decision
	// Fresh reports for each of the observation's Rows whether it may differ from the last good sample;
	// nil if that is unknown. A Replay skips unchanged rows where it can. If Fresh is set and no name
	// changed, a sample may reuse the previous sample's Rows slice.
	Fresh []bool
	// Memory returns the states that availability rules had before this sample. A Replay that starts
	// here needs them, because relapses and polling readers may have been detected much earlier. It may
	// be nil.
	Memory func() []ItemRecord
}

// availabilityStates returns the present value of Sampled.Memory. It copies the states only after a change,
// and encodes them only if it is called.
func (ev *evaluator) availabilityStates() func() []ItemRecord {
	if ev.cachedStates != nil {
		return ev.cachedStates
	}
	keys, states := make([]rule.Key, 0, ev.lastStatesLen), make([]State, 0, ev.lastStatesLen)
	for _, sl := range ev.slots {
		for _, it := range sl.items {
			if it.state != nil && it.situation.IsAvailability() {
				keys, states = append(keys, ev.key(it.situation, sl.queue)), append(states, *it.state)
			}
		}
	}
	ev.lastStatesLen = len(states)
	ev.cachedStates = func() (records []ItemRecord) {
		for i := range states {
			if data, err := states[i].encode(); err == nil { // plain fields only: cannot fail
				records = append(records, ItemRecord{Key: keys[i], Data: data})
			}
		}
		return records
	}
	return ev.cachedStates
}

// Replay evaluates rules on recorded samples, with the code and the state of a runner.
type Replay struct {
	qmgr      string
	rules     *rule.Set
	evaluator *evaluator
	states    map[rule.Key][]byte // the records that a runner would have stored
	anchor    time.Time
	every     time.Duration
}

// NewReplay prepares a replay of rules on the samples of one queue manager.
func NewReplay(qmgr string, rules *rule.Set) *Replay {
	return &Replay{qmgr: qmgr, rules: rules, states: map[rule.Key][]byte{}}
}

// Step evaluates the next sample. Rules that sample more often than the recorded ones did are
// evaluated on each recorded sample.
func (r *Replay) Step(s *Sampled) ([]Decision, error) {
	kind := s.Kind
	isNewRunner := r.evaluator == nil || !s.Anchor.Equal(r.anchor)
	switch {
	case isNewRunner && kind == WokenSample:
		return nil, nil // the log lacks the samples before it
	case isNewRunner:
		if err := r.initEvaluator(s); err != nil {
			return nil, err
		}
		kind = ExtraSample // a runner also starts with an extra sample
	case s.Every != r.every:
		r.every = s.Every
		r.evaluator.reload(withMinInterval(r.rules, s.Every, s.Anchor), s.Now)
	}
	ev := r.evaluator
	if kind == DueSample {
		ev.markDue(s.Due, maxCronDelay+s.Every) // the recording may have no sample at a new rule's time
	}
	ev.markActive(kind)
	ev.rowChanged = nil
	if s.Observation.Err == nil && s.Now.Sub(s.Observation.At) <= 2*ev.minInterval && len(s.Fresh) == len(s.Observation.Rows) {
		ev.rowChanged = s.Fresh
	}
	out := ev.tick(s.Observation, s.Now)
	decisions := append(ev.unstored.decisions, out.decisions...)
	for _, list := range [][]ItemChange{ev.unstored.changes, out.changes} {
		for _, c := range list {
			if c.Data == nil {
				delete(r.states, c.Key)
			} else {
				r.states[c.Key] = c.Data
			}
		}
	}
	ev.apply(&out)
	return decisions, nil
}

// initEvaluator initializes the evaluator from the stored states, as a restarted runner does.
func (r *Replay) initEvaluator(s *Sampled) error {
	if r.evaluator == nil && s.Memory != nil {
		for _, record := range s.Memory() {
			if found, _ := r.rules.Known(record.Key.Situation); len(found) > 0 && found[0].IsAvailability() {
				r.states[record.Key] = withObserver(record.Data, observerOf(found[0]))
			}
		}
	}
	r.anchor, r.every = s.Anchor, s.Every
	previous := r.evaluator
	r.evaluator = newEvaluator(r.qmgr, withMinInterval(r.rules, s.Every, s.Anchor), s.Anchor)
	if previous != nil {
		r.evaluator.earlierValues = previous.lastValues()
	}
	records := make([]ItemRecord, 0, len(r.states))
	for k, data := range r.states {
		records = append(records, ItemRecord{Key: k, Data: data})
	}
	if err := r.evaluator.loadRecords(records); err != nil {
		return fmt.Errorf("replay from %s: %w", s.Now.Format(time.RFC3339), err)
	}
	from := s.Anchor
	if s.Kind == DueSample { // the recording starts while the runner is already running
		from = s.Due
	}
	for _, live := range r.evaluator.live {
		live.nextDue = live.Schedule.Next(from, s.Anchor)
	}
	return nil
}

// dependsOnlyOnRow reports whether the verdict and state of an item depend only on its row: not on the
// time, earlier samples, other items, the host or probes.
func (s *liveSituation) dependsOnlyOnRow() bool {
	if s.Schedule.Cron != "" || s.countsBlankAges || s.drainEffect != noDrainEffect || rule.DependsOnClock(s.Situation) {
		return false
	}
	return !s.IsAvailability() && s.historyCallCount == 0 && len(s.usedHostRefs) == 0 && len(s.refs) == 0 && !s.isReferenced && !s.endsAnother && s.endedBy == nil && s.Until.After == 0 &&
		s.ActAgain == (rule.ActAgain{}) && s.Maintenance.IsEmpty() && s.Served.IsEmpty() && !s.FirstItem && len(s.Expect) == 0
}

// dependsOnlyOnRow reports whether the item's verdict and state currently depend only on its row. After a recent
// restore they also depend on the time, because relapses expire.
func (it *item) dependsOnlyOnRow() bool {
	return it.situation.rowOnly && (it.state == nil || it.state.relapses.RestoredAt.IsZero())
}

// isSettled reports whether the same row again would change nothing in the slot. Call it only after
// an evaluation that changed nothing.
func (s *slot) isSettled() bool {
	for _, it := range s.items {
		if !it.dependsOnlyOnRow() || !it.situation.evaluatedNow() || it.verdict == formula.Unknown || it.ended || it.reapply {
			return false
		}
	}
	return true
}

// replayRow evaluates a row of a replayed sample, unless it cannot change anything.
func (t *tickRun) replayRow(sl *slot, row *sample.Row, changed bool) {
	if sl.settled && !changed {
		return
	}
	updatesBefore := len(t.out.updates)
	t.evaluateRow(sl, row, false)
	sl.settled = len(t.out.updates) == updatesBefore && row.ReadAt == 0 && sl.isSettled()
}

// replayAlignedRows is a faster evaluateRows for a sample whose rows match the slots one to one.
func (t *tickRun) replayAlignedRows(rows []sample.Row) {
	for i := range rows {
		t.replayRow(t.slots[i], &rows[i], t.rowChanged[i])
	}
}

// slotsMatchRows reports whether the slots match the rows one to one.
func (ev *evaluator) slotsMatchRows(rows []sample.Row) bool {
	return slices.EqualFunc(ev.slots, rows, func(s *slot, r sample.Row) bool { return s.present && s.queue == r.Queue })
}

func sameSlice(a, b []sample.Row) bool { return len(a) == len(b) && (len(a) == 0 || &a[0] == &b[0]) }

// withMinInterval returns a copy of the rules in which no interval, as of start, is shorter than minInterval.
// Tests and replays have only one sample in that time.
func withMinInterval(rs *rule.Set, minInterval time.Duration, start time.Time) *rule.Set {
	out := &rule.Set{Files: rs.Files, Revision: rs.Revision, Probes: rs.Probes}
	for _, s := range rs.Situations {
		c := *s
		if s.Schedule.Interval(start) < minInterval {
			c.Schedule = rule.Schedule{Every: minInterval}
		}
		out.Situations = append(out.Situations, &c)
	}
	return out
}
