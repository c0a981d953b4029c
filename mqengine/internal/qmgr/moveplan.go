package qmgr

import (
	"slices"

	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/internal/repository"
)

// A caller that records messages before they move makes two calls for each unit. MoveReq.Plan lists the
// messages with their targets, and MoveReq.Only then moves those and no others.

// chooseTarget routes a message or group. Messages in MoveReq.Only go to their planned target as long as it
// accepts them. The plan has already counted that choice for workload balancing.
func (ss *sessions) chooseTarget(fx *Effects, v *move, group []*message) routeResult {
	longest := longestOf(group)
	route := func(only string) routeResult {
		v.room.full, v.room.oversize = false, api.Oversize{}
		return ss.resolver.route(fx, routeRequest{
			Name: v.name(), Bind: bindNotFixed, Peek: v.req.DryRun || len(v.req.Only) > 0, Deadline: true, Moving: true,
			Takes: func(host *repository.Record) bool {
				return (only == "" || host.QMgr == only) && v.room.takes(host.QMID, len(group), longest, ss.exceededLimit(v, host, longest))
			},
		})
	}
	if at := v.findListed(group); at >= 0 {
		if to := route(v.req.Only[at].QMgr); to.Status == routeTransmit {
			return to
		}
	}
	return route("")
}

// exceededLimit returns the lowest MAXMSGL on the way to an instance, if a message is too long for it.
func (ss *sessions) exceededLimit(v *move, host *repository.Record, length int) (limit api.LengthLimit) {
	check := func(kind, name string, maxMsgL int, isFormer bool) {
		if maxMsgL > 0 && length > maxMsgL {
			limit = limit.Lower(api.LengthLimit{Of: kind + name, MaxMsgL: maxMsgL, Former: isFormer})
		}
	}
	check(wording.TheChannel, host.Name, host.Workload.MaxMsgL, false)
	check("", v.returnLimit.Of, v.returnLimit.MaxMsgL, false)
	if q := ss.catalog.clusterXmitQ(host.Name); q != nil {
		check("the transmission queue ", q.name, q.attr.maxMsgL, false)
	}
	if room := v.room.left[host.QMID]; room != nil {
		check("the instance on ", host.QMgr, room.MaxMsgL, false)
	}
	if s := ss.channels.senders[host.Name]; s != nil {
		check(wording.TheChannel, host.Name, s.machine.AgreedMaxMsgL(), host.Workload.MaxMsgL > 0)
	}
	return limit
}

// findListed returns the index of a group in the unused part of MoveReq.Only, or -1.
func (v *move) findListed(group []*message) int {
	for at := v.onlyUsed; at+len(group) <= len(v.req.Only); at++ {
		if slices.EqualFunc(v.req.Only[at:at+len(group)], group, func(m api.Moved, msg *message) bool { return m.Key == keyOf(msg) }) {
			return at
		}
	}
	return -1
}

// useListed reports whether MoveReq.Only allows a group to move, and consumes its entries.
func (v *move) useListed(group []*message) bool {
	if len(v.req.Only) == 0 {
		return true
	}
	at := v.findListed(group)
	if at >= 0 {
		v.onlyUsed = at + len(group)
	}
	return at >= 0
}
