package actions

import (
	"context"
	"errors"
	"slices"
	"testing"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// fakePeers returns the configured answer of the other daemons.
type fakePeers struct {
	intents []decide.PeerIntent
	rows    []decide.PeerInstance
	err     error
	asked   int
	onAsk   func()
}

func (p *fakePeers) Look(context.Context, string) (decide.PeerLook, error) {
	p.asked++
	if p.onAsk != nil {
		p.onAsk()
	}
	return decide.PeerLook{Intents: p.intents, Instances: p.rows}, p.err
}

// witnessOnQM3 returns a peer's report that makes it a witness for the other instance of the world's queue.
func witnessOnQM3() []decide.PeerInstance {
	return []decide.PeerInstance{{QMgr: "QM3", Put: true, ClwlRank: 9, ClwlPrty: 9, Service: sample.ServiceServed}}
}

func TestPeers(t *testing.T) {
	t.Parallel()
	other := func(qmid string) []decide.PeerIntent {
		return []decide.PeerIntent{{QMgr: "QM3", QMID: qmid, Queue: queueName}}
	}
	t.Run("no rival", func(t *testing.T) {
		p := &fakePeers{rows: witnessOnQM3()}
		var published int
		withEngine(t, func(w *world) {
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
			w.runIntervals(2)
			if n := len(w.engine.Publishing()); n != 0 {
				t.Errorf("%d intents shown two intervals later", n)
			}
		})
	})
	t.Run("a lower QMID wants it", func(t *testing.T) {
		p := &fakePeers{rows: witnessOnQM3(), intents: other("QM3_C")}
		withEngine(t, func(w *world) { w.opt.Peers, w.qmid = p, "QM4_Z" }, func(t *testing.T, w *world) {
			w.tick(w.intent("D", open, put(disabled)))
			w.runIntervals(3)
			w.want(attrPut, enabled)
			w.wantHeld("D", decide.HoldPeers)
			if n := len(w.engine.Publishing()); n != 0 {
				t.Error("still published while the other goes first")
			}
			p.intents = nil
			w.runIntervals(1)
			w.want(attrPut, disabled)
		})
	})
	t.Run("a higher QMID wants it", func(t *testing.T) {
		p := &fakePeers{rows: witnessOnQM3(), intents: other("QM3_C")}
		withEngine(t, func(w *world) { w.opt.Peers = p }, func(t *testing.T, w *world) {
			w.tick(w.intent("D", open, put(disabled)))
			w.want(attrPut, enabled)
			if n := len(w.engine.Publishing()); n != 1 {
				t.Error("not published, so the other would never withdraw")
			}
			p.intents = nil
			w.runIntervals(1)
			w.want(attrPut, disabled)
		})
	})
	t.Run("the peer has lowered, but the repository does not show it yet", func(t *testing.T) {
		p := &fakePeers{rows: []decide.PeerInstance{{QMgr: "QM3", QMID: "QM3_C", Put: false, Service: sample.ServiceServed}}}
		withEngine(t, func(w *world) { w.opt.Peers = p }, func(t *testing.T, w *world) {
			w.tick(w.intent("D", open, put(disabled)))
			w.runIntervals(2)
			w.want(attrPut, enabled)
			w.wantHeld("D", decide.HoldLastInstance)
			if n := len(w.engine.Publishing()); n != 0 {
				t.Error("still published, so the other would wait for it")
			}
			p.rows[0].Put = true
			w.runIntervals(1)
			w.want(attrPut, disabled)
		})
	})
	t.Run("lost after the publication", func(t *testing.T) {
		p := &fakePeers{rows: witnessOnQM3()}
		p.onAsk = func() {
			if p.asked%2 == 0 { // the precheck succeeds, and the request after the publication fails
				p.err = errors.New("connection reset")
			}
		}
		withEngine(t, func(w *world) { w.opt.Peers = p }, func(t *testing.T, w *world) {
			w.tick(w.intent("D", open, put(disabled)))
			w.runIntervals(1)
			w.want(attrPut, enabled)
			w.wantHeld("D", decide.HoldPeers)
			if n := len(w.engine.Publishing()); n != 0 {
				t.Error("still published, so all other daemons would wait for it")
			}
			p.onAsk, p.err = nil, nil
			w.runIntervals(1)
			w.want(attrPut, disabled)
		})
	})
	t.Run("unreachable: raising only", func(t *testing.T) {
		p := &fakePeers{err: errors.New("connection refused")}
		withEngine(t, func(w *world) { w.opt.Peers = p }, func(_ *testing.T, w *world) {
			w.tick(w.intent("D", open, put(disabled)))
			w.runIntervals(3)
			w.want(attrPut, enabled)
			w.wantHeld("D", decide.HoldPeers)
			w.tick(w.intent("D", closed), w.intent("A", open, allowLast(put(disabled))))
			w.want(attrPut, disabled) // allow_last needs no witness
			w.runIntervals(1)
			w.tick(w.intent("A", closed), w.intent("E", open, put(enabled)))
			w.want(attrPut, enabled)
		})
	})
}

// clusterQueue returns a queue of QM2 in C1 with a second instance on QM3. otherTakesPuts is that instance's PUT.
func clusterQueue(name string, otherTakesPuts bool) sample.Row {
	return sample.Row{
		Queue: name, Base: name, Type: "QLOCAL", Clusters: []string{"C1"}, InstancesKnown: true,
		Env: sample.Attributes{QUEUE: name, CLUSTER: "C1", PUT: enabled},
		Instances: []sample.Instance{
			{QMgr: "QM2", Cluster: "C1", Local: true, Put: true, Reachable: true},
			{QMgr: "QM3", Cluster: "C1", Put: otherTakesPuts, Reachable: true},
		},
	}
}

// A lowering that affects several queues asks about all of them in one request. It needs a witness for each.
func TestAskPeers_SeveralQueuesInOneRequest(t *testing.T) {
	t.Parallel()
	a, b := clusterQueue("A", true), clusterQueue("B", true)
	a.Instances[1].QMID, b.Instances[1].QMID = "QM3", "QM3"
	intent := func(qmid, queue string) decide.PeerIntent {
		return decide.PeerIntent{QMgr: qmid, QMID: qmid, Queue: queue}
	}
	both := []decide.PeerInstance{{QMgr: "QM3", QMID: "QM3", Queue: "A", Put: true}, {QMgr: "QM3", QMID: "QM3", Queue: "B", Put: true}}
	for _, c := range []struct {
		name string
		qmid string
		look decide.PeerLook
		want decide.PeerResult
	}{
		{"a witness for both", "QM2", decide.PeerLook{Instances: both}, decide.PeersAllow},
		{"a witness for the first only", "QM2", decide.PeerLook{Instances: both[:1]}, decide.PeersWithdraw},
		{"a lower QMID wants the second", "QM4", decide.PeerLook{Instances: both, Intents: []decide.PeerIntent{intent("QM3", "B")}}, decide.PeersWithdraw},
		{"a higher QMID wants the second", "QM2", decide.PeerLook{Instances: both, Intents: []decide.PeerIntent{intent("QM3", "B")}}, decide.PeersWait},
		{"another queue", "QM2", decide.PeerLook{Instances: both, Intents: []decide.PeerIntent{intent("QM3", "C")}}, decide.PeersAllow},
		{"the second is down there", "QM2", decide.PeerLook{Instances: []decide.PeerInstance{both[0], {QMgr: "QM3", QMID: "QM3", Queue: "B"}}}, decide.PeersTooFew},
	} {
		p := &recordingPeers{look: c.look}
		e := &executor{state: &state{opt: Options{Peers: p}}}
		in := rule.Intent{Actions: []rule.Action{{Verb: sample.VerbSuspend}}}
		s := &step{target: &target{Target: decide.Target{QMgr: "QM2", Queue: qmgrItem}}, entry: &entry{intent: in}}
		got, why := e.askPeers(t.Context(), s, []*sample.Row{&a, &b}, c.qmid)
		if got != c.want || !slices.Equal(p.asked, []string{""}) {
			t.Errorf("%s: %d (%s); asked %q", c.name, got, why, p.asked)
		}
	}
}

// recordingPeers returns a fixed answer, and records the queues that it was asked about.
type recordingPeers struct {
	look  decide.PeerLook
	asked []string
}

func (p *recordingPeers) Look(_ context.Context, queue string) (decide.PeerLook, error) {
	p.asked = append(p.asked, queue)
	return p.look, nil
}

func TestPublication_LostReply_StaysUntilAGoodSample(t *testing.T) {
	t.Parallel()
	for _, restart := range []string{"never", "during the attempt", "after the attempt"} {
		t.Run("restart "+restart, func(t *testing.T) {
			withEngine(t, func(w *world) { w.opt.Peers = &fakePeers{rows: witnessOnQM3()} }, func(t *testing.T, w *world) {
				w.lostSets, w.dieAfterSet = 1, restart == "during the attempt"
				w.tick(w.intent("D", open, put(disabled)))
				w.sampleOK = false
				if restart != "never" {
					w.end()
					w.run()
				}
				w.runIntervals(30)
				if len(w.engine.Publishing()) != 1 {
					t.Error("the lowering is not published, and no sample has shown its result")
				}
				w.sampleOK = true
				w.runIntervals(1)
				if got := w.engine.Publishing(); len(got) != 0 {
					t.Errorf("still published after a good sample: %v", got)
				}
			})
		})
	}
}

func TestPeers_RefusalStandsWhileTheyAreAskedAgain(t *testing.T) {
	p := &fakePeers{}
	withEngine(t, func(w *world) { w.opt.Peers = p }, func(t *testing.T, w *world) {
		in := w.intent("D", open, put(disabled))
		w.tick(in)
		var held []string
		p.onAsk = func() { held = w.engine.Snapshot().Items[in.Key].Held }
		w.runIntervals(1)
		if len(held) != 1 {
			t.Errorf("during the second request, the action is held by %q", held)
		}
		p.rows = witnessOnQM3()
		w.runIntervals(1)
		w.want(attrPut, disabled)
	})
}
