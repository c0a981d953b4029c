package backend

import (
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/qmgr"
	"github.com/situationd/situationd/redistribute"
)

// A message that was moved and came back is not moved again until its ledger entry expires, even after a restart
// of the daemon. A similar message that was never moved does move.
func TestLedger_SurvivesARestart(t *testing.T) {
	t.Parallel()
	p := newPair(t, "DEFPSIST(YES)")
	state := filepath.Join(t.TempDir(), "state.db")
	withLedger := func(ttl time.Duration, do func()) {
		db, err := actions.OpenDB(state)
		if err != nil {
			t.Fatal(err)
		}
		p.ledger = redistribute.NewLedger(ttl, db)
		do()
		if err := db.Close(); err != nil {
			t.Fatal(err)
		}
	}
	put := func(n int) {
		h := open(t, p.c2, "DCQ1", mqi.MQOO_OUTPUT|mqi.MQOO_BIND_NOT_FIXED)
		for i := range n {
			m := mqengine.Message{MD: mqi.NewMD(), Body: []byte(fmt.Sprint(i))}
			if _, err := p.c2.Put(t.Context(), h, &m, mqi.PMO{}); err != nil {
				t.Fatal(err)
			}
		}
		if err := p.c2.Close(t.Context(), h, 0); err != nil {
			t.Fatal(err)
		}
	}
	const n = 120
	put(n)
	p.lower(t)
	withLedger(0, func() {
		if m := p.move(t, nil); m.Outcome != actions.MoveEmpty || m.Moved != n {
			t.Fatalf("%+v", m)
		}
	})
	p.waitForDelivery(t)
	// QM3 has no reader either, so its daemon moves the messages back.
	mqscRun(t, p.c2, "ALTER QLOCAL(DCQ1) PUT(ENABLED)")
	mqscRun(t, p.c3, "ALTER QLOCAL(DCQ1) PUT(DISABLED)")
	eventually(t, "return of all messages", func() bool {
		if _, err := p.c3.Move(t.Context(), qmgr.MoveReq{From: "DCQ1", To: "DCQ1", Max: 1000}); err != nil {
			t.Fatal(err)
		}
		return depth(t, p.c2, "DCQ1") == n
	})
	put(5)
	mqscRun(t, p.c3, "ALTER QLOCAL(DCQ1) PUT(ENABLED)")
	p.lower(t)
	for range 2 {
		withLedger(0, func() {
			m := p.move(t, nil)
			if m.Outcome != actions.MoveLeft || m.Left.Returned != n || m.Remaining != n {
				t.Errorf("after the messages came back: %+v", m)
			}
		})
	}
	p.waitForDelivery(t)
	if got := depth(t, p.c3, "DCQ1"); got != 5 {
		t.Errorf("%d are at QM3, want the 5 that never moved", got)
	}
	withLedger(time.Nanosecond, func() { // as if the entries had expired
		if m := p.move(t, nil); m.Outcome != actions.MoveEmpty || m.Moved != n {
			t.Errorf("after the ledger entries expired: %+v", m)
		}
	})
}
