package channel

import (
	"cmp"
	"fmt"
	"time"

	"github.com/situationd/situationd/mqengine/mqi"
)

// Item is a message on a transmission queue.
type Item struct {
	Pos        uint64 // position on the queue; identifies the message in Effects
	Persistent bool
	// Numbered marks a nonpersistent message that must not be lost on the link, whatever
	// NPMSPEED says.
	Numbered bool
	// Repeatable marks a command of the repository, which does no harm if it arrives twice.
	Repeatable bool
	Header     []byte
	Body       BodyRef
}

// Queue is the transmission queue of a sender. The sender calls it within Step.
type Queue interface {
	// Take locks and returns the next messages for this channel. It stops after n messages, or once their
	// bodies total at least bytes. It never returns a message longer than longest; the queue must dispose of
	// those.
	Take(n, bytes, longest int) []Item
	// Item returns a message that was taken earlier, possibly before a restart.
	Item(pos uint64) (Item, bool)
	// Ready reports whether Take would return any message.
	Ready() bool
}

// SenderParams are the channel attributes that a Sender uses, in MQSC's units.
type SenderParams struct {
	Name, Type         string // Type: CLUSSDR or SDR
	Addrs              []string
	BatchSz, BatchLim  int // messages; kilobytes, 0 for no limit
	BatchInt, BatchHB  int // milliseconds
	DiscInt, HBInt     int // seconds
	KAInt              int // seconds; see Sender.Silent and Sender.Pace. 0 or less turns both off
	ShortRty, ShortTmr int
	LongRty, LongTmr   int
	MaxMsgL            int
	NPMFast            bool
	QMgr, QMID         string // identity of this queue manager
}

// Window is how many batches may be unconfirmed on one link.
const Window = 4

// batchBytes limits the total size of a batch's bodies, whatever BATCHLIM is.
const batchBytes = 32 << 20

// Sender is the sending end of a channel.
type Sender struct {
	p      SenderParams
	q      Queue
	st     state
	status mqi.ChannelStatus
	stats  Stats

	linked       bool // a link exists or is being made
	accepted     bool
	hasReached   bool // the other end has taken a connection since this queue manager started
	rejected     bool // the receiver closed with a lasting error, so skip the quick retries
	mismatch     bool // the sequence numbers do not match, so ignore Kick
	dirty        bool // the record must be written at the end of this Step
	addr         int  // index of the current address in p.Addrs
	retries      int
	quickRetries int // quick retries so far, which do not count towards SHORTRTY
	retryAt      time.Time
	stopTo       mqi.ChannelStatus // STOPPING: the status to enter afterwards
	keep         bool              // STOPPING: leave the channel marked as active in the record
	renew        bool              // reconnect once all batches are confirmed
	renewReason  string
	quiesce      *Frame // the receiver's Quiesce frame: close once all batches are confirmed
	peer         limits // from the receiver's Accept

	number      uint64    // number of the last batch on this link
	unconfirmed []sent    // batches of this link that are not confirmed
	resend      int       // index of the first message in doubt that is not yet sent on this link
	holdUntil   time.Time // BATCHINT: when to send the batch being collected
	probed      time.Time // BATCHHB: when the unanswered heartbeat was sent
	lastIn      time.Time // last frame received
	lastOut     time.Time
	lastMsg     time.Time // for DISCINT
	hb          time.Duration
	silence     silence
	pace        pace
}

// limits holds the receiver's limits. 0 means unspecified.
type limits struct{ batchSz, maxMsgL int }

// sent is one batch of this link.
type sent struct {
	number   uint64
	messages int
	bytes    int
	hasFast  bool // it has nonpersistent messages without a number
	at       time.Time
}

// NewSender creates the sending end. record is its stored record, nil for a new channel.
func NewSender(p SenderParams, q Queue, record []byte) (*Sender, error) {
	s := &Sender{p: p, q: q, st: state{next: 1}, status: mqi.MQCHS_INACTIVE}
	if record != nil {
		st, err := decodeState(record)
		if err != nil {
			return nil, fmt.Errorf("channel %s: %w", p.Name, err)
		}
		// Nonpersistent messages did not survive the restart, and other messages may reuse their positions.
		kept := st.inDoubt[:0]
		for _, e := range st.inDoubt {
			if e.persistent {
				kept = append(kept, e)
			}
		}
		st.inDoubt = kept
		s.st = st
		if st.stopped {
			s.status = mqi.MQCHS_STOPPED
		}
	}
	return s, nil
}

// Status returns the channel's status.
func (s *Sender) Status() mqi.ChannelStatus { return s.status }

// WasActive reports whether the channel was in use when its record was written.
func (s *Sender) WasActive() bool { return s.st.active && !s.st.stopped }

// Idle reports whether the sender has no link and no messages in doubt, so that it can be discarded.
func (s *Sender) Idle() bool { return !s.linked && len(s.st.inDoubt) == 0 }

// InDoubt returns the positions of the messages that were sent and not confirmed.
func (s *Sender) InDoubt() []uint64 {
	pos := make([]uint64, len(s.st.inDoubt))
	for i, e := range s.st.inDoubt {
		pos[i] = e.pos
	}
	return pos
}

// SetParams applies an altered definition. It takes effect with the next batch, and for addresses with the
// next dial.
func (s *Sender) SetParams(p SenderParams) {
	s.p = p
	if s.addr >= len(p.Addrs) {
		s.addr = 0
	}
}

// Step processes one event and adds its effects to fx.
func (s *Sender) Step(now time.Time, ev Event, fx *Effects) {
	switch ev := ev.(type) {
	case Start:
		s.start(now, fx)
	case Wake:
		s.wake(now, fx)
	case Kick:
		if ev.Anew {
			s.mismatch = false
		}
		s.suspectLink(now)
		s.kick(now, fx)
	case Asked:
		s.asked(now)
	case Renumber:
		s.renumber(now, fx)
	case LinkUp:
		s.linkUp(now, fx)
	case LinkDown:
		if s.linked {
			s.linked = false
			s.failWith(now, fx, ev.ID, ev.Reason)
		}
	case FrameIn:
		if s.linked {
			s.heard(now, fx)
			s.stats.FramesIn++
			s.handleFrame(now, fx, ev.Frame)
		}
	case Stop:
		s.stop(now, fx, ev)
	case Renew:
		s.renew, s.renewReason = s.accepted && s.status == mqi.MQCHS_RUNNING, cmp.Or(ev.Reason, "the certificates changed")
		s.closeIfRequested(now, fx)
	case Tick:
		s.tick(now, fx)
	}
	s.sendBatches(now, fx)
	if s.dirty {
		s.dirty = false
		fx.Record = s.st.encode()
	}
}

// NextDeadline returns when the next Tick is due, or the zero time if none is.
func (s *Sender) NextDeadline() time.Time {
	at := s.silenceDeadline()
	if s.status == mqi.MQCHS_RETRYING && !s.linked {
		at = s.retryAt
	}
	if !s.accepted {
		if s.linked && !s.lastIn.IsZero() {
			at = earliest(at, s.lastIn.Add(time.Minute))
		}
		return at
	}
	switch {
	case !s.probed.IsZero():
		at = earliest(at, s.probed.Add(s.batchHB()))
	case s.maySend():
		at = earliest(at, s.holdUntil)
	}
	if s.hb > 0 {
		at = earliest(at, s.lastOut.Add(s.hb))
		at = earliest(at, s.lastIn.Add(receiveTimeout(s.hb)))
	}
	if s.p.DiscInt > 0 && len(s.unconfirmed) == 0 && s.holdUntil.IsZero() && !s.Silent() {
		at = earliest(at, s.lastMsg.Add(time.Duration(s.p.DiscInt)*time.Second))
	}
	return at
}

func (s *Sender) start(now time.Time, fx *Effects) {
	switch s.status {
	case mqi.MQCHS_STOPPED, mqi.MQCHS_INACTIVE:
		s.retries = 0
		s.quickRetries = 0
		s.addr = 0
		s.setFlags(false, true)
		s.status, s.silence = mqi.MQCHS_STARTING, silence{}
		s.dial(now, fx)
	case mqi.MQCHS_STOPPING:
		// START CHANNEL cancels a stop that is still waiting for confirmations.
		s.status, s.keep = mqi.MQCHS_RUNNING, false
		s.setFlags(false, true)
	case mqi.MQCHS_RETRYING:
		if !s.linked {
			s.retries, s.addr = 0, 0
			s.dial(now, fx)
		}
	default: // already running or starting
	}
}

// kick makes a retrying channel connect at once.
func (s *Sender) kick(now time.Time, fx *Effects) {
	if s.status == mqi.MQCHS_RETRYING && !s.linked && !s.mismatch {
		s.dial(now, fx)
	}
}

func (s *Sender) wake(now time.Time, fx *Effects) {
	if s.status == mqi.MQCHS_INACTIVE {
		s.start(now, fx)
	}
}

// setFlags sets the durable flags that determine the channel's status after a restart of the queue manager.
func (s *Sender) setFlags(stopped, active bool) {
	if s.st.stopped != stopped || s.st.active != active {
		s.st.stopped, s.st.active = stopped, active
		s.dirty = true
	}
}

func (s *Sender) dial(now time.Time, fx *Effects) {
	s.retryAt = time.Time{}
	if len(s.p.Addrs) == 0 {
		s.fail(now, fx, "the definition has no CONNAME")
		return
	}
	s.linked = true
	s.accepted = false
	s.lastIn = time.Time{}
	s.silence.isAsking = true
	fx.Dial = s.p.Addrs[s.addr%len(s.p.Addrs)]
}

func (s *Sender) linkUp(now time.Time, fx *Effects) {
	if !s.linked || s.accepted {
		return
	}
	s.status, s.hasReached = mqi.MQCHS_BINDING, true
	s.number = 0
	s.unconfirmed = s.unconfirmed[:0]
	s.resend = 0
	s.heard(now, fx)
	s.probed = time.Time{}
	isRenumbering := s.st.reset && s.st.renumber
	isNew := !s.st.reset && s.st.partner == "" && len(s.st.inDoubt) == 0
	if isRenumbering || isNew {
		// The sender is new, or was restored to a state before a receiver adopted its numbering.
		s.begin(now, 0)
	}
	// The counters start again with each link, as at the receiver.
	s.stats.Msgs = 0
	s.stats.Batches = 0
	s.stats.Bytes = 0
	s.stats.FramesIn = 0
	s.stats.FramesOut = 0
	seq := s.st.next
	if s.st.reset {
		seq = s.first()
	}
	s.send(now, fx, &Frame{
		Kind: FrameHello, Version: ProtocolVersion, Channel: s.p.Name, Type: s.p.Type, QMgr: s.p.QMgr, QMID: s.p.QMID,
		Seq: seq, HBInt: s.p.HBInt, MaxMsgL: s.p.MaxMsgL, Reset: s.st.reset,
	})
}

func (s *Sender) send(now time.Time, fx *Effects, f *Frame) {
	fx.Frames = append(fx.Frames, f)
	s.stats.FramesOut++
	s.lastOut = now
	if f.Kind == FrameHello || f.Kind == FrameHeartbeat {
		s.silence.isAsking = true
	}
}

func (s *Sender) tick(now time.Time, fx *Effects) {
	switch {
	case s.status == mqi.MQCHS_RETRYING && !s.linked:
		if due(s.retryAt, now) {
			s.dial(now, fx)
		}
	case !s.linked:
	case due(s.silenceDeadline(), now):
		s.checkSilence(now, fx)
	case !s.accepted:
		if !s.lastIn.IsZero() && now.Sub(s.lastIn) >= time.Minute {
			s.drop(now, fx, "the other end does not answer")
		}
	case s.hb > 0 && now.Sub(s.lastIn) >= receiveTimeout(s.hb):
		s.drop(now, fx, fmt.Sprintf("nothing was heard for %s", receiveTimeout(s.hb)))
	case !s.probed.IsZero() && now.Sub(s.probed) >= s.batchHB():
		s.drop(now, fx, fmt.Sprintf("no answer within the batch heartbeat interval of %s", s.batchHB()))
	case s.p.DiscInt > 0 && len(s.unconfirmed) == 0 && !s.q.Ready() && now.Sub(s.lastMsg) >= time.Duration(s.p.DiscInt)*time.Second:
		s.finish(now, fx, mqi.MQCHS_INACTIVE, "disconnect interval")
	case s.hb > 0 && now.Sub(s.lastOut) >= s.hb:
		s.send(now, fx, &Frame{Kind: FrameHeartbeat})
	}
}

// drop closes an unusable link and treats it as broken.
func (s *Sender) drop(now time.Time, fx *Effects, reason string) {
	fx.Close = true
	s.linked = false
	s.fail(now, fx, reason)
}

// fail handles a link that broke or could not be made. It tries the next address, or else schedules a retry.
// When the retries are used up, the channel is STOPPED.
func (s *Sender) fail(now time.Time, fx *Effects, reason string) { s.failWith(now, fx, "", reason) }

// failWith is like fail, but logs the reason under the AMQ message id.
func (s *Sender) failWith(now time.Time, fx *Effects, id, reason string) {
	wasUp := s.accepted
	rejected := s.rejected
	wasAskedToEnd := s.quiesce != nil
	s.rejected = false
	s.renew = false
	s.quiesce = nil
	s.accepted, s.holdUntil = false, time.Time{}
	s.noteOverdue(now)
	s.unconfirmed, s.resend = s.unconfirmed[:0], 0
	if s.status == mqi.MQCHS_STOPPING {
		s.status, s.keep = s.stopTo, false
		return
	}
	if s.status == mqi.MQCHS_STOPPED || s.status == mqi.MQCHS_INACTIVE {
		return
	}
	s.addr++
	if !wasUp && s.addr < len(s.p.Addrs) {
		s.dial(now, fx)
		return
	}
	s.stats.LastError, s.stats.Refusal = Fault{ID: cmp.Or(id, "AMQ9999E"), Text: reason}, mqi.MQRC_NONE
	s.addr = 0
	fx.Failed = true
	if wasUp {
		s.retries, s.quickRetries = 0, 0
	}
	if s.retryDuringSilence(now, fx) {
		return
	}
	short := time.Duration(s.p.ShortTmr) * time.Second
	delay := time.Second << s.quickRetries
	retriesQuickly := !rejected && delay < short && s.p.ShortRty+s.p.LongRty > 0
	switch {
	case retriesQuickly && wasAskedToEnd:
		fx.log("AMQ9001I", fmt.Sprintf("Channel '%s' ended, and tries again: %s.", s.p.Name, reason))
	case retriesQuickly && s.awaitsFirstContact(id):
		fx.log("AMQ9002I", fmt.Sprintf("Channel '%s' waits for the other end to start: %s.", s.p.Name, reason))
	default:
		s.logFailure(fx)
	}
	if retriesQuickly {
		// Usually the other side is just starting. So a few quick retries with doubling delays come before
		// those of SHORTTMR, and do not count towards SHORTRTY.
		s.quickRetries++
		s.retryAt = now.Add(delay)
		s.status = mqi.MQCHS_RETRYING
		return
	}
	s.retries++
	switch {
	case s.retries <= s.p.ShortRty:
		s.retryAt = now.Add(short)
	case s.retries <= s.p.ShortRty+s.p.LongRty:
		s.retryAt = now.Add(time.Duration(s.p.LongTmr) * time.Second)
	default:
		s.status = mqi.MQCHS_STOPPED
		s.setFlags(true, false)
		fx.log("AMQ9202E", fmt.Sprintf("Channel '%s' is stopped: all retries failed.", s.p.Name))
		return
	}
	s.status = mqi.MQCHS_RETRYING
}

func (s *Sender) logFailure(fx *Effects) {
	fx.log(s.stats.LastError.ID, fmt.Sprintf("Channel '%s' ended abnormally: %s.", s.p.Name, s.stats.LastError.Text))
}

// quietRetries cover the first 15 seconds. The members of a cluster start one after the other, and that is no error.
const quietRetries = 4

// awaitsFirstContact reports whether a failure with this AMQ id may only mean that the other end has yet to start.
func (s *Sender) awaitsFirstContact(id string) bool {
	isUnanswered := id == "" && !s.hasReached && len(s.p.Addrs) > 0
	return isUnanswered && s.quickRetries < quietRetries
}

func (s *Sender) stop(now time.Time, fx *Effects, ev Stop) {
	s.stats.clearError()
	to := mqi.MQCHS_STOPPED
	if ev.Inactive {
		to = mqi.MQCHS_INACTIVE
	}
	s.keep = ev.Keep
	if ev.Keep {
		to = mqi.MQCHS_INACTIVE
		if s.status == mqi.MQCHS_STOPPED {
			return
		}
	} else {
		s.setFlags(!ev.Inactive, false)
	}
	switch {
	case s.accepted && !ev.Force && len(s.unconfirmed) > 0:
		s.status, s.stopTo = mqi.MQCHS_STOPPING, to
	case s.linked:
		s.finish(now, fx, to, "stopped by a command")
	default:
		s.status = to
		s.retryAt = time.Time{}
		s.keep = false
	}
}

// closeIfRequested carries out a pending Quiesce or Renew once all batches are confirmed. For a Renew it also
// reconnects.
func (s *Sender) closeIfRequested(now time.Time, fx *Effects) {
	if len(s.unconfirmed) > 0 || !s.accepted {
		return
	}
	if f := s.quiesce; f != nil {
		s.rejected = f.Code != 0
		s.send(now, fx, &Frame{Kind: FrameClose, Reason: "as the receiver asked"})
		s.drop(now, fx, "the other end ends it: "+f.Reason)
		return
	}
	if !s.renew {
		return
	}
	s.finish(now, fx, mqi.MQCHS_INACTIVE, s.renewReason)
	s.start(now, fx)
}

// finish closes the link normally and enters the status to.
func (s *Sender) finish(now time.Time, fx *Effects, to mqi.ChannelStatus, reason string) {
	if s.accepted {
		s.send(now, fx, &Frame{Kind: FrameClose, Reason: reason})
		fx.log("AMQ9001I", fmt.Sprintf("Channel '%s' ended normally: %s.", s.p.Name, reason))
	}
	fx.Close = true
	s.linked = false
	s.accepted = false
	s.holdUntil = time.Time{}
	s.retryAt = time.Time{}
	s.unconfirmed = s.unconfirmed[:0]
	s.resend = 0
	s.renew = false
	s.quiesce = nil
	s.status = to
	if !s.keep {
		s.setFlags(to == mqi.MQCHS_STOPPED, false)
	}
	s.keep = false
}
