package channel

import (
	"fmt"
	"time"

	"github.com/situationd/situationd/mqengine/mqi"
)

// ReceiverParams are the channel attributes that a Receiver uses, in MQSC's units.
type ReceiverParams struct {
	Name         string
	HBInt        int // seconds
	MRRty, MRTmr int // attempts; milliseconds
	MaxMsgL      int
	BatchSz      int
	QMgr, QMID   string
	// Renumber allows the sender to begin a new numbering; see MayRenumber.
	Renumber bool
	Fates    []Fate // from the partner's record; see DecodeFates
}

// maxAhead is how far a sender's numbers can be ahead of the receiver's at the start of a link: the maximum
// number of messages in doubt. These may have gaps, since nonpersistent messages do not survive a restart.
// New messages have consecutive numbers. Any other jump comes from a restored partner or an impostor.
// Accepting it would make the receiver discard the real partner's messages with the skipped numbers as
// duplicates.
const maxAhead = Window * 9999

// maxHBInt is MQ's maximum HBINT in seconds. It caps the value that a partner sends.
const maxHBInt = 999999

// Outcome is the result for a message that arrived.
type Outcome int

// The outcomes. Refused is allowed only on a final attempt, and means that neither the destination nor the
// dead-letter queue accepts the message. Delivered with a reason code means a dead letter. That case,
// PassedOn and SentBack all count as delivered, and are reported to the sender.
const (
	Delivered Outcome = iota
	Retry
	Refused
	PassedOn // forwarded to another queue manager
	SentBack // being returned to the queue from which it was moved
	Wait     // like Retry, but for as long as it takes: it uses up no attempt
	DiskFull // like Wait, and reported to the sender after diskPatience
)

const (
	// waitInterval is the pause after the outcomes Wait and DiskFull.
	waitInterval = 50 * time.Millisecond
	// diskPatience is how long a full disk only pauses the channel. The sender then uses other instances, even one without a reader.
	diskPatience = 10 * time.Second
)

func (o Outcome) taken() bool { return o != Retry && o != Refused }

// Sink receives the arriving messages. Deliver is called within Step, and its writes must become durable in the
// same unit as the Step's record. If final is set there is no further attempt, so an undeliverable message goes
// to the dead-letter queue.
type Sink interface {
	Deliver(m *Message, final bool) (Outcome, mqi.Reason)
}

// Receiver is the receiving end of one link.
type Receiver struct {
	p      ReceiverParams
	sink   Sink
	status mqi.ChannelStatus
	stats  Stats

	last     uint64 // last committed sequence number of this partner
	renumber bool   // the partner is to begin a new numbering with its next link
	reach    uint64 // sequence numbers up to this may have gaps; see maxAhead
	number   uint64 // last batch received on this link
	fates    []Fate // fates that the sender may not have received yet
	pending  []*Frame
	at       int // index of the next message in pending[0]
	attempts int // failed attempts for that message
	retryAt  time.Time
	lastIn   time.Time
	hb       time.Duration
	endBy    time.Time // while quiescing: the deadline for the sender to finish

	version      int       // of the sender's protocol
	diskReportAt time.Time // while the disk is full: the end of diskPatience
	reportsDisk  bool      // the sender has got FrameDiskFull for this pause
}

// quiesceTimeout is how long a stopping receiver waits for the sender to finish.
const quiesceTimeout = 10 * time.Second

// NewReceiver accepts a Hello that the caller has matched to a channel. last is the last committed sequence
// number of that partner.
func NewReceiver(now time.Time, p ReceiverParams, sink Sink, hello *Frame, last uint64, fx *Effects) *Receiver {
	r := &Receiver{p: p, sink: sink, last: last, renumber: p.Renumber, status: mqi.MQCHS_RUNNING, lastIn: now, version: hello.Version}
	r.fates = p.Fates
	r.stats = Stats{Partner: hello.QMgr, PartnerQMID: hello.QMID, Started: now}
	if hello.Reset && hello.Seq > 0 {
		r.last = hello.Seq - 1
		r.renumber = false
		r.fates = nil
		fx.Record, fx.Sync = r.record(), true
	}
	r.reach = min(hello.Seq, r.last+maxAhead)
	hb := max(min(hello.HBInt, maxHBInt), p.HBInt)
	if hello.HBInt == 0 || p.HBInt == 0 {
		hb = 0
	}
	r.hb = time.Duration(hb) * time.Second
	fx.Frames = append(fx.Frames, &Frame{
		Kind: FrameAccept, Version: min(hello.Version, ProtocolVersion), BatchSz: p.BatchSz, Channel: p.Name, QMgr: p.QMgr, QMID: p.QMID,
		Seq: r.last, HBInt: hb, MaxMsgL: p.MaxMsgL, Reset: r.renumber, Fates: r.fates,
	})
	return r
}

// Status returns the channel's status.
func (r *Receiver) Status() mqi.ChannelStatus {
	if !r.endBy.IsZero() && r.status != mqi.MQCHS_INACTIVE {
		return mqi.MQCHS_STOPPING
	}
	return r.status
}

// Last returns the last committed sequence number.
func (r *Receiver) Last() uint64 { return r.last }

// Stats returns the channel's counters.
func (r *Receiver) Stats() Stats {
	st := r.stats
	st.LastSeq = Number(r.last)
	st.Committed = Number(r.last)
	st.HBInt = r.hb
	st.BatchSz = r.p.BatchSz
	return st
}

// Step processes one event and adds its effects to fx.
func (r *Receiver) Step(now time.Time, ev Event, fx *Effects) {
	last := r.last
	switch ev := ev.(type) {
	case FrameIn:
		r.lastIn = now
		r.stats.FramesIn++
		r.frame(now, fx, ev.Frame)
	case Receiving: // the sender's heartbeats wait behind the long frame, so answer unasked
		r.lastIn = now
		r.acknowledge(fx)
	case LinkDown:
		r.end(fx)
	case Stop:
		r.stop(now, fx, ev)
	case Tick:
		r.tick(now, fx)
	case Renumber:
		r.renumber = true
		fx.Record, fx.Sync = r.record(), true
	}
	r.stats.FramesOut += uint64(len(fx.Frames))
	if r.last != last {
		fx.Record, fx.Sync = r.record(), true
	}
}

func (r *Receiver) record() []byte { return receiverRecord{r.last, r.renumber, r.fates}.encode() }

// NextDeadline returns when the next Tick is due, or the zero time if none is.
func (r *Receiver) NextDeadline() time.Time {
	if r.status == mqi.MQCHS_INACTIVE {
		return time.Time{}
	}
	var at time.Time
	if r.hb > 0 {
		at = r.lastIn.Add(receiveTimeout(r.hb))
	}
	if r.status == mqi.MQCHS_PAUSED {
		at = earliest(at, r.retryAt)
	}
	return earliest(at, r.endBy)
}

// stop ends the channel. Unless the stop is forced, it first lets the sender finish its open batches, because
// fast nonpersistent messages in them have no other copy.
func (r *Receiver) stop(now time.Time, fx *Effects, ev Stop) {
	f := Frame{Kind: FrameQuiesce, Code: codeLasting, Reason: "the channel is stopped at the receiver"}
	if ev.Keep {
		f.Code, f.Reason = 0, "the receiver has to end it for now"
	}
	if !ev.Force && r.status != mqi.MQCHS_INACTIVE {
		if r.endBy.IsZero() {
			r.endBy = now.Add(quiesceTimeout)
			fx.Frames = append(fx.Frames, &f)
		}
		return
	}
	f.Kind = FrameClose
	fx.Frames = append(fx.Frames, &f)
	fx.Close = true
	fx.log("AMQ9001I", fmt.Sprintf("Channel '%s' from '%s' ended normally: %s.", r.p.Name, r.stats.Partner, f.Reason))
	r.end(fx)
}

func (r *Receiver) tick(now time.Time, fx *Effects) {
	switch {
	case r.status != mqi.MQCHS_INACTIVE && due(r.endBy, now):
		r.stop(now, fx, Stop{Force: true, Keep: true})
	case r.status == mqi.MQCHS_PAUSED && due(r.retryAt, now):
		r.deliverPending(now, fx)
	case r.hb > 0 && r.status != mqi.MQCHS_INACTIVE && now.Sub(r.lastIn) >= receiveTimeout(r.hb):
		fx.Close = true
		fx.log("AMQ9999E", fmt.Sprintf("Channel '%s' from '%s' ended: nothing was heard for %s.", r.p.Name, r.stats.Partner, receiveTimeout(r.hb)))
		r.end(fx)
	}
}

// end drops the undelivered messages and makes the channel inactive. The sender still has the numbered ones.
func (r *Receiver) end(fx *Effects) {
	at := r.at
	for _, f := range r.pending {
		for ; at < len(f.Messages); at++ {
			fx.Dropped = append(fx.Dropped, f.Messages[at].Body)
		}
		at = 0
	}
	r.pending = nil
	r.at = 0
	r.attempts = 0
	r.status = mqi.MQCHS_INACTIVE
}

func (r *Receiver) frame(now time.Time, fx *Effects, f *Frame) {
	if r.status == mqi.MQCHS_INACTIVE {
		dropAll(fx, f)
		return
	}
	switch f.Kind {
	case FrameBatch:
		r.number++
		if f.Batch != r.number || len(r.pending) >= Window {
			dropAll(fx, f)
			r.refuse(fx, codeLasting, fmt.Sprintf("batch %d came where %d was due", f.Batch, r.number))
			return
		}
		r.pruneFates(f.Batch)
		r.pending = append(r.pending, f)
		if r.status == mqi.MQCHS_RUNNING {
			r.deliverPending(now, fx)
		}
	case FrameHeartbeat:
		r.acknowledge(fx)
	case FrameHeartbeatAck:
	case FrameClose:
		fx.Close = true
		fx.log("AMQ9001I", fmt.Sprintf("Channel '%s' from '%s' ended normally.", r.p.Name, r.stats.Partner))
		r.end(fx)
	default:
		r.refuse(fx, codeLasting, fmt.Sprintf("frame of kind %d", f.Kind))
	}
}

// acknowledge sends a sign of life.
func (r *Receiver) acknowledge(fx *Effects) {
	kind := FrameHeartbeatAck
	if r.reportsDisk {
		kind = FrameDiskFull
	}
	fx.Frames = append(fx.Frames, &Frame{Kind: kind})
}

// followDisk reports a pause for disk space once it has lasted diskPatience, and returns the outcome to apply. A sender
// of 0.12.0 uses other instances only after its channel has ended, so it gets a refusal.
func (r *Receiver) followDisk(now time.Time, fx *Effects, outcome Outcome) Outcome {
	switch {
	case outcome != DiskFull:
		r.diskReportAt, r.reportsDisk = time.Time{}, false
		return outcome
	case r.diskReportAt.IsZero():
		r.diskReportAt = now.Add(diskPatience)
	case now.Before(r.diskReportAt), r.reportsDisk:
	case r.version < diskFullVersion:
		return Refused
	default:
		r.reportsDisk = true
		r.acknowledge(fx)
	}
	return Wait
}

func dropAll(fx *Effects, f *Frame) {
	for i := range f.Messages {
		fx.Dropped = append(fx.Dropped, f.Messages[i].Body)
	}
}

// refuse ends the link with a reason.
func (r *Receiver) refuse(fx *Effects, code int, reason string) {
	fx.Frames = append(fx.Frames, &Frame{Kind: FrameClose, Code: code, Reason: reason})
	fx.Close = true
	fx.log("AMQ9999E", fmt.Sprintf("Channel '%s' from '%s' ended: %s.", r.p.Name, r.stats.Partner, reason))
	r.end(fx)
}

// deliverPending delivers and confirms the pending batches in order, until a message cannot be delivered.
func (r *Receiver) deliverPending(now time.Time, fx *Effects) {
	r.status = mqi.MQCHS_RUNNING
	for len(r.pending) > 0 {
		f := r.pending[0]
		for r.at < len(f.Messages) {
			if !r.deliver(now, fx, &f.Messages[r.at]) {
				return
			}
			r.at++
			r.attempts = 0
		}
		fx.Frames = append(fx.Frames, &Frame{Kind: FrameConfirm, Batch: f.Batch, Seq: r.last, Fates: r.fatesOf(f.Batch)})
		r.stats.Batches++
		r.pending = append(r.pending[:0], r.pending[1:]...)
		r.at = 0
	}
}

// deliver delivers one message. It returns false if the message must be retried later, or the link was closed.
func (r *Receiver) deliver(now time.Time, fx *Effects, m *Message) bool {
	if m.Seq != 0 && m.Seq <= r.last {
		fx.Dropped = append(fx.Dropped, m.Body)
		return true
	}
	if m.Seq > max(r.last+1, r.reach) {
		fx.log("AMQ9526E", fmt.Sprintf("Message sequence number error for channel '%s' from '%s': %d came where %d was due.", r.p.Name, r.stats.Partner, Number(m.Seq), Number(r.last+1)))
		r.refuse(fx, codeLasting, "message sequence number error")
		return false
	}
	final := r.attempts >= r.p.MRRty
	outcome, reason := r.sink.Deliver(m, final)
	outcome = r.followDisk(now, fx, outcome)
	switch {
	case outcome == Wait:
		r.status = mqi.MQCHS_PAUSED
		r.retryAt = now.Add(waitInterval)
		return false
	case outcome == Retry && !final:
		r.attempts++
		r.status = mqi.MQCHS_PAUSED
		r.retryAt = now.Add(time.Duration(max(1, r.p.MRTmr)) * time.Millisecond)
		return false
	case !outcome.taken() && m.Seq == 0:
		// MQ discards an undeliverable fast message, since the sender has no copy to keep.
		fx.Dropped = append(fx.Dropped, m.Body)
		fx.log("AMQ9544W", fmt.Sprintf("A fast nonpersistent message on channel '%s' was discarded: %s.", r.p.Name, reason))
		return true
	case !outcome.taken():
		fx.log("AMQ9544E", fmt.Sprintf("Messages on channel '%s' could not be put to their queue: %s. The channel ends; the message stays at the sender.", r.p.Name, reason))
		r.refuse(fx, max(int(reason), codeLasting), "no queue takes the message: "+reason.String())
		return false
	}
	if m.Seq != 0 {
		r.last = m.Seq
		r.recordFate(m, outcome, reason)
	}
	r.stats.Msgs++
	r.stats.Bytes += uint64(m.Body.Len)
	r.stats.LastMsg = now
	return true
}
