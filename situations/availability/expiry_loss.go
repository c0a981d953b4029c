package availability

import (
	"cmp"
	"time"
)

// Loss describes wanted messages that expire unread. MQ does not count them, so the samples must show it. It is stored,
// so that a restart does not end its page. The zero value means none.
type Loss struct {
	// After is the wait after which the first of them expired.
	After time.Duration `json:"after,omitempty"`
	// Since is the first sample that showed it, and Until the end of the page, in Unix seconds.
	Since int64 `json:"since,omitempty"`
	Until int64 `json:"until,omitempty"`
}

// Start returns the time of the first sample that showed the loss, or zero if there is none.
func (x Loss) Start() time.Time {
	if x == (Loss{}) {
		return time.Time{}
	}
	return time.Unix(x.Since, 0)
}

// followLoss compares a sample with the last one.
func (e *Expiry) followLoss(seen *sighting, now *Reading, l *Limits) {
	x := &e.Loss
	left := time.Unix(x.Until, 0).Sub(now.At)
	if left <= 0 || left > l.MaxWait { // the second means that the clock was set back
		*x, left = Loss{}, 0
	}
	// A reader may still get one message in its last moment, but hardly two in a row.
	isEnding := seen.isWanted && seen.timeLeft > 0 && seen.timeLeft <= lastMoment
	sinceEnding := now.At.Sub(e.endingAt)
	isLost := (isEnding && sinceEnding > lastMoment && sinceEnding <= l.MaxWait) || e.last.lostMessageUntil(now)
	if isEnding {
		e.endingAt = now.At
	}
	if isLost && left < l.LossPage-2*l.UnseenConnection { // not at each sample, because each change is stored
		*x = Loss{After: cmp.Or(x.After, e.Life, e.last.age), Since: cmp.Or(x.Since, now.At.Unix()), Until: now.At.Add(l.LossPage).Unix()}
	}
}

// lostMessageUntil reports whether a message of this sample has certainly expired: nothing was got until a later sample,
// and its life has ended, or the browse has discarded it.
func (s *sighting) lostMessageUntil(now *Reading) bool {
	if !s.isWanted || now.ReaderWaited || !s.noGetUntil(now) {
		return false
	}
	elapsed := now.At.Sub(s.at)
	hasEnded := s.timeLeft > 0 && s.timeLeft < elapsed
	oldestIsGone := now.OldestAge+ageRounding < s.age+elapsed-ageRounding
	return hasEnded || (s.foundFewer && oldestIsGone)
}
