package backend

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/situationd/situationd/internal/backend/xmitq"
	"github.com/situationd/situationd/internal/util/walltime"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/situations/sample"
)

// NumberOrZero reads a number, and returns 0 for any other text.
func NumberOrZero(text string) int {
	n, err := strconv.Atoi(strings.TrimSpace(text))
	if err != nil {
		return 0
	}
	return n
}

// ParseTimestamp parses a date and a time from DISPLAY, in the zone of this host.
func ParseTimestamp(date, clock string) (time.Time, bool) {
	return walltime.Parse(date, clock, time.Now(), time.Local)
}

// ParseDepth reads a row of DISPLAY QSTATUS. UNCOM is NO, YES or a number; YES counts as one.
func ParseDepth(status map[string]string) (depth, uncommitted int, ok bool) {
	depth, err := strconv.Atoi(strings.TrimSpace(status["CURDEPTH"]))
	text := strings.TrimSpace(status["UNCOM"])
	if text != "NO" && text != "0" {
		uncommitted = max(NumberOrZero(text), 1)
	}
	return depth, uncommitted, err == nil && text != ""
}

// XmitqOf returns the transmission queue in a row of DISPLAY CLUSQMGR or CHSTATUS.
func XmitqOf(row map[string]string) string {
	return cmp.Or(strings.TrimSpace(row["XMITQ"]), xmitq.Shared)
}

// UnconfirmedIn returns the size of the open batch in a row of DISPLAY CHSTATUS.
func UnconfirmedIn(status map[string]string) int {
	if status["INDOUBT"] == "YES" {
		return max(NumberOrZero(status["CURMSGS"]), 1)
	}
	return NumberOrZero(status["CURMSGS"])
}

// toInstance converts an instance of a cluster queue to the form that rules use.
func toInstance(in *api.Instance) sample.Instance {
	reachable := true
	if !in.Local {
		switch in.Status {
		case mqi.MQCHS_RETRYING, mqi.MQCHS_PAUSED, mqi.MQCHS_STOPPED:
			reachable = false
		default:
		}
	}
	return sample.Instance{
		QMgr: in.QMgr, QMID: in.QMID, Cluster: in.Cluster, Local: in.Local, Channel: in.Channel,
		Put: in.Put, ClwlRank: in.Rank, ClwlPrty: in.Prty, ChannelRank: in.ChlRank, ChannelPrty: in.ChlPrty,
		DefBind: in.DefBind, Suspended: in.Suspended, Reachable: reachable, Running: !in.Local && in.Status == mqi.MQCHS_RUNNING,
	}
}

// ToInstances converts the instances of one queue, and sets its namesakes apart.
func ToInstances(list []api.Instance) (instances, namesakes []sample.Instance) {
	var clusters []string // those in which senders reach the local instance
	for i := range list {
		if in := &list[i]; in.Local && in.Channel != "" {
			clusters = append(clusters, in.Cluster)
		}
	}
	if len(clusters) == 0 {
		return asOneCluster(list), nil
	}
	for i := range list {
		in := &list[i]
		isShared := func(entry api.Instance) bool {
			return entry.QMID == in.QMID && slices.Contains(clusters, entry.Cluster)
		}
		switch {
		case in.Local && in.Channel == "":
		case isShared(*in) || slices.ContainsFunc(list, isShared):
			instances = append(instances, toInstance(in))
		default:
			namesakes = append(namesakes, toInstance(in))
		}
	}
	return instances, namesakes
}

// asOneCluster converts a list whose local instance names no cluster receiver. The shared clusters are then unknown,
// so all instances count as being in the same one.
func asOneCluster(list []api.Instance) (instances []sample.Instance) {
	local := slices.IndexFunc(list, func(in api.Instance) bool { return in.Local })
	for i := range list {
		in := toInstance(&list[i])
		if local >= 0 {
			in.Cluster = list[local].Cluster
		}
		instances = append(instances, in)
	}
	return instances
}
