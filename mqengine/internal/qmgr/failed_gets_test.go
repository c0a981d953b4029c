package qmgr

import (
	"testing"
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
)

func TestMove_KeepsTheMessageOfAFailedGet(t *testing.T) {
	t.Parallel()
	const lock = mqi.MQGMO_BROWSE_FIRST | mqi.MQGMO_LOCK
	for name, c := range map[string]struct {
		open, buffer int32
		gets         []int32
		kept         int
	}{
		"a short buffer":                 {in, 0, []int32{mqi.MQGMO_NO_SYNCPOINT}, 1},
		"a short buffer under syncpoint": {in, 0, []int32{mqi.MQGMO_SYNCPOINT}, 1},
		"a reader locks it and leaves":   {in, -1, []int32{lock}, 1},
		"a browse with a short buffer":   {in, 0, []int32{mqi.MQGMO_BROWSE_FIRST}, 0},
		"a browser locks it and leaves":  {0, -1, []int32{lock}, 0},
		"a reader skips it":              {in, -1, []int32{lock, mqi.MQGMO_BROWSE_NEXT}, 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w, qm2, qm3 := stranded(t, 5, "PUT(DISABLED)")
			h := qm2.mustOpen("DCQ1", c.open|mqi.MQOO_BROWSE)
			for _, options := range c.gets {
				qm2.call(api.GetReq{Handle: h, GMO: mqi.GMO{Options: options, MaxLength: c.buffer}})
			}
			qm2.call(api.CloseReq{Handle: h})
			check(t, "backout count", qm2.m.catalog.localQueue("DCQ1").firstAvailable().md.BackoutCount, 0)
			check(t, "moved", len(qm2.move(api.MoveReq{KeepBackedOut: true}).Moved), 5-c.kept)

			qm2.crash()
			qm2.start()
			qm2.connect()
			w.pass(time.Minute)
			res := qm2.move(api.MoveReq{KeepBackedOut: true, ListKept: true})
			check(t, "kept after a restart", res.KeptBackedOut, c.kept)

			qm2.move(api.MoveReq{KeepBackedOut: true, Release: res.Kept})
			check(t, "depths after its release", depths("DCQ1", qm2, qm3), "0 5")
		})
	}
}

func TestMove_FailedMessage_IsASuspectAfterARestart(t *testing.T) {
	t.Parallel()
	w, qm2, _ := stranded(t, 5, "PUT(DISABLED)")
	h := qm2.mustOpen("DCQ1", in|mqi.MQOO_BROWSE)
	qm2.call(api.GetReq{Handle: h, GMO: mqi.GMO{Options: mqi.MQGMO_SYNCPOINT, MaxLength: -1}})
	qm2.call(api.BackReq{})
	qm2.call(api.GetReq{Handle: h, GMO: mqi.GMO{Options: mqi.MQGMO_BROWSE_FIRST, MaxLength: -1}})
	check(t, "failed", qm2.move(api.MoveReq{KeepBackedOut: true, DryRun: true}).KeptFailed, 1)

	qm2.crash()
	qm2.start()
	qm2.connect()
	w.pass(time.Minute)
	res := qm2.move(api.MoveReq{KeepBackedOut: true})
	check(t, "kept and failed after a restart", [2]int{res.KeptBackedOut, res.KeptFailed}, [2]int{1, 0})
}

// A reader that a message ends often rolls back, and makes one more call on its way out.
func TestMove_FailedMessage_IsASuspectIfItsReaderSoonCrashes(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		after    time.Duration
		isAbrupt bool
		failed   int
	}{{time.Second, true, 0}, {time.Second, false, 1}, {crashWindow, true, 1}} {
		w, qm2, _ := stranded(t, 5, "PUT(DISABLED)")
		h := qm2.mustOpen("DCQ1", in|mqi.MQOO_BROWSE)
		qm2.call(api.GetReq{Handle: h, GMO: mqi.GMO{Options: mqi.MQGMO_SYNCPOINT, MaxLength: -1}})
		qm2.call(api.BackReq{})
		qm2.call(api.GetReq{Handle: h, GMO: mqi.GMO{Options: mqi.MQGMO_BROWSE_FIRST, MaxLength: -1}})
		w.pass(c.after)
		qm2.step(Disconnect{Conn: 1, Abrupt: c.isAbrupt})
		qm2.connect()
		res := qm2.move(api.MoveReq{KeepBackedOut: true, DryRun: true})
		check(t, "kept and failed", [2]int{res.KeptBackedOut, res.KeptFailed}, [2]int{1, c.failed})
	}
}
