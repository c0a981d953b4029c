package situations

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
)

// Limits of the explanations of one test.
const (
	maxExplainedFailures = 50
	maxReasons           = 20 // lines for one failure
)

// testExplainer explains why an expectation is not met at the current sample.
type testExplainer struct {
	*testCluster
	want     *expectation
	allRules *rule.Set
}

// explain returns the reasons. Those that concern the expected situations come first.
func (e testExplainer) explain() []string {
	out := e.explainAbsent()
	var others []string
	for _, o := range e.actionOutcomes(e.want.item, func(o *ActionOutcome) bool { return !o.happened() }) {
		out = append(out, strings.TrimSuffix(o.Action+": "+o.Result+", "+o.Reason, ", "))
	}
	e.forEachItem(e.want.item, func(d *testDaemon, it *item) {
		list := &others
		if (it.state != nil && it.state.Phase != Inactive) || slices.Contains(e.wantedNames(), it.situation.Name) {
			list = &out
		}
		if len(*list) > maxReasons {
			return
		}
		name := it.situation.Name
		if e.want.item == "" {
			name = d.qmgr + "/" + it.slot.queue + " " + name
		}
		for _, line := range e.explainItem(d.evaluator, it) {
			*list = append(*list, name+": "+line)
		}
	})
	out = append(out, others...)
	if len(out) > maxReasons {
		out = append(out[:maxReasons], "...")
	}
	return out
}

// wantedNames returns the situations that the expectation names.
func (e testExplainer) wantedNames() []string {
	var names []string
	if e.want.active != nil {
		names = slices.Clone(*e.want.active)
	}
	if e.want.alerts != nil {
		for _, labels := range *e.want.alerts {
			names = append(names, labels["alertname"])
		}
	}
	return names
}

// explainAbsent returns the reasons why the item, or an expected situation of it, is not evaluated at all.
func (e testExplainer) explainAbsent() []string {
	qmgr, name, _ := strings.Cut(e.want.item, "/")
	q := e.findQueue(qmgr, name)
	if q == nil {
		return nil
	}
	var out, evaluated []string
	e.forEachItem(e.want.item, func(_ *testDaemon, it *item) { evaluated = append(evaluated, it.situation.Name) })
	switch {
	case e.observe(qmgr).Err != nil:
		return []string{qmgr + " does not answer at this time"}
	case e.isAbsent(q):
		return []string{name + " does not exist at this time"}
	case len(evaluated) == 0:
		out = append(out, "no situation watches "+e.want.item)
	}
	for _, s := range e.allRules.Situations {
		switch {
		case !slices.Contains(e.wantedNames(), s.Name) || slices.Contains(evaluated, s.Name):
		case !s.Enabled:
			out = append(out, s.Name+": it has enabled: false")
		case !s.Runs(qmgr):
			out = append(out, s.Name+": its distribution does not include "+qmgr)
		default:
			out = append(out, fmt.Sprintf("%s: its watch does not match %s in cluster %q", s.Name, name, q.cluster))
		}
	}
	return out
}

// explainItem returns the state of an item, and each comparison of its formulas with values.
func (e testExplainer) explainItem(ev *evaluator, it *item) []string {
	s, x := it.situation, ev.explain(it, e.now)
	out := e.explainState(it, &x)
	if !s.due && (!s.extra || s.Schedule.Cron != "") && !x.Next.IsZero() {
		out = append(out, fmt.Sprintf("not evaluated at this time; it samples %s, next at %s", rule.DescribeInterval(&s.Schedule), e.elapsed(x.Next)))
	}
	if row := ev.rowOf(it); row != nil && x.Result == formula.Unknown && !s.IsAvailability() {
		out = append(out, "the formula is unknown"+describeUnknown(it.values(row)))
	}
	for _, p := range x.Parts {
		out = append(out, p.String())
	}
	if x.Phase == Open || x.Phase == Recovering {
		for _, p := range x.RecoveryParts {
			out = append(out, "recovery "+p.String())
		}
	}
	if e.want.alerts != nil && len(*e.want.alerts) > 0 && s.Alert == nil && x.Phase == Open {
		out = append(out, "the rule has no alert")
	}
	return out
}

// explainState describes what an item waits for. An item that has just opened or is inactive needs no line.
func (e testExplainer) explainState(it *item, x *Explained) []string {
	var out []string
	s := it.situation
	switch x.Phase {
	case Pending:
		out = append(out, "pending: "+describeWait(it.state, "for", s.For))
	case Recovering:
		out = append(out, "still open: "+describeWait(it.state, "clear_for", it.state.relapses.ExtendClearFor(s.ClearFor, s.tickInterval, s.FlapMemory)))
	case Open:
		if x.Opened.Before(e.now) {
			line := "open since " + e.elapsed(x.Opened)
			if x.Acted && len(s.Actions) > 0 && x.LastActed.Before(e.now) {
				line += "; its actions were last due at " + e.elapsed(x.LastActed)
			}
			out = append(out, line)
		}
		if x.Progress != "" {
			out = append(out, x.Progress)
		}
	case Inactive:
		if s.FirstItem && s.openItem != nil && x.Result == formula.True {
			out = append(out, "act_on: first_item, and "+s.openItem.slot.queue+" is open")
		}
	}
	if x.Disarmed {
		out = append(out, "the key until has cleared it; it can open again only after its formula has been false")
	}
	if x.Maintained || it.muted {
		out = append(out, "a maintenance window is open")
	}
	if x.Verdict == formula.Hold && s.IsAvailability() && !s.readersExpected {
		out = append(out, "no reader is expected at this time, which is outside the hours of the key served")
	} else if x.Verdict == formula.Hold && !s.readersExpected {
		out = append(out, e.describeHours("served", &s.Served))
	}
	if s.outsideHours {
		out = append(out, e.describeHours("during", &s.During))
	}
	return out
}

// describeHours explains that the test's time is outside the hours of a key.
func (e testExplainer) describeHours(key string, hours *rule.Calendar) string {
	now := hours.In(e.now).Format("Mon 2006-01-02 15:04 MST")
	return fmt.Sprintf("it is %s, outside the hours of the key %s (%s); the test's key start sets the time", now, key, hours)
}

// describeWait returns the progress toward the value of the key for or clear_for.
func describeWait(st *State, key string, p rule.Persistence) string {
	if p.Duration > 0 {
		return fmt.Sprintf("%s of %s have passed (%s)", yamlfile.FormatDuration(st.Held.Round(time.Millisecond)), yamlfile.FormatDuration(p.Duration), key)
	}
	return fmt.Sprintf("%d of %s (%s)", st.Count, wording.Count(p.Samples, "sample"), key)
}

// describeUnknown names the terms without a value.
func describeUnknown(values map[string]any) string {
	names := slices.DeleteFunc(slices.Sorted(maps.Keys(values)), func(name string) bool { return values[name] != nil })
	if len(names) == 0 {
		return ""
	}
	return ": no value for " + strings.Join(names, ", ") + "; a series is missing, or there are too few samples"
}

// elapsed formats a time as an offset from the start of the test, like the key at.
func (e testExplainer) elapsed(t time.Time) string {
	return yamlfile.FormatDuration(t.Sub(e.test.start))
}

// addNearestMatches plays a test again, and adds to each failure the nearest time at which its expectation is
// met. failed has the expectations of the first failures.
func addNearestMatches(l *testLoader, t *ruleTest, failed []*expectation, failures []TestFailure) {
	if len(failed) == 0 {
		return
	}
	nearest := map[*expectation]time.Duration{}
	playTest(l, t, func(w *testCluster) {
		now := w.now.Sub(t.start)
		for _, x := range failed {
			if best, found := nearest[x]; (!found || (now-x.time).Abs() < (best-x.time).Abs()) && x.wantsSomething() && len(w.checkExpectation(x)) == 0 {
				nearest[x] = now
			}
		}
	})
	for i, x := range failed {
		if at, found := nearest[x]; found {
			failures[i].Because = append(failures[i].Because, "the expectation is met at "+yamlfile.FormatDuration(at))
		}
	}
}

// wantsSomething reports whether the expectation has a list that is not empty. Empty lists are met at most times.
func (x *expectation) wantsSomething() bool {
	return (x.alerts != nil && len(*x.alerts) > 0) ||
		slices.ContainsFunc([]*[]string{x.active, x.actions, x.would, x.skipped}, func(list *[]string) bool { return list != nil && len(*list) > 0 })
}
