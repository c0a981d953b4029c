package protection

import "slices"

// checkTrigger records the gaps of a triggered queue, and returns the rules that can act on it. Only availability
// rules of version 2 can.
func (c *checker) checkTrigger(rules []rule) []rule {
	acting := slices.DeleteFunc(slices.Clone(rules), func(r rule) bool { return r.guards.LeavesTriggerAlone() })
	switch {
	case slices.ContainsFunc(rules, func(r rule) bool { return !r.traits().ActsOnTriggered && r.Watch.Queue.Names(c.Name) }):
		// The rule names this queue explicitly, but a guard always blocks it.
		c.addGap(Triggered, Missing, versionFix, leftAlone)
	case len(acting) == 0:
		c.addGap(Triggered, Off, versionFix, leftAlone)
	}
	switch {
	case len(acting) == 0:
	case c.row.TriggerFault != "":
		c.addGap(TriggerFault, Advice, "repair the trigger, or set NOTRIGGER", "its trigger cannot fire, so it counts as a queue without one: %s", c.row.TriggerFault)
	default:
		c.addGap(Triggered, Limit, "choose a max_wait below the real limit", "its trigger counts as a reader, so the instance is lowered only when messages have waited max_wait")
	}
	return acting
}

const versionFix = "use such a rule, or leave the queue out"

const leftAlone = "a triggered queue is never lowered or drained, except by an availability rule of version 2"
