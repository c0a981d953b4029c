package qmgr

import (
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/workload"
)

// fillPace marks the candidates that confirm late.
func (rs *resolver) fillPace(now time.Time, cands []workload.Candidate) {
	if len(cands) < 2 {
		return
	}
	for i := range cands {
		c := &cands[i]
		if isLate, owes := rs.channelPace(now, c.Channel); isLate && !rs.isDiskSlow() {
			c.Late, c.Owes = true, owes
		}
	}
}

// isDiskSlow reports whether this queue manager's own syncs delay its batches. The partners are not to blame then.
func (rs *resolver) isDiskSlow() bool {
	syncTime := rs.catalog.cfg.SyncTime
	return syncTime != nil && syncTime() >= api.SlowSync
}

// senderPace returns the Pace of a sending channel.
func (ch *channels) senderPace(now time.Time, name string) (isLate, owes bool) {
	if s := ch.senders[name]; s != nil {
		return s.machine.Pace(now)
	}
	return false, false
}
