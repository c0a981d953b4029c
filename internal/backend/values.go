package backend

import (
	"cmp"
	"strconv"
	"strings"
	"time"

	"github.com/situationd/situationd/internal/util/walltime"
	"github.com/situationd/situationd/internal/xmitq"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/qmgr"
	"github.com/situationd/situationd/situations"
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

// ToInstance converts an instance of a cluster queue to the form that rules use.
func ToInstance(in *qmgr.Instance) situations.Instance {
	reachable := true
	if !in.Local {
		switch in.Status {
		case mqi.MQCHS_RETRYING, mqi.MQCHS_PAUSED, mqi.MQCHS_STOPPED:
			reachable = false
		default:
		}
	}
	return situations.Instance{
		QMgr: in.QMgr, QMID: in.QMID, Cluster: in.Cluster, Local: in.Local, Channel: in.Channel,
		Put: in.Put, ClwlRank: in.Rank, ClwlPrty: in.Prty, ChannelRank: in.ChlRank, ChannelPrty: in.ChlPrty,
		DefBind: in.DefBind, Suspended: in.Suspended, Reachable: reachable, Running: !in.Local && in.Status == mqi.MQCHS_RUNNING,
	}
}
