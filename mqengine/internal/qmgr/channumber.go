package qmgr

import (
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/mqengine/internal/channel"
	"github.com/situationd/situationd/mqengine/object"
)

// renumberChannels is the part of REFRESH CLUSTER that repairs the channels of a queue manager restored
// from a backup. If a partner has different sequence numbers, the two ends agree on new ones when they
// next connect. Senders that are retrying connect at once.
func (ch *channels) renumberChannels(fx *Effects, clusters []string) {
	for _, o := range ch.catalog.objectsOf(object.ClusRcvr) {
		if !slices.ContainsFunc(ch.catalog.clustersOf(o), func(c string) bool { return slices.Contains(clusters, c) }) {
			continue
		}
		prefix := "r/" + o.Name + "|"
		for _, key := range sortedStrings(ch.records) {
			if !strings.HasPrefix(key, prefix) {
				continue
			}
			if r := ch.receivers[receiverKey{o.Name, strings.TrimPrefix(key, prefix)}]; r != nil {
				ch.runReceiver(fx, r, channel.Renumber{})
				continue
			}
			// A damaged record is reported when its partner connects.
			if record, err := channel.AllowRenumber(ch.records[key]); err == nil {
				ch.setRecord(fx, key, record)
			}
		}
	}
	for _, name := range sortedStrings(ch.senders) {
		if s := ch.senders[name]; s != nil && s.def.Kind() == object.ClusSdr {
			ch.runSender(fx, s, channel.Renumber{})
		}
	}
}

// receiverMayRenumber reports whether an inbound channel accepts new sequence numbers from its partner.
// Only cluster channels do; the others need RESET CHANNEL.
func (ch *channels) receiverMayRenumber(def *object.Object, qmid string) bool {
	return def.Kind() == object.ClusRcvr && channel.MayRenumber(ch.records["r/"+def.Name+"|"+qmid])
}

// publishedAs returns the sequence number of the publication that defines the channel to another
// queue manager, or 0 if there is none.
func (ch *channels) publishedAs(now time.Time, name string) uint64 {
	if rec := ch.member.repo.Channel(name); rec != nil {
		return rec.Seq
	}
	return 0
}
