package situations

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// Explained describes why one item is in its current state.
type Explained struct {
	ItemStatus
	Sampled time.Time // when the sample that Parts shows was requested; zero without one
	Next    time.Time // when the situation is next evaluated; zero if that is not scheduled
	Formula *formula.Formula
	Parts   []formula.Part
	// Result and RecoveryResult are the results of the two conditions.
	Result, RecoveryResult formula.Verdict
	Recovery               *formula.Formula // nil if the situation clears when the formula is false
	// RecoveryParts are the comparisons of the recovery formula.
	RecoveryParts []formula.Part
	// Progress describes the progress toward the next phase, such as "1 of 2 samples". It is empty if
	// no change is pending.
	Progress string
	// Maintained is set if a maintenance window suppresses the situation's actions.
	Maintained bool
	Until      rule.Until
	Expected   bool // the queue must exist
}

// Explain returns the explanations for the items of a situation, or of both situations of an
// availability. An empty queue means all items.
func (r *Runner) Explain(name, queue string) []Explained {
	r.mu.Lock()
	defer r.mu.Unlock()
	ev, now := r.evaluator, time.Now()
	var out []Explained
	for _, sl := range ev.slots {
		if queue != "" && sl.queue != queue {
			continue
		}
		for _, it := range sl.items {
			if it != nil && (it.situation.Name == name || it.situation.Availability == name) {
				x := ev.explain(it, now)
				_, inFailedSample := slices.BinarySearchFunc(ev.samples.whileDown, sl.queue, compareRowName)
				if inFailedSample && it.situation.runsWhileDown {
					x.Sampled = r.last.At
				}
				out = append(out, x)
			}
		}
	}
	return out
}

func (ev *evaluator) explain(it *item, now time.Time) Explained {
	s, row := it.situation, ev.rowOf(it)
	out := Explained{
		ItemStatus: ev.status(it, row), Formula: s.Formula, Recovery: s.Recovery, Until: s.Until, Expected: s.expects(it.slot.name),
		Progress: s.describeProgress(it), Next: s.nextDue,
	}
	out.Maintained, _ = rule.MaintenanceAt(s.Situation, now)
	if row == nil {
		return out
	}
	if it.verdict == formula.Hold && ev.drainExplains(s, row) {
		out.Progress = "the queue manager is drained, so the situation neither opens nor acts again"
	}
	out.Sampled = ev.samples.at
	if s.IsAvailability() {
		out.Parts = it.explainOutage()
		out.Result = out.Parts[0].Result
		return out
	}
	formulaSeries, recoverySeries := it.historySeries()
	ev.countReferencedItems(nil)
	refs := it.appendRefs(nil, row, nil)
	if withheld := rule.Withheld(&s.Watch, row); withheld != 0 {
		row = new(*row)
		row.Missing = append(sample.ChannelTable.NamesOutside(^withheld), row.Missing...)
	}
	inputs := formula.Inputs{History: formulaSeries, Situations: refs, HostValues: s.hostValues}
	out.Parts, out.Result = formula.ExplainWith(s.Formula, row, inputs), formula.EvalWith(s.Formula, row, inputs)
	if s.Recovery != nil {
		inputs = s.recoveryInputs(recoverySeries, refs)
		out.RecoveryResult = formula.EvalWith(s.Recovery, row, inputs)
		out.RecoveryParts = formula.ExplainWith(s.Recovery, row, inputs)
	}
	return out
}

// describeProgress describes the progress toward the next phase.
func (s *liveSituation) describeProgress(it *item) string {
	if it.warmsUp() {
		return "the rule has no result yet, because the daemon has not collected enough samples"
	}
	st := it.state
	if st == nil {
		return s.describeClosed(it)
	}
	p, nextEvent := s.For, "opens"
	switch st.Phase {
	case Pending:
	case Recovering:
		p, nextEvent = s.ClearFor, "clears"
		if st.relapses.Count > 0 {
			p, nextEvent = st.relapses.ExtendClearFor(p, s.tickInterval, s.FlapMemory), "was lowered again soon after a restore, so it clears"
		}
	case Open:
		if it.serviceStatus().CatchingUp {
			return "the instance is catching up; it is restored when its readers keep up, or when no other instance keeps up either"
		}
		if it.verdict == formula.Hold && it.history != nil && it.history.blank != nil {
			return "MQ has shown no such time since the queue manager started, and the daemon's own estimate does not clear the situation"
		}
		return s.describeNextStage(st)
	case Inactive:
		return s.describeClosed(it)
	}
	var counts []string
	if p.Samples > 1 {
		counts = append(counts, fmt.Sprintf("%d of %d samples", st.Count, p.Samples))
	}
	if p.Duration > 0 {
		counts = append(counts, fmt.Sprintf("%s of %s", st.Held.Round(time.Millisecond), yamlfile.FormatDuration(p.Duration)))
	}
	return nextEvent + " after " + strings.Join(counts, " and ")
}

// describeClosed returns the reason why the clock keeps an item closed, or "".
func (s *liveSituation) describeClosed(it *item) string {
	switch {
	case s.outsideHours:
		return "it stays closed outside the hours of the key during"
	case !s.readersExpected && !it.verdictSince.IsZero():
		return "it stays closed outside the hours of the key served"
	case s.Schedule.Cron != "" && it.verdict == formula.True:
		return "it opens only at the times of its cron line"
	}
	return ""
}
