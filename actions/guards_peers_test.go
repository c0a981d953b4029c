package actions

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/situationd/situationd/actions/internal/decide"
	"github.com/situationd/situationd/situations"
)

// fakePeers answers what the other daemon shows.
type fakePeers struct {
	intents []PeerIntent
	rows    []PeerInstance
	err     error
	asked   int
	onAsk   func()
}

func (p *fakePeers) Look(context.Context, string) (PeerLook, error) {
	p.asked++
	if p.onAsk != nil {
		p.onAsk()
	}
	return PeerLook{Intents: p.intents, Instances: p.rows}, p.err
}

// quietQM3 is the report of a witness for the other instance of the world's queue.
func quietQM3() []PeerInstance {
	return []PeerInstance{{QMgr: "QM3", Put: true, ClwlRank: 9, ClwlPrty: 9, Service: situations.ServiceServed}}
}

func TestPeers(t *testing.T) {
	t.Parallel()
	other := func(qmid string) []PeerIntent {
		return []PeerIntent{{QMgr: "QM3", QMID: qmid, Queue: queueName}}
	}
	t.Run("nobody else", func(t *testing.T) {
		p := &fakePeers{rows: quietQM3()}
		var published int
		bubble(t, func(w *world) {
			w.opt.Peers = p
			p.onAsk = func() { published = max(published, len(w.engine.Publishing())) }
		}, func(t *testing.T, w *world) {
			w.tick(w.intent("D", open, put(disabled)))
			w.want(attrPut, disabled)
			if published != 1 {
				t.Error("the intent was not published before the peers were asked")
			}
			if n := len(w.engine.Publishing()); n != 1 {
				t.Errorf("%d intents shown just after, want 1 for one interval", n)
			}
			w.pass(2)
			if n := len(w.engine.Publishing()); n != 0 {
				t.Errorf("%d intents shown two intervals later", n)
			}
		})
	})
	t.Run("a lower QMID wants it", func(t *testing.T) {
		p := &fakePeers{rows: quietQM3(), intents: other("QM3_C")}
		bubble(t, func(w *world) { w.opt.Peers, w.qmid = p, "QM4_Z" }, func(t *testing.T, w *world) {
			w.tick(w.intent("D", open, put(disabled)))
			w.pass(3)
			w.want(attrPut, enabled)
			w.wantHeld("D", HoldPeers)
			if n := len(w.engine.Publishing()); n != 0 {
				t.Error("still published while the other goes first")
			}
			p.intents = nil
			w.pass(1)
			w.want(attrPut, disabled)
		})
	})
	t.Run("a higher QMID wants it", func(t *testing.T) {
		p := &fakePeers{rows: quietQM3(), intents: other("QM3_C")}
		bubble(t, func(w *world) { w.opt.Peers = p }, func(t *testing.T, w *world) {
			w.tick(w.intent("D", open, put(disabled)))
			w.want(attrPut, enabled)
			if n := len(w.engine.Publishing()); n != 1 {
				t.Error("not published, so the other would never withdraw")
			}
			p.intents = nil
			w.pass(1)
			w.want(attrPut, disabled)
		})
	})
	t.Run("lowered a moment ago, and not heard of yet", func(t *testing.T) {
		p := &fakePeers{rows: []PeerInstance{{QMgr: "QM3", QMID: "QM3_C", Put: false}}}
		bubble(t, func(w *world) { w.opt.Peers = p }, func(t *testing.T, w *world) {
			w.tick(w.intent("D", open, put(disabled)))
			w.pass(2)
			w.want(attrPut, enabled)
			w.wantHeld("D", HoldLastInstance)
			if n := len(w.engine.Publishing()); n != 0 {
				t.Error("still published, so the other would wait for it")
			}
			p.rows[0].Put = true
			w.pass(1)
			w.want(attrPut, disabled)
		})
	})
	t.Run("lost after the publication", func(t *testing.T) {
		p := &fakePeers{rows: quietQM3()}
		p.onAsk = func() {
			if p.asked%2 == 0 { // the first look goes well, the one after the publication does not
				p.err = errors.New("connection reset")
			}
		}
		bubble(t, func(w *world) { w.opt.Peers = p }, func(t *testing.T, w *world) {
			w.tick(w.intent("D", open, put(disabled)))
			w.pass(1)
			w.want(attrPut, enabled)
			w.wantHeld("D", HoldPeers)
			if n := len(w.engine.Publishing()); n != 0 {
				t.Error("still published, so all other daemons would wait for it")
			}
			p.onAsk, p.err = nil, nil
			w.pass(1)
			w.want(attrPut, disabled)
		})
	})
	t.Run("unreachable: raising only", func(t *testing.T) {
		p := &fakePeers{err: errors.New("connection refused")}
		bubble(t, func(w *world) { w.opt.Peers = p }, func(_ *testing.T, w *world) {
			w.tick(w.intent("D", open, put(disabled)))
			w.pass(3)
			w.want(attrPut, enabled)
			w.wantHeld("D", HoldPeers)
			w.tick(w.intent("D", closed), w.intent("A", open, last(put(disabled))))
			w.want(attrPut, disabled) // allow_last takes no part
			w.pass(1)
			w.tick(w.intent("A", closed), w.intent("E", open, put(enabled)))
			w.want(attrPut, enabled)
		})
	})
}

// hosted is a queue of QM2 in C1 that QM3 has too, put-enabled or not.
func hosted(name string, elsewhere bool) situations.Row {
	return situations.Row{
		Queue: name, Base: name, Type: "QLOCAL", Clusters: []string{"C1"}, InstancesKnown: true,
		Env: situations.Attributes{QUEUE: name, CLUSTER: "C1", PUT: enabled},
		Instances: []situations.Instance{
			{QMgr: "QM2", Cluster: "C1", Local: true, Put: true, Reachable: true},
			{QMgr: "QM3", Cluster: "C1", Put: elsewhere, Reachable: true},
		},
	}
}

// What takes several queues away asks about all of them in one look, and waits
// for whoever wants one of them first.
func TestAsk_AboutEveryQueue(t *testing.T) {
	t.Parallel()
	a, b := hosted("A", true), hosted("B", true)
	a.Instances[1].QMID, b.Instances[1].QMID = "QM3", "QM3"
	intent := func(qmid, queue string) PeerIntent { return PeerIntent{QMgr: qmid, QMID: qmid, Queue: queue} }
	both := []PeerInstance{{QMgr: "QM3", QMID: "QM3", Queue: "A", Put: true}, {QMgr: "QM3", QMID: "QM3", Queue: "B", Put: true}}
	for _, c := range []struct {
		name string
		qmid string
		look PeerLook
		want decide.PeerResult
	}{
		{"a witness for both", "QM2", PeerLook{Instances: both}, decide.PeersAllow},
		{"a witness for the first only", "QM2", PeerLook{Instances: both[:1]}, decide.PeersWithdraw},
		{"a lower one wants the second", "QM4", PeerLook{Instances: both, Intents: []PeerIntent{intent("QM3", "B")}}, decide.PeersWithdraw},
		{"a higher one wants the second", "QM2", PeerLook{Instances: both, Intents: []PeerIntent{intent("QM3", "B")}}, decide.PeersWait},
		{"another queue", "QM2", PeerLook{Instances: both, Intents: []PeerIntent{intent("QM3", "C")}}, decide.PeersAllow},
		{"the second is down there", "QM2", PeerLook{Instances: []PeerInstance{both[0], {QMgr: "QM3", QMID: "QM3", Queue: "B"}}}, decide.PeersTooFew},
	} {
		p := &countedPeers{look: c.look}
		e := &executor{state: &state{opt: Options{Peers: p}}}
		in := situations.Intent{Actions: []situations.Action{{Verb: situations.VerbSuspend}}}
		s := &step{target: &target{Target: Target{QMgr: "QM2", Queue: theManager}}, entry: &entry{intent: in}}
		got, why := e.askPeers(t.Context(), s, []*situations.Row{&a, &b}, c.qmid)
		if got != c.want || !slices.Equal(p.asked, []string{""}) {
			t.Errorf("%s: %d (%s); asked %q", c.name, got, why, p.asked)
		}
	}
}

// countedPeers answer always the same.
type countedPeers struct {
	look  PeerLook
	asked []string
}

func (p *countedPeers) Look(_ context.Context, queue string) (PeerLook, error) {
	p.asked = append(p.asked, queue)
	return p.look, nil
}

func TestPublication_LostReply_StaysUntilAGoodSample(t *testing.T) {
	t.Parallel()
	for _, restart := range []bool{false, true} {
		t.Run(fmt.Sprint("restart=", restart), func(t *testing.T) {
			bubble(t, func(w *world) { w.opt.Peers = &fakePeers{rows: quietQM3()} }, func(t *testing.T, w *world) {
				w.lostSets, w.dieAfterSet = 1, restart
				w.tick(w.intent("D", open, put(disabled)))
				w.sampleOK = false
				if restart {
					w.end()
					w.run()
				}
				w.pass(30)
				if len(w.engine.Publishing()) != 1 {
					t.Error("the lowering is not published, and no sample has shown its result")
				}
				w.sampleOK = true
				w.pass(1)
				if got := w.engine.Publishing(); len(got) != 0 {
					t.Errorf("still published after a good sample: %v", got)
				}
			})
		})
	}
}
