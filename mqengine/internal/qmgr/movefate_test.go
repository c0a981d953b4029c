package qmgr

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
)

// moveAll repeats a MoveReq until the scan ends or stops, and returns the last result.
func (n *netNode) moveAll(req api.MoveReq) *api.MoveResult {
	n.net.t.Helper()
	req.Max = 50
	for {
		r := n.call(req)
		if r.Reason != mqi.MQRC_NONE {
			n.net.t.Fatalf("%s: move: %v", n.name, r.Reason)
		}
		res := r.Result.(*api.MoveResult)
		req.After, req.Until = res.Next, res.Horizon
		if !res.More || res.Stopped != "" {
			return res
		}
	}
}

// fate returns the outcome counters of a run, without moving anything.
func (n *netNode) fate(from string, run uint64) api.MoveFate {
	n.net.t.Helper()
	f := n.moveAll(api.MoveReq{From: from, Run: run, DryRun: true}).Fate
	if f == nil {
		n.net.t.Fatalf("%s does not know run %d", n.name, run)
	}
	return *f
}

func shortFate(f api.MoveFate) string {
	var why []string
	for k, v := range f.Why {
		why = append(why, fmt.Sprint(k, " ", v))
	}
	slices.Sort(why)
	return fmt.Sprintf("arrived %d transit %d refused %d dead %d expired %d unknown %d %s", f.Arrived, f.Transit, f.Refused, f.Dead, f.Expired, f.Unknown, strings.Join(why, ", "))
}

// strandedTexts puts messages on QM2's instance of DCQ1 and disables it, so that QM3 has the only
// enabled instance.
func strandedTexts(t *testing.T, persistent bool, texts ...string) (w *clusterNet, qm1, qm2, qm3 *netNode) {
	w, qm1, qm2, qm3 = threeMembers(t)
	h := qm2.openNotFixed("DCQ1")
	for _, text := range texts {
		if _, reason := qm2.put(h, text, persistent); reason != mqi.MQRC_NONE {
			t.Fatal(reason)
		}
	}
	qm2.ok("ALTER QLOCAL(DCQ1) PUT(DISABLED)")
	w.pass(time.Second)
	return w, qm1, qm2, qm3
}

func numbered(n int) []string {
	out := make([]string, n)
	for i := range out {
		out[i] = fmt.Sprint("m", i)
	}
	return out
}

func TestMove_KeepsNonpersistentMessagesOnRequest(t *testing.T) {
	t.Parallel()
	w, _, qm2, qm3 := strandedTexts(t, false, "a", "b")
	res := qm2.move(api.MoveReq{KeepNonpersistent: true})
	check(t, "moved and kept", [2]int{len(res.Moved), res.Nonpersistent}, [2]int{0, 2})
	qm2.move(api.MoveReq{})
	w.pass(time.Second)
	check(t, "depths after a plain move", depths("DCQ1", qm2, qm3), "0 2")
}

// A moved message that the target refuses returns to its source queue, although that is PUT(DISABLED).
// It does not become a dead letter or block the channel. The run's counters account for every message.
func TestMove_RefusedMessagesReturn(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("x", 5000)
	for name, test := range map[string]struct {
		target string
		texts  []string
		there  int
		fate   string
	}{
		"room for all":           {"MAXDEPTH(5000)", numbered(20), 20, "arrived 20 transit 0 refused 0 dead 0 expired 0 unknown 0 "},
		"nearly full":            {"MAXDEPTH(7)", numbered(20), 7, "arrived 7 transit 0 refused 13 dead 0 expired 0 unknown 0 MQRC_Q_FULL 13"},
		"too long for the queue": {"MAXMSGL(4000)", []string{"a", long, "b"}, 2, "arrived 2 transit 0 refused 1 dead 0 expired 0 unknown 0 MQRC_MSG_TOO_BIG_FOR_Q 1"},
		"no room":                {"MAXDEPTH(0)", numbered(3), 0, "arrived 0 transit 0 refused 3 dead 0 expired 0 unknown 0 MQRC_Q_FULL 3"},
		"disabled meanwhile":     {"PUT(DISABLED)", numbered(3), 0, "arrived 0 transit 0 refused 3 dead 0 expired 0 unknown 0 MQRC_CLUSTER_PUT_INHIBITED 3"},
	} {
		for _, persistent := range []bool{true, false} {
			for _, deadQ := range []string{"SYSTEM.DEAD.LETTER.QUEUE", "' '"} {
				t.Run(fmt.Sprint(name, persistent, deadQ), func(t *testing.T) {
					t.Parallel()
					w, qm1, qm2, qm3 := strandedTexts(t, persistent, test.texts...)
					qm2.ok("ALTER QMGR DEADQ(" + deadQ + ")")
					qm3.ok("ALTER QMGR DEADQ("+deadQ+")", "DEFINE QLOCAL(OTHER) CLUSTER(C1)")
					w.pass(time.Second)
					other := qm2.openNotFixed("OTHER")
					qm2.ok("STOP CHANNEL(TO.QM3)") // so that QM3 changes while the messages are in transit
					if res := qm2.moveAll(api.MoveReq{From: "DCQ1", Run: 7}); res.Stopped != "" || res.Fate.Transit != len(test.texts) {
						t.Fatalf("moved: %+v", res)
					}
					qm3.ok("ALTER QLOCAL(DCQ1) " + test.target)
					qm2.putMany(other, "other", 1)
					arrived := qm2.m.catalog.localQueue("DCQ1").arrived
					qm2.ok("START CHANNEL(TO.QM3)")
					w.pass(time.Second)
					if got := shortFate(qm2.fate("DCQ1", 7)); got != test.fate {
						t.Errorf("the outcome is %q, want %q", got, test.fate)
					}
					back := qm2.texts("DCQ1")
					if there := qm3.texts("DCQ1"); len(there) != test.there || len(there)+len(back) != len(test.texts) {
						t.Errorf("%d arrived and %d returned of %d", len(there), len(back), len(test.texts))
					}
					if len(qm2.texts("SYSTEM.DEAD.LETTER.QUEUE"))+len(qm3.texts("SYSTEM.DEAD.LETTER.QUEUE")) != 0 {
						t.Error("there are dead letters")
					}
					if len(qm3.texts("OTHER")) != 1 {
						t.Error("the refused messages block a message for another queue")
					}
					if n := qm2.m.catalog.localQueue("DCQ1").arrived; n != arrived {
						t.Errorf("%d messages count as new ones", n-arrived)
					}
					// Returned messages can be moved again later.
					if res := qm2.moveAll(api.MoveReq{From: "DCQ1", DryRun: true}); res.Bound+res.Addressed != 0 {
						t.Errorf("%d messages are bound now", res.Bound+res.Addressed)
					}
					_ = qm1
				})
			}
		}
	}
}

// A refused message returns even if its source queue is full, as a message does after a backout.
// The queue then accepts no new message.
func TestMove_RefusedMessagesReturnToAFullQueue(t *testing.T) {
	t.Parallel()
	w, _, qm2, qm3 := strandedTexts(t, true, numbered(3)...)
	qm2.ok("STOP CHANNEL(TO.QM3)")
	check(t, "in transit", qm2.moveAll(api.MoveReq{From: "DCQ1", Run: 7}).Fate.Transit, 3)
	qm3.ok("ALTER QLOCAL(DCQ1) MAXDEPTH(0)")
	qm2.ok("ALTER QLOCAL(DCQ1) MAXDEPTH(1)")
	qm2.ok("START CHANNEL(TO.QM3)")
	w.pass(time.Second)
	check(t, "outcome", shortFate(qm2.fate("DCQ1", 7)), "arrived 0 transit 0 refused 3 dead 0 expired 0 unknown 0 MQRC_Q_FULL 3")
	qm2.ok("ALTER QLOCAL(DCQ1) PUT(ENABLED)")
	_, reason := qm2.put(qm2.openNotFixed("DCQ1"), "one more", true)
	check(t, "put", reason, mqi.MQRC_Q_FULL)
	check(t, "depth", len(qm2.texts("DCQ1")), 3)
}

// A message that exceeds the channel's MAXMSGL stays. If MAXMSGL is lowered while it is in transit, it returns.
func TestMove_TooLongForTheChannel(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("x", 5000)
	w, _, qm2, qm3 := strandedTexts(t, true, "a", long, "b")
	qm2.ok("STOP CHANNEL(TO.QM3)")
	qm2.moveAll(api.MoveReq{From: "DCQ1", Run: 1})
	qm3.ok("ALTER CHANNEL(TO.QM3) CHLTYPE(CLUSRCVR) MAXMSGL(4000)")
	w.pass(time.Minute)
	qm2.ok("START CHANNEL(TO.QM3)")
	w.pass(time.Minute)
	if got, want := shortFate(qm2.fate("DCQ1", 1)), "arrived 2 transit 0 refused 1 dead 0 expired 0 unknown 0 MQRC_MSG_TOO_BIG_FOR_CHANNEL 1"; got != want {
		t.Errorf("the outcome is %q, want %q", got, want)
	}
	res := qm2.moveAll(api.MoveReq{From: "DCQ1", Run: 2})
	if res.TooLong != 1 || len(res.Moved) != 0 || len(qm2.texts("DCQ1")) != 1 {
		t.Errorf("with the new definition known: %+v", res)
	}
	for _, in := range qm2.call(api.InstancesReq{Queues: []string{"DCQ1"}}).Result.(*api.InstancesResult).Instances {
		if want := map[string]int{"QM3": 4000}[in.QMgr]; in.MaxMsgL != want {
			t.Errorf("%s takes %d bytes, want %d", in.QMgr, in.MaxMsgL, want)
		}
	}
}

// A message stays if it is too long to be sent back over the local CLUSRCVR, even if the outbound
// channel would accept it.
func TestMove_TooLongToReturn(t *testing.T) {
	t.Parallel()
	_, _, qm2, _ := strandedTexts(t, true, "a", strings.Repeat("x", 5000))
	qm2.ok("ALTER CHANNEL(TO.QM2) CHLTYPE(CLUSRCVR) MAXMSGL(4000)")
	if res := qm2.moveAll(api.MoveReq{From: "DCQ1", Run: 1}); res.TooLong != 1 || len(res.Moved) != 1 {
		t.Errorf("%+v", res)
	}
	res := qm2.moveAll(api.MoveReq{From: "DCQ1", Run: 2})
	equal(t, "the limit", res.Oversize.Limit.Of, "the channel TO.QM2")
}

func TestMove_ReceiverInNoCluster_SetsNoLimit(t *testing.T) {
	t.Parallel()
	_, _, qm2, _ := strandedTexts(t, true, strings.Repeat("x", 5000))
	qm2.ok("ALTER CHANNEL(SYSTEM.DEF.CLUSRCVR) CHLTYPE(CLUSRCVR) MAXMSGL(4000)", "DEFINE CHANNEL(SPARE) CHLTYPE(CLUSRCVR) CONNAME(HOST)")
	if res := qm2.moveAll(api.MoveReq{From: "DCQ1", Run: 1}); len(res.Moved) != 1 {
		t.Errorf("%+v", res)
	}
}

// A move does not exceed the capacity that the caller passes in MoveReq.Room.
func TestMove_RespectsTargetCapacity(t *testing.T) {
	t.Parallel()
	_, _, qm2, qm3 := strandedTexts(t, true, numbered(20)...)
	res := qm2.moveAll(api.MoveReq{From: "DCQ1", Run: 1, Room: []api.MoveRoom{{QMID: qm3.m.catalog.qmid, Messages: 8}}})
	if res.NoRoom != 1 || res.Stopped != "no instance" || res.Reason != mqi.MQRC_Q_FULL || len(res.Moved) != 8 {
		t.Errorf("%+v", res)
	}
	if got := depths("DCQ1", qm2, qm3); got != "12 8" {
		t.Errorf("depths %s", got)
	}
	res = qm2.moveAll(api.MoveReq{From: "DCQ1", Run: 1, Room: []api.MoveRoom{{QMID: qm3.m.catalog.qmid, Messages: 50, MaxMsgL: 2}}})
	if res.TooLong != 10 || len(res.Moved) != 2 { // m8 and m9 have two bytes
		t.Errorf("%+v", res)
	}
	if f := qm2.fate("DCQ1", 1); f.Arrived != 10 || f.To["QM3"] != 10 {
		t.Errorf("%+v", f)
	}
}

// The counters are correct after a broken link: a lost confirmation is recovered when the channel reconnects.
func TestMove_CountsAfterALostConfirmation(t *testing.T) {
	t.Parallel()
	w, _, qm2, qm3 := strandedTexts(t, true, numbered(20)...)
	qm3.ok("ALTER QLOCAL(DCQ1) MAXDEPTH(7)")
	qm2.step(Call{Conn: 1, Tag: 1 << 40, Request: api.MoveReq{From: "DCQ1", Max: 50, Run: 3}})
	for len(qm3.texts("DCQ1")) == 0 {
		w.deliver(netEnd{qm3, qm3.inboundLink(qm2)})
	}
	qm2.cutLinks()
	w.pass(time.Minute)
	if got, want := shortFate(qm2.fate("DCQ1", 3)), "arrived 7 transit 0 refused 13 dead 0 expired 0 unknown 0 MQRC_Q_FULL 13"; got != want {
		t.Errorf("the outcome is %q, want %q", got, want)
	}
	if got := depths("DCQ1", qm2, qm3); got != "13 7" {
		t.Errorf("depths %s", got)
	}
}

// inboundLink returns the id of this node's inbound link from another node.
func (n *netNode) inboundLink(from *netNode) LinkID {
	for key, r := range n.m.channels.receivers {
		if key.qmid == from.m.catalog.qmid {
			return r.link
		}
	}
	n.net.t.Fatalf("%s has no channel from %s", n.name, from.name)
	return 0
}
