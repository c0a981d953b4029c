package qmgr

import (
	"testing"
	"time"

	"github.com/situationd/situationd/mqengine/mqi"
)

// A backlog is ordered by priority, then by age. A released message returns to its old position,
// and a message that an application took is skipped.
func TestBacklog_ByPriorityThenAge(t *testing.T) {
	t.Parallel()
	q := &queue{}
	b := &backlog{key: backlogKey{q, "TO.QM2"}}
	var all []*message
	for i, priority := range []uint8{4, 0, 9, 4, 9, 0, 4} {
		msg := &message{md: packMD(mqi.NewMD(), ""), seq: uint64(i + 1), lane: priority, queue: q, to: addressedTo("", "", "TO.QM2"), state: msgAvailable}
		all = append(all, msg)
		b.add(msg)
	}
	take := func() uint64 {
		msg := b.next()
		if msg == nil {
			return 0
		}
		msg.state = msgGot
		return msg.seq
	}
	for i, want := range []uint64{3, 5, 1} {
		if got := take(); got != want {
			t.Fatalf("message %d has seq %d, want %d", i, got, want)
		}
	}
	all[4].state = msgAvailable // message 5 is released
	b.add(all[4])
	all[3].state = msgGot // an application gets message 4
	for i, want := range []uint64{5, 7, 2, 6, 0} {
		if got := take(); got != want {
			t.Fatalf("after a release, message %d has seq %d, want %d", i, got, want)
		}
	}
}

// A bound message whose channel has left the cluster keeps waiting if there is no dead-letter queue.
// Each reallocation puts it back with a new seq, which must not add a second backlog entry.
func TestBacklog_MessagesPutBackAreListedOnce(t *testing.T) {
	t.Parallel()
	w, _, qm2, qm3 := threeMembers(t)
	h := qm2.openAt("DCQ1", "QM3", out|mqi.MQOO_BIND_ON_OPEN)
	w.pass(time.Second)
	qm2.ok("ALTER QMGR DEADQ(' ')", "STOP CHANNEL(TO.QM3)")
	qm2.putMany(h, "bound", 3)
	qm3.ok("ALTER CHANNEL(TO.QM3) CHLTYPE(CLUSRCVR) CLUSTER(' ')")
	w.pass(time.Second)
	ch := &qm2.m.channels
	b := ch.backlogOf(qm2.m.catalog.localQueue("SYSTEM.CLUSTER.TRANSMIT.QUEUE"), "TO.QM3")
	for range 5 {
		qm2.turn(func() { ch.reallocateBacklog(&qm2.fx, b) })
	}
	waiting, _ := b.counts()
	check(t, "waiting", waiting, 3)
	check(t, "entries", len(b.lanes[0].list), 3)
}
