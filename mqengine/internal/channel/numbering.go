package channel

import (
	"fmt"
	"time"

	"github.com/situationd/situationd/mqengine/internal/wire"
	"github.com/situationd/situationd/mqengine/mqi"
)

// Exactly-once delivery relies on sequence numbers. On each new link the receiver reports the last number
// that it committed, and the sender removes all messages up to it.
//
// A queue manager that was restored from a backup has outdated numbers. The sender detects the mismatch, and
// the channel waits. REFRESH CLUSTER at either end makes the sender begin a new numbering. If the old numbers
// match, they still settle the messages in doubt. If not, those messages are sent again: they may arrive
// twice, but none is lost.
//
// A sequence number has two parts. The upper part identifies the numbering. A sender never reuses it, so
// numbers from before and after a restore cannot be confused. The lower part counts from 1 and is shown to
// users.

const (
	countBits = 32
	countMask = 1<<countBits - 1
	// maxSeq limits the number that a partner may report, so that there is always room for a later numbering.
	maxSeq = 1 << 63
	// epoch is 2020-01-01 in Unix seconds. The ID of a numbering is derived from the seconds since then.
	epoch = 1577836800
)

// Number returns the lower part of a sequence number, as used by DISPLAY CHSTATUS and RESET CHANNEL.
func Number(seq uint64) uint64 { return seq & countMask }

// withNumber replaces the lower part of a sequence number.
func withNumber(seq, number uint64) uint64 { return seq&^countMask | number&countMask }

// first returns the lowest sequence number that is not confirmed.
func (s *Sender) first() uint64 {
	if len(s.st.inDoubt) > 0 {
		return s.st.inDoubt[0].seq
	}
	return s.st.next
}

// begin starts a numbering that is later than both the current one and that of after. The next hello makes the
// receiver adopt it.
func (s *Sender) begin(now time.Time, after uint64) {
	numbering := max(uint64(max(now.Unix()-epoch, 1)), s.st.next>>countBits+1, after>>countBits+1)
	s.st.next = numbering<<countBits + 1
	for i := range s.st.inDoubt {
		s.st.inDoubt[i].seq = s.st.next
		s.st.next++
	}
	s.st.confirmed = s.first() - 1
	s.st.reset = true
	s.st.renumber = false
	s.dirty = true
}

// restart begins a new numbering after the receiver's Accept. The receiver adopts a numbering only from a
// hello, so the sender reconnects.
func (s *Sender) restart(now time.Time, fx *Effects, f *Frame) {
	s.begin(now, f.Seq)
	// Sync first. If a crash left the new numbers only at the receiver, messages in doubt would count as
	// delivered.
	fx.Sync, fx.Close = true, true
	s.dial(now, fx)
}

// renumber is REFRESH CLUSTER at the sender. It takes effect with the next link.
func (s *Sender) renumber(now time.Time, fx *Effects) {
	if !s.st.renumber {
		s.st.renumber = true
		s.dirty = true
		fx.Sync = true
	}
	s.mismatch = false
	s.kick(now, fx)
}

// checkNumbers compares the sequence numbers of both ends. It returns false if it closed the link.
func (s *Sender) checkNumbers(now time.Time, fx *Effects, f *Frame) bool {
	asked := s.st.reset
	s.report(fx, f.Fates)
	if s.st.partner != f.QMID {
		if s.st.partner != "" && !s.mayResendInDoubt() {
			return s.failMismatch(now, fx, "AMQ9507E", fmt.Sprintf("messages are in doubt with %s, but %s answers; RESOLVE CHANNEL decides", s.st.partner, f.QMID))
		}
		s.st.partner, s.dirty = f.QMID, true
		if !asked {
			s.restart(now, fx, f)
			return false
		}
	}
	if asked {
		s.st.reset, s.dirty = false, true
		s.st.confirmed = s.first() - 1
		fx.Sync = fx.Sync || len(s.st.inDoubt) > 0
	}
	fits := f.Seq >= s.st.confirmed && f.Seq < s.st.next
	if !asked && (s.st.renumber || f.Reset) && f.Seq < maxSeq {
		if fits {
			s.settle(fx, f.Seq)
		} else {
			fx.log(mqi.NewNumbering, fmt.Sprintf("Channel '%s' to queue manager '%s' begins a new numbering after REFRESH CLUSTER; %d messages in doubt are sent again.", s.p.Name, f.QMgr, len(s.st.inDoubt)))
		}
		s.restart(now, fx, f)
		return false
	}
	if !fits {
		fx.log("AMQ9526E", fmt.Sprintf("Message sequence number error for channel '%s': the receiver has %d, the sender expects %d to %d; %s.",
			s.p.Name, Number(f.Seq), Number(s.st.confirmed), Number(s.st.next-1), s.remedy()))
		return s.failMismatch(now, fx, "AMQ9526E", "message sequence number error")
	}
	return true
}

// mayResendInDoubt reports whether no application's message is in doubt. Only then may a rebuilt partner get the
// unconfirmed batches without a RESOLVE.
func (s *Sender) mayResendInDoubt() bool {
	for _, e := range s.st.inDoubt {
		if item, isQueued := s.q.Item(e.pos); isQueued && !item.Repeatable {
			return false
		}
	}
	return true
}

// failMismatch drops the link to a partner whose sequence numbers do not match. It always returns false.
func (s *Sender) failMismatch(now time.Time, fx *Effects, id, reason string) bool {
	s.mismatch = true
	fx.Close, s.linked = true, false
	s.failWith(now, fx, id, reason)
	return false
}

// remedy returns the error log's advice for a sequence number mismatch.
func (s *Sender) remedy() string {
	if s.p.Type == "SDR" {
		return "RESET CHANNEL at the sender sets both"
	}
	return "if one of the two queue managers was restored from a backup, run REFRESH CLUSTER there"
}

// Reset is RESET CHANNEL SEQNUM at the sender: both sides start from seq with
// the next link. It is refused (false) while messages are in doubt or a link is up.
func (s *Sender) Reset(seq uint64, fx *Effects) bool {
	if len(s.st.inDoubt) > 0 || s.linked || seq == 0 {
		return false
	}
	s.st.next, s.st.reset = withNumber(s.st.next, seq), true
	fx.Record = s.st.encode()
	return true
}

// receiverRecord is the durable state that a receiver keeps for one partner.
type receiverRecord struct {
	last     uint64 // last committed sequence number
	renumber bool   // REFRESH CLUSTER ran since the partner began its numbering
	fates    []Fate // fates that the partner may not have received yet
}

func (r receiverRecord) encode() []byte {
	b := wire.AppendUint(nil, r.last)
	if r.renumber || len(r.fates) > 0 {
		b = wire.AppendBool(b, r.renumber)
	}
	if len(r.fates) > 0 {
		b = appendFates(b, r.fates)
	}
	return b
}

func decodeReceiver(record []byte) (receiverRecord, error) {
	if record == nil {
		return receiverRecord{renumber: true}, nil // an unknown partner
	}
	r := wire.NewReader(record)
	rec := receiverRecord{last: r.Uint()}
	if r.Err() == nil && r.Len() > 0 {
		rec.renumber = r.Bool()
	}
	if r.Err() == nil && r.Len() > 0 {
		rec.fates = readFates(r)
	}
	if err := r.Done(); err != nil {
		return receiverRecord{}, fmt.Errorf("channel: damaged record of a receiver: %w", err)
	}
	return rec, nil
}

// DecodeLast returns the last committed sequence number in a receiver's record.
func DecodeLast(record []byte) (uint64, error) {
	rec, err := decodeReceiver(record)
	return rec.last, err
}

// DecodeFates returns the fates in a receiver's record, which the partner may not have received yet.
func DecodeFates(record []byte) []Fate {
	rec, err := decodeReceiver(record)
	if err != nil {
		return nil
	}
	return rec.fates
}

// MayRenumber reports whether a receiver's record allows the partner to begin a new numbering. It does if the
// partner is unknown, or if REFRESH CLUSTER ran since its numbering began.
func MayRenumber(record []byte) bool {
	rec, err := decodeReceiver(record)
	return err == nil && rec.renumber
}

// AllowRenumber is REFRESH CLUSTER for a partner that has no link. It returns the record to write. If there
// is a link, send Renumber to its Receiver instead.
func AllowRenumber(record []byte) ([]byte, error) {
	rec, err := decodeReceiver(record)
	rec.renumber = true
	return rec.encode(), err
}

// ResetLast is RESET CHANNEL SEQNUM at the receiver: it returns the record to write.
func ResetLast(record []byte, seq uint64) []byte {
	last, err := DecodeLast(record)
	if err != nil {
		last = 0 // the reset replaces the damaged record
	}
	return receiverRecord{last: withNumber(last, seq-1)}.encode()
}
