package judgement

import (
	"slices"

	"github.com/situationd/situationd/situations"
)

// goesOnWhileDown reports whether an item's state is current although the queue manager does not answer.
func goesOnWhileDown(j *Judgement, k situations.Key) bool {
	rule := j.RuleNamed[k.Situation]
	return rule != nil && rule.RunsWhileDown() && !j.Standby
}

// effectOfNoAnswer describes which rules rest while the queue manager does not answer.
func effectOfNoAnswer(j *Judgement) string {
	goesOn := func(s *situations.Situation) bool { return s.RunsWhileDown() && s.Runs(j.QMgr) }
	if j.Rules != nil && slices.ContainsFunc(j.Rules.Situations, goesOn) {
		return "only the rules on its status, processes, probes and the host go on"
	}
	return "nothing is decided"
}
