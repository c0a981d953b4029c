package rule

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/sample"
)

// Limits of the names in a description.
const (
	maxWatchedNames = 5
	maxSkippedNames = 2 // for each reason
)

// ownQueuePrefix begins the names of the daemon's own queues. A description does not list them as skipped.
const ownQueuePrefix = "SITD."

// Describe returns what the text of a situation cannot show: the items of a sample that it watches, the units of its
// values, and the items that it skips although their name matches and the formula could be true. The text has one or
// two lines, and a further one for each obstacle that a watched item has.
func (s *Situation) Describe(obs *sample.Observation) string {
	if !s.Runs(obs.QMgr) {
		return fmt.Sprintf("%s does not run on %s", s.Name, obs.QMgr)
	}
	rows, skipped := s.sortOut(obs)
	watched := slices.Clone(s.Expect)
	for _, row := range rows {
		watched = append(watched, row.Item().Name)
	}
	watched = sortedSet(watched)
	text := s.Name + " watches " + wording.List(watched, maxWatchedNames)
	if len(watched) == 0 {
		text = s.Name + " watches nothing now"
	}
	if units := formula.DescribeUnits(DescribeInterval(&s.Schedule), conditionsOf(s)...); len(units) > 0 {
		text += "; units: " + strings.Join(units, ", ")
	}
	var parts []string
	for _, reason := range slices.Sorted(maps.Keys(skipped)) {
		parts = append(parts, fmt.Sprintf("%s (%s)", listSkipped(skipped[reason]), reason))
	}
	if len(parts) > 0 {
		text += "\n" + s.Name + " skips " + strings.Join(parts, "; ")
	}
	return text + s.describeObstacles(rows)
}

// describeObstacles returns lines about the watched items that lack a value, and those that the situation may not disable.
func (s *Situation) describeObstacles(rows []*sample.Row) (text string) {
	isGuarded := slices.ContainsFunc(s.Actions, func(a Action) bool {
		return a.Verb == sample.VerbPut && a.Lowest() && !s.Guard.AllowsLast(&a)
	})
	var attrs, lacking, single []string
	conditions := conditionsOf(s)
	for _, row := range rows {
		if lacked := formula.LackedBy(row, conditions...); len(lacked) > 0 {
			attrs = append(attrs, lacked...)
			lacking = append(lacking, row.Item().Name)
		}
		if isGuarded && (row.Indirect || len(row.Clusters) == 0) {
			single = append(single, row.Item().Name)
		}
	}
	if len(lacking) > 0 {
		text += fmt.Sprintf("\n%s currently has no value of %s for %s", s.Name, strings.Join(sortedSet(attrs), " or "), wording.List(lacking, maxSkippedNames))
	}
	if len(single) > 0 {
		text += fmt.Sprintf("\n%s needs allow_last to disable a queue without other instances: %s", s.Name, wording.List(single, maxSkippedNames))
	}
	return text
}

// listSkipped lists some sorted names. One pattern stands for the SYSTEM objects of a long list.
func listSkipped(names []string) string {
	if len(names) > maxSkippedNames {
		for i, name := range names {
			if strings.HasPrefix(name, "SYSTEM.") {
				names[i] = "SYSTEM.*"
			}
		}
	}
	return wording.List(slices.Compact(names), maxSkippedNames)
}

// sortOut returns the watched items, and by reason the names of the skipped ones that the author may miss.
func (s *Situation) sortOut(obs *sample.Observation) (watched []*sample.Row, skipped map[string][]string) {
	w, rows := &s.Watch, obs.Rows
	if WatchedGroup(w) != sample.GroupQueue {
		rows = obs.Others
	}
	rows, skipped = SortedRows(rows), map[string][]string{}
	for i := range rows {
		row := &rows[i]
		item := row.Item()
		switch {
		case item.Group != WatchedGroup(w) || row.Absent || !WatchedNames(w).Match(item.Name):
		case w.Match(row):
			watched = append(watched, row)
		case !strings.HasPrefix(item.Name, ownQueuePrefix) && s.couldBeTrue(row):
			reason := w.whySkipped(row)
			skipped[reason] = append(skipped[reason], item.Name)
		}
	}
	return watched, skipped
}

// couldBeTrue reports whether the formula is true for a row, or is unknown for lack of history or values.
// A remote queue, or an alias without a local base, never gets the values that it lacks.
func (s *Situation) couldBeTrue(row *sample.Row) bool {
	if s.Availability != "" {
		return true // any instance can lose its readers
	}
	row = sample.WithAges(row, func(name string) (time.Duration, bool) { return 0, name == "QTIME" })
	var e formula.Evaluation
	e.Load(row, UsedAttrs(s))
	v := e.Eval(s.Formula)
	hasNoDepth := row.Type == "QREMOTE" || (row.Indirect && slices.Contains(row.Missing, "CURDEPTH"))
	neverKnown := hasNoDepth && e.Lacks(formula.InfoOf(s.Formula).UsedAttrs)
	return v == formula.True || (v == formula.Unknown && !neverKnown)
}

// whySkipped returns, in a word or two, why the watch does not select an item whose name matches.
func (w *Watch) whySkipped(row *sample.Row) string {
	name := row.Item().Name
	needsName := w.needsExactName(row, name) && !WatchedNames(w).Exactly(name)
	switch {
	case !needsName && SkipsChannel(w, row):
		return w.describeLack(row)
	case !needsName && w.admitsType(row) && len(ClustersOf(row)) == 0:
		return "in no cluster"
	case !needsName && w.admitsType(row):
		return "in another cluster"
	case !needsName || row.Transmission:
		return TypeOf(row)
	case row.System, strings.HasPrefix(name, "SYSTEM."):
		return "system"
	case row.Dynamic:
		return "dynamic"
	case w.skipsAsReplyQueue(name):
		return "reply queue"
	}
	return TypeOf(row)
}
