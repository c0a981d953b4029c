package peers

import (
	"context"
	"slices"

	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/situations"
)

// DescribeNow asks the peers about all their queues, and replaces the reports on the other instances in rows. Unlike
// Describe, it also covers queues that no rule watches here. An instance counts as withdrawn as soon as its daemon
// has announced a drain, so that two queue managers cannot each rely on the other.
func (c *Client) DescribeNow(ctx context.Context, rows []situations.Row) {
	if c == nil {
		return
	}
	var qmgrs []string
	for i := range rows {
		for in := range rows[i].OtherInstances() {
			qmgrs = append(qmgrs, in.QMgr)
		}
	}
	type instance struct{ qmgr, queue string }
	best := map[instance]Report{}
	for _, reply := range askEach(c.sharing("", qmgrs...), func(p *peer) reply { return p.look(ctx, httpapi.AllQueues) }) {
		for _, r := range c.freshReports(&reply.status, "") {
			r.Withdrawn = r.Withdrawn || reply.status.Drain != ""
			if other, ok := best[instance{r.QMgr, r.Queue}]; !ok || r.isBetterThan(&other) {
				best[instance{r.QMgr, r.Queue}] = r
			}
		}
	}
	for i := range rows {
		row := &rows[i]
		row.Instances = slices.Clone(row.Instances)
		for j := range row.Instances {
			if in := &row.Instances[j]; !in.Local {
				r, ok := best[instance{in.QMgr, row.Queue}]
				if !ok || !SameQMgr(r.QMgr, r.QMID, in.QMgr, in.QMID) {
					r, ok = Report{}, false
				}
				r.describe(in, ok)
			}
		}
	}
}
