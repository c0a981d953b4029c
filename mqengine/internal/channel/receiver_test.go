package channel

import (
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/mqengine/mqi"
)

// recordingSink accepts every message and records its sequence number.
type recordingSink struct{ seqs []uint64 }

func (k *recordingSink) Deliver(m *Message, _ bool) (Outcome, mqi.Reason) {
	k.seqs = append(k.seqs, m.Seq)
	return Delivered, mqi.MQRC_NONE
}

// The receiver accepts a gap in the sequence numbers only if messages in doubt can explain it. It refuses a
// larger jump, from a faulty partner or an impostor. Otherwise it would discard the real partner's messages
// as duplicates.
func TestReceiver_JumpOfNumbers_Refused(t *testing.T) {
	t.Parallel()
	const last = 10
	for name, test := range map[string]struct {
		hello uint64 // the next sequence number according to the hello
		seqs  []uint64
		taken int
	}{
		"next":                            {11, []uint64{11, 12, 13}, 3},
		"resent with gaps":                {20, []uint64{11, 14, 19, 20}, 4},
		"all in doubt are gone":           {20, []uint64{20, 21}, 2},
		"resent with duplicates":          {20, []uint64{9, 10, 11}, 1},
		"hello far ahead of the messages": {900, []uint64{11, 12}, 2},
		"gap in new messages":             {11, []uint64{11, 13}, 1},
		"gap after the messages in doubt": {20, []uint64{20, 22}, 1},
		"far jump":                        {1 << 60, []uint64{1 << 60}, 0},
		"beyond maxAhead":                 {last + maxAhead + 5, []uint64{last + maxAhead + 1}, 0},
		"exactly maxAhead":                {last + maxAhead, []uint64{last + maxAhead}, 1},
		"maximum number":                  {^uint64(0), []uint64{^uint64(0)}, 0},
		"hello behind the receiver":       {1, []uint64{11}, 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			k := new(recordingSink)
			var fx Effects
			r := NewReceiver(time.Unix(0, 0), ReceiverParams{Name: "TO.QM1"}, k, &Frame{Kind: FrameHello, QMgr: "QM2", Seq: test.hello}, last, &fx)
			f := &Frame{Kind: FrameBatch, Batch: 1}
			for _, seq := range test.seqs {
				f.Messages = append(f.Messages, Message{Seq: seq, Persistent: true})
			}
			fx.Reset()
			r.Step(time.Unix(1, 0), FrameIn{Frame: f}, &fx)
			if len(k.seqs) != test.taken {
				t.Errorf("took %v", k.seqs)
			}
			refused := test.taken == 0 || k.seqs[test.taken-1] != test.seqs[len(test.seqs)-1]
			if fx.Close != refused {
				t.Errorf("link closed: %v", fx.Close)
			}
			if want := uint64(last); test.taken == 0 && r.Last() != want {
				t.Errorf("the receiver has %d, want %d", r.Last(), want)
			}
			if refused && (len(fx.Log) == 0 || !strings.HasPrefix(fx.Log[0].ID, "AMQ9526")) {
				t.Errorf("log: %v", fx.Log)
			}
		})
	}
}

// An out-of-range heartbeat interval in a hello is capped, so that a dead link still times out.
func TestHeartbeatInterval_Bounded(t *testing.T) {
	t.Parallel()
	now := time.Unix(0, 0)
	for _, hb := range []int{maxHBInt + 1, 1 << 32, 1 << 40, 1<<63 - 1} {
		var fx Effects
		r := NewReceiver(now, ReceiverParams{Name: "TO.QM1", HBInt: 300}, new(recordingSink), &Frame{Kind: FrameHello, HBInt: hb}, 0, &fx)
		if at := r.NextDeadline(); !at.After(now) || at.After(now.Add(receiveTimeout(maxHBInt*time.Second))) {
			t.Errorf("HBINT %d: the deadline is %v", hb, at)
		}
	}
}
