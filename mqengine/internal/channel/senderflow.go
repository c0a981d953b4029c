package channel

import (
	"fmt"
	"math"
	"time"

	"github.com/situationd/situationd/mqengine/mqi"
)

// handleFrame handles a frame from the receiver.
func (s *Sender) handleFrame(now time.Time, fx *Effects, f *Frame) {
	switch f.Kind {
	case FrameAccept:
		s.accept(now, fx, f)
	case FrameConfirm:
		s.confirm(now, fx, f)
	case FrameRefuse:
		s.drop(now, fx, "the other end refused: "+f.Reason)
	case FrameClose:
		s.rejected = f.Code != 0
		s.drop(now, fx, "the other end closed: "+f.Reason)
		if f.Code > codeLasting {
			s.stats.Refusal = mqi.Reason(f.Code)
		}
	case FrameHeartbeat:
		s.send(now, fx, &Frame{Kind: FrameHeartbeatAck})
	case FrameHeartbeatAck:
		s.probed = time.Time{}
	case FrameDiskFull:
		s.noteFullDisk(fx)
	case FrameQuiesce:
		if s.accepted && s.quiesce == nil {
			s.quiesce = f
			s.closeIfRequested(now, fx)
		}
	default:
		s.drop(now, fx, fmt.Sprintf("the other end sent a frame of kind %d", f.Kind))
	}
}

// accept handles the receiver's Accept. Its last committed number settles every message in doubt: those up to
// it have arrived, and later ones have not.
func (s *Sender) accept(now time.Time, fx *Effects, f *Frame) {
	if s.accepted || s.status != mqi.MQCHS_BINDING {
		s.drop(now, fx, "the other end accepted twice")
		return
	}
	if err := CheckVersion(f.Version); err != nil {
		s.drop(now, fx, err.Error())
		return
	}
	if f.Version > ProtocolVersion {
		s.drop(now, fx, fmt.Sprintf("the other end speaks version %d", f.Version))
		return
	}
	if !s.checkNumbers(now, fx, f) {
		return
	}
	s.settle(fx, f.Seq)
	s.forgetRemoved()
	resendsRefused := s.stats.Refusal != mqi.MQRC_NONE && len(s.st.inDoubt) > 0
	if !resendsRefused {
		s.stats.clearError()
	}
	s.accepted = true
	s.status = mqi.MQCHS_RUNNING
	s.retries = 0
	s.quickRetries = 0
	s.addr = 0
	s.hb = time.Duration(min(f.HBInt, maxHBInt)) * time.Second
	s.peer = limits{f.BatchSz, f.MaxMsgL}
	s.lastMsg = now
	s.stats.Partner, s.stats.Started = f.QMgr, now
	s.setFlags(false, true)
	fx.log("AMQ9002I", fmt.Sprintf("Channel '%s' to queue manager '%s' is running.", s.p.Name, f.QMgr))
}

// settle treats the messages in doubt up to seq as delivered, and removes them from the transmission queue.
func (s *Sender) settle(fx *Effects, seq uint64) {
	n := 0
	for n < len(s.st.inDoubt) && s.st.inDoubt[n].seq <= seq {
		fx.Removed = append(fx.Removed, s.st.inDoubt[n].pos)
		n++
	}
	if n > 0 {
		s.st.inDoubt = append(s.st.inDoubt[:0], s.st.inDoubt[n:]...)
		s.resend = max(0, s.resend-n)
		s.dirty = true
	}
	if seq > s.st.confirmed {
		s.st.confirmed = seq
		s.dirty = true
	}
}

// forgetRemoved forgets the messages in doubt that are no longer on the queue, such as nonpersistent ones after a restart.
func (s *Sender) forgetRemoved() {
	kept := s.st.inDoubt[:0]
	for _, e := range s.st.inDoubt {
		if _, ok := s.q.Item(e.pos); ok {
			kept = append(kept, e)
		}
	}
	if len(kept) != len(s.st.inDoubt) {
		s.st.inDoubt = kept
		s.dirty = true
	}
}

// confirm handles the receiver's Confirm, which must be for the oldest unconfirmed batch.
func (s *Sender) confirm(now time.Time, fx *Effects, f *Frame) {
	if !s.accepted || len(s.unconfirmed) == 0 || f.Batch != s.unconfirmed[0].number || f.Seq >= s.st.next {
		s.drop(now, fx, fmt.Sprintf("the other end confirmed batch %d, which it does not have", f.Batch))
		return
	}
	s.stats.clearError()
	s.stats.Batches++
	s.stats.Msgs += uint64(s.unconfirmed[0].messages)
	s.stats.BatchMsgs.Add(int64(s.unconfirmed[0].messages))
	s.stats.NetTime.Add(now.Sub(s.unconfirmed[0].at).Microseconds())
	s.stats.LastMsg = now
	s.lastMsg = now
	s.judgeConfirmation(now)
	s.report(fx, f.Fates)
	s.unconfirmed = append(s.unconfirmed[:0], s.unconfirmed[1:]...)
	s.settle(fx, f.Seq)
	if s.status == mqi.MQCHS_STOPPING && len(s.unconfirmed) == 0 {
		s.finish(now, fx, s.stopTo, "stopped by a command")
	}
	s.closeIfRequested(now, fx)
}

// sendBatches sends batches until Window of them are unconfirmed. It resends messages in doubt before it takes new ones.
func (s *Sender) sendBatches(now time.Time, fx *Effects) {
	for s.maySend() && len(s.unconfirmed) < Window {
		if s.resend < len(s.st.inDoubt) {
			s.resendBatch(now, fx)
			continue
		}
		if !s.q.Ready() {
			s.holdUntil = time.Time{}
			return
		}
		if s.p.BatchInt > 0 && !s.batchIntervalOver(now) {
			return
		}
		if !s.checkAlive(now, fx) {
			return
		}
		s.holdUntil = time.Time{}
		items := s.q.Take(s.batchSz(), s.maxBatchBytes(), s.maxMessageLength())
		if len(items) == 0 {
			return
		}
		s.sendNewBatch(now, fx, items)
	}
}

// maySend reports whether new batches may begin on this link.
func (s *Sender) maySend() bool {
	isEnding := s.renew || s.quiesce != nil
	return s.accepted && s.status == mqi.MQCHS_RUNNING && !isEnding && !s.Stalled()
}

// batchIntervalOver starts the BATCHINT timer if necessary, and reports whether it has expired. It stays
// expired until the batch is sent. The batch may need a heartbeat first, and restarting the timer after each
// heartbeat would hold the messages forever.
func (s *Sender) batchIntervalOver(now time.Time) bool {
	if s.holdUntil.IsZero() {
		s.holdUntil = now.Add(time.Duration(s.p.BatchInt) * time.Millisecond)
	}
	return !now.Before(s.holdUntil)
}

// checkAlive reports whether the receiver has sent a frame within BATCHHB. If not, it sends a heartbeat, so
// that no message is put in doubt on a dead link.
func (s *Sender) checkAlive(now time.Time, fx *Effects) bool {
	if s.p.BatchHB == 0 || len(s.unconfirmed) > 0 || now.Sub(s.lastIn) < s.batchHB() {
		return true
	}
	if s.probed.IsZero() {
		s.probed = now
		s.send(now, fx, &Frame{Kind: FrameHeartbeat})
	}
	return false
}

func (s *Sender) batchHB() time.Duration { return time.Duration(s.p.BatchHB) * time.Millisecond }

// batchSz returns the smaller BATCHSZ of the two ends.
func (s *Sender) batchSz() int {
	if s.peer.batchSz > 0 {
		return max(1, min(s.p.BatchSz, s.peer.batchSz))
	}
	return max(1, s.p.BatchSz)
}

// AgreedMaxMsgL returns the limit on which the two ends agreed when the channel started, or 0 if it does not run.
func (s *Sender) AgreedMaxMsgL() int {
	if s.Status() != mqi.MQCHS_RUNNING {
		return 0
	}
	return s.maxMessageLength()
}

// maxMessageLength returns the smaller MAXMSGL of the two ends. A MAXMSGL of 0 means no limit.
func (s *Sender) maxMessageLength() int {
	length := math.MaxInt
	for _, n := range []int{s.p.MaxMsgL, s.peer.maxMsgL} {
		if n > 0 {
			length = min(length, n)
		}
	}
	return length
}

// maxBatchBytes returns BATCHLIM in bytes, but at most batchBytes.
func (s *Sender) maxBatchBytes() int {
	if s.p.BatchLim > 0 {
		return min(s.p.BatchLim*1000, batchBytes)
	}
	return batchBytes
}

// sendNewBatch sends new messages. Those that must not be lost get a sequence number and are in doubt from now on.
// Fast nonpersistent messages are removed from the queue at once.
func (s *Sender) sendNewBatch(now time.Time, fx *Effects, items []Item) {
	f := s.newBatch(len(items))
	batch := sent{number: f.Batch, messages: len(items), at: now}
	for i := range items {
		it := &items[i]
		m := Message{Persistent: it.Persistent, Header: it.Header, Body: it.Body}
		if it.Persistent || it.Numbered || !s.p.NPMFast {
			m.Seq = s.st.next
			s.st.next++
			s.st.inDoubt = append(s.st.inDoubt, entry{seq: m.Seq, pos: it.Pos, persistent: it.Persistent})
			s.dirty = true
			fx.Sync = true
		} else {
			fx.Removed = append(fx.Removed, it.Pos)
			batch.hasFast = true
		}
		batch.bytes += it.Body.Len
		f.Messages = append(f.Messages, m)
	}
	s.resend = len(s.st.inDoubt)
	s.stats.Bytes += uint64(batch.bytes)
	s.unconfirmed = append(s.unconfirmed, batch)
	s.lastMsg = now
	s.send(now, fx, f)
}

// resendBatch resends one batch of messages in doubt, with their original sequence numbers.
func (s *Sender) resendBatch(now time.Time, fx *Effects) {
	f := s.newBatch(s.batchSz())
	bytes := 0
	for s.resend < len(s.st.inDoubt) && len(f.Messages) < s.batchSz() && bytes < s.maxBatchBytes() {
		e := s.st.inDoubt[s.resend]
		s.resend++
		if it, ok := s.q.Item(e.pos); ok {
			f.Messages = append(f.Messages, Message{Seq: e.seq, Persistent: it.Persistent, Header: it.Header, Body: it.Body})
			bytes += it.Body.Len
		}
	}
	s.unconfirmed = append(s.unconfirmed, sent{number: f.Batch, messages: len(f.Messages), bytes: bytes, at: now})
	s.lastMsg = now
	s.send(now, fx, f)
}

func (s *Sender) newBatch(n int) *Frame {
	s.number++
	return &Frame{Kind: FrameBatch, Batch: s.number, Messages: make([]Message, 0, n)}
}

// Resolve is RESOLVE CHANNEL. It treats the messages in doubt as delivered if commit is set, and otherwise
// releases them. It returns false if a link is up or nothing is in doubt. A dial is no obstacle, because one to a lost
// host is under way almost all the time.
func (s *Sender) Resolve(commit bool, fx *Effects) bool {
	isUp := s.linked && !s.lastIn.IsZero()
	if isUp || len(s.st.inDoubt) == 0 {
		return false
	}
	s.stats.clearError()
	inDoubt := s.st.inDoubt
	if commit {
		s.settle(fx, inDoubt[len(inDoubt)-1].seq)
	} else {
		for _, e := range inDoubt {
			fx.Released = append(fx.Released, e.pos)
		}
		s.st.next = inDoubt[0].seq
		s.st.inDoubt = nil
	}
	s.dirty = false
	fx.Record = s.st.encode()
	return true
}
