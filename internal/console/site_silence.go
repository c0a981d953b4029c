package console

import (
	"cmp"
	"maps"
	"slices"

	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/util/wording"
)

// maxSilenceLength limits the reason for a member's silence, in characters.
const maxSilenceLength = 300

// silenceOf returns the reason why status --site has no answer from a member, or "". isAsked is false for a queue manager
// without a known daemon. An idle channel stays INACTIVE when its partner stops, so only the daemon can show a stop.
func (s *siteState) silenceOf(qmgr string) (reason string, isAsked bool) {
	i := slices.IndexFunc(s.members, func(m triage.SiteMember) bool { return m.QMgr == qmgr })
	if i < 0 {
		return "", false
	}
	return wording.Clip(s.members[i].Silence, maxSilenceLength), true
}

// silentTargets lists the queue managers that get messages of a route, and do not answer.
func (s *siteState) silentTargets(r *Route) []string {
	if r.Chosen == nil {
		return nil
	}
	targets := slices.Sorted(maps.Keys(r.Share))
	if len(targets) == 0 {
		targets = []string{*r.Chosen}
	}
	return slices.DeleteFunc(targets, func(qmgr string) bool {
		reason, _ := s.silenceOf(qmgr)
		return reason == ""
	})
}

// headline states which instances get the messages of a route, and names a silent one first.
func (s *siteState) headline(r *Route) string {
	text := r.summary()
	if silent := s.silentTargets(r); len(silent) > 0 {
		text = "No answer from " + wording.Series(silent) + ", so messages may wait on a transmission queue. They are addressed to " + cmp.Or(r.formatShares(), *r.Chosen) + "."
	}
	return textIf(len(r.Unknown) > 0, "Estimate: ") + text
}

// addSilence warns of the members that have an instance of the queue, and do not answer.
func (v *QueueView) addSilence(whole *siteState) {
	for i := range v.Instances {
		if reason, _ := whole.silenceOf(v.Instances[i].QMgr); reason != "" {
			v.Silent = append(v.Silent, v.Instances[i].QMgr)
		}
	}
}
