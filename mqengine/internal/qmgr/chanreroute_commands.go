package qmgr

import (
	"time"

	"github.com/situationd/situationd/mqengine/mqi"
)

// A repository chooses one channel to each member. If that channel fails and the member has another cluster receiver,
// the commands take that one. Otherwise the member would go on routing by old values, although it can be reached.

// detourOf returns another channel to the same member that can deliver, or "".
func (ch *channels) detourOf(now time.Time, failed string) string {
	host := ch.member.repo.Channel(failed)
	if host == nil {
		return ""
	}
	for _, other := range ch.member.repo.Hosts(host.Cluster, host.QMID) {
		if other.Name != failed && !ch.cannotDeliver(now, other.Name) {
			return other.Name
		}
	}
	return ""
}

// needsDetour reports whether a message is a repository command that another channel can deliver sooner.
func (ch *channels) needsDetour(now time.Time, msg *message) bool {
	return msg.payload() != nil && ch.cannotDeliver(now, msg.channel()) && ch.detourOf(now, msg.channel()) != ""
}

// rerouteCommand gives a waiting command to another channel. It stays if that transmission queue refuses it.
func (ch *channels) rerouteCommand(fx *Effects, from *queue, msg *message, channel string) {
	to := ch.catalog.clusterXmitQ(channel)
	if to == nil || ch.queues.admits(to, msg) != mqi.MQRC_NONE {
		return
	}
	ch.queues.takeMessage(fx, from, msg)
	msg.to = addressedTo(commandQueue, msg.targetQMgr(), channel)
	ch.queues.putBack(fx, to, msg)
}
