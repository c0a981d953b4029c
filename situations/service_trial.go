package situations

import (
	"cmp"
	"time"

	"github.com/situationd/situationd/situations/internal/rule"
)

// firstReaderDelay is the time until the first trial of an instance that never had a long-lived reader, as a
// multiple of max_wait.
const firstReaderDelay = 5

// trial is the state of a temporary restore. A lowered instance gets no messages, so samples cannot always show
// that its reader works again. During a trial the instance is back in the balancing, but it counts as unserved
// until a reader gets a message.
type trial struct {
	// Since is the start of the trial if On is set, and otherwise the start of the wait for it, in Unix nanoseconds.
	Since    int64 `json:"since,omitempty"`
	On       bool  `json:"on,omitempty"`
	Failures int   `json:"failures,omitempty"`
	// Waiting is the number of waiting messages at the start of the trial. Connected is set if a reader had the
	// queue open then.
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
		delay = 0 // the reader has ended its unit of work, but the mover's gets hide the reader's
	case a.reason == reasonHungReader, a.reason == reasonMissedPoll && a.waiting == 0:
	case likelyPolls && noLastingReader && tr.Failures == 0:
		delay = 0
	case likelyPolls && a.waiting == 0: // under load, one poll can look like a long-lived reader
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

// mayPollUnseen reports whether an instance without a visible reader may have a polling one, and a trial is safe.
// A polling reader only shows up when there are messages to get. A trial is safe if the rule detects and moves
// the messages that no reader takes.
func (it *item) mayPollUnseen() bool {
	s, a := it.situation, &it.existingTracker().newest
	return (a.reason == reasonNoReader || a.reason == reasonAbandoned) && a.latest.monitored && agedAfter(s.Situation) > 0 && s.movesMessages()
}

// judgeTrial ends a trial that has failed, or that is no longer needed.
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
		a.Stalled = false // no message arrived; a standby instance would otherwise stay unserved forever
	}
}
