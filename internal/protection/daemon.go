package protection

import (
	"cmp"
	"slices"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/internal/protection/rating"
	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// Inaction returns the reason why the daemon would not act for a queue at all, or "". The daemon sends it to
// its peers.
func Inaction(f *Facts, row *sample.Row) string {
	c, ok := newChecker(f, row)
	if !ok {
		return ""
	}
	rules := c.readerRules()
	rules = slices.DeleteFunc(rules, func(r coveringRule) bool { return r.Observe })
	if len(rules) == 0 {
		return noLever
	}
	c.checkDaemon(rules)
	if len(c.Gaps) > 0 {
		return c.Gaps[0].Text
	}
	return ""
}

// StopObservingFix is the step that makes an observing daemon act.
const StopObservingFix = "write observe: false in the configuration file, and start without --observe"

// checkDaemon records the reasons why the daemon would not act at all.
func (c *checker) checkDaemon(rules []coveringRule) {
	switch {
	case c.Observe:
		c.addGap(rating.Observe, rating.Off, StopObservingFix, "the daemon only observes")
	case c.Inactive != "" && c.Unproven == "":
		c.addGap(rating.Inactive, rating.Limit, "run the command on the host of the acting daemon", "%s", c.Inactive)
	}
	if c.Unproven != "" {
		c.addGap(rating.Platform, rating.Missing, cmdline.Own("accept", "--config", c.Config.Path), "changes on %s were never tested, so the daemon only watches there", c.Unproven)
	}
	if c.Storage != "" {
		fix := cmp.Or(c.StorageFix, "make room on the daemon's disk, or check the directory and its owner")
		c.addGap(rating.CannotWrite, rating.Missing, fix, "%s", c.Storage)
	}
	for _, h := range decide.HoldsOn(c.Holds, c.Name, c.row, c.Sample.At) {
		c.addGap(rating.Held, rating.Off, c.releaseFix("", &h), "%s", h.SentenceFor(c.Name))
	}
	for i := range rules {
		name := rules[i].Name
		if slices.Contains(c.Tripped, name) {
			c.addGap(rating.Breaker, rating.Missing, cmdline.For(c.Sample.QMgr, "release", "--situation", name), "the circuit breaker has stopped the actions of %s", name)
		}
		if limit, isSlow := c.SlowSamples[name]; isSlow {
			c.addGap(rating.SlowSamples, rating.Unsure, "check the command server and the network to it, or raise the rule's max_wait or sample interval",
				"each sample takes longer than %s, so %s makes no decisions", limit, name)
		}
		if c.Maintained != nil && !rules[i].Maintenance.IsEmpty() && c.Maintained(rule.Key{Situation: name, QMgr: c.Sample.QMgr, Queue: c.Name}) {
			c.addGap(rating.Maintenance, rating.Off, "wait until the window ends, or remove it from the rule", "a maintenance window of %s is open", name)
		}
	}
	c.checkHours(rules)
}

// checkHours records that the time is outside the hours of all rules.
func (c *checker) checkHours(rules []coveringRule) {
	now := c.Sample.At
	if len(rules) == 0 || slices.ContainsFunc(rules, func(r coveringRule) bool { return r.Served.Includes(now) && r.During.Includes(now) }) {
		return
	}
	hours := &rules[0].Served
	if hours.Includes(now) {
		hours = &rules[0].During
	}
	until := ""
	if next := hours.NextChange(now); !next.IsZero() {
		until = " until " + hours.In(next).Format("Mon 2 Jan 15:04 MST")
	}
	c.addGap(rating.Hours, rating.Off, "", "the rule does not act%s; its hours are %s", cmp.Or(until, " now"), hours)
}

// checkOtherDaemons records the other instances whose daemons would not act. In that case the local instance
// is protected, but the queue as a whole is not.
func (c *checker) checkOtherDaemons() {
	if silent := c.otherQMgrs(c.lacksDaemon); len(silent) > 0 && len(c.Config.Peers) > 0 && !c.hasGap(rating.NoWitness, rating.NoDaemon) {
		c.addGap(rating.NoDaemon, rating.Limit, addPeersFix, "no daemon reports on the instance on %s", joinNames(silent))
	}
	var reasons []string
	for in := range c.row.OtherInstances() {
		if reason := in.Peer.Inaction; reason != "" && !slices.Contains(reasons, reason) {
			reasons = append(reasons, reason)
		}
	}
	for _, reason := range reasons {
		qmgrs := c.otherQMgrs(func(in *sample.Instance) bool { return in.Peer.Inaction == reason })
		c.addGap(rating.PeerInactive, rating.Limit, cmdline.For(qmgrs[0], "status")+" on its host shows the fix", "on %s: %s", joinNames(qmgrs), reason)
	}
}
