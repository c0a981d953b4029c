package qmgr

import (
	"strings"
	"testing"
	"time"
)

const shortLimit = "MAXMSGL(40000)"

func longText() string { return strings.Repeat("x", 50_000) }

// shortChannels returns a cluster in which no channel and no dead-letter queue takes longText.
func shortChannels(t *testing.T) (w *clusterNet, qm1, qm2, qm3 *netNode) {
	t.Helper()
	w, qm1, qm2, qm3 = threeMembers(t)
	qm1.ok("ALTER QLOCAL(SYSTEM.DEAD.LETTER.QUEUE) " + shortLimit)
	qm2.ok("ALTER CHANNEL(TO.QM2) CHLTYPE(CLUSRCVR) " + shortLimit)
	qm3.ok("ALTER CHANNEL(TO.QM3) CHLTYPE(CLUSRCVR) " + shortLimit)
	w.pass(time.Second)
	return w, qm1, qm2, qm3
}

func TestReallocation_LongMessageStopsOnlyItsOwnChannel(t *testing.T) {
	t.Parallel()
	w, qm1, qm2, qm3 := shortChannels(t)
	h := qm1.openNotFixed("DCQ1")
	qm1.mustPut(h, longText(), nil)
	qm1.putMany(h, "short", 10)
	w.pass(time.Minute)
	check(t, "depths", depths("DCQ1", qm2, qm3), "0 10")
}

func TestReallocation_ShortMessagesPassALongOne(t *testing.T) {
	t.Parallel()
	w, qm1, qm2, qm3 := shortChannels(t)
	qm1.ok("STOP CHANNEL(TO.QM2)", "STOP CHANNEL(TO.QM3)")
	h := qm1.openNotFixed("DCQ1")
	qm1.mustPut(h, longText(), nil)
	qm1.putMany(h, "short", 10)
	qm1.ok("START CHANNEL(TO.QM3)")
	w.pass(time.Minute)
	check(t, "depths", depths("DCQ1", qm2, qm3), "0 10")

	qm3.ok("ALTER CHANNEL(TO.QM3) CHLTYPE(CLUSRCVR) MAXMSGL(60000)", "ALTER QLOCAL(DCQ1) CLWLPRTY(1)")
	w.pass(time.Minute)
	check(t, "the channel with its former limit", qm1.show("DISPLAY CHSTATUS(TO.QM3)", "STATUS"), "RUNNING")
	qm1.ok("STOP CHANNEL(TO.QM3)", "START CHANNEL(TO.QM3)")
	w.pass(time.Minute)
	check(t, "depths after its restart", depths("DCQ1", qm2, qm3), "0 11")
}
