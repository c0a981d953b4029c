package clusterlint

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/situationd/situationd/internal/backend"
)

func maxMsgL(object Row) int { return backend.NumberOrZero(object["MAXMSGL"]) }

// messageLength finds cluster queues that accept longer messages than the channel to them.
func (r *Report) messageLength(v *View, views []*View) {
	for _, c := range v.Channels {
		limit := maxMsgL(c) // 0 stands for the queue manager's limit
		if c["CHLTYPE"] != "CLUSRCVR" || c["CLUSTER"] == "" || limit == 0 {
			continue
		}
		var longer []string
		length := 0
		for _, q := range v.Queues {
			if maxMsgL(q) > limit && q["CLUSTER"] == c["CLUSTER"] {
				longer = append(longer, q["QUEUE"])
				length = max(length, maxMsgL(q))
			}
		}
		if len(longer) == 0 {
			continue
		}
		senders := slices.DeleteFunc(slices.Clone(views), func(o *View) bool {
			return o == v || !slices.ContainsFunc(o.Members, func(m Row) bool { return m["CLUSTER"] == c["CLUSTER"] })
		})
		r.add(Finding{
			Severity: Warning, Check: "message-length", Cluster: c["CLUSTER"], QMgr: v.QMgr, Object: c["CHANNEL"],
			Reason: fmt.Sprintf("the CLUSRCVR %s has MAXMSGL(%d), less than %s", c["CHANNEL"], limit, named(longer)),
			Consequence: "a longer message " + fateOfLongMessage(c, length, senders) +
				"; raise MAXMSGL of the channel, and of the transmission queues on the sending queue managers",
		})
	}
}

// fateOfLongMessage predicts the worst that happens to a message of up to length bytes, which exceeds a channel's limit.
func fateOfLongMessage(channel Row, length int, senders []*View) string {
	var stops, setsAside, refuses []string
	for _, v := range senders {
		longest := min(length, cmp.Or(maxMsgL(v.Self), length))
		deadQ := v.Self["DEADQ"]
		switch dead := v.queue(deadQ); {
		case longest <= maxMsgL(channel):
			refuses = append(refuses, v.QMgr)
		case channel["USEDLQ"] == "NO", deadQ == "", v.lacks(deadQ):
			stops = append(stops, v.QMgr)
		case maxMsgL(dead) == 0: // an alias, or hidden
		case maxMsgL(dead) < longest:
			stops = append(stops, v.QMgr)
		default:
			setsAside = append(setsAside, v.QMgr)
		}
	}
	switch {
	case len(stops) > 0:
		return "stops the channel on " + named(stops) + ", where no dead-letter queue takes it"
	case len(setsAside) > 0:
		return "becomes a dead letter on " + named(setsAside)
	case len(refuses) > 0:
		return "is refused by the queue manager's own MAXMSGL on " + named(refuses)
	}
	return "stops the channel at its sender, unless the dead-letter queue there takes it"
}
