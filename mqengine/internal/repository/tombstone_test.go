package repository

import (
	"testing"
	"time"
)

// latePublications encodes QM3's current records, for delivery after they were withdrawn, as over a slow link.
func latePublications(t *testing.T, w *network, qm3 *node) [][]byte {
	t.Helper()
	c := Command{Op: OpPublish, Cluster: "C1", FromQMID: "QM3_ID", FromQMgr: "QM3", Records: qm3.repo.ownRecords("C1")}
	return c.encode(w.now)
}

// A tombstone lives as long as the record that it withdraws could. A late publication must not bring a queue
// back, however the queue was withdrawn.
func TestTombstones_OutliveLatePublications(t *testing.T) {
	t.Parallel()
	for name, out := range map[string]func(w *network, qm1, qm3 *node){
		"its owner deletes the queue": func(_ *network, _, qm3 *node) { qm3.drop("DCQ1") },
		"its owner leaves": func(_ *network, _, qm3 *node) {
			qm3.member.Channels = nil
			qm3.update()
		},
		"it is removed by force": func(w *network, qm1, _ *node) {
			qm1.do(func(fx *Effects) { qm1.repo.ForceRemove(w.now, "C1", "QM3_ID", true, fx) })
		},
	} {
		for _, after := range []time.Duration{time.Minute, time.Hour, 25 * 24 * time.Hour} {
			w, qm1, qm2, qm3 := basicCluster(t)
			old := latePublications(t, w, qm3)
			out(w, qm1, qm3)
			w.settle()
			nodes := []*node{qm1, qm2}
			for _, n := range nodes {
				w.want(n, "DCQ1", "QM2:ENABLED")
			}
			w.now = w.now.Add(after)
			for _, n := range nodes {
				n.do(func(fx *Effects) { n.repo.Tick(w.now, fx) })
				n.restart()
				for _, payload := range old {
					n.do(func(fx *Effects) {
						if err := n.repo.Receive(w.now, payload, fx); err != nil {
							t.Fatal(err)
						}
					})
				}
				if got := n.sees("DCQ1"); got != "QM2:ENABLED" {
					t.Errorf("%s, and %v later its old publication comes to %s: it sees %q", name, after, n.name, got)
				}
			}
		}
	}
}

// A partial repository publishes each change to two full repositories, so that the change survives the loss
// of one.
func TestPublication_GoesToTwoFullRepositories(t *testing.T) {
	t.Parallel()
	w := newNetwork(t)
	full := []*node{w.add("QM1"), w.add("QM2"), w.add("QM3")}
	full[0].join("QM2", true)
	full[1].join("QM3", true)
	full[2].join("QM1", true)
	w.settle()
	qm4 := w.add("QM4")
	qm4.join("QM1", false)
	w.settle()
	published := map[string]int{}
	qm4.define(queue("Q", "C1"))
	for _, s := range qm4.did.Sends {
		c, err := Decode(s.Payload, w.now)
		if err != nil {
			t.Fatal(err)
		}
		if c.Op == OpPublish {
			published[s.Channel]++
		}
	}
	if len(published) != 2 {
		t.Errorf("published to the full repositories %v, want two", published)
	}
	w.settle()
	for _, n := range full {
		w.want(n, "Q", "QM4:ENABLED")
	}
}

// REFRESH CLUSTER makes a full repository forget which queues a member hosts, so it cannot tell which subscribers
// must learn that the member has left. They learn it with the next record of such a queue.
func TestTombstones_OfAHostGoWithItsQueues(t *testing.T) {
	t.Parallel()
	w, qm1, _, qm3 := basicCluster(t)
	qm4 := w.add("QM4")
	qm4.join("QM1", false)
	qm4.ask("DCQ1")
	w.settle()
	late := Command{Op: OpPublish, Cluster: "C1", FromQMID: "QM3_ID", FromQMgr: "QM3", Records: qm3.repo.Instances("DCQ1")[1:]}
	qm3.member.Channels = nil
	qm3.update()
	left := w.wires["QM3>TO.QM1"][0]
	qm1.refresh("C1", false)
	clear(w.wires) // the commands to the other members are still on their way
	w.receive(left)
	w.receive(Send{Channel: "TO.QM1", Payload: late.encode(w.now)[0]})
	for _, s := range w.wires["QM1>TO.QM4"] {
		w.receive(s)
	}
	if got := qm4.qmgrs(); got != "QM1* QM2* QM4" {
		t.Errorf("QM4 knows %s", got)
	}
	w.want(qm4, "DCQ1", "QM2:ENABLED")
}

// withSender adds QM4, a partial repository that has asked for DCQ1.
func withSender(w *network) *node {
	qm4 := w.add("QM4")
	qm4.join("QM1", false)
	qm4.ask("DCQ1")
	w.settle()
	return qm4
}

func (n *node) leave() {
	n.member.Channels = nil
	n.update()
}

func TestTombstones_OfAMemberReachPartialRepositories(t *testing.T) {
	t.Parallel()
	for _, isForced := range []bool{false, true} {
		for _, dropsQueueFirst := range []bool{false, true} {
			w, qm1, _, qm3 := basicCluster(t)
			qm4 := withSender(w)
			if dropsQueueFirst {
				qm3.drop("DCQ1")
				w.settle()
			}
			if isForced {
				qm1.do(func(fx *Effects) { qm1.repo.ForceRemove(w.now, "C1", "QM3_ID", true, fx) })
			} else {
				qm3.leave()
			}
			w.settle()
			if got := qm4.qmgrs(); got != "QM1* QM2* QM4" {
				t.Errorf("forced %v, queue first %v: QM4 knows %s", isForced, dropsQueueFirst, got)
			}
			w.want(qm4, "DCQ1", "QM2:ENABLED")
		}
	}
}

// Full repositories of 0.12.0 do not send a member's tombstone to every partial one.
func TestTombstones_ThatAMemberMissed_AreRepaired(t *testing.T) {
	t.Parallel()
	for name, repair := range map[string]func(w *network, qm1, qm4 *node){
		"RESET CLUSTER": func(w *network, qm1, _ *node) {
			for _, qmid := range qm1.repo.FormerQMIDs("C1", "QM3") {
				qm1.do(func(fx *Effects) { qm1.repo.ForceRemove(w.now, "C1", qmid, true, fx) })
			}
		},
		"REFRESH CLUSTER": func(_ *network, _, qm4 *node) { qm4.refresh("C1", false) },
	} {
		w, qm1, _, qm3 := basicCluster(t)
		qm4 := withSender(w)
		before := qm4.backup()
		qm3.leave()
		w.settle()
		qm4.restore(before, 0)
		w.settle()
		if got := qm4.qmgrs(); got != "QM1* QM2* QM3 QM4" {
			t.Fatalf("before %s, QM4 knows %s", name, got)
		}
		repair(w, qm1, qm4)
		qm4.ask("DCQ1")
		w.settle()
		if got := qm4.qmgrs(); got != "QM1* QM2* QM4" {
			t.Errorf("after %s, QM4 knows %s", name, got)
		}
		w.want(qm4, "DCQ1", "QM2:ENABLED")
	}
}
