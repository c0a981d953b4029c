package channel

import (
	"slices"

	"github.com/situationd/situationd/mqengine/internal/wire"
	"github.com/situationd/situationd/mqengine/mqi"
)

// Fate is the result for a numbered message that the receiver committed but did not put on its
// queue. Only messages that the receiver's Sink reports have one.
type Fate struct {
	Seq     uint64
	Outcome Outcome // Delivered with a Reason means a dead letter
	Reason  mqi.Reason
	batch   uint64 // receiver: the message's batch; 0 if it came on an earlier link
}

// Settled is a Fate at the sender, identified by the message's position on the transmission queue.
type Settled struct {
	Pos     uint64
	Outcome Outcome
	Reason  mqi.Reason
}

func appendFates(b []byte, fates []Fate) []byte {
	b = wire.AppendUint(b, uint64(len(fates)))
	for _, f := range fates {
		b = wire.AppendUint(b, f.Seq)
		b = append(b, byte(f.Outcome))
		b = wire.AppendInt(b, int64(f.Reason))
	}
	return b
}

func readFates(r *wire.Reader) []Fate {
	n := r.Count(3)
	if n == 0 {
		return nil
	}
	fates := make([]Fate, n)
	for i := range fates {
		fates[i] = Fate{Seq: r.Uint(), Outcome: Outcome(r.Byte()), Reason: mqi.Reason(r.Int32())}
	}
	return fates
}

// recordFate stores the fate of a message until the sender is known to have received it.
func (r *Receiver) recordFate(m *Message, outcome Outcome, reason mqi.Reason) {
	if m.Seq != 0 && (outcome != Delivered || reason != mqi.MQRC_NONE) {
		r.fates = append(r.fates, Fate{Seq: m.Seq, Outcome: outcome, Reason: reason, batch: r.pending[0].Batch})
	}
}

// pruneFates drops the fates that the sender must have received before it sent batch: those in this link's
// Accept, and those of batches that have left the window.
func (r *Receiver) pruneFates(batch uint64) {
	r.fates = slices.DeleteFunc(r.fates, func(f Fate) bool { return f.batch == 0 || f.batch+Window <= batch })
}

// fatesOf returns the fates of a batch's messages.
func (r *Receiver) fatesOf(batch uint64) []Fate {
	n := len(r.fates)
	for n > 0 && r.fates[n-1].batch == batch {
		n--
	}
	return append([]Fate(nil), r.fates[n:]...)
}

// report adds to fx the fates of messages that are about to be settled.
func (s *Sender) report(fx *Effects, fates []Fate) {
	at := 0
	for _, f := range fates {
		for at < len(s.st.inDoubt) && s.st.inDoubt[at].seq < f.Seq {
			at++
		}
		if at < len(s.st.inDoubt) && s.st.inDoubt[at].seq == f.Seq {
			fx.Fates = append(fx.Fates, Settled{Pos: s.st.inDoubt[at].pos, Outcome: f.Outcome, Reason: f.Reason})
		}
	}
}
