package protection

import (
	"slices"

	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/situations"
)

// IsReplaced reports whether an instance belongs to a queue manager that was rebuilt since. A QMID ends with the time
// of creation, so the later one is the greater.
func IsReplaced(row *situations.Row, in *situations.Instance) bool {
	if in.Local || in.QMID == "" || in.HasReport() {
		return false
	}
	return slices.ContainsFunc(row.Instances, func(other situations.Instance) bool { return other.QMgr == in.QMgr && other.QMID > in.QMID })
}

// lacksDaemon reports whether an instance exists, and no daemon reports on it.
func (c *checker) lacksDaemon(in *situations.Instance) bool {
	return lacksReport(in) && !IsReplaced(c.row, in)
}

// checkOldQMIDs records the instances that remain from before a rebuild. No daemon can lower them, and IBM MQ may
// still choose them.
func (c *checker) checkOldQMIDs() {
	for in := range c.row.OtherInstances() {
		if IsReplaced(c.row, in) {
			fix := "on a full repository other than " + in.QMgr + ", run RESET CLUSTER(" + mqsc.Quote(in.Cluster) + ") ACTION(FORCEREMOVE) QMID(" +
				mqsc.Quote(in.QMID) + ") QUEUES(YES)"
			c.addGap(OldQMID, Limit, fix, "%s was rebuilt, and the cluster still lists the instance of its old QMID %s", in.QMgr, in.QMID)
		}
	}
}
