package qmgr

import (
	"fmt"
	"testing"
	"time"
)

// No message leaves a transmission queue that is GET(DISABLED): its channels finish their batches, end
// and retry. After GET(ENABLED) every message arrives exactly once.
func TestTransmissionQueue_GetDisabledHoldsItsChannels(t *testing.T) {
	t.Parallel()
	for _, persistent := range []bool{true, false} {
		t.Run(fmt.Sprint(persistent), func(t *testing.T) {
			t.Parallel()
			w, qm1, _, qm3 := threeMembers(t)
			qm1.ok("DEFINE QLOCAL(SIDE.XQ) USAGE(XMITQ)",
				"DEFINE CHANNEL(SIDE) CHLTYPE(SDR) XMITQ(SIDE.XQ) CONNAME('"+conname(qm3.addr)+"')",
				"DEFINE QREMOTE(OVER.SIDE) RNAME(SIDE.IN) RQMNAME(QM3) XMITQ(SIDE.XQ)")
			qm3.ok("DEFINE CHANNEL(SIDE) CHLTYPE(RCVR)", "DEFINE QLOCAL(SIDE.IN)", "DEFINE QLOCAL(IN3) CLUSTER(C1)")
			w.pass(time.Second)
			qm1.ok("START CHANNEL(SIDE)")
			cluster, side := qm1.openNotFixed("IN3"), qm1.mustOpen("OVER.SIDE", out)
			put := func(n int) {
				for i := range n {
					for _, h := range []uint32{cluster, side} {
						if _, reason := qm1.put(h, fmt.Sprint("m", i), persistent); reason != 0 {
							t.Fatal(reason)
						}
					}
				}
			}
			there := func() string { return fmt.Sprint(len(qm3.texts("IN3")), " ", len(qm3.texts("SIDE.IN"))) }
			set := func(value string) {
				qm1.ok("ALTER QLOCAL("+sharedTransmitQ+") GET("+value+")", "ALTER QLOCAL(SIDE.XQ) GET("+value+")")
			}
			put(2)
			w.pass(time.Second)
			set("DISABLED")
			put(3)
			w.pass(time.Minute)
			if got := there(); got != "2 2" {
				t.Errorf("while GET(DISABLED) %s arrived", got)
			}
			if got := qm1.show("DISPLAY CHSTATUS(*) WHERE(XMITQ NE ' ')", "CHANNEL", "STATUS"); got != "SIDE RETRYING\nTO.QM2 RETRYING\nTO.QM3 RETRYING" {
				t.Errorf("the channels are %q", got)
			}
			qm1.crash()
			qm1.start()
			w.pass(time.Minute)
			if got := there(); got != "2 2" {
				t.Errorf("after a restart %s arrived", got)
			}
			set("ENABLED")
			w.pass(time.Second)
			want := "5 5"
			if !persistent {
				want = "2 2" // nonpersistent messages do not survive the restart
			}
			if got := there(); got != want {
				t.Errorf("after GET(ENABLED) %s arrived, want %s; %q", got, want, qm1.log[max(0, len(qm1.log)-8):])
			}
		})
	}
}
