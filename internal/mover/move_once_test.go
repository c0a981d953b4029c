package mover

import (
	"context"
	"errors"
	"path/filepath"
	"reflect"
	"testing"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/internal/backend/backendtest"
	"github.com/situationd/situationd/internal/mover/hops"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/redistribute"
)

// moveOnce runs a move with `backed_out: once` in a daemon that has just started, and whose ledger has expired.
func moveOnce(t *testing.T, p *backendtest.Pair, own hops.Store, askPeers PeerHops, limit int) actions.Moved {
	p.Ledger = redistribute.NewLedger(0, nil)
	m := ruleMover(p, Options{Hops: own, PeerHops: askPeers})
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

// The queue has BOTHRESH(0), so nothing but the lists stops the first two messages. QM2 plays their second instance too.
func TestMove_Once_GivesEachMessageOneHop(t *testing.T) {
	t.Parallel()
	onEngineAndLibrary(t, "", func(t *testing.T, p *backendtest.Pair) {
		putMessages(t, p, 3, nil)
		before := browseAll(t, p.C2, "DCQ1")
		p.BackOut(t, 2)
		p.Lower(t)
		first, second, third := newHopStore(t), newHopStore(t), newHopStore(t)
		if m := moveOnce(t, p, first, peerWith(second), 1); m.Moved != 1 {
			t.Fatalf("with a limit: %+v", m)
		}
		if m := moveOnce(t, p, first, peerWith(second), 0); m.Moved != 2 || m.Outcome != redistribute.Empty {
			t.Fatalf("the message that the limit left has lost its hop: %+v", m)
		}
		for i, got := range browseAll(t, p.C3, "DCQ1") {
			want := *before[i]
			want.MD.BackoutCount, want.MD.PutDateTime = got.MD.BackoutCount, got.MD.PutDateTime // the library keeps hundredths
			if !reflect.DeepEqual(*got, want) {
				t.Errorf("message %d arrived as %+v, want %+v", i, *got, want)
			}
		}

		backendtest.MQSC(t, p.C2, "ALTER QLOCAL(DCQ1) PUT(ENABLED)")
		p.PutCopies(t, before)
		p.BackOut(t, 3)
		p.Lower(t)
		if m := moveOnce(t, p, second, peerWith(first), 0); m.Moved != 1 || m.Left.BackedOut != 2 {
			t.Errorf("at the second instance, only the third message has a hop left: %+v", m)
		}
		if m := moveOnce(t, p, second, peerWith(third), 0); m.Moved != 0 || m.Left.BackedOut != 2 {
			t.Errorf("after the first instance has left the cluster: %+v", m)
		}
		if m := moveOnce(t, p, first, peerWith(third), 0); m.Moved != 0 || m.Left.BackedOut != 2 {
			t.Errorf("back at the first instance: %+v", m)
		}
	})
}

func TestMove_Once_InDoubtMessagesStay(t *testing.T) {
	t.Parallel()
	onEngineAndLibrary(t, "BOTHRESH(2)", func(t *testing.T, p *backendtest.Pair) {
		putMessages(t, p, 4, nil)
		p.BackOut(t, 1)
		p.BackOut(t, 3)
		p.Lower(t)
		own, peer := newHopStore(t), peerWith(newHopStore(t))
		if m := moveOnce(t, p, own, silentPeer, 0); m.Moved != 1 || m.Left.BackedOut != 2 {
			t.Errorf("with a silent peer: %+v", m)
		}
		if m := moveOnce(t, p, own, nil, 0); m.Moved != 0 {
			t.Errorf("without peers: %+v", m)
		}
		unwritable := hops.Store{Dir: filepath.Join(t.TempDir(), "missing", "hops")}
		if m := moveOnce(t, p, unwritable, peer, 0); m.Moved != 0 {
			t.Errorf("with a list that cannot be written: %+v", m)
		}
		if m := moveOnce(t, p, own, peer, 0); m.Moved != 2 || m.Left.Poison != 1 {
			t.Errorf("without doubt, all but the message at BOTHRESH move: %+v", m)
		}
	})
}

func TestFirstHops_UnitWithoutAnAnswer_CountsAsTheHop(t *testing.T) {
	t.Parallel()
	h := firstHops{queue: "Q", enabled: true, qmgrs: func() []string { return nil }}
	h.hopSources = hopSources{store: newHopStore(t), askPeers: peerWith(newHopStore(t)), logger: hclog.NewNullLogger()}
	kept := []api.MoveKey{{PutDateTime: 1000}}
	if first, second := h.release(t.Context(), kept), h.release(t.Context(), kept); len(first) != 1 || len(second) != 0 {
		t.Errorf("released %v, and then %v", first, second)
	}
}
