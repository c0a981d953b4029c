package situations

import (
	"slices"

	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// drainEffect is an expected effect of a drain. While it lasts, a true formula gets the verdict Hold: the item neither
// opens nor acts again, and `for` counts from the effect's end.
type drainEffect uint8

const (
	noDrainEffect drainEffect = iota
	emptiedQueue              // for rules about readers that start programs
	stoppedReader             // for rules about readers that only alert
	stoppedQMgr
	stoppedPeer // for rules on the status of channels
)

// drainEffectOn returns the effect of a drain that a situation would take for a fault.
func drainEffectOn(rules *rule.Set, s *liveSituation) drainEffect {
	if s.IsAvailability() {
		return noDrainEffect
	}
	group, info := rule.WatchedGroup(&s.Watch), formula.InfoOf(s.Formula)
	uses := func(name string) bool { return info.UsedAttrs&sample.TableOf(group).Bits(name) != 0 }
	isProgram := func(a rule.Action) bool { return a.Verb == sample.VerbExec }
	mayReroute := func(a rule.Action) bool { return !a.Notifies() && a.Verb != sample.VerbStartChannel }
	switch {
	case group == sample.GroupQMgr && uses(sample.AttrStatus):
		return stoppedQMgr
	case group == sample.GroupChannel && uses(sample.AttrStatus) && !uses("XQMSGSA") && !slices.ContainsFunc(s.Actions, mayReroute):
		return stoppedPeer
	case !rules.IsAboutReaders(s.Situation):
	case slices.ContainsFunc(s.Actions, isProgram):
		return emptiedQueue
	case len(s.Actions) == 0 && !s.isReferenced:
		return stoppedReader
	}
	return noDrainEffect
}

// drainExplains reports whether a row shows the situation's drainEffect. row may be nil.
func (ev *evaluator) drainExplains(s *liveSituation, row *sample.Row) bool {
	if row == nil || row.Absent {
		return false
	}
	switch s.drainEffect {
	case emptiedQueue, stoppedReader:
		if !ev.planned.Drained {
			return false
		}
		queue, ok := row.QueueAttrs()
		isEmpty := ok && queue.CURDEPTH == 0 && !slices.Contains(row.Missing, "CURDEPTH")
		return isEmpty && (s.drainEffect == emptiedQueue || queue.IPPROCS == 0)
	case stoppedQMgr:
		return ev.planned.Stopped
	case stoppedPeer:
		channel, _ := row.ChannelAttrs()
		hasOtherCause := channel.STATUS == "STOPPED" || channel.STATUS == "RUNNING"
		return !hasOtherCause && slices.Contains(ev.planned.Peers, channel.RQMNAME)
	case noDrainEffect:
	}
	return false
}
