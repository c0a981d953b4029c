package daemon

import (
	"slices"
	"sync/atomic"
	"time"

	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/situations/rule"
)

// Limits on how often peers are polled, and on the age of their answers.
const (
	minPeerPoll      = 200 * time.Millisecond
	maxPeerPoll      = 10 * time.Second
	minPeerValidity  = 5 * time.Second // an answer is valid for at least this long
	peerValidSamples = 2               // and for at least this many of the shortest sample intervals
)

// intervals derives the daemon's own intervals from the schedules of the active rules.
type intervals struct {
	qmgr  string
	rules func() *rule.Set
	// schedules is a cache, because every report on every queue needs the intervals.
	schedules atomic.Pointer[timingSchedules]
}

// timingSchedules has the schedules of the timing rules. A fixed interval is listed only once.
type timingSchedules struct {
	rules *rule.Set
	list  []*rule.Schedule
}

func (iv *intervals) timing() []*rule.Schedule {
	rules := iv.rules()
	if cached := iv.schedules.Load(); cached != nil && cached.rules == rules {
		return cached.list
	}
	var list []*rule.Schedule
	listed := map[time.Duration]bool{}
	for _, s := range timingRules(rules, iv.qmgr) {
		if every := s.Schedule.Every; s.Runs(iv.qmgr) && !listed[every] {
			listed[every] = every > 0
			list = append(list, &s.Schedule)
		}
	}
	iv.schedules.Store(&timingSchedules{rules, list})
	return list
}

// shortest returns the shortest sample interval, or 0 without rules.
func (iv *intervals) shortest() (shortest time.Duration) {
	for _, schedule := range iv.timing() {
		if interval := schedule.Interval(time.Now()); shortest == 0 || interval < shortest {
			shortest = interval
		}
	}
	return shortest
}

// timingRules returns the situations from which the daemon derives its own times. Observing rules count only if
// no other rule runs, because they must not change how the others act.
func timingRules(rules *rule.Set, qmgr string) []*rule.Situation {
	acts := func(s *rule.Situation) bool { return !s.Observe && s.Runs(qmgr) }
	if !slices.ContainsFunc(rules.Situations, acts) {
		return rules.Situations
	}
	return rules.Acting().Situations
}

// reconnect returns the pause between attempts to connect: the shortest sample interval, but at most
// five seconds.
func (iv *intervals) reconnect() time.Duration {
	wait := backend.MaxReconnect
	for _, schedule := range iv.timing() {
		if schedule.Every > 0 {
			wait = min(wait, schedule.Every)
		}
	}
	return wait
}

// peerPoll returns the interval for polling peers: the shortest sample interval, within limits.
func (iv *intervals) peerPoll() time.Duration {
	return min(max(iv.reconnect(), minPeerPoll), maxPeerPoll)
}

// peerValidity returns how long a peer's answer is valid. It assumes that the peer samples about as
// often as this daemon.
func (iv *intervals) peerValidity() time.Duration {
	return max(peerValidSamples*iv.shortest(), minPeerValidity)
}

// leaseRenewal returns how often the acting daemon renews its lease: every third sample, within limits.
func (iv *intervals) leaseRenewal() time.Duration {
	return min(max(3*iv.shortest(), minLeaseRenewal), maxLeaseRenewal)
}

const (
	minLeaseRenewal = 3 * time.Second
	maxLeaseRenewal = 10 * time.Minute
)
