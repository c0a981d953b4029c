package qmgr

import (
	"testing"
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
)

// stopReaderOf gives a reader of Q the message "freed", and stops it. The message "next" waits behind it.
func stopReaderOf(r *rig, options int32) {
	r.define("DEFINE QLOCAL(Q)")
	admin, hung := r.connect(1, "admin"), r.connect(2, "hung")
	to := r.open(admin, "Q", out)
	r.put(admin, to, "freed")
	r.put(admin, to, "next")
	check(r.t, "the first get", r.get(hung, r.open(hung, "Q", options), mqi.MQGMO_SYNCPOINT), "freed")
	r.readersOf(admin, api.ReadersReq{Queue: "Q", Stop: true})
}

func TestReservation_HidesTheMessageFromEveryKindOfGet(t *testing.T) {
	t.Parallel()
	for name, options := range map[string]int32{"plain": 0, "logical": mqi.MQGMO_LOGICAL_ORDER, "complete": mqi.MQGMO_COMPLETE_MSG} {
		r := newRig(t)
		stopReaderOf(r, mqi.MQOO_INPUT_SHARED)
		c := r.connect(3, "sibling")
		h := r.open(c, "Q", mqi.MQOO_INPUT_SHARED|mqi.MQOO_BROWSE)
		check(t, name+": a browser", r.get(c, r.open(c, "Q", mqi.MQOO_BROWSE), mqi.MQGMO_BROWSE_FIRST), "freed")
		check(t, name+": a reader's browse", r.get(c, h, mqi.MQGMO_BROWSE_FIRST), "next")
		check(t, name+": the first get", r.get(c, h, options), "next")
		r.after(reservationTime - time.Millisecond)
		check(t, name+": just before the end", r.get(c, h, options), "2033")
		waiting := r.send(c, api.GetReq{Handle: h, GMO: mqi.GMO{Options: options | mqi.MQGMO_WAIT, WaitInterval: mqi.MQWI_UNLIMITED, MaxLength: -1}})
		r.after(time.Millisecond)
		check(t, name+": without a move", r.answer(waiting), "freed")
	}
}

func TestReservation_AnswersAWaitingBrowseAtItsEnd(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	stopReaderOf(r, mqi.MQOO_INPUT_SHARED)
	c := r.connect(3, "REST")
	h := r.open(c, "Q", mqi.MQOO_INPUT_SHARED|mqi.MQOO_BROWSE)
	check(t, "the first get", r.get(c, h, 0), "next")
	const lockFirst = mqi.MQGMO_BROWSE_FIRST | mqi.MQGMO_LOCK | mqi.MQGMO_WAIT
	waiting := r.send(c, api.GetReq{Handle: h, GMO: mqi.GMO{Options: lockFirst, WaitInterval: mqi.MQWI_UNLIMITED, MaxLength: -1}})
	check(t, "while it is reserved", r.answer(waiting), "waiting")
	r.after(reservationTime)
	check(t, "afterwards", r.answer(waiting), "freed")
	check(t, "under the cursor", r.get(c, h, mqi.MQGMO_MSG_UNDER_CURSOR), "freed")
}

func TestReservation_KeepsTheOrderOfAnExclusiveReader(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	stopReaderOf(r, mqi.MQOO_INPUT_EXCLUSIVE)
	c := r.connect(3, "successor")
	check(t, "the first get", r.get(c, r.open(c, "Q", mqi.MQOO_INPUT_EXCLUSIVE), 0), "freed")
	r.after(reservationTime) // the message is gone by then
}

func TestReservation_OutlastsItsQueue(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	stopReaderOf(r, mqi.MQOO_INPUT_SHARED)
	r.step(Disconnect{Conn: 1})
	r.define("DELETE QLOCAL(Q) PURGE", "DEFINE QLOCAL(Q)")
	c := r.connect(3, "new")
	h := r.open(c, "Q", in|out)
	r.put(c, h, "new")
	check(t, "the first get", r.get(c, h, 0), "new")
	r.after(reservationTime)
	check(t, "the second get", r.get(c, h, 0), "2033")
}
