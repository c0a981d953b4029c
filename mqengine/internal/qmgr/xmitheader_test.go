package qmgr

import (
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
)

func TestBrowse_ShowsTheHeaderAndTheChannelOfAWaitingMessage(t *testing.T) {
	t.Parallel()
	w, qm1, qm2, qm3 := threeMembers(t)
	toQM3 := boundToQM3(t, qm1, qm3)
	qm2.ok("DEFINE QLOCAL(OTHER) CLUSTER(C1)")
	toQM2, _ := qm1.open("OTHER", mqi.MQOO_OUTPUT)
	qm1.put(toQM3, "starts the channel", true)
	qm1.ok("STOP CHANNEL(TO.QM2)", "STOP CHANNEL(TO.QM3)")
	putAt := w.now
	for range 2 {
		qm1.put(toQM2, "two", true)
		qm1.put(toQM3, "three", true)
	}
	w.pass(time.Minute)

	h, _ := qm1.open(sharedTransmitQ, mqi.MQOO_BROWSE)
	req := api.GetReq{Handle: h, MD: mqi.NewMD(), GMO: mqi.GMO{Options: mqi.MQGMO_BROWSE_NEXT, MatchOptions: mqi.MQMO_MATCH_CORREL_ID, MaxLength: -1}}
	copy(req.MD.CorrelId[:], "TO.QM3"+strings.Repeat(" ", 18))
	for range 2 {
		r := qm1.call(req).Result.(*api.GetResult)
		equal(t, "format", r.MD.Format, mqi.MQFMT_XMIT_Q_HEADER)
		equal(t, "CorrelId", r.MD.CorrelId, req.MD.CorrelId)
		equal(t, "put time", r.MD.PutDateTime, putAt.UnixMilli())
		equal(t, "length", r.Length, len(r.Head)+len("three"))
		equal(t, "length of the header", len(r.Head), xmitHeaderLen)
		equal(t, "names", strings.Join(strings.Fields(string(r.Head[8:108])), " "), "ONLY QM3 MD")
	}
	equal(t, "after the channel's last message", qm1.call(req).Reason, mqi.MQRC_NO_MSG_AVAILABLE)

	req.Handle, _ = qm1.open(sharedTransmitQ, mqi.MQOO_INPUT_SHARED)
	req.GMO = mqi.GMO{MaxLength: -1}
	equal(t, "length in a destructive get", qm1.call(req).Result.(*api.GetResult).Length, len("two"))
}
