package peers

import (
	"context"
	"slices"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/situations/rule"
)

// Census finds the members that have queues which this queue manager lacks. All hosts usually share the same
// rules, so a queue name in a rule is a mistake only if no member has that queue. The cluster's data cannot settle
// this, because a partial repository knows only the queues that it has used. A Census is not safe for concurrent use.
type Census struct {
	Client  *Client // nil without peers
	answers map[string]censusAnswer
}

// censusAnswer is the last answer from one address.
type censusAnswer struct {
	qmgr   string
	queues []censusQueue
}

type censusQueue struct{ name, cluster string }

// Take asks every peer about these queue names and patterns. If a peer does not answer or has no sample, its
// previous answer is kept. Otherwise an outage would make the names of its queues look like typos.
func (c *Census) Take(ctx context.Context, names []string) {
	if c.Client == nil || len(names) == 0 {
		return
	}
	questions := [][]string{names}
	if all := rule.NewNames(names...); all.Patterns() {
		questions = append(questions, []string{apitype.AllQueues})
	}
	own := c.Client.opt.QMgr
	peers := slices.DeleteFunc(c.Client.all(), func(p *peer) bool { return p.qmgr == own })
	answers := askEach(peers, func(p *peer) (a censusAnswer) {
		for _, queues := range questions {
			status, err := p.requestReports(ctx, queues, fromSample)
			if err != nil || status.QMID == "" || status.QMgr == own {
				return c.answers[p.address]
			}
			a.qmgr = status.QMgr
			for i := range status.Queues {
				a.queues = append(a.queues, censusQueue{status.Queues[i].Queue, status.Queues[i].Cluster})
			}
		}
		return a
	})
	c.answers = make(map[string]censusAnswer, len(peers))
	for i, p := range peers {
		c.answers[p.address] = answers[i]
	}
}

// IsComplete reports whether every peer that the last Take asked has answered, then or before.
func (c *Census) IsComplete() bool {
	for _, a := range c.answers {
		if a.qmgr == "" {
			return false
		}
	}
	return true
}

// Has reports whether a member has a queue that match accepts.
func (c *Census) Has(match func(qmgr, queue, cluster string) bool) bool {
	for _, a := range c.answers {
		if slices.ContainsFunc(a.queues, func(q censusQueue) bool { return match(a.qmgr, q.name, q.cluster) }) {
			return true
		}
	}
	return false
}
