package channel

import (
	"fmt"
	"hash/fnv"
	"time"

	"github.com/situationd/situationd/mqengine/mqi"
)

// Stats has the values of DISPLAY CHSTATUS that are not in the definition.
type Stats struct {
	Msgs, Batches, Bytes uint64
	FramesIn, FramesOut  uint64
	LastMsg, Started     time.Time
	LastSeq              uint64 // sent or received
	Committed            uint64 // known to be committed at the receiver
	Partner              string // queue manager at the other end
	PartnerQMID          string
	InDoubt              int       // messages sent and not confirmed
	OldestBatch          time.Time // when the oldest open batch of the link was sent; zero if none is open
	HBInt                time.Duration
	BatchSz              int
	// ShortLeft and LongLeft are the attempts that a retrying sender has left.
	ShortLeft, LongLeft int
	// BatchMsgs averages the messages per batch, and NetTime the microseconds until a batch is confirmed.
	BatchMsgs, NetTime Average
	// LastError is the reason why a sender does not deliver. It is zero once that is over, and after STOP CHANNEL.
	LastError Fault
	// Refusal belongs to LastError. It is the reason code if a message could not be delivered.
	Refusal mqi.Reason
}

// Average is a short and a long moving average.
type Average struct {
	Short, Long int64
	any         bool
}

// Add updates both averages with v.
func (a *Average) Add(v int64) {
	if !a.any {
		a.Short = v
		a.Long = v
		a.any = true
		return
	}
	a.Short += (v - a.Short) / 4
	a.Long += (v - a.Long) / 64
}

// Stats returns the channel's counters.
func (s *Sender) Stats() Stats {
	st := s.stats
	st.InDoubt = len(s.st.inDoubt)
	st.LastSeq = Number(s.st.next - 1)
	st.Committed = Number(s.st.confirmed)
	st.PartnerQMID = s.st.partner
	st.HBInt, st.BatchSz = s.hb, s.batchSz()
	if len(s.unconfirmed) > 0 {
		st.OldestBatch = s.unconfirmed[0].at
	}
	st.ShortLeft = max(0, s.p.ShortRty-s.retries)
	st.LongLeft = max(0, s.p.LongRty-max(0, s.retries-s.p.ShortRty))
	return st
}

// Saved returns the values in a sender's stored record.
func Saved(record []byte) (Stats, error) {
	st, err := decodeState(record)
	if err != nil {
		return Stats{}, err
	}
	return Stats{InDoubt: len(st.inDoubt), LastSeq: Number(st.next - 1), Committed: Number(st.confirmed), PartnerQMID: st.partner}, nil
}

// UnitID returns the ID of the unit of work that ends with message seq. The sender shows it for its last
// message in doubt, and the receiver for its last committed message. An operator compares the two before
// RESOLVE CHANNEL: equal IDs mean that the messages arrived.
func UnitID(senderQMID, channel string, seq uint64) string {
	if seq == 0 {
		return "0000000000000000"
	}
	h := fnv.New32a()
	// Writing to a hash does not fail.
	_, _ = h.Write([]byte(senderQMID + "|" + channel))
	return fmt.Sprintf("%08X%08X", h.Sum32(), uint32(seq))
}

func (st *Stats) clearError() { st.LastError, st.Refusal = Fault{}, mqi.MQRC_NONE }
