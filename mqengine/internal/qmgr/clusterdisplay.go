package qmgr

import (
	"strings"
	"time"

	"github.com/situationd/situationd/mqengine/internal/repository"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/mqengine/object"
)

// row is one record of a status display, with its values by keyword. A missing keyword shows the
// value from object, or else blank.
type row struct {
	values map[string]string
	pairs  map[string][2]string
	object *object.Object // the definition that supplies missing values
	hidden string         // a keyword without a value, such as SAVED, that this row omits
}

func (r *row) field(a *object.Attr) mqsc.Field {
	if a.Type == object.Flag {
		return mqsc.Field{Key: a.Keyword, Bare: true}
	}
	if v, ok := r.pairs[a.Keyword]; ok {
		return mqsc.Field{Key: a.Keyword, Values: v[:]}
	}
	if v, ok := r.values[a.Keyword]; ok {
		return mqsc.Field{Key: a.Keyword, Values: []string{v}}
	}
	if r.object != nil && r.object.Has(a.Keyword) {
		return mqsc.FieldOf(r.object, a.Keyword)
	}
	if a.Type == object.Pair {
		return mqsc.Field{Key: a.Keyword, Values: []string{"", ""}}
	}
	return mqsc.Field{Key: a.Keyword, Values: []string{""}}
}

// shows reports whether the row has an attribute. MQ lacks CURDEST and those of the last error, so a healthy channel omits them.
func (r *row) shows(keyword string) bool {
	if strings.HasPrefix(keyword, "LSTERR") || keyword == "CURDEST" {
		return r.values[keyword] != ""
	}
	return keyword != r.hidden
}

// displayRows returns the reply that shows rows, or none if no row matches.
func displayRows(cmd *mqsc.Command, view object.View, id string, rows []row, none mqsc.Result) mqsc.Result {
	r, wanted := newReport(cmd, id), cmd.Wanted(view.Attrs())
	for i := range rows {
		r.add(wanted, func(a *object.Attr) (mqsc.Field, bool) { return rows[i].field(a), rows[i].shows(a.Keyword) })
	}
	return r.or(none)
}

// wants reports whether a value passes a filter keyword of a DISPLAY. An absent filter passes everything.
func wants(cmd *mqsc.Command, keyword, value string) bool {
	p, ok := cmd.Param(keyword)
	return !ok || len(p.Values) == 0 || mqsc.Generic(p.Values[0], value)
}

func stamp(values map[string]string, date, clock string, at, now time.Time) {
	if at.IsZero() {
		return
	}
	at = at.In(now.Location())
	values[date], values[clock] = at.Format(dateLayout), at.Format(timeLayout)
}

// displayQCluster implements DISPLAY QCLUSTER: the cluster queue instances known to this queue manager.
func (cc *clusterCommands) displayQCluster(now time.Time, cmd *mqsc.Command) mqsc.Result {
	return displayRows(cmd, object.ViewQCluster, "AMQ8409I", cc.clusterQueueRows(now, cmd), notFound(cmd.Name))
}

func (cc *clusterCommands) clusterQueueRows(now time.Time, cmd *mqsc.Command) []row {
	var rows []row
	records := cc.member.repo.Instances(cmd.Name)
	if strings.HasSuffix(cmd.Name, "*") {
		records = cc.member.repo.Queues()
	}
	for _, rec := range records {
		if !mqsc.Generic(cmd.Name, rec.Name) || !wants(cmd, "CLUSTER", rec.Cluster) {
			continue
		}
		v := map[string]string{
			"QUEUE": rec.Name, "TYPE": "QCLUSTER", "CLUSTER": rec.Cluster, "CLUSQMGR": rec.QMgr, "CLUSQT": rec.Type(), "QMID": rec.QMID,
		}
		stamp(v, "CLUSDATE", "CLUSTIME", time.UnixMilli(rec.Published), now)
		rows = append(rows, row{values: v, object: rec.Object})
	}
	return rows
}

// displayClusQMgr implements DISPLAY CLUSQMGR.
func (cc *clusterCommands) displayClusQMgr(now time.Time, cmd *mqsc.Command) mqsc.Result {
	var rows []row
	for _, r := range cc.clusQMgrRows(now) {
		v := r.values
		if mqsc.Generic(cmd.Name, v["CLUSQMGR"]) && wants(cmd, "CHANNEL", v["CHANNEL"]) && wants(cmd, "CLUSTER", v["CLUSTER"]) {
			rows = append(rows, r)
		}
	}
	return displayRows(cmd, object.ViewClusQMgr, "AMQ8441I", rows, notFound(cmd.Name))
}

func (cc *clusterCommands) clusQMgrRows(now time.Time) (rows []row) {
	known := map[[2]string]bool{}
	for _, rec := range cc.member.repo.QMgrs() {
		known[[2]string{rec.Cluster, rec.Name}] = true
		rows = append(rows, cc.clusQMgrRow(now, rec))
	}
	for _, s := range cc.member.repo.Senders() {
		for _, cluster := range s.Clusters {
			if known[[2]string{cluster, s.Channel}] {
				continue
			}
			rows = append(rows, row{object: cc.catalog.objectNamed(object.ClusSdr, s.Channel), values: map[string]string{
				"CLUSQMGR": repository.TempName(s.Addr), "CHANNEL": s.Channel, "CLUSTER": cluster, "DEFTYPE": "CLUSSDR",
				"QMTYPE": "NORMAL", "STATUS": cc.channels.senderStatus(s.Channel).String(), "SUSPEND": "NO", "XMITQ": cc.catalog.clusterXmitQName(s.Channel),
			}})
		}
	}
	return rows
}

func (cc *clusterCommands) clusQMgrRow(now time.Time, rec *repository.Record) row {
	v := map[string]string{
		"CLUSQMGR": rec.QMgr, "CHANNEL": rec.Name, "CLUSTER": rec.Cluster, "QMID": rec.QMID, "QMTYPE": "NORMAL",
		"SUSPEND": yesOrNo(rec.Suspended), "VERSION": cc.catalog.qmgrObject().Str("VERSION"), "XMITQ": "",
	}
	if rec.Full {
		v["QMTYPE"] = "REPOS"
	}
	stamp(v, "CLUSDATE", "CLUSTIME", time.UnixMilli(rec.Published), now)
	if rec.QMID == cc.catalog.qmid {
		v["DEFTYPE"], v["STATUS"] = "CLUSRCVR", cc.receiverStatus(rec.Name).String()
	} else {
		_, v["DEFTYPE"] = cc.channels.senderDefinition(now, rec.Name)
		v["STATUS"], v["XMITQ"] = cc.channels.senderStatus(rec.Name).String(), cc.catalog.clusterXmitQName(rec.Name)
	}
	return row{values: v, object: rec.Object}
}

// receiverStatus returns one status for a receiving channel, which may have several running instances.
func (cc *clusterCommands) receiverStatus(name string) mqi.ChannelStatus {
	status := mqi.MQCHS_INACTIVE
	if cc.channels.stopped[name] {
		status = mqi.MQCHS_STOPPED
	}
	for _, k := range sortedReceivers(cc.channels.receivers) {
		if k.channel == name {
			return cc.channels.receivers[k].machine.Status()
		}
	}
	return status
}

func yesOrNo(b bool) string {
	if b {
		return "YES"
	}
	return "NO"
}
