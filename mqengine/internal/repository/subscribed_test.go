package repository

import (
	"fmt"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/situationd/situationd/internal/e2e/testseed"
)

// Weeks pass, queues are altered and members restart. A member with an answered subscription must see every
// change of that name, whether it uses the name or not.
func TestSubscribed_SeesEveryChange(t *testing.T) {
	testseed.Check(t, func(rt *rapid.T) {
		w := newNetwork(t)
		for i := range 4 {
			w.add(fmt.Sprintf("QM%d", i+1))
		}
		for i, name := range w.names {
			w.nodes[name].join([]string{"QM2", "QM1", "QM1", "QM2"}[i], i < 2)
		}
		w.settle()
		names := []string{"A", "B"}
		for range rapid.IntRange(1, 60).Draw(rt, "steps") {
			n := w.nodes[rapid.SampledFrom(w.names).Draw(rt, "node")]
			switch rapid.IntRange(0, 5).Draw(rt, "action") {
			case 0:
				n.restart()
			case 1, 2:
				w.wait(rapid.SampledFrom([]time.Duration{day(1), day(2), day(14), RenewAfter - time.Hour, Lifetime - time.Hour}).Draw(rt, "wait"))
			default:
				n.work(rt, w, rapid.SampledFrom(names).Draw(rt, "queue"))
			}
			w.now = w.now.Add(time.Millisecond)
			w.settle()
			for _, name := range names {
				want := truth(w, name)
				for _, reader := range w.names {
					if got := view(w.nodes[reader], name); w.nodes[reader].repo.Asked(name) == KnownAnswer && got != want {
						rt.Fatalf("%s sees %s as\n%s\nwant\n%s", reader, name, got, want)
					}
				}
			}
		}
	})
}

// A member renews a subscription after 27 days if it used the name. If it did not,
// it still sees every change until the 30 days are over.
func TestSubscription_NotRenewed_SeesChangesUntilItEnds(t *testing.T) {
	t.Parallel()
	w, _, _, qm3 := basicCluster(t)
	qm4 := w.add("QM4")
	qm4.join("QM1", false)
	qm4.ask("DCQ1")
	w.settle()
	w.wait(RenewAfter + time.Hour) // renewed once: the first query counts as use
	w.wait(Lifetime - 2*time.Hour)
	o := queue("DCQ1", "C1")
	mustSet(o, "PUT", "DISABLED")
	qm3.define(o)
	w.settle()
	if qm4.repo.Asked("DCQ1") != KnownAnswer {
		t.Fatal("the subscription ended early")
	}
	w.want(qm4, "DCQ1", "QM2:ENABLED QM3:DISABLED")
}
