package report

import (
	"cmp"
	"slices"

	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// ruleIndex finds the rule that is responsible for a queue.
type ruleIndex struct {
	qmgr    string
	observe bool              // the whole daemon only observes
	list    []*rule.Situation // the rules that lower instances or move messages
}

// newRuleIndex accepts nil rules.
func newRuleIndex(qmgr string, rules *rule.Set, observe bool) ruleIndex {
	index := ruleIndex{qmgr: qmgr, observe: observe}
	if rules == nil {
		return index
	}
	for _, s := range rules.Situations {
		if s.Runs(qmgr) && slices.ContainsFunc(s.Actions, func(a rule.Action) bool { return protects(&a) }) {
			index.list = append(index.list, s)
		}
	}
	return index
}

// protects reports whether an action lowers an instance or moves its messages.
func protects(a *rule.Action) bool {
	switch a.Verb {
	case sample.VerbPut, sample.VerbRank, sample.VerbPriority:
		return a.Lowest() || a.Claim
	case sample.VerbRedistribute:
		return !a.Never
	default:
		return false
	}
}

// of returns the rule of a queue, or nil. Among equal rules, the first counts.
func (x *ruleIndex) of(row *sample.Row) (best *rule.Situation) {
	for _, s := range x.list {
		if s.Watch.Match(row) && (best == nil || takesPrecedence(s, best, row.Queue)) {
			best = s
		}
	}
	return best
}

// takesPrecedence reports whether rule a comes before rule b for a queue that both watch. An acting rule comes before
// an observing one. Next, a rule that names the queue comes before a pattern, and any pattern before "*".
func takesPrecedence(a, b *rule.Situation, queue string) bool {
	if a.Observe != b.Observe {
		return !a.Observe
	}
	aNamesQueue, bNamesQueue := a.Watch.Queue.Names(queue), b.Watch.Queue.Names(queue)
	if aNamesQueue != bNamesQueue {
		return aNamesQueue
	}
	return !watchesAll(a) && watchesAll(b)
}

func watchesAll(s *rule.Situation) bool { return s.Watch.Queue.String() == "*" }

// describe returns the name of a queue's rule, and whether it acts.
func (x *ruleIndex) describe(row *sample.Row) (name string, acts bool) {
	s := x.of(row)
	if s == nil {
		return "", false
	}
	return cmp.Or(s.Availability, s.Name), !s.Observe && !x.observe
}
