package judgement

import (
	"slices"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/situations"
)

// goesOnWhileDown reports whether an item's state is current although the queue manager does not answer.
func goesOnWhileDown(j *Judgement, k situations.Key) bool {
	rule := j.RuleNamed[k.Situation]
	return rule != nil && rule.RunsWhileDown() && !j.Standby
}

func anyRuleGoesOn(j *Judgement) bool {
	goesOn := func(s *situations.Situation) bool { return s.RunsWhileDown() && s.Runs(j.QMgr) }
	return j.Rules != nil && slices.ContainsFunc(j.Rules.Situations, goesOn)
}

// effectOfNoAnswer describes which rules rest while the queue manager does not answer.
func effectOfNoAnswer(j *Judgement) string {
	if anyRuleGoesOn(j) {
		return "only the rules on its status, processes, probes and the host go on"
	}
	return "nothing is decided"
}

// describeStaleData names the data that is out of date while the queue manager does not answer.
func describeStaleData(j *Judgement) string {
	if anyRuleGoesOn(j) && !j.SampleIsLate() {
		return "The data on its objects is from the last successful sample."
	}
	return "The data below is from the last successful sample."
}

// waitsForUnplannedStop reports whether an item's action waits for a queue manager that is down without a drain.
func waitsForUnplannedStop(j *Judgement, it *Item) bool {
	return j.Drain == nil && slices.Contains(it.Action.Held, string(actions.HoldDown))
}
