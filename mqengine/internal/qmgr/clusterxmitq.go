package qmgr

import (
	"cmp"
	"strings"

	"github.com/situationd/situationd/mqengine/object"
)

// A cluster sender reads one transmission queue at a time, and all messages for the channel wait
// there. DEFCLXQ and CLCHNAME name the queue that it should use; as in MQ, the channel switches
// when it starts. No record stores the association: after a restart, a channel's queue is the one
// that holds its messages.

const (
	// sharedTransmitQ is the default transmission queue of cluster senders.
	sharedTransmitQ = ownTransmitPrefix + "QUEUE"
	// ownTransmitPrefix followed by a channel's name is the name of its queue with DEFCLXQ(CHANNEL).
	ownTransmitPrefix = "SYSTEM.CLUSTER.TRANSMIT."
	// transmitModel is the model of those queues.
	transmitModel = ownTransmitPrefix + "MODEL.QUEUE"
)

// clusterXmitQs associates cluster senders with transmission queues.
type clusterXmitQs struct {
	inUse    map[string]*queue // by channel
	patterns map[*queue]string // CLCHNAME of the local queues that have one
}

// define records the CLCHNAME of a new or changed queue.
func (x *clusterXmitQs) define(q *queue) {
	if q.def.Kind() == object.QLocal && !q.def.IsDefault("CLCHNAME") {
		x.patterns[q] = q.def.Str("CLCHNAME")
	} else {
		delete(x.patterns, q)
	}
}

// transmits reports whether the queue can hold messages for a cluster sender.
func (q *queue) transmits() bool {
	return q != nil && !q.deleted && q.attr.xmit && !q.attr.temporary
}

// servesCluster reports whether cluster senders use the queue, or will.
func (k *catalog) servesCluster(q *queue) bool {
	return k.xmitQs.patterns[q] != "" || strings.HasPrefix(q.name, ownTransmitPrefix)
}

// clusterXmitQ returns the queue on which messages for a cluster sender wait, or nil. The
// result stays the same until the channel switches or the queue is deleted.
func (k *catalog) clusterXmitQ(channel string) *queue {
	q := k.xmitQs.inUse[channel]
	if q.transmits() {
		return q
	}
	q = k.localQueue(k.wantedXmitQ(channel))
	if !q.transmits() {
		q = k.localQueue(sharedTransmitQ)
	}
	k.xmitQs.inUse[channel] = q
	return q
}

// clusterXmitQName returns the name of the queue from clusterXmitQ, for displays and the log.
func (k *catalog) clusterXmitQName(channel string) string {
	if q := k.clusterXmitQ(channel); q != nil {
		return q.name
	}
	return sharedTransmitQ
}

// wantedXmitQ returns the name of the queue that the definitions assign to a cluster sender.
// The queue may not exist yet.
func (k *catalog) wantedXmitQ(channel string) string {
	var best *queue
	for q, pattern := range k.xmitQs.patterns {
		if !q.transmits() || !matchesChannel(pattern, channel) {
			continue
		}
		if best == nil || cmp.Or(compareSpecificity(pattern, k.xmitQs.patterns[best]), cmp.Compare(best.name, q.name)) > 0 {
			best = q
		}
	}
	switch {
	case best != nil:
		return best.name
	case k.qmgr.Str("DEFCLXQ") == "CHANNEL":
		return ownTransmitPrefix + channel
	}
	return sharedTransmitQ
}

// matchesChannel reports whether a CLCHNAME, with asterisks anywhere, matches a channel's name.
func matchesChannel(pattern, name string) bool {
	parts := strings.Split(pattern, "*")
	if len(parts) == 1 {
		return pattern == name
	}
	rest, ok := strings.CutPrefix(name, parts[0])
	for i := 1; ok && i < len(parts)-1; i++ {
		_, rest, ok = strings.Cut(rest, parts[i])
	}
	return ok && strings.HasSuffix(rest, parts[len(parts)-1])
}

// compareSpecificity is positive if pattern a is more specific than b. A name without an
// asterisk wins; else the first difference decides, where any character beats an asterisk.
func compareSpecificity(a, b string) int {
	switch genericA, genericB := strings.Contains(a, "*"), strings.Contains(b, "*"); {
	case genericA && !genericB:
		return -1
	case genericB && !genericA:
		return 1
	}
	return strings.Compare(strings.ReplaceAll(a, "*", "\x00"), strings.ReplaceAll(b, "*", "\x00"))
}
