package console

import (
	"cmp"
	"slices"
	"time"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/situations/sample"
)

// SiteHold is a hold with the members that have it. Each member keeps its own copy, and these are the first one's values.
type SiteHold struct {
	apitype.Held
	// On lists the queue managers that have the hold.
	On []string `json:"qmgrs"`

	starts []time.Time // of each member's copy
}

const (
	// holdSkew is the most by which the times of one hold differ between members.
	holdSkew = time.Minute
	// maxListedHolds limits the holds on a page.
	maxListedHolds = 100
)

// areAlike reports whether the holds of two daemons may stem from one request.
func areAlike(x, y *apitype.Held) bool {
	endOf := func(h *apitype.Held) time.Time { return *cmp.Or(h.Until, &time.Time{}) }
	haveSameTimes := x.Since.Sub(y.Since).Abs() < holdSkew && endOf(x).Sub(endOf(y)).Abs() < holdSkew
	return x.Queue == y.Queue && x.By == y.By && x.Reason == y.Reason && x.AllowRestore == y.AllowRestore && haveSameTimes
}

// nearest returns the index of the hold that is like h and began closest to it, or -1.
func nearest(list []apitype.Held, h *apitype.Held) int {
	best := -1
	for i := range list {
		if areAlike(&list[i], h) && (best < 0 || list[i].Since.Sub(h.Since).Abs() < list[best].Since.Sub(h.Since).Abs()) {
			best = i
		}
	}
	return best
}

// copyIn returns the index of the copy of own[i] in another daemon's holds, or -1. Each must be the nearest of the other,
// because a daemon may have missed one of two requests.
func copyIn(other, own []apitype.Held, i int) int {
	if at := nearest(other, &own[i]); at >= 0 && nearest(own, &other[at]) == i {
		return at
	}
	return -1
}

// holds lists the members' holds that are in force and match, oldest first.
func (s *siteState) holds(now time.Time, match func(*decide.PersonHold) bool) []SiteHold {
	out := []SiteHold{}
	var listed []apitype.Held // the values of out
	for i := range s.members {
		m := &s.members[i]
		ofOthers := listed
		for k, h := range m.Holds {
			if (h.Until != nil && !h.Until.After(now)) || !match(h.Scope()) {
				continue
			}
			if at := copyIn(ofOthers, m.Holds, k); at >= 0 {
				out[at].On, out[at].starts = append(out[at].On, m.QMgr), append(out[at].starts, h.Since)
			} else if len(out) < maxListedHolds {
				out, listed = append(out, SiteHold{h, []string{m.QMgr}, []time.Time{h.Since}}), append(listed, h)
			}
		}
	}
	slices.SortStableFunc(out, func(x, y SiteHold) int { return x.Since.Compare(y.Since) })
	return out
}

// holdsOn lists the members' holds that cover a queue. row is nil if the queue has no local instance.
func (s *siteState) holdsOn(now time.Time, queue string, row *sample.Row) []SiteHold {
	return s.holds(now, func(h *decide.PersonHold) bool { return h.Covers(queue, row) })
}

// membersOf lists the queue managers that have one of the holds.
func membersOf(holds []SiteHold) (qmgrs []string) {
	for i := range holds {
		qmgrs = append(qmgrs, holds[i].On...)
	}
	return qmgrs
}

// ReleasePath returns the address of the form that ends this hold, or "" for the hold of a drain.
func (h *SiteHold) ReleasePath() string {
	if !h.Scope().EndedBy("*", "") {
		return ""
	}
	return triage.ReleaseOnePath(h.Queue, h.Reason, h.Since)
}

// Subject names the objects of the hold.
func (h *SiteHold) Subject() string { return subjectOf(h.Queue) }

// subjectOf returns the name or pattern of a hold, with a word for *.
func subjectOf(pattern string) string {
	if pattern == "*" {
		return "everything"
	}
	return pattern
}

// Unheld lists the members that report an instance of the queue, and have none of its holds.
func (v *QueueView) Unheld() (qmgrs []string) {
	for i := range v.Instances {
		in := &v.Instances[i]
		isHeld := slices.ContainsFunc(v.Holds, func(h SiteHold) bool { return slices.Contains(h.On, in.QMgr) })
		if !isHeld && in.Source != apitype.SourceRepository && !slices.Contains(v.Silent, in.QMgr) {
			qmgrs = append(qmgrs, in.QMgr)
		}
	}
	return qmgrs
}
