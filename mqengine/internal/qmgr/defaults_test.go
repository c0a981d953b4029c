package qmgr

import (
	"testing"
	"time"

	"github.com/situationd/situationd/mqengine/mqi"
)

// The defaults for persistence and priority come from the first definition on the resolution path.
// If only a queue manager is named, that is the transmission queue. For a cluster queue it is the instance.
func TestDefaultsOfTheFirstDefinition(t *testing.T) {
	t.Parallel()
	w, qm1, _, qm3 := threeMembers(t)
	qm3.ok("DEFINE QLOCAL(YES) CLUSTER(C1) DEFPSIST(YES) DEFPRTY(5)", "DEFINE QLOCAL(NO) CLUSTER(C1)")
	qm1.ok("DEFINE QLOCAL(XQ) USAGE(XMITQ) DEFPSIST(YES) DEFPRTY(2)",
		"DEFINE QREMOTE(REMOTE.NO) RNAME(YES) RQMNAME(QM3) DEFPRTY(4)",
		"DEFINE QREMOTE(REMOTE.YES) RNAME(NO) RQMNAME(QM3) DEFPSIST(YES) DEFPRTY(6)",
		"DEFINE QREMOTE(QM9) RNAME(' ') RQMNAME(QM3) DEFPSIST(YES) DEFPRTY(7)",
		"DEFINE QALIAS(ALIAS.NO) TARGET(LOCAL.YES) DEFPRTY(8)", "DEFINE QLOCAL(LOCAL.YES) DEFPSIST(YES)",
		"ALTER QLOCAL("+sharedTransmitQ+") DEFPSIST(YES) DEFPRTY(3)")
	w.pass(time.Second)
	type want struct {
		persistent bool
		priority   int32
	}
	for _, test := range []struct {
		queue, qmgr string
		want        want
	}{
		{"YES", "", want{true, 5}},
		{"NO", "", want{false, 0}},
		{"NO", "QM3", want{true, 3}},
		{"YES", "QM3", want{true, 3}},
		{"ANY", "XQ", want{true, 2}},
		{"REMOTE.NO", "", want{false, 4}},
		{"REMOTE.YES", "", want{true, 6}},
		{"NO", "QM9", want{true, 7}},
		{"ALIAS.NO", "", want{false, 8}},
		{"LOCAL.YES", "QM1", want{true, 0}},
	} {
		h := qm1.openAt(test.queue, test.qmgr, mqi.MQOO_OUTPUT)
		res := qm1.mustPut(h, "m", nil)
		if got := (want{res.Persistence == mqi.MQPER_PERSISTENT, res.Priority}); got != test.want {
			t.Errorf("%s at %q: %+v, want %+v", test.queue, test.qmgr, got, test.want)
		}
	}
}
