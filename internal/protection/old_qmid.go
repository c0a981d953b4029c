package protection

import (
	"github.com/situationd/situationd/internal/protection/rating"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/situations/sample"
)

// CurrentInstance returns in, or its successor if the queue manager was rebuilt since. A QMID ends with the time of
// creation, so the later one is the greater.
func CurrentInstance(row *sample.Row, in *sample.Instance) *sample.Instance {
	if in.Local || in.QMID == "" || in.HasReport() {
		return in
	}
	for i := range row.Instances {
		if other := &row.Instances[i]; other.QMgr == in.QMgr && other.QMID > in.QMID {
			in = other
		}
	}
	return in
}

// lacksDaemon reports whether an instance exists, and no daemon reports on it.
func (c *checker) lacksDaemon(in *sample.Instance) bool {
	return lacksReport(in) && !in.Peer.Gateway && CurrentInstance(c.row, in) == in
}

// checkOldQMIDs records the instances that remain from before a rebuild. No daemon can lower them, and IBM MQ may
// still choose them.
func (c *checker) checkOldQMIDs() {
	for i := range c.row.Instances {
		if in := &c.row.Instances[i]; CurrentInstance(c.row, in) != in {
			fix := "on a full repository other than " + in.QMgr + ", run RESET CLUSTER(" + mqsc.Quote(in.Cluster) + ") ACTION(FORCEREMOVE) QMID(" +
				mqsc.Quote(in.QMID) + ") QUEUES(YES)"
			c.addGap(rating.OldQMID, rating.Limit, fix, "%s was rebuilt, and the cluster still lists the instance of its old QMID %s", in.QMgr, in.QMID)
		}
	}
}
