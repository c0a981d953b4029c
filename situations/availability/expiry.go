package availability

import (
	"fmt"
	"time"
)

// A message that expires before max_wait is late when it expires. So its life replaces max_wait in the limits for a backlog.

const (
	// expiryAge is the MSGAGE from which a browse reads the expiry of the waiting messages.
	expiryAge = 2 * ageRounding
	// lastMoment is the remaining life with which a waiting message is as good as lost.
	lastMoment = 300 * time.Millisecond
)

// Expiry describes the waiting messages that expire before max_wait.
type Expiry struct {
	// Life is the wait after which they expire. It is 0 if no recent browse has found such a message.
	Life time.Duration
	// Limit replaces Limits.Behind. It is 0 if Life is, or if the readers skip these messages.
	Limit time.Duration
	Loss  Loss

	seenAt   time.Time // the last browse that found such a message
	oldAt    time.Time // the last sample at which the backlog had reached Limit
	endingAt time.Time // the last sample that found a wanted message in its last moment
	failedAt time.Time // the last sample at which such a backlog was behind
	// mayClear is set while working readers may still take the whole backlog in time. Limit then lowers nothing, because a
	// lowering would only send more messages to readers that may be worse.
	mayClear bool
	last     sighting
}

// sighting is the last sample, whether it was scheduled or not.
type sighting struct {
	at                  time.Time
	count, lastGet      int
	age, wait, timeLeft time.Duration
	// isWanted is set if a reader should have taken the waiting messages, and foundFewer if some were gone at the browse.
	isWanted, foundFewer bool
	// hidesGets is set if LGETTIME may stay the same after a further get, because it has whole seconds.
	hidesGets bool
}

// update needs the backlog of the same sample, and corrects its wait.
func (e *Expiry) update(c change, b *Backlog, l *Limits) {
	now := c.now
	if !now.Monitored || !l.AgesCount {
		*e = Expiry{}
		return
	}
	if now.At.Sub(e.seenAt) > l.ExpiryMemory {
		e.Life, e.Limit = 0, 0
	}
	if c.isFirst() {
		e.last = sighting{}
	}
	seen := sighting{
		at: now.At, count: b.Count, lastGet: now.LastGet, age: now.OldestAge, foundFewer: now.FoundFewer,
		isWanted: b.Count > 0 && now.wantsOldest(b.Wait), hidesGets: now.SinceGet == 0,
	}
	if b.Count > 0 && now.Life > 0 {
		e.Life, e.seenAt, seen.timeLeft = now.Life, now.At, now.TimeLeft
	}
	e.followLoss(&seen, now, l)
	e.setLimit(&seen, b.Wait, l)
	if e.Life > 0 && b.Count > 0 && e.last.count > 0 && e.last.noGetUntil(now) {
		b.Wait = max(b.Wait, e.last.wait+now.At.Sub(e.last.at)) // the browse discards expired messages, which resets MSGAGE
	}
	seen.wait = b.Wait
	hasCredit := now.At.Sub(e.failedAt) > l.ExpiryMemory && !now.gotNoneWithin(b.Wait)
	e.mayClear = seen.timeLeft > 0 && hasCredit && seen.mayClear(&e.last, l)
	if e.Limit > 0 && b.Wait >= e.Limit {
		e.oldAt = now.At
		if !e.mayClear {
			e.failedAt = now.At
		}
	}
	e.last = seen
}

// setLimit keeps the limit while no message waits, so that it applies to the next backlog at once.
func (e *Expiry) setLimit(seen *sighting, wait time.Duration, l *Limits) {
	switch {
	case seen.timeLeft > 0 && seen.isWanted:
		half := (e.Life / 2).Truncate(ageRounding)
		e.Limit = min(max(half, expiryAge), l.Behind)
	case wait >= expiryAge && !(seen.foundFewer && seen.isWanted):
		e.Limit = 0
	}
}

// noGetUntil reports whether neither a reader nor the mover has got a message between this sample and a later one.
func (s *sighting) noGetUntil(now *Reading) bool {
	return now.hasExactLastGet() && now.LastGet == s.lastGet && !s.hidesGets && now.MovedAt.Before(s.at)
}

// mayClear reports whether the backlog shrinks fast enough to be gone before its first message expires. The first sample
// of a backlog cannot show that, so a second one decides if there is time for it.
func (s *sighting) mayClear(before *sighting, l *Limits) bool {
	if before.timeLeft == 0 {
		return s.timeLeft > l.SecondLook+lastMoment
	}
	taken := before.count - s.count
	return taken > 0 && s.at.Sub(before.at)*time.Duration(s.count) < s.timeLeft*time.Duration(taken)
}

// gotNoneWithin reports whether no application is known to have got a message in the time of a wait.
func (r *Reading) gotNoneWithin(wait time.Duration) bool {
	return r.lastGetAt().IsZero() || r.SinceGet+ageRounding >= wait
}

// wantsOldest reports whether messages that have waited so long are a backlog, and not leftovers of a selector.
func (r *Reading) wantsOldest(wait time.Duration) bool {
	if r.gotNoneWithin(wait) {
		return !r.hasReader() || r.mayBeStarved()
	}
	return r.QueueTime >= wait/2
}

// behind is Limits.Behind for this backlog.
func (b *Backlog) behind(l *Limits) time.Duration {
	if b.Expiry.Limit == 0 || b.Expiry.mayClear {
		return l.Behind
	}
	return b.Expiry.Limit
}

// longest is Limits.MaxWait for this backlog. It is less than the life, which no message reaches.
func (b *Backlog) longest(l *Limits) time.Duration {
	if b.Expiry.Limit == 0 || b.Expiry.mayClear {
		return l.MaxWait
	}
	return max(b.Expiry.Life*3/4, b.Expiry.Limit)
}

// busy is Limits.Busy for this backlog.
func (b *Backlog) busy(l *Limits) time.Duration {
	if b.Expiry.Limit == 0 {
		return l.Busy
	}
	return min(max(b.Expiry.Life/4, expiryAge), l.Busy)
}

// isOldByExpiry reports whether the backlog is old only because its messages expire.
func (b *Backlog) isOldByExpiry(l *Limits) bool { return b.isOld(l) && b.Wait < l.Behind }

// recheck returns the time until an extra sample, or 0. Messages can come and expire between two scheduled samples, so
// an instance that has just been behind is sampled more often. Unless a page is certain to go on, the samples are aimed
// at the last moment of a message.
func (e *Expiry) recheck(s *Sample, l *Limits) time.Duration {
	if e.Life == 0 || s.At.Sub(e.oldAt) > l.ExpiryMemory {
		return 0
	}
	gap := max(e.Life/3, s.shortestGap())
	mayLose := e.last.isWanted && e.last.timeLeft > 0 && time.Unix(e.Loss.Until, 0).Sub(s.At) < l.Behind
	switch aim := e.last.timeLeft - lastMoment; {
	case e.mayClear:
		gap = s.shortestGap()
	case mayLose && aim < gap+s.shortestGap():
		gap = max(aim, s.shortestGap())
	}
	if gap >= s.Interval {
		return 0
	}
	return gap
}

// String describes the shorter limit and its reason, or returns "".
func (e *Expiry) String() string {
	if e.Limit == 0 {
		return ""
	}
	return fmt.Sprintf("messages expire after about %s, so they may wait only %s", formatAge(e.Life), formatAge(e.Limit))
}
