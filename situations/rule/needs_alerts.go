package rule

import (
	"slices"
	"time"

	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/sample"
)

// longestAlertInterval also applies between the times of cron lines.
const longestAlertInterval = 5 * time.Minute

// splitByUrgency returns the running rules that need values from every sample, and those that only alert. Observing
// rules about queues are in neither set.
func (rs *Set) splitByUrgency(qmgr string) (urgent, alerts *Set) {
	hasDependant := map[string]bool{}
	for _, s := range rs.Situations {
		hasDependant[s.Until.Situation] = true
		for _, name := range ReferencedSituations(s) {
			hasDependant[name] = true
		}
	}
	urgent, alerts = &Set{}, &Set{}
	for _, s := range rs.Situations {
		switch {
		case !s.Runs(qmgr), s.Observe && WatchedGroup(&s.Watch) == sample.GroupQueue:
		case s.Observe, s.onlyAlerts() && !hasDependant[s.Name]:
			alerts.Situations = append(alerts.Situations, s)
		default:
			urgent.Situations = append(urgent.Situations, s)
		}
	}
	return urgent, alerts
}

// onlyAlerts reports whether a rule needs nothing but an occasional reading of each object.
func (s *Situation) onlyAlerts() bool {
	acts := len(s.Actions)+len(s.OnClear) > 0 || s.Availability != ""
	asksPeers := WatchedGroup(&s.Watch) == sample.GroupQueue && attributesInConditions(s)&elsewhereBits() != 0
	return !acts && !asksPeers && len(s.Expect) == 0
}

func elsewhereBits() uint64 { return sample.QueueTable.Bits("READY_ELSEWHERE", "READERS_ELSEWHERE") }

// addUrgency records which of the needs can wait on a slow queue manager.
func (n *Needs) addUrgency(rs *Set, qmgr string) {
	urgent, alerts := rs.splitByUrgency(qmgr)
	first, o := urgent.collectNeeds(qmgr), &n.Observed
	n.UrgentChannels = sortedSet(slices.Concat(first.ChannelNames, first.ClientNames))
	observed := rs.Observing().collectNeeds(qmgr).Queues
	for _, name := range alerts.collectNeeds(qmgr).Queues {
		if _, isUrgent := slices.BinarySearch(first.Queues, name); isUrgent {
			continue
		}
		o.AlertQueues = append(o.AlertQueues, name)
		if _, isShared := slices.BinarySearch(observed, name); isShared {
			o.SharedQueues = append(o.SharedQueues, name)
		}
	}
	if len(o.AlertQueues) == 0 {
		return
	}
	o.AlertEvery = longestAlertInterval
	for _, s := range alerts.Situations {
		if s.Schedule.Every > 0 && WatchedGroup(&s.Watch) == sample.GroupQueue {
			o.AlertEvery = min(o.AlertEvery, s.Schedule.Every)
		}
	}
}

// addChannels records the names of a rule about channels.
func (n *Needs) addChannels(s *Situation) {
	names := s.Watch.Channel.Included()
	if len(names) == 0 {
		names = []string{"*"}
	}
	n.ChannelNames = sortedSet(append(n.ChannelNames, names...))
	if s.Watch.Cluster.Empty() && mayHoldForClients(s.Formula) {
		n.ClientNames = sortedSet(append(n.ClientNames, names...))
	}
}

// mayHoldForClients reports whether a formula needs more than the type of a SVRCONN channel to be false.
func mayHoldForClients(f *formula.Formula) bool {
	info := formula.InfoOf(f)
	if info.RequiredAttrs != info.UsedAttrs { // a missing value could make it false
		return true
	}
	row := sample.Row{Queue: sample.ChannelItem("CLIENTS").String(), Env: sample.ChannelAttributes{CHLTYPE: "SVRCONN"}}
	for _, a := range sample.ChannelTable.Select(info.UsedAttrs &^ sample.ChannelTable.Bits("CHLTYPE")) {
		row.Missing = append(row.Missing, a.Name)
	}
	return f.Eval(&row) != formula.False
}

// CountsClients reports whether some attributes of the queue manager count its client connections.
func CountsClients(attributes uint64) bool {
	return attributes&sample.QMgrTable.Bits("CHANNELS", "STOPPED") != 0
}

func sortedSet(names []string) []string {
	slices.Sort(names)
	return slices.Compact(names)
}
