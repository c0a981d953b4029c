package triage

import (
	"slices"
)

// A follower is the item of a rule that only alerts about a fault of readers, while the item of another rule, its
// leader, acts on that fault. Only the leader knows why its actions do not help, so both are one problem.

// follow makes an item a follower if one of the active items of its queue can lead it. The leader then needs a person,
// as its follower does.
func (it *Item) follow(active []*Item) {
	leader := it.findLeader(active)
	if leader == nil {
		return
	}
	it.leader = leader
	if leader.Group == GroupNeedsYou {
		return
	}
	leader.State = StateOpen
	leader.Group = GroupNeedsYou
	leader.excused = false
	if len(leader.Action.Held) > 0 {
		leader.State = StateHeld
	}
}

// findLeader returns the active item that acts on the fault about which this item only alerts, or nil.
func (it *Item) findLeader(active []*Item) *Item {
	onlyAlerts := it.IsCustom() && len(it.Rule.Actions) == 0 && it.Group == GroupNeedsYou
	if !onlyAlerts || !it.findsFaultOfReaders() {
		return nil
	}
	i := slices.IndexFunc(active, func(o *Item) bool {
		isShown := o.hasOpened() && o.State != StateUnknown
		return isShown && hasRemedy(o.Rule) && !o.observes() && o.isOfReaders()
	})
	if i < 0 {
		return nil
	}
	return active[i]
}

// withFollowers returns Items and their followers.
func (j *Judgement) withFollowers() []*Item { return slices.Concat(j.Items, j.followers) }

// diagnoseFollower returns the leader's diagnosis under the follower's name.
func diagnoseFollower(j *Judgement, it *Item) *diagnosis {
	d := *j.diagnosisOf(it.leader)
	s := &d.symptom
	s.Kind, s.Rule = subjectOf(it).Kind, it.Key.Situation
	s.Problem, s.Runbook = describeRuleState(it).String(), it.Runbook()
	s.Moved = 0 // the timeline would count the moves twice
	return &d
}
