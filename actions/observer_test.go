package actions

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/situations"
)

// distantPeer has the limits of package peers: eight requests at a time, and two seconds for each.
type distantPeer struct{ slots chan struct{} }

func (p distantPeer) Look(ctx context.Context, _ string) (PeerLook, error) {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	if !acquire(ctx, p.slots) {
		return PeerLook{Absent: []string{"timeout"}}, nil
	}
	defer func() { <-p.slots }()
	select {
	case <-time.After(100 * time.Millisecond): // the round trip, in the bubble's time
	case <-ctx.Done():
		return PeerLook{Absent: []string{"timeout"}}, nil
	}
	return PeerLook{Instances: []PeerInstance{{QMgr: "QM3", QMID: "QM3_C", Queue: queueName, Put: true}}}, nil
}

func TestObserver_LeavesThePeersToActingRules(t *testing.T) {
	const observing = 300
	bubble(t, func(w *world) { w.opt.Peers = distantPeer{make(chan struct{}, 8)} }, func(t *testing.T, w *world) {
		var intents []situations.Intent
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
