package situations

import (
	"time"

	"github.com/situationd/situationd/situations/availability"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/sample"
)

// serviceTracker follows the instance of an item of NAME.idle.
type serviceTracker struct {
	*availability.Tracker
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
		var memory availability.Memory
		if it.state != nil {
			memory = it.state.outage.Memory
		}
		h.tracker = &serviceTracker{Tracker: availability.NewTracker(memory)}
	}
	return h.tracker
}

// hasStoredFacts reports whether an item has availability.StoredFacts, so that its state must be stored.
func (it *item) hasStoredFacts() bool {
	tracker := it.existingTracker()
	if tracker == nil || !it.situation.IsAvailability() {
		return false
	}
	return tracker.Newest.StoredFacts() != availability.StoredFacts{}
}

func (it *item) isOpen() bool { return it.state != nil && it.state.isOpen() }

// serviceSample describes a row of this tick for an item's tracker. It has no reading yet.
func (t *tickRun) serviceSample(it *item, row *sample.Row) availability.Sample {
	s := it.situation
	return availability.Sample{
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
func (t *tickRun) readServiceSample(it *item) (sample availability.Sample, ok bool) {
	sample = t.serviceSample(it, t.eval.Row)
	sample.Reading, ok = availability.Read(&t.eval, t.at)
	return sample, ok
}

// serviceVerdict adds the loaded row to the tracker of an availability rule, and returns its verdict.
func (t *tickRun) serviceVerdict(it *item) formula.Verdict {
	tracker, settings := it.ensureTracker(), &it.situation.serviceRule
	sample, ok := t.readServiceSample(it)
	if !ok || !tracker.Observe(&sample, settings) {
		return formula.Unknown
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

// Reverted notifies the runner that an operator has restored a queue. The queue's availability rules
// forget their relapses, and skip clear_for at the next sample.
func (r *Runner) Reverted(queue string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.evaluator.markReverted(queue)
}

func (ev *evaluator) markReverted(queue string) {
	i, found := ev.search(sample.QueueItem(queue))
	if !found {
		return
	}
	for _, it := range ev.slots[i].items {
		if it.situation.IsAvailability() && it.state != nil {
			it.ensureTracker().reverted = true
		}
	}
}

// prepareAvailability gives each situation NAME.idle its settings.
func prepareAvailability(live []*liveSituation) {
	for _, s := range live {
		if s.IsAvailability() {
			s.serviceRule = availability.RuleOf(s.Situation)
		}
	}
}
