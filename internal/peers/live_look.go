package peers

import (
	"context"
	"time"

	"github.com/situationd/situationd/situations/availability"
	"github.com/situationd/situationd/situations/sample"
)

// DescribeLive replaces the polled reports on the other instances of a queue with a fresh reading by their daemons.
// A rule asks for it before it lowers the local instance, because the others may have failed at the same time. An
// instance keeps its polled report if its daemon has not answered when ctx ends.
func (c *Client) DescribeLive(ctx context.Context, queue string, instances []sample.Instance, maxWait time.Duration) {
	var qmgrs []string
	for i := range instances {
		if !instances[i].Local {
			qmgrs = append(qmgrs, instances[i].QMgr)
		}
	}
	asked := time.Now()
	for _, r := range c.liveReports(ctx, queue, qmgrs, withLook) {
		if r.fallback {
			continue
		}
		if look := r.look(asked); look != nil && look.AgeKnown {
			r.State = availability.StateAfterLook(r.State, look.Oldest, maxWait)
		}
		for i := range instances {
			if in := &instances[i]; !in.Local && SameQMgr(in.QMgr, in.QMID, r.QMgr, r.QMID) {
				r.describeLive(in)
			}
		}
	}
}

// describeLive is like describe. It keeps the polled facts about the other daemon, which a live report lacks.
func (r *Report) describeLive(in *sample.Instance) {
	if !in.Peer.Known {
		r.describe(in, true)
		return
	}
	live := r.instance()
	in.Readers = live.Readers
	in.Peer.ServiceReport = live.Peer.ServiceReport
	in.Peer.CurDepth = live.Peer.CurDepth
	in.Peer.Fault = live.Peer.Fault
}
