package qmgr

import (
	"testing"
	"time"

	"github.com/situationd/situationd/mqengine/api"
)

// A moved message is routed again if its channel fails, and if its target is disabled before it arrives. Neither time may
// it reach a queue of the same name in another cluster.
func TestMove_NeverReachesANamesake(t *testing.T) {
	t.Parallel()
	for _, fault := range []string{"the channel fails", "the target is disabled"} {
		w, _, qm2, qm3 := strandedTexts(t, true, numbered(4)...)
		other := w.add("OTHER")
		other.ok("ALTER QMGR REPOS(C2)", "DEFINE CHANNEL(C2.OTHER) CHLTYPE(CLUSRCVR) CONNAME('"+conname(other.addr)+"') CLUSTER(C2)",
			"DEFINE QLOCAL(DCQ1) CLUSTER(C2) DEFBIND(NOTFIXED)")
		for _, n := range []*netNode{qm2, qm3} {
			n.ok("DEFINE CHANNEL(C2."+n.name+") CHLTYPE(CLUSRCVR) CONNAME('"+conname(n.addr)+"') CLUSTER(C2)",
				"DEFINE CHANNEL(C2.OTHER) CHLTYPE(CLUSSDR) CONNAME('"+conname(other.addr)+"') CLUSTER(C2)")
			w.pass(time.Second)
			n.openNotFixed("DCQ1")
		}
		w.pass(time.Second)
		qm2.ok("STOP CHANNEL(TO.QM3)")
		if res := qm2.moveAll(api.MoveReq{From: "DCQ1", Run: 7}); res.Fate.Transit != 4 {
			t.Fatalf("%s: moved %+v", fault, res)
		}
		if fault == "the target is disabled" {
			qm3.ok("ALTER QLOCAL(DCQ1) PUT(DISABLED)")
		} else {
			other.ok("ALTER QLOCAL(DCQ1) CLWLPRTY(1)") // a change of an instance starts the reallocation
			w.pass(time.Second)
		}
		qm2.ok("START CHANNEL(TO.QM3)")
		w.pass(time.Second)
		if strayed, kept := len(other.texts("DCQ1")), len(qm2.texts("DCQ1"))+len(qm3.texts("DCQ1")); strayed != 0 || kept != 4 {
			t.Errorf("%s: %d messages reached the namesake, and %d are in their own cluster", fault, strayed, kept)
		}
	}
}
