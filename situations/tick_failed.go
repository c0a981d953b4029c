package situations

import (
	"slices"
	"strings"

	"github.com/situationd/situationd/situations/sample"
)

// evaluateFailed evaluates a sample to which the queue manager did not answer. others has the rows that need no
// answer: processes, probes, the host and the queue manager's status. Only rules with runsWhileDown use them.
func (t *tickRun) evaluateFailed(obs *sample.Observation, others []sample.Row) {
	t.failed = true
	if !slices.ContainsFunc(t.live, func(s *liveSituation) bool { return s.runsWhileDown }) {
		t.evaluateRows()
		return
	}
	t.absentVerdict = t.verdictsForAbsent(obs, nil, others)
	t.evaluateRows(nil, others)
	t.evaluateDeferred()
}

// matchByName adds the items of a queue manager that does not answer. Its clusters are unknown then, so the
// match of an earlier sample stays.
func (t *tickRun) matchByName(sl *slot) {
	if sl.matchedOn.known {
		return
	}
	for _, s := range t.live {
		watchesIt := s.Watch.Group == sample.GroupQMgr && s.Watch.QMgr.Match(sl.name.Name)
		if watchesIt && sl.itemFor(s) == nil {
			sl.put(&item{situation: s, slot: sl})
		}
	}
}

// rowOf returns the newest row of an item as its formulas see it, or nil.
func (ev *evaluator) rowOf(it *item) *sample.Row {
	if it.situation.runsWhileDown {
		if i, found := slices.BinarySearchFunc(ev.samples.whileDown, it.slot.queue, compareRowName); found {
			return &ev.samples.whileDown[i]
		}
	}
	return it.withBlankAges(ev.lastRow(it.slot))
}

func compareRowName(r sample.Row, name string) int { return strings.Compare(r.Queue, name) }

// forgetFailedSamples restarts the count of unknown samples for rules with history functions. CHANGE is still unknown at
// the first answer after an outage, and that must not raise Blind.
func (ev *evaluator) forgetFailedSamples() {
	if ev.samples.failures < unknownSamplesToBlind {
		return
	}
	for _, sl := range ev.slots {
		for _, it := range sl.items {
			if it.situation.historyCallCount > 0 {
				it.unknownSamples = 0
			}
		}
	}
}
