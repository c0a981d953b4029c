package repository

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/situationd/situationd/internal/e2e/testseed"
)

// A member that knows only its CLUSSDR is sent the full repositories, even if they already know the member.
// This happens after REFRESH CLUSTER REPOS(YES), and after a restore from a backup taken before it joined.
func TestFullRepositoriesAreFoundAgain(t *testing.T) {
	t.Parallel()
	for name, forget := range map[string]func(n *node, before backup){
		"REFRESH CLUSTER REPOS(YES)": func(n *node, _ backup) { n.refresh("C1", true) },
		"restored":                   func(n *node, before backup) { n.restore(before, 0) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w, qm1, qm2, _ := basicCluster(t)
			qm4 := w.add("QM4")
			before := qm4.backup()
			qm4.join("QM1", false)
			qm4.define(queue("HERS", "C1"))
			before.member, before.queues, before.clusters = qm4.member, qm4.queues, qm4.clusters
			qm4.ask("DCQ1")
			w.settle()
			forget(qm4, before)
			if got := qm4.qmgrs(); strings.Contains(got, "QM1*") {
				t.Fatalf("QM4 has forgotten nothing: %s", got)
			}
			w.settle()
			if got := qm4.qmgrs(); !strings.Contains(got, "QM1* QM2*") {
				t.Errorf("QM4 knows %s", got)
			}
			// Both full repositories receive QM4's changes.
			o := queue("HERS", "C1")
			mustSet(o, "PUT", "DISABLED")
			qm4.define(o)
			if got := len(w.pending()); got != 2 {
				t.Errorf("a change goes to %d full repositories: %v", got, w.pending())
			}
			w.settle()
			w.want(qm1, "HERS", "QM4:DISABLED")
			w.want(qm2, "HERS", "QM4:DISABLED")
		})
	}
}

// An invalid name is answered at once and does not break other subscriptions: not when they are sent, when
// they are renewed, or when a new full repository joins.
func TestAsk_InvalidName_DoesNotAffectOthers(t *testing.T) {
	t.Parallel()
	w, _, _, qm3 := basicCluster(t)
	qm4 := w.add("QM4")
	qm4.join("QM1", false)
	w.settle()
	// Simulate a store that holds a subscription to an invalid name.
	old := storeAsk(askKey{"C1", "C D"}, &ask{used: true, renewAt: w.now.Add(RenewAfter), expires: w.now.Add(Lifetime)})
	qm4.stored[old.Key] = old.Value
	qm4.restart()
	for _, name := range []string{"", " ", "A B", "*", "ДА", strings.Repeat("X", 49), "A\x00B"} {
		if got := qm4.ask(name); got != KnownAnswer || qm4.repo.Asked(name) != KnownAnswer {
			t.Errorf("%q: asked, known %v", name, got)
		}
	}
	if got := qm4.ask("DCQ1"); got != KnownNo {
		t.Errorf("DCQ1: known %v before anybody has answered", got)
	}
	w.settle() // fails the test if a command is rejected
	w.wait(RenewAfter + day(1))
	third := w.add("QM9")
	third.join("QM1", true)
	w.settle()
	w.wait(day(5)) // longer than the first subscription lived
	o := queue("DCQ1", "C1")
	mustSet(o, "PUT", "DISABLED")
	qm3.define(o)
	w.settle()
	w.want(qm4, "DCQ1", "QM2:ENABLED QM3:DISABLED")
}

// A queue manager loses some of its commands before they are sent. After its TellAgain, all views must be
// correct.
func TestTellAgain(t *testing.T) {
	t.Parallel()
	testseed.Check(t, func(rt *rapid.T) {
		w := newNetwork(t)
		for i := range 4 {
			w.add(fmt.Sprintf("QM%d", i+1))
		}
		fulls := rapid.IntRange(1, 2).Draw(rt, "full repositories")
		for i, name := range w.names {
			to := "QM1"
			if i == 0 {
				to = []string{"", "QM2"}[fulls-1]
			}
			w.nodes[name].join(to, i < fulls)
		}
		w.settle()
		lossy := w.nodes[rapid.SampledFrom(w.names).Draw(rt, "lossy")]
		for range rapid.IntRange(1, 20).Draw(rt, "steps") {
			n := w.nodes[rapid.SampledFrom(w.names[fulls:]).Draw(rt, "node")]
			anyone := w.nodes[rapid.SampledFrom(w.names).Draw(rt, "any node")]
			name := rapid.SampledFrom([]string{"A", "B"}).Draw(rt, "queue")
			if rapid.IntRange(0, 4).Draw(rt, "action") < 4 {
				n.work(rt, w, name)
			} else {
				anyone.refresh("C1", false)
			}
			for len(w.pending()) > 0 {
				for _, wire := range w.pending() {
					if strings.HasPrefix(wire, lossy.name+">") && rapid.IntRange(0, 3).Draw(rt, "kept") > 0 {
						w.wires[wire] = nil
						continue
					}
					w.deliver(wire, 0)
				}
			}
			w.now = w.now.Add(time.Millisecond)
		}
		lossy.do(func(fx *Effects) { lossy.repo.TellAgain(w.now, "C1", fx) })
		w.settle()
		for _, name := range []string{"A", "B"} {
			want := truth(w, name)
			for i, node := range w.names {
				n := w.nodes[node]
				if i >= fulls && n.repo.client.asks[askKey{"C1", name}] == nil {
					continue // the node never subscribed to this name
				}
				if got := view(n, name); got != want {
					rt.Fatalf("%s lost commands, and %s sees %s as\n%s\nwant\n%s", lossy, node, name, got, want)
				}
				if i >= fulls && n.repo.Asked(name) != KnownAnswer {
					rt.Fatalf("%s lost commands, and %s has no answer about %s", lossy, node, name)
				}
			}
		}
	})
}
