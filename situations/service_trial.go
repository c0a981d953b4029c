package situations

import (
	"cmp"
	"time"

	"github.com/situationd/situationd/situations/internal/rule"
)

// firstReaderDelay is the time until the first trial of an instance that never showed a lasting reader, as a
// multiple of max_wait.
const firstReaderDelay = 5

// trial ends a lowering that no sample could end. A lowered instance gets no messages, so its reader cannot
// show that it works. On trial the instance has its value back, and stays unserved until a message is got.
type trial struct {
	// Since is when the trial began if On is set, and else when the wait for it began. It is in Unix nanoseconds.
	Since    int64 `json:"since,omitempty"`
	On       bool  `json:"on,omitempty"`
	Failures int   `json:"failures,omitempty"`
	// Waiting counts the old messages, and Connected is set if a reader had the queue open when the trial began.
	Waiting   int  `json:"waiting,omitempty"`
	Connected bool `json:"connected,omitempty"`
}

// advanceTrial begins or ends the trial of an item after a sample.
func (it *item) advanceTrial(row *Row) {
	s, tracker := it.situation, it.existingTracker()
	tr, a := &tracker.trial, &tracker.newest
	if it.state == nil || it.state.Phase == Inactive {
		*tr = trial{}
		return
	}
	mayPoll, noLastingReader := it.mayPollUnseen(), tracker.lastReader == Reader{} || a.Brief
	likelyPolls := mayPoll && othersPoll(row)
	delay := s.MaxWait
	switch {
	case tr.On:
		tracker.judgeTrial(s.MaxWait, likelyPolls)
		return
	case a.reason == reasonHungReader && a.Held && a.latest.uncommitted+a.waiting == 0 && tr.Failures == 0:
		delay = 0 // the reader has ended its unit of work, but the mover's gets hide its own
	case a.reason == reasonHungReader, a.reason == reasonMissedPoll && a.waiting == 0:
	case likelyPolls && noLastingReader && tr.Failures == 0:
		delay = 0
	case likelyPolls && a.waiting == 0: // under load, one poll can look like a lasting reader
	case mayPoll && noLastingReader && a.waiting == 0:
		delay *= firstReaderDelay
	default: // samples can show the end of this outage
		tr.Since = 0
		return
	}
	at := a.latest.at
	tr.Since = cmp.Or(tr.Since, at.UnixNano())
	moving := a.waiting > 0 && a.waiting < tracker.scheduled.waiting // a trial would stop the move
	if !moving && at.Sub(fromUnixNanos(tr.Since)) >= doubled(delay, tr.Failures)-s.tickInterval/10 {
		*tr = trial{Since: at.UnixNano(), On: true, Failures: tr.Failures, Waiting: a.waiting, Connected: a.latest.readers > 0}
		tracker.noNewMessagesAt = at
	}
}

// doubled doubles a delay n times, up to rule.DefaultFlapMemory.
func doubled(delay time.Duration, n int) time.Duration {
	if delay >= rule.DefaultFlapMemory {
		return delay
	}
	return min(delay<<n, rule.DefaultFlapMemory)
}

// mayPollUnseen reports whether an instance without a reader may have one that polls, and may be tried. Only
// messages can show such a reader. The trial is safe if the rule finds and moves those that no reader takes.
func (it *item) mayPollUnseen() bool {
	s, a := it.situation, &it.existingTracker().newest
	return (a.reason == reasonNoReader || a.reason == reasonAbandoned) && a.latest.monitored && agedAfter(s.Situation) > 0 && s.movesMessages()
}

// judgeTrial ends a trial that has failed, or that later samples have made needless.
func (t *serviceTracker) judgeTrial(maxWait time.Duration, likelyPolls bool) {
	tr, a := &t.trial, &t.newest
	current := &a.latest
	if a.waiting <= tr.Waiting || t.noNewMessagesAt.IsZero() {
		t.noNewMessagesAt = current.at
	}
	patience := maxWait / 2
	if likelyPolls {
		patience = maxWait
	} else if a.Period > 0 {
		patience = a.patience(maxWait)
	}
	switch {
	case min(a.wait, current.at.Sub(t.noNewMessagesAt)) >= patience, !tr.Connected && a.wait >= patience:
		*tr = trial{Since: current.at.UnixNano(), Failures: min(tr.Failures+1, maxDoublings)}
	case a.waiting < tr.Waiting, current.getDisabled, !current.monitored, tr.Connected && current.readers == 0:
		*tr = trial{Failures: tr.Failures}
	case tr.Connected && a.waiting == 0 && current.at.Sub(fromUnixNanos(tr.Since)) >= maxWait:
		a.Stalled = false // no message came; a reserve would otherwise stay unserved for ever
	}
}
