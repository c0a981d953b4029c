package situations

import (
	"maps"
	"slices"
	"time"

	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// A formula such as CHANGE(DEADQDEPTH) > 0 asks whether anything has happened, and not how fast. It therefore compares
// with the last known value, also across an outage or a restart. A rule that acts does not: it must not act on old news.

// earlierValuesTime is how long the value of an item is kept if the queue manager no longer shows that item.
const earlierValuesTime = time.Hour

// lastValues has the values by situation, item and attribute. It is stored as JSON.
type lastValues map[string]map[string]map[string]int

func (v lastValues) set(situation, item string, values map[string]int) {
	if len(values) == 0 {
		return
	}
	if v[situation] == nil {
		v[situation] = map[string]map[string]int{}
	}
	v[situation][item] = values
}

// findLastValueNames sets lastValueNames for the situations that cause no action, not even through another one.
func findLastValueNames(live []*liveSituation) {
	causesAction := map[*liveSituation]bool{}
	var mark func(*liveSituation)
	mark = func(s *liveSituation) {
		if s == nil || causesAction[s] {
			return
		}
		causesAction[s] = true
		mark(s.endedBy)
		for _, named := range s.refs {
			mark(named)
		}
	}
	for _, s := range live {
		if slices.ContainsFunc(slices.Concat(s.Actions, s.OnClear), func(a rule.Action) bool { return a.Verb != sample.VerbEvent }) {
			mark(s)
		}
	}
	for _, s := range live {
		s.lastValueNames = map[int]string{}
		calls := formula.InfoOf(s.Formula).HistoryCalls
		if s.Recovery != nil {
			calls = slices.Concat(calls, formula.InfoOf(s.Recovery).HistoryCalls)
		}
		for i := range calls {
			if name := calls[i].LastValueName(); name != "" && !causesAction[s] {
				s.lastValueNames[i] = name
			}
		}
	}
}

// newSeries returns the series of an item at its first sample.
func (ev *evaluator) newSeries(it *item) []formula.Series {
	s := it.situation
	series := make([]formula.Series, s.historyCallCount)
	for i, name := range s.lastValueNames {
		if value, found := ev.earlierValues[s.Name][it.slot.queue][name]; found {
			series[i] = formula.SeriesAfter(value)
		}
	}
	delete(ev.earlierValues[s.Name], it.slot.queue)
	return series
}

// lastValues returns the values with which a new evaluator can go on.
func (ev *evaluator) lastValues() lastValues {
	if ev.samples.failures == 0 && ev.samples.at.Sub(ev.anchor) > earlierValuesTime {
		ev.earlierValues = nil
	}
	all := lastValues{}
	for _, s := range ev.live {
		if earlier := ev.earlierValues[s.Name]; len(s.lastValueNames) > 0 && len(earlier) > 0 {
			all[s.Name] = maps.Clone(earlier)
		}
	}
	if !slices.ContainsFunc(ev.live, func(s *liveSituation) bool { return len(s.lastValueNames) > 0 }) {
		return all
	}
	for _, sl := range ev.slots {
		for _, it := range sl.items {
			all.set(it.situation.Name, sl.queue, it.lastValues())
		}
	}
	return all
}

func (it *item) lastValues() (values map[string]int) {
	if it.history == nil || it.history.series == nil || len(it.situation.lastValueNames) == 0 {
		return nil
	}
	values = map[string]int{}
	for i, name := range it.situation.lastValueNames {
		if value, isKnown := it.history.series[i].Last(); isKnown {
			values[name] = value
		}
	}
	return values
}
