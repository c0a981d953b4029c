package clusterlint

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// membership finds objects that name a cluster to which their queue manager does not belong, or no cluster at all.
func (r *Report) membership(v *View) {
	byCluster, byNamelist := map[string][]string{}, map[string][]string{}
	use := func(object, cluster, namelist string) {
		clusters := []string{cluster}
		if namelist != "" {
			clusters = strings.FieldsFunc(find(v.Namelists, "NAMELIST", namelist)["NAMES"], func(c rune) bool { return c == ',' || c == ' ' || c == '\n' })
			if len(clusters) == 0 && !v.NamelistsHidden {
				byNamelist[namelist] = append(byNamelist[namelist], object)
			}
		}
		for _, name := range clusters {
			if name != "" && !v.belongsTo(name) {
				byCluster[name] = append(byCluster[name], object)
			}
		}
	}
	use("QMGR", v.Self["REPOS"], v.Self["REPOSNL"])
	for _, q := range slices.Concat(v.Queues, v.Aliases, v.Remotes) {
		use("QUEUE("+q["QUEUE"]+")", q["CLUSTER"], q["CLUSNL"])
	}
	for _, c := range v.Channels {
		name := c["CHANNEL"]
		if !strings.HasPrefix(c["CHLTYPE"], "CLUS") || strings.HasPrefix(name, "SYSTEM.") {
			continue
		}
		use("CHANNEL("+name+")", c["CLUSTER"], c["CLUSNL"])
		if c["CLUSTER"]+c["CLUSNL"] == "" {
			r.add(Finding{
				Severity: Warning, Check: "no-cluster", QMgr: v.QMgr, Object: name,
				Reason:      fmt.Sprintf("the %s %s has neither CLUSTER nor CLUSNL", c["CHLTYPE"], name),
				Consequence: "no cluster uses the channel; name its cluster, or delete it",
			})
		}
	}
	for _, name := range slices.Sorted(maps.Keys(byNamelist)) {
		r.add(Finding{
			Severity: Error, Check: "no-cluster", QMgr: v.QMgr, Object: name,
			Reason:      fmt.Sprintf("the namelist %s is missing or empty, and it should list the clusters of %s", name, named(byNamelist[name])),
			Consequence: "these objects are in no cluster; put the names of their clusters into the namelist",
		})
	}
	for _, name := range slices.Sorted(maps.Keys(byCluster)) {
		r.add(Finding{
			Severity: Error, Check: "not-a-member", Cluster: name, QMgr: v.QMgr, Object: named(byCluster[name]),
			Reason:      fmt.Sprintf("the queue manager has no CLUSRCVR in the cluster %s, although that cluster is named by %s", name, named(byCluster[name])),
			Consequence: "no member of that cluster can reach this queue manager; correct the cluster's name, which is case-sensitive, or define a CLUSRCVR",
		})
	}
}

// belongsTo reports whether the queue manager has a CLUSRCVR in a cluster.
func (v *View) belongsTo(cluster string) bool {
	return slices.ContainsFunc(v.Members, func(m Row) bool { return m["CLUSTER"] == cluster && m["QMID"] == v.Self["QMID"] })
}

const clusterTransmitQueue = "SYSTEM.CLUSTER.TRANSMIT.QUEUE"

// systemQueues checks the queues on which the cluster itself depends.
func (r *Report) systemQueues(v *View) {
	if v.Self["DEFXMITQ"] == clusterTransmitQueue {
		r.add(Finding{
			Severity: Error, Check: "default-transmission-queue", QMgr: v.QMgr, Object: clusterTransmitQueue,
			Reason:      "DEFXMITQ names " + clusterTransmitQueue,
			Consequence: "messages for queue managers outside the cluster would stay on that queue; set DEFXMITQ to another queue, or to blank",
		})
	}
	for _, q := range v.Queues {
		name := q["QUEUE"]
		if len(v.Members) == 0 || !strings.HasPrefix(name, "SYSTEM.CLUSTER.") || name == "SYSTEM.CLUSTER.HISTORY.QUEUE" {
			continue // IBM allows PUT(DISABLED) on the history queue
		}
		for _, attr := range []string{"PUT", "GET"} {
			if q[attr] == "DISABLED" {
				r.add(Finding{
					Severity: Error, Check: "cluster-queue-disabled", QMgr: v.QMgr, Object: name,
					Reason:      fmt.Sprintf("%s has %s(DISABLED)", name, attr),
					Consequence: "the cluster's messages or updates cannot pass this queue; enable it again, unless IBM's support asked for this",
				})
			}
		}
	}
}
