package backend

import (
	"testing"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/situations"
)

// Until the repository has the lowering, the cluster routes every second moved message back, and its backout makes
// it look like poison.
func TestMove_OverLibrary_WaitsUntilTheLoweringTakesEffect(t *testing.T) {
	t.Parallel()
	p := newDelayedPair(t, "CLWLPRTY(5) CLWLUSEQ(LOCAL)", 1500*time.Millisecond).useLibrary(t)
	eventually(t, "both instances are published", func() bool {
		rows, err := Display(t.Context(), p.link, "QCLUSTER", "DCQ1")
		return err == nil && len(rows) == 2
	})
	putMessages(t, p, 20, nil)
	mqscRun(t, p.c2, "ALTER QLOCAL(DCQ1) CLWLPRTY(0) CLWLUSEQ(ANY)")
	m := p.move(t, func(o *actions.Order) {
		o.Lever = actions.LeverOf([]situations.Action{{Verb: situations.VerbPriority, Value: "0"}}, false)
		o.Rate = 100_000
	})
	if m.Outcome != actions.MoveEmpty || m.Moved != 20 {
		t.Errorf("result of the move: %+v", m)
	}
}
