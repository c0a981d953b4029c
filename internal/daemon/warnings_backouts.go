package daemon

import (
	"maps"
	"slices"

	"github.com/situationd/situationd/internal/health"
	"github.com/situationd/situationd/internal/sampler"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations"
)

// guardingRules returns the rules whose queues get the warning about a backout queue. They act on readers, and lack
// `alert: never`.
func guardingRules(rules *situations.RuleSet) *situations.RuleSet {
	guarding := rules.Acting()
	guarding.Situations = slices.DeleteFunc(guarding.Situations, func(s *situations.Situation) bool {
		wantsNoAlert := s.Availability != "" && s.Alert == nil
		return wantsNoAlert || !s.HasRemedy() || !rules.IsAboutReaders(s)
	})
	return guarding
}

// warnOfBackouts warns of each backout queue with messages. The text has no depth, because a new text is a new warning.
func warnOfBackouts(rules *situations.RuleSet, latest *sampler.Latest, add addWarning) {
	const maxNamed = 3
	if latest == nil {
		return
	}
	var isGuarded func(*situations.Row) bool
	users := map[string][]string{} // by backout queue
	for i := range latest.Observation.Rows {
		row := &latest.Observation.Rows[i]
		if row.Backout.Depth == 0 {
			continue
		}
		if isGuarded == nil {
			isGuarded = guardingRules(rules).Selector(latest.Observation.QMgr)
		}
		if isGuarded(row) {
			users[row.Backout.Queue] = append(users[row.Backout.Queue], row.Queue)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(users)) {
		add(health.BackoutQueue, "", "messages wait on %s, the backout queue of %s", name, wording.List(users[name], maxNamed))
	}
}
