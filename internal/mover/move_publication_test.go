package mover

import (
	"testing"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/backend/backendtest"
	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/redistribute"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// Until the repository has the lowering, the cluster routes every second moved message back, and its backout makes
// it look like poison.
func TestMove_OverLibrary_WaitsUntilTheLoweringTakesEffect(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	p := backendtest.NewDelayedPair(t, "CLWLPRTY(5) CLWLUSEQ(LOCAL)", 1500*time.Millisecond).UseLibrary(t)
	backendtest.Eventually(t, "both instances are published", func() bool {
		rows, err := backend.Display(t.Context(), p.Link, "QCLUSTER", "DCQ1")
		return err == nil && len(rows) == 2
	})
	putMessages(t, p, 20, nil)
	backendtest.MQSC(t, p.C2, "ALTER QLOCAL(DCQ1) CLWLPRTY(0) CLWLUSEQ(ANY)")
	m := move(t, p, func(o *actions.Order) {
		o.Lever = decide.LeverOf([]rule.Action{{Verb: sample.VerbPriority, Value: "0"}}, false)
		o.Rate = 100_000
	})
	if m.Outcome != redistribute.Empty || m.Moved != 20 {
		t.Errorf("result of the move: %+v", m)
	}
}

func TestMove_OnEngine_RetriesUntilTheLoweringTakesEffect(t *testing.T) {
	t.Parallel()
	p := backendtest.NewDelayedPair(t, "CLWLPRTY(5) CLWLUSEQ(LOCAL)", 200*time.Millisecond)
	<-p.Link.Tried()
	backendtest.Eventually(t, "both instances are published", func() bool {
		rows, err := backend.Display(t.Context(), p.Link, "QCLUSTER", "DCQ1")
		return err == nil && len(rows) == 2
	})
	putMessages(t, p, 20, nil)
	backendtest.MQSC(t, p.C2, "ALTER QLOCAL(DCQ1) CLWLPRTY(0) CLWLUSEQ(ANY)")
	m := move(t, p, func(o *actions.Order) {
		o.Lever = decide.LeverOf([]rule.Action{{Verb: sample.VerbPriority, Value: "0"}}, false)
	})
	if m.Outcome != redistribute.Empty || m.Moved != 20 {
		t.Errorf("result of the move: %+v", m)
	}
}
