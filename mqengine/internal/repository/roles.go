package repository

import (
	"slices"

	"github.com/situationd/situationd/mqengine/object"
)

// roles holds this queue manager's identity and its role in each cluster.
type roles struct {
	qmgr, qmid string

	channels []OwnChannel // CLUSRCVRs
	senders  []ManualSender
	full     []string // clusters for which this is a full repository, sorted
	clusters []string // clusters of the channels, sorted
	suspend  map[string]bool
}

// OwnChannel is a CLUSRCVR of this queue manager and the clusters it is in.
type OwnChannel struct {
	Clusters []string
	Object   *object.Object
}

// ManualSender is a CLUSSDR definition of this queue manager.
type ManualSender struct {
	Channel, Addr string // Addr: CONNAME
	Clusters      []string
}

// IsFull reports whether this is a full repository of the cluster.
func (ro *roles) IsFull(cluster string) bool {
	_, ok := slices.BinarySearch(ro.full, cluster)
	return ok
}

// Clusters returns the clusters of this queue manager's CLUSRCVRs. The caller must not modify the slice.
func (ro *roles) Clusters() []string { return ro.clusters }

func (ro *roles) member(cluster string) bool {
	_, ok := slices.BinarySearch(ro.clusters, cluster)
	return ok
}

// setMembership stores m, with the cluster lists sorted for binary search.
func (ro *roles) setMembership(m Membership) {
	ro.channels, ro.senders = m.Channels, m.Senders
	ro.full = slices.Compact(slices.Sorted(slices.Values(m.Full)))
	var all []string
	for _, c := range ro.channels {
		all = append(all, c.Clusters...)
	}
	slices.Sort(all)
	ro.clusters = slices.Compact(all)
}

// Membership has the cluster channels and repository roles of this queue manager.
type Membership struct {
	Channels []OwnChannel
	Senders  []ManualSender
	Full     []string
	// InUse reports whether messages wait for a channel to another queue manager, or are in doubt on it.
	InUse func(channel string) bool
}

func (m Membership) inUse(channel string) bool { return m.InUse != nil && m.InUse(channel) }

// hasOwnChannel reports whether the channel of a record leads to this queue manager, whatever its QMID is.
func (ro *roles) hasOwnChannel(rec *Record) bool {
	return rec.QMgr == ro.qmgr && slices.ContainsFunc(ro.channels, func(c OwnChannel) bool { return c.Object.Name == rec.Name })
}

func (ro *roles) hasSender(cluster, channel string) bool {
	return slices.ContainsFunc(ro.senders, func(s ManualSender) bool {
		return s.Channel == channel && slices.Contains(s.Clusters, cluster)
	})
}

// Senders returns the CLUSSDR definitions.
func (ro *roles) Senders() []ManualSender { return ro.senders }
