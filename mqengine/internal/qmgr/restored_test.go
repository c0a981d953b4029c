package qmgr

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
)

func (n *netNode) backup() diskState {
	return diskState{maps.Clone(n.disk.records), maps.Clone(n.disk.messages), maps.Clone(n.disk.bodies)}
}

// restoreFrom crashes a queue manager and starts it from a backup.
func (n *netNode) restoreFrom(from diskState) {
	n.crash()
	n.disk = from
	n.start()
}

// countDistinct counts distinct texts, because a message that was in doubt in the backup may arrive twice.
func countDistinct(texts []string) int {
	return len(slices.Compact(slices.Sorted(slices.Values(texts))))
}

// A member restored from a backup needs only REFRESH CLUSTER. Messages then flow in both directions at once.
// The full repositories accept its publications although they have seen higher sequence numbers,
// and objects that it no longer has are withdrawn.
func TestRestoredMember_BackAfterRefresh(t *testing.T) {
	t.Parallel()
	for _, at := range []string{"QM3", "QM1"} { // a partial and a full repository
		t.Run(at, func(t *testing.T) {
			t.Parallel()
			w, qm1, qm2, qm3 := threeMembers(t)
			n := map[string]*netNode{"QM1": qm1, "QM3": qm3}[at]
			others := slices.DeleteFunc([]*netNode{qm1, qm2, qm3}, func(x *netNode) bool { return x == n })
			n.ok("DEFINE QLOCAL(HERE) CLUSTER(C1)")
			for _, o := range others {
				o.ok("DEFINE QLOCAL(" + o.name + ".IN) CLUSTER(C1)")
			}
			w.pass(time.Second)
			round := 0
			exchange := func() {
				t.Helper()
				round++
				for _, o := range others {
					o.putMany(o.openNotFixed("HERE"), fmt.Sprint(o.name, ".", round, "."), 3)
					n.putMany(n.openNotFixed(o.name+".IN"), fmt.Sprint(round, "."), 3)
				}
			}
			exchange()
			w.pass(time.Second)
			saved := n.backup()
			exchange()
			w.pass(time.Hour)
			n.ok("ALTER QLOCAL(HERE) CLWLPRTY(3)", "DEFINE QLOCAL(LATER) CLUSTER(C1)")
			w.pass(time.Minute)
			n.restoreFrom(saved)
			w.pass(5 * time.Minute)
			check(t, "last error", n.lastError("TO.QM2"), "AMQ9526E 0")
			n.ok("REFRESH CLUSTER(C1)")
			exchange()
			w.pass(5 * time.Second)
			for _, o := range others {
				if got, want := countDistinct(o.texts(o.name+".IN")), 9; got != want {
					t.Errorf("%s has %d messages of %s, want %d; %q", o.name, got, at, want, n.log[max(0, len(n.log)-6):])
				}
				if got := o.show("DISPLAY QCLUSTER(*) CLWLPRTY WHERE(CLUSQMGR EQ "+at+")", "QUEUE", "CLWLPRTY"); !strings.Contains(got, "HERE 0") || strings.Contains(got, "LATER") {
					t.Errorf("%s sees %q of %s", o.name, got, at)
				}
			}
			// The second round arrived after the backup, so the restore lost it.
			if got, want := countDistinct(n.texts("HERE")), 12; got != want {
				t.Errorf("%s has %d messages, want %d", at, got, want)
			}
		})
	}
}

// Messages that are in doubt when either end is restored are sent again after REFRESH CLUSTER.
func TestRestoredMember_InDoubt_NothingVanishes(t *testing.T) {
	t.Parallel()
	w, qm1, _, qm3 := threeMembers(t)
	qm1.ok("DEFINE QLOCAL(IN1) CLUSTER(C1)")
	qm3.ok("DEFINE QLOCAL(IN3) CLUSTER(C1)")
	w.pass(time.Second)
	to3, to1 := qm1.openNotFixed("IN3"), qm3.openNotFixed("IN1")
	qm1.putMany(to3, "a", 2)
	qm3.putMany(to1, "a", 2)
	w.pass(time.Second)
	// This message arrives, but QM3 is backed up before it gets the confirmation.
	qm3.putUnconfirmed(to1, "doubt")
	saved := qm3.backup()
	w.settle()
	qm1.putMany(to3, "lost", 2)
	qm3.putMany(to1, "b", 2)
	w.pass(time.Second)
	qm1.putUnconfirmed(to3, "doubt")
	qm3.restoreFrom(saved)
	w.pass(5 * time.Minute)
	qm3.ok("REFRESH CLUSTER(C1)")
	w.pass(5 * time.Second)
	if got, want := qm1.texts("IN1"), []string{"a0", "a1", "doubt", "b0", "b1", "doubt"}; !slices.Equal(got, want) {
		t.Errorf("the restored sender: %q, want %q", got, want)
	}
	if got, want := qm3.texts("IN3"), []string{"a0", "a1", "doubt"}; !slices.Equal(got, want) {
		t.Errorf("the restored receiver: %q, want %q", got, want)
	}
}

// putUnconfirmed puts a persistent message, which the channel sends at once. It delivers no frames.
func (n *netNode) putUnconfirmed(h uint32, text string) {
	n.net.t.Helper()
	n.lastBody++
	n.bodies[n.lastBody] = []byte(text)
	md := mqi.NewMD()
	md.Persistence = mqi.MQPER_PERSISTENT
	n.tag++
	n.step(Call{Conn: 1, Tag: n.tag, Request: api.PutReq{Handle: h, MD: md, Body: BodyRef{ID: n.lastBody, Len: len(text)}}})
}
