package qmgr

import (
	"slices"

	"github.com/situationd/situationd/mqengine/internal/repository"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// clusterCommands implements the MQSC commands for clusters, channels and TLS keys.
type clusterCommands struct {
	catalog  *catalog
	member   *member
	resolver *resolver
	notices  *notices
	channels *channels

	refresh refreshes
}

// clusterCommand runs a cluster or channel command. It returns false for any other command.
func (cc *clusterCommands) clusterCommand(fx *Effects, cmd *mqsc.Command) (mqsc.Result, bool) {
	if cc.member.repo == nil {
		return mqsc.Result{}, false
	}
	switch cmd.Verb + " " + cmd.Noun {
	case "DISPLAY QCLUSTER":
		return cc.displayQCluster(fx.now, cmd), true
	case "DISPLAY CLUSQMGR":
		return cc.displayClusQMgr(fx.now, cmd), true
	case "DISPLAY CLUSLOG":
		return cc.displayClusLog(cmd), true
	case "DISPLAY CHSTATUS":
		return cc.displayChStatus(fx.now, cmd), true
	case "START CHANNEL":
		return cc.startChannel(fx, cmd), true
	case "STOP CHANNEL":
		return cc.stopChannel(fx, cmd), true
	case "RESET CHANNEL":
		return cc.resetChannel(fx, cmd), true
	case "RESOLVE CHANNEL":
		return cc.resolveChannel(fx, cmd), true
	case "SUSPEND QMGR", "RESUME QMGR":
		return cc.suspendQMgr(fx, cmd), true
	case "REFRESH CLUSTER":
		return cc.refreshCluster(fx, cmd), true
	case "RESET CLUSTER":
		return cc.resetCluster(fx, cmd), true
	}
	return mqsc.Result{}, false
}

// failedText returns a failure with a custom text instead of IBM's standard text for id.
func failedText(id, text string) mqsc.Result {
	return mqsc.Result{Failed: true, Responses: []mqsc.Response{{ID: id, Text: text}}}
}

// param returns the value of a keyword such as TYPE(HANDLE) or CLUSTER(C*), or "" if it is absent.
func param(cmd *mqsc.Command, keyword string) string {
	if p, ok := cmd.Param(keyword); ok && len(p.Values) > 0 {
		return p.Values[0]
	}
	return ""
}

// suspendQMgr implements SUSPEND QMGR and RESUME QMGR. Suspension is only advice to the other members,
// and is published like any definition.
func (cc *clusterCommands) suspendQMgr(fx *Effects, cmd *mqsc.Command) mqsc.Result {
	clusters := []string{param(cmd, "CLUSTER")}
	if nl := param(cmd, "CLUSNL"); nl != "" {
		clusters = cc.catalog.names(nl)
		if clusters == nil {
			return failed("AMQ8147E", nl)
		}
	}
	on := cmd.Verb == "SUSPEND"
	for _, c := range clusters {
		if !cc.resolver.inCluster(c) {
			return failedText("AMQ9419W", "No cluster-receiver channels for cluster '"+c+"': this queue manager is not in it.")
		}
	}
	fx.Unit.Sync = true
	for _, c := range clusters {
		cc.member.accept(fx, clusterChange{cluster: c, suspend: on})
		if on && param(cmd, "MODE") == "FORCE" {
			cc.endClusterReceivers(fx, c)
		}
	}
	if on {
		return done("AMQ8557I")
	}
	return done("AMQ8556I")
}

// endClusterReceivers ends the inbound channels of a cluster. A partner with more to send reconnects.
func (cc *clusterCommands) endClusterReceivers(fx *Effects, cluster string) {
	for _, k := range sortedReceivers(cc.channels.receivers) {
		r := cc.channels.receivers[k]
		if slices.Contains(cc.catalog.clustersOf(r.def), cluster) {
			cc.channels.endReceiver(fx, r)
		}
	}
}

// refreshCluster implements REFRESH CLUSTER. The command is also the last step of leaving a cluster,
// because it deletes the cached records of that cluster.
func (cc *clusterCommands) refreshCluster(fx *Effects, cmd *mqsc.Command) mqsc.Result {
	clusters := []string{cmd.Name}
	if cmd.Name == "*" {
		clusters = cc.member.repo.AllClusters()
	}
	for _, c := range clusters {
		if !cc.member.repo.Knows(c) {
			return failedText("AMQ9419W", "No cluster-receiver channels for cluster '"+c+"': this queue manager is not in it.")
		}
		if param(cmd, "REPOS") == "YES" && cc.member.repo.IsFull(c) {
			logf(fx, "AMQ9406E", "REFRESH CLUSTER REPOS(YES) command failed, this queue manager is a full repository for cluster '%s'.", c)
			return failed("AMQ9406E", c)
		}
	}
	fx.Unit.Sync = true
	for _, c := range clusters {
		cc.member.withRepository(fx, func(rx *repository.Effects) {
			cc.member.repo.Refresh(fx.now, c, param(cmd, "REPOS") == "YES", cc.channels.channelInUse, rx)
		})
	}
	cc.channels.forgetSenders(fx)
	cc.channels.renumberChannels(fx, clusters)
	return done("AMQ8558I")
}

// resetCluster implements RESET CLUSTER, which removes a queue manager by force. It fails if several
// queue managers have the given name; the command must then use QMID.
func (cc *clusterCommands) resetCluster(fx *Effects, cmd *mqsc.Command) mqsc.Result {
	if !cc.member.repo.IsFull(cmd.Name) {
		return failedText("AMQ8434E", "RESET CLUSTER is for a full repository: this queue manager is not one for cluster '"+cmd.Name+"'. Run it on one.")
	}
	qmid := param(cmd, "QMID")
	if name := param(cmd, "QMNAME"); name != "" {
		ids := cc.member.repo.QMIDs(cmd.Name, name)
		if len(ids) == 0 {
			ids = cc.member.repo.FormerQMIDs(cmd.Name, name)
		}
		switch len(ids) {
		case 0:
		case 1:
			qmid = ids[0]
		default:
			return failedText("AMQ8430E", "Several queue managers in the cluster are named '"+name+"': use QMID.")
		}
	}
	removed := 0
	if qmid != "" && qmid != cc.catalog.qmid {
		cc.member.withRepository(fx, func(rx *repository.Effects) {
			removed = cc.member.repo.ForceRemove(fx.now, cmd.Name, qmid, param(cmd, "QUEUES") == "YES", rx)
		})
	}
	if removed == 0 {
		return failedText("AMQ8430E", "RESET CLUSTER finds no such other queue manager in cluster '"+cmd.Name+"'. Check the name. "+
			"If a member still lists it, run REFRESH CLUSTER("+mqsc.Quote(cmd.Name)+") on that member.")
	}
	fx.Unit.Sync = true
	return done("AMQ8559I")
}
