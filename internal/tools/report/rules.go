package report

import (
	"cmp"
	"slices"

	"github.com/situationd/situationd/situations"
)

// ruleIndex finds the rule that is responsible for a queue.
type ruleIndex struct {
	qmgr    string
	observe bool                    // the whole daemon only observes
	list    []*situations.Situation // the rules that lower instances or move messages
}

// newRuleIndex accepts nil rules.
func newRuleIndex(qmgr string, rules *situations.RuleSet, observe bool) ruleIndex {
	index := ruleIndex{qmgr: qmgr, observe: observe}
	if rules == nil {
		return index
	}
	for _, s := range rules.Situations {
		if s.Runs(qmgr) && slices.ContainsFunc(s.Actions, func(a situations.Action) bool { return protects(&a) }) {
			index.list = append(index.list, s)
		}
	}
	return index
}

// protects reports whether an action lowers an instance or moves its messages.
func protects(a *situations.Action) bool {
	switch a.Verb {
	case situations.VerbPut, situations.VerbRank, situations.VerbPriority:
		return a.Lowest() || a.Claim
	case situations.VerbRedistribute:
		return !a.Never
	default:
		return false
	}
}

// of returns the rule of a queue, or nil. An acting rule takes precedence over an observing one, and a rule that
// names the queue over a pattern such as that of the survey.
func (x *ruleIndex) of(row *situations.Row) (best *situations.Situation) {
	weight := func(s *situations.Situation) (n int) {
		for _, yes := range []bool{!s.Observe, s.Watch.Queue.Names(row.Queue), s.Watch.Queue.String() != "*"} {
			n *= 2
			if yes {
				n++
			}
		}
		return n
	}
	for _, s := range x.list {
		if s.Watch.Match(row) && (best == nil || weight(s) > weight(best)) {
			best = s
		}
	}
	return best
}

// describe returns the name of a queue's rule, and whether it acts.
func (x *ruleIndex) describe(row *situations.Row) (name string, acts bool) {
	s := x.of(row)
	if s == nil {
		return "", false
	}
	return cmp.Or(s.Availability, s.Name), !s.Observe && !x.observe
}
