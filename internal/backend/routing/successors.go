package routing

import (
	"slices"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/workload"
	"github.com/situationd/situationd/situations/sample"
)

// Successors returns the members that would get a sender's new messages once the member leaving is suspended and has
// stopped, sorted. It leaves out those to which no channel is running or inactive. members are the sender's rows of
// DISPLAY CLUSQMGR.
func Successors(instances []api.Instance, members []map[string]string, leaving string, v6 bool) (qmgrs []string) {
	cands := Candidates(instances, members)
	for i := range cands {
		if c := &cands[i]; c.QMgr == leaving {
			c.Local = false
			c.Suspended = true
			c.Status = mqi.MQCHS_RETRYING
		}
	}
	shares, _ := Shares(cands, true, v6)
	isUsable := func(c workload.Candidate) bool {
		return c.Local || c.Status == mqi.MQCHS_RUNNING || c.Status == mqi.MQCHS_INACTIVE
	}
	for _, c := range cands {
		if shares[c.QMgr] > 0 && isUsable(c) {
			qmgrs = append(qmgrs, c.QMgr)
		}
	}
	slices.Sort(qmgrs)
	return slices.Compact(qmgrs)
}

// RecordedInstance converts a queue's definition or its row of DISPLAY QCLUSTER, on the queue manager with a QMID.
// Candidates adds the values of its channels.
func RecordedInstance(row map[string]string, qmid string) api.Instance {
	return api.Instance{
		QMgr: row["CLUSQMGR"], QMID: row["QMID"], Cluster: row["CLUSTER"], Local: row["QMID"] == qmid,
		Put: row["PUT"] != sample.Disabled, Rank: numberOrZero(row["CLWLRANK"]), Prty: numberOrZero(row["CLWLPRTY"]), DefBind: row["DEFBIND"],
	}
}

// SampledInstance converts an instance of a sample.
func SampledInstance(in *sample.Instance) api.Instance {
	return api.Instance{
		QMgr: in.QMgr, QMID: in.QMID, Cluster: in.Cluster, Local: in.Local, Put: in.Put, Rank: in.ClwlRank, Prty: in.ClwlPrty,
		ChlRank: in.ChannelRank, ChlPrty: in.ChannelPrty, DefBind: in.DefBind, Suspended: in.Suspended,
	}
}
