package backend

import (
	"context"
	"errors"
	"path/filepath"
	"reflect"
	"testing"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/internal/backend/hops"
	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/redistribute"
)

// moveOnce runs a move with `backed_out: once` in a daemon that has just started, and whose ledger has expired.
func (p *pair) moveOnce(t *testing.T, own hops.Store, askPeers PeerHops, limit int) actions.Moved {
	p.ledger = redistribute.NewLedger(0, nil)
	m := p.ruleMover()
	m.SetHops(own, askPeers, hclog.NewNullLogger())
	return moveByRule(t, m, actions.Order{BackedOutOnce: true, Limit: limit})
}

// peerWith returns a peer that answers from the given folder.
func peerWith(store hops.Store) PeerHops {
	return func(_ context.Context, queue string, _ []string, since int64) ([]hops.List, error) {
		list, err := store.Read(queue)
		return []hops.List{list.Since(since)}, err
	}
}

func silentPeer(context.Context, string, []string, int64) ([]hops.List, error) {
	return nil, errors.New("no answer")
}

func newHopStore(t *testing.T) hops.Store { return hops.Store{Dir: filepath.Join(t.TempDir(), "hops")} }

// putCopies puts messages on QM2's instance with their ids and context, as a move would.
func (p *pair) putCopies(t *testing.T, messages []*mqengine.Message) {
	t.Helper()
	h := open(t, p.c2, "DCQ1", mqi.MQOO_OUTPUT|mqi.MQOO_SET_ALL_CONTEXT)
	for _, m := range messages {
		if _, err := p.c2.Put(t.Context(), h, m, mqi.PMO{Options: mqi.MQPMO_SET_ALL_CONTEXT}); err != nil {
			t.Fatal(err)
		}
	}
}

// The queue has BOTHRESH(0), so nothing but the lists stops the first two messages. QM2 plays their second instance too.
func TestMove_Once_GivesEachMessageOneHop(t *testing.T) {
	t.Parallel()
	onEngineAndLibrary(t, "", func(t *testing.T, p *pair) {
		putMessages(t, p, 3, nil)
		before := browseAll(t, p.c2, "DCQ1")
		p.backOut(t, 2)
		p.lower(t)
		first, second, third := newHopStore(t), newHopStore(t), newHopStore(t)
		if m := p.moveOnce(t, first, peerWith(second), 1); m.Moved != 1 {
			t.Fatalf("with a limit: %+v", m)
		}
		if m := p.moveOnce(t, first, peerWith(second), 0); m.Moved != 2 || m.Outcome != actions.MoveEmpty {
			t.Fatalf("the message that the limit left has lost its hop: %+v", m)
		}
		for i, got := range browseAll(t, p.c3, "DCQ1") {
			want := *before[i]
			want.MD.BackoutCount, want.MD.PutDateTime = got.MD.BackoutCount, got.MD.PutDateTime // the library keeps hundredths
			if !reflect.DeepEqual(*got, want) {
				t.Errorf("message %d arrived as %+v, want %+v", i, *got, want)
			}
		}

		mqscRun(t, p.c2, "ALTER QLOCAL(DCQ1) PUT(ENABLED)")
		p.putCopies(t, before)
		p.backOut(t, 3)
		p.lower(t)
		if m := p.moveOnce(t, second, peerWith(first), 0); m.Moved != 1 || m.Left.BackedOut != 2 {
			t.Errorf("at the second instance, only the third message has a hop left: %+v", m)
		}
		if m := p.moveOnce(t, second, peerWith(third), 0); m.Moved != 0 || m.Left.BackedOut != 2 {
			t.Errorf("after the first instance has left the cluster: %+v", m)
		}
		if m := p.moveOnce(t, first, peerWith(third), 0); m.Moved != 0 || m.Left.BackedOut != 2 {
			t.Errorf("back at the first instance: %+v", m)
		}
	})
}

func TestMove_Once_InDoubtMessagesStay(t *testing.T) {
	t.Parallel()
	onEngineAndLibrary(t, "BOTHRESH(2)", func(t *testing.T, p *pair) {
		putMessages(t, p, 4, nil)
		p.backOut(t, 3)
		p.backOut(t, 1)
		p.lower(t)
		own, peer := newHopStore(t), peerWith(newHopStore(t))
		if m := p.moveOnce(t, own, silentPeer, 0); m.Moved != 1 || m.Left.BackedOut != 2 {
			t.Errorf("with a silent peer: %+v", m)
		}
		if m := p.moveOnce(t, own, nil, 0); m.Moved != 0 {
			t.Errorf("without peers: %+v", m)
		}
		unwritable := hops.Store{Dir: filepath.Join(t.TempDir(), "missing", "hops")}
		if m := p.moveOnce(t, unwritable, peer, 0); m.Moved != 0 {
			t.Errorf("with a list that cannot be written: %+v", m)
		}
		if m := p.moveOnce(t, own, peer, 0); m.Moved != 2 || m.Left.Poison != 1 {
			t.Errorf("without doubt, all but the message at BOTHRESH move: %+v", m)
		}
	})
}

func TestFirstHops_UnitWithoutAnAnswer_CountsAsTheHop(t *testing.T) {
	t.Parallel()
	h := firstHops{queue: "Q", qmgrs: func() []string { return nil }}
	h.hopSources = hopSources{store: newHopStore(t), askPeers: peerWith(newHopStore(t)), logger: hclog.NewNullLogger()}
	kept := []api.MoveKey{{PutDateTime: 1000}}
	if first, second := h.release(t.Context(), kept), h.release(t.Context(), kept); len(first) != 1 || len(second) != 0 {
		t.Errorf("released %v, and then %v", first, second)
	}
}
