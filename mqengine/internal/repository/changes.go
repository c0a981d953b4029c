package repository

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/mqengine/object"
)

// Change is one line of the change log of a cluster.
type Change struct {
	Number     uint64
	Time       time.Time // when this repository learned of it
	Cluster    string
	Kind       RecordKind
	QMgr, Name string // the owner, and its queue or CLUSRCVR
	What       string // DEFINED, ALTERED, DELETED, or REMOVED if the owner did not delete it
	Detail     string // the changed attributes, as in MQSC
	Snapshot   bool   // older than KeptChanges, and kept as the last change of its object
	// SeenBy are the members that are known to have the change. UnseenBy were sent it and have
	// not confirmed it. A partial repository that does not use the object is in neither.
	SeenBy, UnseenBy []string
}

const removed = "REMOVED"

// Changes returns the logs of all clusters in order; with onlyUnseen just the changes that
// a member has not confirmed. waits reports whether the command with a Ticket is unconfirmed.
func (r *Repository) Changes(onlyUnseen bool, waits func(ticket uint64) bool) []Change {
	var out []Change
	for _, l := range r.logs {
		for _, e := range l.entries {
			if onlyUnseen && !slices.ContainsFunc(e.deliveries, func(d delivery) bool { return waits(d.ticket) }) {
				continue
			}
			c := Change{
				Number: e.number, Time: time.UnixMilli(e.at), Cluster: e.key.cluster, Kind: e.key.kind,
				QMgr: e.qmgr, Name: e.key.name, What: e.what, Detail: e.detail, Snapshot: l.old(e),
			}
			c.SeenBy, c.UnseenBy = r.receipts(e, waits)
			if !onlyUnseen || len(c.UnseenBy) > 0 {
				out = append(out, c)
			}
		}
	}
	slices.SortFunc(out, func(a, b Change) int {
		return cmp.Or(cmp.Compare(a.Cluster, b.Cluster), cmp.Compare(a.Number, b.Number))
	})
	return out
}

// LastChange returns the newest number in the log of a cluster, or 0.
func (r *Repository) LastChange(cluster string) uint64 { return r.logs.of(cluster).head }

// receipts splits the receivers of a change by whether they confirmed it. It omits former members.
func (ca *cache) receipts(e *entry, waits func(ticket uint64) bool) (seenBy, unseenBy []string) {
	seen := map[string]bool{ca.qmgr: true}
	if e.what != removed {
		seen[e.qmgr] = true
	}
	for _, d := range e.deliveries {
		for _, to := range ca.byChannel[d.channel] {
			if to.Cluster == e.key.cluster && !waits(d.ticket) {
				seen[to.QMgr] = true
			} else if to.Cluster == e.key.cluster {
				unseenBy = append(unseenBy, to.QMgr)
			}
		}
	}
	slices.Sort(unseenBy)
	return sortedKeys(seen, strings.Compare), slices.DeleteFunc(slices.Compact(unseenBy), func(name string) bool { return seen[name] })
}

// difference describes how rec differs from old, which may be nil. what is blank if it does not.
func difference(old, rec *Record) (what, detail string) {
	absent := old == nil || old.Deleted
	switch {
	case rec.Deleted && absent:
		return "", ""
	case rec.Forced:
		return removed, ""
	case rec.Deleted:
		return "DELETED", ""
	case absent || old.Object.Kind() != rec.Object.Kind():
		return "DEFINED", changedAttrs(&Record{Object: object.New(rec.Object.Kind(), rec.Name)}, rec)
	case old.Full == rec.Full && old.Suspended == rec.Suspended && old.Object.Equal(rec.Object):
		return "", ""
	}
	return "ALTERED", changedAttrs(old, rec)
}

func changedAttrs(old, rec *Record) string {
	var out []string
	if old.Full != rec.Full {
		out = append(out, map[bool]string{true: "QMTYPE(REPOS)", false: "QMTYPE(NORMAL)"}[rec.Full])
	}
	if old.Suspended != rec.Suspended {
		out = append(out, map[bool]string{true: "SUSPEND(YES)", false: "SUSPEND(NO)"}[rec.Suspended])
	}
	for _, a := range object.Attrs(rec.Object.Kind()) {
		isDefault := !old.Object.Overrides(a) && !rec.Object.Overrides(a)
		if a.Key || a.Live || a.ReadOnly || a.Keyword == "CLUSTER" || isDefault {
			continue
		}
		if text := attrText(rec.Object, a.Keyword); text != attrText(old.Object, a.Keyword) {
			out = append(out, text)
		}
	}
	return strings.Join(out, " ")
}

func attrText(o *object.Object, keyword string) string {
	key, values, bare := o.Field(keyword)
	if bare {
		return key
	}
	return key + "(" + strings.Join(values, ",") + ")"
}
