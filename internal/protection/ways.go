package protection

import (
	"maps"
	"slices"

	"github.com/situationd/situationd/internal/protection/rating"
	"github.com/situationd/situationd/situations/sample"
)

// Way is the cluster channel over which messages would move to another member.
type Way struct {
	Channel, QMgr, Cluster string
	Running                bool
	// MayBeDown is set if the channel has failed, or the daemon has peers and none reports on the member.
	MayBeDown bool
}

// Ways returns the ways that the acting rules need, each channel once.
func Ways(f *Facts) []Way {
	if !f.Config.QueueManager.Features().Messages {
		return nil
	}
	byChannel, isReported := map[string]*sample.Instance{}, map[string]bool{}
	for i := range f.Sample.Rows {
		c, ok := newChecker(f, &f.Sample.Rows[i])
		if !ok {
			continue
		}
		rules, _ := c.actingRules()
		for _, r := range slices.DeleteFunc(rules, func(r coveringRule) bool { return r.move == nil || r.Observe }) {
			for _, in := range c.moveTargets(&r) {
				byChannel[in.Channel] = in
				isReported[in.QMgr] = isReported[in.QMgr] || in.HasReport()
			}
		}
	}
	var ways []Way
	for _, channel := range slices.Sorted(maps.Keys(byChannel)) {
		in := byChannel[channel]
		isSilent := len(f.Config.Peers) > 0 && !isReported[in.QMgr]
		ways = append(ways, Way{Channel: channel, QMgr: in.QMgr, Cluster: in.Cluster, Running: in.Running, MayBeDown: isSilent || !in.Reachable})
	}
	return ways
}

// moveTargets returns the instances to which a rule may move messages, including those whose priority is lowered or
// whose channel has failed.
func (c *checker) moveTargets(r *coveringRule) (targets []*sample.Instance) {
	lever := r.lever()
	if lever.Verb == sample.VerbPriority {
		lever = sample.Lever{}
	}
	for i := range c.row.Instances {
		in := &c.row.Instances[i]
		if in.Local || in.Channel == "" {
			continue
		}
		if !in.Reachable || c.countReady(lever, func(x *sample.Instance) bool { return x == in }) > 0 {
			targets = append(targets, in)
		}
	}
	return targets
}

// checkWays records a gap for each target whose channel has failed its last ping.
func (c *checker) checkWays(r *coveringRule) {
	if len(c.ClosedWays) == 0 {
		return
	}
	for _, in := range c.moveTargets(r) {
		if fault := c.ClosedWays[in.Channel]; fault != "" && !in.Running {
			fix := "check the firewall, the listener, TLS and CHLAUTH; then repeat the ping with situationd doctor on the host of " + c.Sample.QMgr
			level, effect := rating.Missing, "cannot move"
			isOpenWay := func(x *sample.Instance) bool {
				return x.QMgr == in.QMgr && x.Reachable && (c.ClosedWays[x.Channel] == "" || x.Running)
			}
			if len(c.otherQMgrs(isOpenWay)) > 0 {
				level, effect = rating.Limit, "may wait on the transmission queue"
			}
			c.addGap(rating.ClosedWay, level, fix, "messages %s from %s to %s, because the channel %s failed its last ping (%s)", effect, c.Sample.QMgr, in.QMgr, in.Channel, fault)
		}
	}
}

// failedChannels names the channels to the unreachable instances of a queue, in brackets that end a sentence.
func failedChannels(row *sample.Row) string {
	var names []string
	for in := range row.OtherInstances() {
		if !in.Reachable && in.Channel != "" {
			names = append(names, in.Channel)
		}
	}
	if len(names) == 0 {
		return ""
	}
	return " (channel down: " + joinNames(names) + ")"
}
