package availability

import (
	"time"

	"github.com/situationd/situationd/situations/sample"
)

// A backlog is uneven if it has unevenRatio messages for each one of another instance, and its oldest message has waited
// unevenWait. A fast queue is deep without any wait.
const (
	unevenRatio = 10
	unevenWait  = 2 * ageRounding
)

// followUnevenBacklog measures how long the queue has stayed deep beside an empty instance. If messages expire before
// they are old, that is the only sign of a slow reader.
func (t *Tracker) followUnevenBacklog(s *Sample, r *Rule) {
	switch {
	case !s.ReadersExpected, !t.Newest.hasUnevenBacklog(s.Row, r.Lever):
		t.unevenSince = time.Time{}
	case t.unevenSince.IsZero():
		t.unevenSince = s.At
	}
}

func (a *Assessment) hasUnevenBacklog(row *sample.Row, lever sample.Lever) bool {
	isDeep := a.Backlog.Count >= unevenRatio && a.Backlog.Wait >= unevenWait
	if !isDeep || !a.IsServed() || a.Pattern.PollsNow() {
		return false
	}
	isNearlyEmpty := func(x *sample.Instance) bool {
		return x.KeepsUp() && x.Peer.CurDepth <= a.Backlog.Count/unevenRatio
	}
	return sample.ReadyAmong(row, lever, isNearlyEmpty) > 0
}

// UnevenSince returns the time since which the queue has stayed deep beside an empty instance, once that has lasted
// max_wait. Otherwise it returns zero.
func (t *Tracker) UnevenSince(l *Limits) time.Time {
	if t.unevenSince.IsZero() || t.Newest.Latest.At.Sub(t.unevenSince) < l.MaxWait {
		return time.Time{}
	}
	return t.unevenSince
}
