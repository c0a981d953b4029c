package cli

import (
	"cmp"
	"fmt"
	"io"
	"slices"

	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// replayCoverage finds the rules that match no item in any recorded sample. Replaying such a rule shows no events,
// which could be mistaken for a period without problems.
type replayCoverage struct {
	unseen []*rule.Situation
	// uncounted has the patterns of PROCESSES for which no sample has a number.
	uncounted []string
}

func newReplayCoverage(rules *rule.Set, qmgr string) *replayCoverage {
	unseen := slices.DeleteFunc(slices.Clone(rules.Situations), func(s *rule.Situation) bool { return !s.Runs(qmgr) })
	return &replayCoverage{unseen: unseen, uncounted: rules.Needs(qmgr).ProcessPatterns}
}

// add removes the rules that watch an item of the sample. It looks only at the rows that may have changed.
func (c *replayCoverage) add(s *situations.Sampled, first bool) {
	if around := s.Observation.Around; around != nil {
		c.uncounted = slices.DeleteFunc(c.uncounted, func(pattern string) bool {
			_, isCounted := around.Matched[pattern]
			return isCounted || around.Processes != nil
		})
	}
	if len(c.unseen) == 0 {
		return
	}
	match := func(row *sample.Row) {
		c.unseen = slices.DeleteFunc(c.unseen, func(rule *rule.Situation) bool { return rule.Watch.Match(row) })
	}
	obs := s.Observation
	for i := range obs.Rows {
		if first || len(s.Fresh) != len(obs.Rows) || s.Fresh[i] {
			match(&obs.Rows[i])
		}
	}
	for i := range obs.Others {
		match(&obs.Others[i])
	}
}

// warn prints one line for each rule that matched no item, and for each pattern without a number.
func (c *replayCoverage) warn(w io.Writer) {
	for _, pattern := range c.uncounted {
		fmt.Fprintf(w, "warning: no recorded sample has PROCESSES(%q), so the replay treats it as unknown; load the rule with observe: true to record it\n", pattern)
	}
	last := ""
	for _, s := range c.unseen {
		if name := cmp.Or(s.Availability, s.Name); name != last {
			last = name
			fmt.Fprintf(w, "warning: %s: no recorded sample has a %s that it watches, so the replay shows nothing about it; "+
				"check the names, or load the rule with observe: true to record them\n", name, cmp.Or(s.Watch.Group, sample.GroupQueue))
		}
	}
}
