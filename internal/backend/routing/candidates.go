package routing

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/workload"
)

// defaultWeight is the CLWLWGHT assumed for a channel if the queue manager reports none.
const defaultWeight = 50

// Candidates converts the instances of a queue for the workload algorithm: one candidate for
// each channel to an instance. members are the rows of DISPLAY CLUSQMGR.
func Candidates(instances []api.Instance, members []map[string]string) []workload.Candidate {
	var out []workload.Candidate
	add := func(c workload.Candidate) { // overlapping clusters list an instance more than once
		if !slices.ContainsFunc(out, func(o workload.Candidate) bool { return o.QMID == c.QMID && (c.Local || o.Channel == c.Channel) }) {
			out = append(out, c)
		}
	}
	for i := range instances {
		in := &instances[i]
		c := workload.Candidate{
			QMgr: in.QMgr, QMID: in.QMID, Cluster: in.Cluster, Channel: in.Channel, Local: in.Local, Put: in.Put, Suspended: in.Suspended,
			Status: in.Status, ChlRank: in.ChlRank, ChlPrty: in.ChlPrty, ChlWght: defaultWeight, QRank: in.Rank, QPrty: in.Prty,
		}
		hasChannel := false
		for _, m := range members {
			if m["QMID"] != in.QMID || m["CLUSTER"] != in.Cluster {
				continue
			}
			viaChannel := c
			viaChannel.Channel = m["CHANNEL"]
			if viaChannel.Channel != in.Channel {
				viaChannel.Status = parseChannelStatus(m["STATUS"])
			}
			viaChannel.NetPrty, viaChannel.ChlWght = numberOrZero(m["NETPRTY"]), cmp.Or(numberOrZero(m["CLWLWGHT"]), defaultWeight)
			viaChannel.ChlRank, viaChannel.ChlPrty = numberOr(m["CLWLRANK"], in.ChlRank), numberOr(m["CLWLPRTY"], in.ChlPrty)
			viaChannel.Suspended = in.Suspended || m["SUSPEND"] == "YES"
			add(viaChannel)
			hasChannel = true
		}
		if !hasChannel {
			add(c)
		}
	}
	return out
}

func numberOr(text string, otherwise int) int {
	if n, err := strconv.Atoi(strings.TrimSpace(text)); err == nil {
		return n
	}
	return otherwise
}

func numberOrZero(text string) int { return numberOr(text, 0) }

func parseChannelStatus(word string) mqi.ChannelStatus {
	for s := mqi.MQCHS_INACTIVE; s <= mqi.MQCHS_SWITCHING; s++ {
		if s.String() == word {
			return s
		}
	}
	return mqi.MQCHS_INACTIVE
}

// Shares returns the fraction of messages that each queue manager gets, or the reason why a put
// would fail.
func Shares(cands []workload.Candidate, useAny, v6 bool) (shares map[string]float64, reason string) {
	req := workload.Request{UseAny: useAny}
	if v6 {
		req.Order = workload.V6
	}
	var trace workload.Trace
	if winner, failure := workload.Choose(&req, cands, &trace); winner < 0 {
		return nil, failure.Error()
	}
	return sumShares(cands, &trace), ""
}

// Decisive returns the first step of the algorithm that leaves a single candidate, and that candidate's
// queue manager. Both are blank if a put would fail.
func Decisive(cands []workload.Candidate) (qmgr string, step workload.StepName) {
	var trace workload.Trace
	if winner, _ := workload.Choose(&workload.Request{}, cands, &trace); winner < 0 {
		return "", ""
	}
	for _, s := range trace.Steps {
		if kept := slices.DeleteFunc(s.Candidates, func(v workload.Verdict) bool { return !v.Kept }); len(kept) == 1 {
			return kept[0].QMgr, s.Step
		}
	}
	return "", ""
}

// sumShares adds up the shares of the channels to each queue manager.
func sumShares(cands []workload.Candidate, trace *workload.Trace) map[string]float64 {
	shares := map[string]float64{}
	for i, part := range trace.Shares {
		if part > 0 {
			shares[cands[i].QMgr] += part
		}
	}
	return shares
}

// IsStarting reports whether a channel is about to run.
func IsStarting(s mqi.ChannelStatus) bool {
	return s == mqi.MQCHS_BINDING || s == mqi.MQCHS_STARTING || s == mqi.MQCHS_INITIALIZING
}

// ChannelStarting reports whether the channel to another instance is about to run. Until it
// does, the workload algorithm prefers the local instance, whatever its priority.
func ChannelStarting(cands []workload.Candidate) bool {
	return slices.ContainsFunc(cands, func(c workload.Candidate) bool { return !c.Local && IsStarting(c.Status) })
}
