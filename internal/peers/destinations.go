package peers

import (
	"context"
	"slices"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/situations/sample"
)

// AskForAliases returns the answers of some members' daemons, with their aliases.
func (c *Client) AskForAliases(ctx context.Context, qmgrs []string) []apitype.PeerStatus {
	return c.askMembers(ctx, qmgrs, nil, "&aliases=true")
}

// AskAboutQueues returns the answers of some members' daemons, which need not share a queue with this one.
func (c *Client) AskAboutQueues(ctx context.Context, qmgrs, queues []string) []apitype.PeerStatus {
	return c.askMembers(ctx, qmgrs, queues, fromSample)
}

// StateIn returns the state of an instance in a daemon's answer, or "".
func StateIn(status *apitype.PeerStatus, queue string) sample.ServiceState {
	return reportsOf(status)[queue].State
}

func (c *Client) askMembers(ctx context.Context, qmgrs, queues []string, suffix freshness) []apitype.PeerStatus {
	if c == nil || len(qmgrs) == 0 {
		return nil
	}
	answers := askEach(c.candidates(qmgrs...), func(p *peer) apitype.PeerStatus {
		status, err := p.requestReports(ctx, queues, suffix)
		if err != nil {
			c.opt.Logger.Debug("cannot ask a peer about the destinations of messages", "error", err)
		}
		return status
	})
	return slices.DeleteFunc(answers, func(s apitype.PeerStatus) bool { return !slices.Contains(qmgrs, s.QMgr) })
}
