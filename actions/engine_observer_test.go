package actions

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/redistribute"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

func TestObserveChangesNothing(t *testing.T) {
	withEngine(t, func(w *world) { w.opt.Observe = true }, func(t *testing.T, w *world) {
		w.depth = 5
		w.tick(w.intent("S", open, put(disabled), moveAction, script, event))
		w.runIntervals(2)
		want := []string{"put DISABLED would", "redistribute would", "exec /opt/fix DCQ1 would", "event nobody reads DCQ1 would"}
		if diff := cmp.Diff(want, w.results()); diff != "" {
			t.Error(diff)
		}
		if len(w.sets) != 0 || w.mover.runs != 0 || w.programs.count() != 0 {
			t.Error("something was done")
		}
	})
}

// An observing daemon writes the same journal as an acting one. It reports the restore of a simulated lowering,
// even after a restart, and does not claim a value that it found.
func TestObserve_ContinuesWithSimulatedValues(t *testing.T) {
	withEngine(t, func(w *world) { w.opt.Observe = true }, func(t *testing.T, w *world) {
		w.tick(w.intent("S", open, claimed(put(disabled))))
		w.runIntervals(3)
		w.tick(w.intent("S", open, claimed(put(disabled))))
		w.end()
		w.run()
		w.tick(w.intent("S", closed, revert))
		w.runIntervals(3)
		w.tick(w.intent("T", open, put(disabled)))
		w.runIntervals(3)
		w.tick(w.intent("U", open, put(enabled)))
		w.runIntervals(3)
		w.tick(w.intent("S", closed, revert))
		want := []string{
			"put DISABLED would", "put DISABLED no_change", "revert would",
			"put DISABLED would", "put ENABLED would", "revert no_change",
		}
		if diff := cmp.Diff(want, w.results()); diff != "" {
			t.Error(diff)
		}
		w.want(attrPut, enabled)
		if len(w.sets) != 0 {
			t.Errorf("set %v", w.sets)
		}
	})
}

func TestObserve_WithoutAWitness_WritesNoWould(t *testing.T) {
	p := &fakePeers{}
	withEngine(t, func(w *world) { w.opt.Peers, w.opt.Observe = p, true }, func(t *testing.T, w *world) {
		p.onAsk = func() {
			if len(w.engine.Publishing()) > 0 {
				t.Error("an observing daemon publishes an intent")
			}
		}
		w.tick(w.intent("D", open, put(disabled)))
		w.runIntervals(2)
		p.rows = witnessOnQM3()
		w.runIntervals(1)
		if got := strings.Join(w.results(), ", "); got != "put DISABLED blocked, put DISABLED would" {
			t.Error(got)
		}
	})
}

// previewer is a Mover whose Preview returns end.
type previewer struct {
	Mover
	end Moved
}

func (p *previewer) Preview(context.Context, Order, bool) (Moved, bool) {
	return p.end, p.end.Outcome == ""
}

func TestObserve_WritesWouldOnlyIfARunWouldBegin(t *testing.T) {
	for want, end := range map[string]Moved{
		"redistribute would":     {},
		"redistribute blocked":   {Outcome: redistribute.Refused, Reason: "DEFBIND(OPEN)"},
		"redistribute no_change": {Outcome: redistribute.Empty},
	} {
		observe := func(w *world) { w.opt.Observe, w.opt.Mover = true, &previewer{Mover: w.mover, end: end} }
		t.Run(want, func(t *testing.T) {
			withEngine(t, observe, func(t *testing.T, w *world) {
				w.depth = 5
				w.tick(w.intent("S", open, put(disabled), moveAction))
				w.runIntervals(2)
				if got := strings.Join(w.results(), ", "); got != "put DISABLED would, "+want || w.mover.runs != 0 {
					t.Errorf("%s after %d runs, want %s", got, w.mover.runs, want)
				}
			})
		})
	}
}

// distantPeer has the limits of package peers: eight requests at a time, and two seconds for each.
type distantPeer struct{ slots chan struct{} }

func (p distantPeer) Look(ctx context.Context, _ string) (decide.PeerLook, error) {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	if !acquire(ctx, p.slots) {
		return decide.PeerLook{Absent: []string{"timeout"}}, nil
	}
	defer func() { <-p.slots }()
	select {
	case <-time.After(100 * time.Millisecond): // the round trip, in the bubble's time
	case <-ctx.Done():
		return decide.PeerLook{Absent: []string{"timeout"}}, nil
	}
	return decide.PeerLook{Instances: []decide.PeerInstance{{QMgr: "QM3", QMID: "QM3_C", Queue: queueName, Put: true, Service: sample.ServiceServed}}}, nil
}

func TestObserver_LeavesThePeersToActingRules(t *testing.T) {
	const observing = 300
	withEngine(t, func(w *world) { w.opt.Peers = distantPeer{make(chan struct{}, 8)} }, func(t *testing.T, w *world) {
		var intents []rule.Intent
		for i := range observing {
			in := w.intent(fmt.Sprint("O", i), open, put(disabled))
			in.Observer = in.Key.Situation
			intents = append(intents, in)
		}
		w.tick(intents...)
		w.tick(w.intent("D", open, put(disabled)))
		w.sleep(300 * time.Millisecond)
		w.want(attrPut, disabled)

		w.sleep(observing * 100 * time.Millisecond)
		would := 0
		for _, line := range w.journal.all() {
			if line.Result == journal.Would {
				would++
			}
		}
		if would != observing {
			t.Errorf("%d of %d observing rules found their witness", would, observing)
		}
	})
}
