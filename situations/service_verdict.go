package situations

import (
	"time"

	"github.com/situationd/situationd/situations/internal/service"
)

// serviceTracker follows the instance of an item of NAME.idle.
type serviceTracker struct {
	*service.Tracker
	reverted bool // a person restored the instance since the last sample
}

func (it *item) existingTracker() *serviceTracker {
	if it.history == nil {
		return nil
	}
	return it.history.tracker
}

// ensureTracker returns the serviceTracker of an item, and creates it if necessary. A new one continues from the
// stored state.
func (it *item) ensureTracker() *serviceTracker {
	h := it.ensureHistory()
	if h.tracker == nil {
		var memory service.Memory
		if it.state != nil {
			memory = it.state.outage.Memory
		}
		h.tracker = &serviceTracker{Tracker: service.NewTracker(memory)}
	}
	return h.tracker
}

// hasStoredFacts reports whether an item has service.StoredFacts, so that its state must be stored.
func (it *item) hasStoredFacts() bool {
	tracker := it.existingTracker()
	if tracker == nil || !it.situation.checksService() {
		return false
	}
	return tracker.Newest.StoredFacts() != service.StoredFacts{}
}

func (it *item) isOpen() bool { return it.state != nil && it.state.isOpen() }

// availabilityVerdict returns the verdict for an item of an availability rule. Its row must be loaded in t.eval.
func (t *tickRun) availabilityVerdict(sl *slot, it *item) Verdict {
	s := it.situation
	if s.checksService() {
		return t.serviceVerdict(it)
	}
	if s.isIdleSituation() && t.rowChanged == nil { // a replay has no peers to report to
		t.followDepth(it)
	}
	switch v := it.evaluate(&t.eval, nil); {
	case v != True:
		return v
	case t.eval.Row.Triggered(): // version 1 does not ask whether the trigger can fire
		return False
	case s.idlePartner != nil && t.isOpenNow(sl, s.idlePartner):
		return Hold // NAME.read must not raise the instance until NAME.idle has cleared
	}
	return True
}

// serviceSample describes a row of this tick for an item's tracker. It has no reading yet.
func (t *tickRun) serviceSample(it *item, row *Row) service.Sample {
	s := it.situation
	return service.Sample{
		Row:             row,
		Scheduled:       s.due,
		DueAt:           s.effectiveTime(t.at),
		Interval:        s.tickInterval,
		ReadersExpected: s.readersExpected,
		Suspected:       it.state != nil && it.state.Phase != Inactive,
		Confirmed:       it.isOpen(),
	}
}

// readServiceSample is serviceSample with the reading of the loaded row. It fails if the row lacks the readers or the
// depth.
func (t *tickRun) readServiceSample(it *item) (sample service.Sample, ok bool) {
	sample = t.serviceSample(it, t.eval.Row)
	sample.Reading, ok = service.Read(&t.eval, t.at)
	return sample, ok
}

func (t *tickRun) followDepth(it *item) {
	if sample, ok := t.readServiceSample(it); ok {
		it.ensureTracker().ObserveDepth(&sample, &it.situation.serviceRule)
	}
}

// serviceVerdict adds the loaded row to the tracker of a version 2 rule, and returns its verdict.
func (t *tickRun) serviceVerdict(it *item) Verdict {
	tracker, settings := it.ensureTracker(), &it.situation.serviceRule
	sample, ok := t.readServiceSample(it)
	if !ok || !tracker.Observe(&sample, settings) {
		return Unknown
	}
	judgement := tracker.Judge(&sample, settings)
	t.recheck(judgement.Recheck)
	return judgement.Verdict
}

// recheck asks for an extra sample after the given time, unless that is 0. The earliest request counts.
func (t *tickRun) recheck(after time.Duration) {
	isEarliest := t.recheckAfter == 0 || after < t.recheckAfter
	if after > 0 && isEarliest {
		t.recheckAfter = after
	}
}

// isOpenNow reports whether a situation is open for a queue, including the state changes of this tick.
func (t *tickRun) isOpenNow(sl *slot, s *liveSituation) bool {
	it := sl.itemFor(s)
	if it == nil {
		return false
	}
	state := it.state
	for i := len(t.out.updates) - 1; i >= 0 && t.out.updates[i].item.slot == sl; i-- {
		if t.out.updates[i].item == it {
			state = t.out.updates[i].state
			break
		}
	}
	return state != nil && state.isOpen()
}

// Reverted notifies the runner that an operator has restored a queue. The queue's availability rules
// forget their relapses, and skip clear_for at the next sample.
func (r *Runner) Reverted(queue string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.evaluator.markReverted(queue)
}

func (ev *evaluator) markReverted(queue string) {
	i, found := ev.search(QueueItem(queue))
	if !found {
		return
	}
	for _, it := range ev.slots[i].items {
		if it.situation.isIdleSituation() && it.state != nil {
			it.ensureTracker().reverted = true
		}
	}
}

// prepareAvailability gives each situation NAME.idle its settings, and each NAME.read its partner NAME.idle.
func prepareAvailability(live []*liveSituation) {
	for i, s := range live {
		switch {
		case s.isIdleSituation():
			s.serviceRule = service.RuleOf(s.Situation)
		case s.Availability == "", i == 0:
		case live[i-1].Availability == s.Availability:
			s.idlePartner = live[i-1]
		}
	}
}
