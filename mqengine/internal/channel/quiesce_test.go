package channel

import (
	"testing"
	"time"

	"github.com/situationd/situationd/mqengine/mqi"
)

// When the receiver stops, the sender finishes its open batches and starts no new ones.
func TestQuiesceLosesNothing(t *testing.T) {
	for _, code := range []struct {
		name string
		stop Stop
		wait time.Duration // until the sender reconnects
	}{{"queue manager ends", Stop{Keep: true}, time.Second}, {"by command", Stop{}, time.Minute}} {
		t.Run(code.name, func(t *testing.T) {
			w := newDefaultPair(t, func(p *SenderParams, _ *ReceiverParams) { p.BatchSz = 1 })
			w.putOne()
			w.settle()
			for range Window {
				w.putOne()
			}
			if len(w.toR) != Window {
				t.Fatalf("%d batches under way", len(w.toR))
			}
			w.stepReceiver(code.stop)
			if got := w.receiver.Status(); got != mqi.MQCHS_STOPPING {
				t.Fatalf("the receiver is %v", got)
			}
			w.deliverToSender() // the Quiesce frame arrives before any confirmation
			w.putOne()
			w.settle()
			if w.receiver != nil || len(w.in.got) != 1+Window || len(w.sender.InDoubt()) != 0 {
				t.Fatalf("arrived %v, in doubt %v, receiver %v", w.in.got, w.sender.InDoubt(), w.receiver)
			}
			w.want(mqi.MQCHS_RETRYING)
			w.pass(code.wait - time.Millisecond)
			if w.dialled {
				t.Fatal("the sender reconnects too early")
			}
			w.pass(time.Millisecond)
			w.settle()
			w.exactlyOnce()
		})
	}
}

// The receiver waits at most quiesceTimeout for the sender, and a second Stop sends no second Quiesce frame.
func TestQuiesceIsBounded(t *testing.T) {
	w := newDefaultPair(t, nil)
	w.putOne()
	w.settle()
	w.stepReceiver(Stop{Keep: true})
	w.stepReceiver(Stop{Keep: true})
	if len(w.toS) != 1 {
		t.Fatalf("%d frames", len(w.toS))
	}
	w.toS = nil
	if at := w.receiver.NextDeadline(); at.Sub(w.now) != quiesceTimeout {
		t.Fatalf("the deadline is in %v", at.Sub(w.now))
	}
	w.pass(quiesceTimeout)
	if w.receiver != nil {
		t.Fatal("the receiver still waits")
	}
}

// Stop with Keep leaves the channel marked as active, so that it starts again with the queue manager. A channel
// that was stopped by command stays stopped.
func TestStopWithKeep_ResumesAfterRestart(t *testing.T) {
	w := newDefaultPair(t, nil)
	w.putOne()
	w.settle()
	w.putOne()
	w.stepSender(Stop{Keep: true})
	w.want(mqi.MQCHS_STOPPING)
	w.settle()
	w.want(mqi.MQCHS_INACTIVE)
	if len(w.sender.InDoubt()) != 0 || len(w.in.got) != 2 {
		t.Fatalf("in doubt %v, arrived %v", w.sender.InDoubt(), w.in.got)
	}
	w.startSender()
	if !w.sender.WasActive() {
		t.Fatal("the channel is not marked as active")
	}
	w.settle()
	w.stepSender(Stop{})
	w.want(mqi.MQCHS_STOPPED)
	w.stepSender(Stop{Keep: true})
	w.want(mqi.MQCHS_STOPPED)
	w.startSender()
	w.want(mqi.MQCHS_STOPPED)
}

// With BATCHHB, the sender checks an idle link with a heartbeat before it puts messages in doubt.
func TestBatchHeartbeat(t *testing.T) {
	w := newDefaultPair(t, func(p *SenderParams, _ *ReceiverParams) { p.BatchHB = 1000 })
	w.putOne()
	w.settle()
	w.putOne() // a frame has just arrived, so no heartbeat is needed
	if f := decode(w.t, w.toR[0]); f.Kind != FrameBatch {
		t.Fatalf("a frame of kind %v", f.Kind)
	}
	w.settle()
	w.pass(2 * time.Second)
	w.putOne()
	w.putOne()
	if f := decode(w.t, w.toR[0]); len(w.toR) != 1 || f.Kind != FrameHeartbeat {
		t.Fatalf("%d frames, the first of kind %v", len(w.toR), f.Kind)
	}
	w.settle()
	w.exactlyOnce()
	w.pass(2 * time.Second)
	w.putOne()
	w.toR = nil // the heartbeat is lost
	w.pass(999 * time.Millisecond)
	w.want(mqi.MQCHS_RUNNING)
	w.pass(time.Millisecond)
	w.want(mqi.MQCHS_RETRYING)
	if len(w.sender.InDoubt()) != 0 {
		t.Fatalf("in doubt %v", w.sender.InDoubt())
	}
	w.pass(time.Second)
	w.settle()
	w.exactlyOnce()
}

// The channel uses the smaller BATCHSZ and the smaller MAXMSGL of its two ends.
func TestLimitsAreAgreed(t *testing.T) {
	w := newDefaultPair(t, func(p *SenderParams, rp *ReceiverParams) {
		p.BatchSz, rp.BatchSz, p.MaxMsgL, rp.MaxMsgL = 5, 2, 1000, 500
	})
	for range 5 {
		w.put++
		w.out.messages = append(w.out.messages, w.put)
	}
	w.stepSender(Wake{})
	w.connect()
	w.deliverToReceiver()
	w.deliverToSender()
	if f := decode(w.t, w.toR[0]); len(f.Messages) != 2 {
		t.Errorf("a batch of %d", len(f.Messages))
	}
	if got := w.sender.maxMessageLength(); got != 500 {
		t.Errorf("longest message %d", got)
	}
	w.settle()
	w.exactlyOnce()
	if st := w.sender.Stats(); st.BatchSz != 2 {
		t.Errorf("BATCHSZ %d", st.BatchSz)
	}
}

// The unit IDs of both ends are equal exactly if all messages in doubt have arrived. An operator compares them
// before RESOLVE CHANNEL.
func TestUnitIDsOfBothEnds(t *testing.T) {
	w := newDefaultPair(t, func(p *SenderParams, _ *ReceiverParams) { p.BatchSz = 1 })
	ids := func() (current, last string) {
		at, err := DecodeLast(w.in.record)
		if err != nil {
			t.Fatal(err)
		}
		st, err := Saved(w.out.record)
		if err != nil {
			t.Fatal(err)
		}
		return UnitID(w.params.QMID, w.params.Name, st.LastSeq), UnitID(w.params.QMID, w.params.Name, at)
	}
	w.putOne()
	w.settle()
	if current, last := ids(); current != last || len(last) != 16 {
		t.Fatalf("nothing in doubt: %s and %s", current, last)
	}
	w.putOne()
	w.putOne()
	if current, last := ids(); current == last {
		t.Fatalf("in doubt, none arrived: %s and %s", current, last)
	}
	w.deliverToReceiver()
	if current, last := ids(); current == last {
		t.Fatalf("in doubt, one of two arrived: %s and %s", current, last)
	}
	w.deliverToReceiver()
	w.toS = nil
	w.cut()
	if current, last := ids(); current != last {
		t.Fatalf("in doubt, all arrived: %s and %s", current, last)
	}
	if UnitID("A", "C", 1) == UnitID("B", "C", 1) {
		t.Error("units of two senders have the same ID")
	}
}
