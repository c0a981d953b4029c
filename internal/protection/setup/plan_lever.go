package setup

import (
	"fmt"
	"slices"
)

// PriceOfPut is the harm that the lever put can do.
const PriceOfPut = "while PUT is disabled, the puts of a local application that binds on open fail; and the daemon enables PUT again if a channel pauses to retry a message"

// checkPriorityCanSteer fails if the cluster receiver of one instance has a higher priority than all others. The cluster
// compares that first, so the instance would get all messages even while it is lowered.
func (p *Plan) checkPriorityCanSteer() error {
	primaries := slices.DeleteFunc(slices.Clone(p.Instances), p.isBackup)
	if len(primaries) > 1 {
		return nil
	}
	return fmt.Errorf("only PUT(DISABLED) can lower %s, because the cluster receiver of %s has the highest CLWLPRTY; %s; to accept that, add --by put",
		primaries[0].Queue, primaries[0].QMgr, PriceOfPut)
}

func (p *Plan) isBackup(in Instance) bool {
	return p.has(func(other Instance) bool { return other.ChannelPriority > in.ChannelPriority })
}

// NeverLowers reports whether the plan's rule is by put, and would wait because PUT(DISABLED) refuses messages.
func (p *Plan) NeverLowers() bool { return len(p.putObstacles()) > 0 }

// putObstacles returns the reasons for NeverLowers, each with its cure.
func (p *Plan) putObstacles() (list []string) {
	if p.Rule.ByPriority() {
		return nil
	}
	for i := range p.Instances {
		in := &p.Instances[i]
		if in.Bound && p.Rule.Move == nil {
			cure := Alter(in.Type, in.Queue, AttrDefBind, preparedDefBind)
			list = append(list, "applications stay bound to a put-disabled instance; if the order of their messages does not matter, stop them, then run on each instance: "+cure)
		}
		list = append(list, in.PutObstacles...)
	}
	return list
}
