package channel

import (
	"testing"
	"time"

	"github.com/situationd/situationd/mqengine/mqi"
)

func TestSender_RefusesAReceiverBeforeTheLastRelease(t *testing.T) {
	for version, want := range map[int]mqi.ChannelStatus{1: mqi.MQCHS_RETRYING, 3: mqi.MQCHS_RETRYING, 4: mqi.MQCHS_RUNNING} {
		w := newDefaultPair(t, nil)
		w.putOne()
		w.connect()
		w.deliverToReceiver()
		accept := decode(t, w.toS[0])
		accept.Version = version
		w.toS[0] = encode(accept)
		w.deliverToSender()
		w.want(want)
	}
}

type fullDisk struct{}

func (fullDisk) Deliver(*Message, bool) (Outcome, mqi.Reason) {
	return DiskFull, mqi.MQRC_Q_SPACE_NOT_AVAILABLE
}

func TestReceiver_FullDisk_EndsOnlyTheChannelOfTheLastRelease(t *testing.T) {
	for version, want := range map[int]FrameKind{4: FrameClose, 5: FrameDiskFull} {
		var fx Effects
		start := time.Unix(1, 0)
		r := NewReceiver(start, ReceiverParams{}, fullDisk{}, &Frame{Kind: FrameHello, Version: version, Seq: 1}, 0, &fx)
		fx.Reset()
		r.Step(start, FrameIn{Frame: &Frame{Kind: FrameBatch, Batch: 1, Messages: []Message{{Seq: 1, Persistent: true}}}}, &fx)
		r.Step(start.Add(diskPatience-time.Second), Tick{}, &fx)
		if len(fx.Frames) > 0 {
			t.Errorf("version %d: a short pause sends %+v", version, fx.Frames[0])
		}
		r.Step(start.Add(diskPatience), Tick{}, &fx)
		if len(fx.Frames) != 1 || fx.Frames[0].Kind != want {
			t.Errorf("version %d: a long pause sends %+v, want kind %d", version, fx.Frames, want)
		}
	}
}
