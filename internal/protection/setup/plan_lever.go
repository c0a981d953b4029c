package setup

import (
	"fmt"
	"slices"
)

// PriceOfPut is the harm that the lever put can do.
const PriceOfPut = "with PUT(DISABLED), messages of bound senders fail or become dead letters, and hold up the channel for other queues"

// PriceOfDisabledAlias is its further harm on a clustered alias, which a local put resolves without the cluster.
const PriceOfDisabledAlias = "while an alias is put-disabled, programs on its queue manager cannot put to it (MQRC 2051)"

// checkPriorityCanSteer fails if the cluster receiver of one instance has a higher priority than all others. The cluster
// compares that first, so the instance would get all messages even while it is lowered.
func (p *Plan) checkPriorityCanSteer() error {
	primaries := slices.DeleteFunc(slices.Clone(p.Instances), p.isBackup)
	if len(primaries) > 1 {
		return nil
	}
	return fmt.Errorf("only the lever put can steer %s, because the cluster receiver of %s has the highest CLWLPRTY; %s; to accept that, add --by put",
		primaries[0].Queue, primaries[0].QMgr, PriceOfPut)
}

func (p *Plan) isBackup(in Instance) bool {
	return p.has(func(other Instance) bool { return other.ChannelPriority > in.ChannelPriority })
}
