package console

import (
	"maps"
	"slices"

	"github.com/situationd/situationd/internal/judgement"
	"github.com/situationd/situationd/internal/util/wording"
)

// maxSilenceLength limits the reason for a member's silence, in characters.
const maxSilenceLength = 300

// silenceOf returns the reason why status --site has no answer from a member, or "". isAsked is false for a queue manager
// without a known daemon. An idle channel stays INACTIVE when its partner stops, so only the daemon can show a stop.
func (s *siteState) silenceOf(qmgr string) (reason string, isAsked bool) {
	i := slices.IndexFunc(s.members, func(m judgement.SiteMember) bool { return m.QMgr == qmgr })
	if i < 0 {
		return "", false
	}
	return wording.Clip(s.members[i].Silence, maxSilenceLength), true
}

// silentTargets lists the queue managers that get messages of a route, and do not answer.
func (s *siteState) silentTargets(r *Route) []string {
	targets := slices.Sorted(maps.Keys(r.Share))
	if len(targets) == 0 && r.Chosen != nil {
		targets = []string{*r.Chosen}
	}
	return slices.DeleteFunc(targets, func(qmgr string) bool {
		reason, _ := s.silenceOf(qmgr)
		return reason == ""
	})
}

// warnOfSilence returns a sentence about the silent targets of a route, with a leading blank, or "".
func warnOfSilence(targets []string) string {
	n := len(targets)
	return textIf(n > 0, " But "+wording.Series(targets)+wording.Agree(n, " does", " do")+" not answer, so messages may wait on a transmission queue.")
}

// addSilence warns of the members that have an instance of the queue, and do not answer.
func (v *QueueView) addSilence(whole *siteState) {
	for i := range v.Instances {
		if reason, _ := whole.silenceOf(v.Instances[i].QMgr); reason != "" {
			v.Silent = append(v.Silent, v.Instances[i].QMgr)
		}
	}
}
