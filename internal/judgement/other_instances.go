package judgement

import (
	"cmp"

	"github.com/situationd/situationd/situations"
)

// otherInstances counts the instances on other queue managers, by the reports of their daemons.
type otherInstances struct {
	total    int
	reported int
	unserved int
	stalled  int // unserved, although readers are connected
	out      int // lowered or withdrawn
}

func surveyOthers(row *situations.Row) (o otherInstances) {
	for in := range cmp.Or(row, &situations.Row{}).OtherInstances() {
		o.total++
		if in.HasReport() {
			o.reported++
		}
		if in.Peer.Lowered || in.Peer.Withdrawn {
			o.out++
		}
		if state := in.ServiceState(); state != situations.StateUnserved && state != situations.StateBehind {
			continue
		}
		o.unserved++
		if in.Readers > 0 {
			o.stalled++
		}
	}
	return o
}

func (o otherInstances) areAllUnserved() bool { return o.total > 0 && o.unserved == o.total }

// areAllStalled ignores the instances without a reader, such as a cold reserve.
func (o otherInstances) areAllStalled() bool { return o.areAllUnserved() && o.stalled > 0 }
