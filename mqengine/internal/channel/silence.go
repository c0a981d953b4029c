package channel

import (
	"fmt"
	"time"

	"github.com/situationd/situationd/mqengine/mqi"
)

// slowestDisk is the rate at which a partner may store batches before it is asked, in bytes per second. The time on
// the link needs no such allowance, because a receiver answers while a long frame arrives.
const slowestDisk = 16 << 20

// silence tracks the answer that a sender awaits to a dial, a hello or a heartbeat.
type silence struct {
	isAsking bool
	// since is when the current wait began. It is zero until the event Asked, so that a slow disk or a pause of this
	// process does not count against the partner.
	since     time.Time
	isOverdue bool
	// isLinkStale is set if the partner has answered on another connection meanwhile.
	isLinkStale bool
	// outlastsLink is set from the end of a silent link until the partner answers.
	outlastsLink bool
	// isDiskFull is set if the partner's last frame was FrameDiskFull.
	isDiskFull bool
}

// Silent reports whether the partner has not answered for twice KAINT. The channel then takes no further batch. It
// keeps its link and its status, because only the partner can settle the messages in doubt.
func (s *Sender) Silent() bool { return s.linked && s.silence.isOverdue }

// Stalled reports whether the partner is silent, or has waited long for disk space. Messages should then go elsewhere.
func (s *Sender) Stalled() bool { return s.Silent() || (s.accepted && s.silence.isDiskFull) }

// noteFullDisk handles FrameDiskFull. Like checkSilence, it reports a failure each time.
func (s *Sender) noteFullDisk(fx *Effects) {
	fault := Fault{ID: "AMQ9544E", Text: "the disk at the other end is full except for the disk reserve"}
	if s.stats.LastError != fault {
		fx.log(fault.ID, fmt.Sprintf("Channel '%s' waits: %s; free space there. Messages go to other instances, if there are any.", s.p.Name, fault.Text))
	}
	s.stats.LastError, s.stats.Refusal = fault, mqi.MQRC_Q_SPACE_NOT_AVAILABLE
	s.silence.isDiskFull = true
	fx.Failed = true
}

// asked starts the wait for an answer.
func (s *Sender) asked(now time.Time) {
	if s.silence.isAsking && s.silence.since.IsZero() {
		s.silence.since = now
	}
}

// heard records a sign of life.
func (s *Sender) heard(now time.Time, fx *Effects) {
	if s.Silent() {
		s.stats.clearError()
		fx.log("AMQ9002I", fmt.Sprintf("Channel '%s' gets answers again.", s.p.Name))
	}
	s.lastIn = now
	s.silence = silence{}
}

// silenceDeadline returns when checkSilence is due, or the zero time.
func (s *Sender) silenceDeadline() time.Time {
	wait := time.Duration(s.p.KAInt) * time.Second
	switch {
	case wait <= 0, !s.linked, s.status == mqi.MQCHS_RETRYING:
		return time.Time{}
	case !s.silence.isAsking:
		return s.confirmationDeadline(wait + s.lateAllowance())
	case s.silence.since.IsZero():
		return time.Time{}
	case len(s.unconfirmed) == 0 && !s.silence.isOverdue: // no wait for a confirmation came first
		return s.silence.since.Add(2 * wait)
	}
	return s.silence.since.Add(wait)
}

// confirmationDeadline returns when to ask a partner that owes a confirmation, or the zero time.
func (s *Sender) confirmationDeadline(wait time.Duration) time.Time {
	if len(s.unconfirmed) == 0 {
		return time.Time{}
	}
	for _, batch := range s.unconfirmed {
		wait += time.Duration(batch.bytes) * time.Second / slowestDisk
	}
	if s.lastIn.After(s.unconfirmed[0].at) {
		return s.lastIn.Add(wait)
	}
	return s.unconfirmed[0].at.Add(wait)
}

// checkSilence asks the partner, or else reports a failure. It repeats that report, because a unit of work may still
// commit messages that were routed before.
func (s *Sender) checkSilence(now time.Time, fx *Effects) {
	switch {
	case !s.silence.isAsking:
		s.send(now, fx, &Frame{Kind: FrameHeartbeat})
		return
	case s.silence.isLinkStale:
		s.drop(now, fx, "the other end answers only on a new connection")
		s.kick(now, fx)
		return
	case !s.silence.isOverdue:
		s.silence.isOverdue = true
		s.stats.LastError, s.stats.Refusal = Fault{ID: "AMQ9259E", Text: "the other end does not answer"}, mqi.MQRC_NONE
		fx.log(s.stats.LastError.ID, fmt.Sprintf("Channel '%s' gets no answer. Messages go to other instances, if there are any.", s.p.Name))
	}
	s.silence.since = now
	fx.Failed = true
	fx.Ping = s.mayReplaceLink()
}

// retryDuringSilence handles a failure, and reports whether it has scheduled the next attempt. A host that returns from
// a silence has not restarted, so it does not announce itself, and LONGTMR would leave it unused for twenty minutes.
func (s *Sender) retryDuringSilence(now time.Time, fx *Effects) bool {
	before := s.silence
	isSilent := before.isOverdue || before.outlastsLink
	mayRetry := s.p.KAInt > 0 && s.p.ShortRty+s.p.LongRty > 0
	s.silence = silence{outlastsLink: isSilent && mayRetry}
	if !s.silence.outlastsLink {
		return false
	}
	if !before.outlastsLink {
		s.logFailure(fx)
	}
	s.retryAt = now.Add(time.Duration(s.p.KAInt) * time.Second)
	s.status = mqi.MQCHS_RETRYING
	return true
}

// mayReplaceLink reports whether a silent link can end without a loss. Fast messages have no other copy.
func (s *Sender) mayReplaceLink() bool {
	for _, batch := range s.unconfirmed {
		if batch.hasFast {
			return false
		}
	}
	return s.accepted && s.Silent()
}

// suspectLink gives a silent link one more wait after the partner has answered elsewhere. TCP may need minutes to
// resend after an outage, and never succeeds through a firewall that has forgotten the connection.
func (s *Sender) suspectLink(now time.Time) {
	if s.mayReplaceLink() && !s.silence.isLinkStale {
		s.silence.isLinkStale = true
		s.silence.since = now
	}
}
