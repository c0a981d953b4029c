package triage

import (
	"cmp"

	"github.com/situationd/situationd/situations/sample"
)

// otherInstances counts the instances on other queue managers, by the reports of their daemons.
type otherInstances struct {
	total    int
	reported int
	unserved int
	stalled  int // unserved, although readers are connected
	out      int // lowered or withdrawn
}

func surveyOthers(row *sample.Row) (o otherInstances) {
	for in := range cmp.Or(row, &sample.Row{}).OtherInstances() {
		o.total++
		if in.HasReport() {
			o.reported++
		}
		if in.Peer.Lowered || in.Peer.Withdrawn {
			o.out++
		}
		if state := in.ServiceState(); state != sample.StateUnserved && state != sample.StateBehind {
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
