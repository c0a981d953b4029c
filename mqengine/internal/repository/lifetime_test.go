package repository

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/e2e/slowtest"
)

// withGateway adds QM4, a partial repository that uses DCQ1, to the usual cluster.
func withGateway(t *testing.T) (w *network, qm1, qm3, qm4 *node) {
	t.Helper()
	w, qm1, _, qm3 = basicCluster(t)
	qm4 = w.add("QM4")
	qm4.join("QM1", false)
	qm4.ask("DCQ1")
	w.settle()
	return w, qm1, qm3, qm4
}

// whileAbsent runs f while a node is down, and loses the commands for it.
func (w *network) whileAbsent(n *node, f func()) {
	names := w.names
	w.names = slices.DeleteFunc(slices.Clone(names), func(name string) bool { return name == n.name })
	saved := n.backup()
	n.repo = New(n.name, n.name+"_ID") // it is in no cluster, so it ignores all commands
	f()
	w.names = names
	n.restore(saved, 0)
}

func TestAsk_UnknownNamesFillNoTable(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	w, qm1, qm3, qm4 := withGateway(t)
	const names = maxSubscribed + 10
	name := func(i int) string { return fmt.Sprintf("NONE.%d", i) }
	for i := range names {
		w.now = w.now.Add(time.Millisecond)
		qm4.ask(name(i))
		w.settle()
		if n := len(qm4.repo.client.asks); n > MaxAsked {
			t.Fatalf("the member has %d subscriptions", n)
		}
	}
	if n := len(qm1.repo.server.subs); n > MaxAsked+1 {
		t.Errorf("the full repository has %d subscriptions", n)
	}
	for name, want := range map[string]Known{"DCQ1": KnownAnswer, name(0): KnownNo, name(names - 1): KnownAnswer} {
		if got := qm4.repo.Asked(name); got != want {
			t.Errorf("%s is %v, want %v", name, got, want)
		}
	}
	// The full repositories have dropped this subscription too, and the member has repeated it.
	recent := name(names - 1000)
	qm3.define(queue(recent, "C1"))
	qm3.drop("DCQ1")
	w.settle()
	w.want(qm4, recent, "QM3:ENABLED")
	w.want(qm4, "DCQ1", "QM2:ENABLED")
}

// An earlier release has left a full table in the store.
func TestAsk_FullTableAfterAStart_MakesRoom(t *testing.T) {
	t.Parallel()
	w, _, qm3, qm4 := withGateway(t)
	for i := range MaxAsked {
		qm4.repo.client.asks[askKey{"C1", fmt.Sprint("NONE.", i)}] = &ask{answered: true, expires: w.now.Add(Lifetime + time.Duration(i))}
	}
	qm3.define(queue("NEW", "C1"))
	qm4.ask("NEW")
	w.settle()
	w.want(qm4, "NEW", "QM3:ENABLED")
	if qm4.repo.Asked("DCQ1") != KnownAnswer {
		t.Error("the oldest subscription was dropped, although it finds a queue")
	}
}

// The jump passes none of the full repositories' deadlines, so they cannot notice it.
func TestSubscription_OutlastsAJumpOfTheRepositorysClock(t *testing.T) {
	t.Parallel()
	w, qm1, qm3, qm4 := withGateway(t)
	for _, n := range []*node{qm1, w.nodes["QM2"]} {
		for _, days := range []int{20, 27, 30} {
			n.skew = day(days)
			n.do(func(fx *Effects) { n.repo.Tick(n.now(), fx) })
		}
	}
	w.settle()
	qm3.drop("DCQ1")
	w.settle()
	w.want(qm4, "DCQ1", "QM2:ENABLED")
}

func TestStart_AfterAFastClock_RenewsInTime(t *testing.T) {
	t.Parallel()
	w, qm1, qm3, _ := withGateway(t)
	qm3.skew = day(200)
	qm3.do(func(fx *Effects) { qm3.repo.Tick(qm3.now(), fx) })
	qm3.restore(qm3.backup(), 0)
	qm3.do(func(fx *Effects) { qm3.repo.CatchUp(w.now, 2, fx) })
	w.settle()
	w.wait(day(100))
	w.want(qm1, "DCQ1", "QM2:ENABLED QM3:ENABLED")
}

func TestGrace_EndsWithTheSubscription(t *testing.T) {
	t.Parallel()
	w, _, qm3, qm4 := withGateway(t)
	w.wait(day(85)) // unused, so neither side has the subscription now
	qm3.drop("DCQ1")
	w.wait(day(35))
	w.want(qm4, "DCQ1", "")
}

func TestGrace_QueueDeletedDuringALongAbsence_IsForgotten(t *testing.T) {
	t.Parallel()
	w, _, qm3, qm4 := withGateway(t)
	w.whileAbsent(qm4, func() {
		qm3.drop("DCQ1")
		w.settle()
		w.wait(day(40))
	})
	qm4.do(func(fx *Effects) { qm4.repo.CatchUp(w.now, 2, fx) })
	w.settle()
	w.want(qm4, "DCQ1", "QM2:ENABLED")
}

func TestGrace_FullRepositoryFromAnOldBackup_LearnsOfDeletions(t *testing.T) {
	t.Parallel()
	w, qm1, qm3, _ := withGateway(t)
	w.whileAbsent(qm1, func() {
		qm3.drop("DCQ1")
		w.nodes["QM2"].drop("DCQ1")
		w.settle()
		w.wait(day(40))
	})
	qm1.do(func(fx *Effects) { qm1.repo.Tick(w.now, fx) })
	w.settle()
	w.want(qm1, "DCQ1", "")
}
