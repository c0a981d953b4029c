package peers

import (
	"fmt"
	"slices"
	"time"

	"github.com/situationd/situationd/internal/util/wording"
)

// minOutage is the shortest time without an answer after which a peer counts as down. A daemon that
// restarts is back sooner.
const minOutage = 10 * time.Second

// Marooned returns a warning for each queue manager that had messages waiting when it stopped answering.
// No other instance can deliver those messages. The text stays the same during an outage, so that it
// counts as one warning.
func (c *Client) Marooned(now time.Time) map[string]string {
	if c == nil {
		return nil
	}
	out := map[string]string{}
	for _, p := range c.all() {
		last := p.lastPoll()
		isAlive := last.err == "" && !last.stale
		if isAlive || last.aliveAt.IsZero() || now.Sub(last.aliveAt) < max(minOutage, c.opt.MaxSampleAge()+last.pause) {
			continue
		}
		if c.isLive(last.qmgr) {
			continue // the queue manager has failed over to the host of another peer
		}
		messages, queues := 0, []string{}
		for name, q := range last.queues {
			if q.CurDepth > 0 {
				messages += q.CurDepth
				queues = append(queues, name)
			}
		}
		if messages == 0 {
			continue
		}
		slices.Sort(queues)
		format := "%s of %s %s on %s when its daemon last answered, at %s; if the queue manager is down, %s until it is back"
		if last.err == "" {
			format = "%s of %s %s on %s, which has not answered its daemon since %s; %s until it is back"
		}
		out[last.qmgr] = fmt.Sprintf(format, wording.Count(messages, "message"), wording.List(queues, 3), wording.Agree(messages, "was", "were"),
			last.qmgr, last.aliveAt.UTC().Format(time.RFC3339), wording.Agree(messages, "the message waits", "they wait"))
	}
	return out
}

// isLive reports whether any peer had a sample of a queue manager at its last poll.
func (c *Client) isLive(qmgr string) bool {
	return slices.ContainsFunc(c.candidates(qmgr), func(p *peer) bool {
		last := p.lastPoll()
		return last.qmgr == qmgr && last.qmid != "" && last.err == "" && !last.stale
	})
}
