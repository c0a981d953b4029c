package protection

import (
	"slices"

	"github.com/situationd/situationd/internal/protection/rating"
)

// checkBacklog checks that a rule with backlog: true can meet max_wait when a reader hangs or is too slow.
func (c *checker) checkBacklog(r *coveringRule) {
	if !r.move.Backlog {
		return
	}
	const broken = "messages can wait longer than max_wait if a reader hangs or is too slow: "
	switch {
	case len(c.Config.Peers) == 0:
		c.addGap(rating.Backlog, rating.Limit, addPeersFix, broken+"backlog: true needs a report from the target's daemon, and the configuration file has no peers")
	case len(c.otherQMgrs(hasReport)) == 0:
		c.addGap(rating.Backlog, rating.Limit, addPeersFix, broken+"backlog: true needs a report from the target's daemon, and no peer reports on this queue")
	}
	if slices.Contains(c.row.Missing, "MSGAGE") && !slices.Contains(c.row.Missing, "UNCOM") { // else DISPLAY QSTATUS was refused
		c.addGap(rating.Backlog, rating.Limit, MonitoringFix(c.row, c.QMgr), broken+"without MONQ the daemon cannot see how long messages wait, so backlog: true moves nothing")
	}
	if r.IgnoreBehind {
		c.addGap(rating.Backlog, rating.Limit, "leave out behind: ignore", broken+"with behind: ignore the rule does not act on a backlog")
	}
	if c.Exclusive[c.Name] {
		c.addGap(rating.Backlog, rating.Limit, sharedInputFix, broken+"the reader has the queue open for exclusive input, so the daemon cannot get the waiting messages")
	}
}

const sharedInputFix = "have the application open the queue with MQOO_INPUT_SHARED"

// checkExclusive warns that a move on IBM MQ can lock out a reader that asks for exclusive input.
func (c *checker) checkExclusive() {
	const (
		fix  = sharedInputFix + ", or retry its MQOPEN after reason code 2042"
		harm = "while the daemon moves messages, the reader's MQOPEN can fail with 2042 (MQRC_OBJECT_IN_USE)"
	)
	switch exclusive, known := c.Exclusive[c.Name]; {
	case c.Exclusive == nil, c.Immovable[c.Name] != "":
	case exclusive:
		c.addGap(rating.Exclusive, rating.Advice, fix, "the reader opens the queue for exclusive input; "+harm)
	case !known && c.Service == nil: // a running daemon waits until it sees the reader
		c.addGap(rating.Exclusive, rating.Advice, fix, "it is not yet known whether the reader opens the queue for exclusive input; "+harm)
	}
}
