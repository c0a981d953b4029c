package situations

import (
	"maps"
	"slices"
	"time"

	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// testRules selects the rules that can affect a test. With all rules, each sample of each test would visit every one.
type testRules struct {
	all       *rule.Set
	positions map[string]int // in all.Situations, by name
	always    []int          // the rules that affect a test without watching its items
}

// samplingKind holds the properties by which a rule affects the clock and the samples of a test, even if it
// watches no item. One rule of each kind stands for all.
type samplingKind struct {
	every, untilAfter                                      time.Duration
	cron, file, distribution                               string // the file sets the time zone
	enabled, isAvailability, quick, observe, runsWhileDown bool
}

func newTestRules(all *rule.Set) *testRules {
	r := &testRules{all: all, positions: map[string]int{}}
	for i, s := range all.Situations {
		r.positions[s.Name] = i
	}
	observes := func(name string) bool {
		i, found := r.positions[name]
		return found && all.Situations[i].Observe
	}
	seen := map[samplingKind]bool{}
	for i, s := range all.Situations {
		kind := samplingKind{
			s.Schedule.Every, s.Until.After, s.Schedule.Cron, s.File, s.Distribution.String(),
			s.Enabled, s.IsAvailability(), s.Quick, s.Observe, s.RunsWhileDown(),
		}
		keepsSurvey := slices.ContainsFunc(dependenciesOf(s), observes) // see limitSurveys
		if !seen[kind] || keepsSurvey || len(s.Expect) > 0 || watchesName(s, defaultTestQueue) || watchesName(s, defaultTestSender) {
			r.always = append(r.always, i)
		}
		seen[kind] = true
	}
	return r
}

// forItems returns the rules that a test with these items needs, in the order of the files.
func (r *testRules) forItems(items []testItem) *rule.Set {
	needed := map[int]bool{}
	for _, i := range r.always {
		r.addWithDependencies(needed, i)
	}
	for _, it := range items {
		item := sample.ParseItem(it.queue)
		for i, s := range r.all.Situations {
			if watchesName(s, item) {
				r.addWithDependencies(needed, i)
			}
		}
	}
	subset := *r.all
	subset.Situations = nil
	for _, i := range slices.Sorted(maps.Keys(needed)) {
		subset.Situations = append(subset.Situations, r.all.Situations[i])
	}
	return &subset
}

func (r *testRules) addWithDependencies(needed map[int]bool, position int) {
	if needed[position] {
		return
	}
	needed[position] = true
	for _, name := range dependenciesOf(r.all.Situations[position]) {
		if i, found := r.positions[name]; found {
			r.addWithDependencies(needed, i)
		}
	}
}

// dependenciesOf returns the names in a rule's SITUATION calls and in its until.
func dependenciesOf(s *rule.Situation) []string {
	return append(slices.Clone(rule.ReferencedSituations(s)), s.Until.Situation)
}

// watchesName reports whether a rule's names match an item, whatever its type and cluster.
func watchesName(s *rule.Situation, item sample.Item) bool {
	return rule.WatchedGroup(&s.Watch) == item.Group && rule.WatchedNames(&s.Watch).Match(item.Name)
}
