package mover

import (
	"context"
	"testing"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/internal/backend/backendtest"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// move runs one move as a rule with "put: DISABLED" would, and checks that the report adds up.
func move(t *testing.T, p *backendtest.Pair, change func(*actions.Order)) actions.Moved {
	t.Helper()
	o := actions.Order{
		Queue: "DCQ1", Base: "DCQ1", Type: "QLOCAL",
		Lever: decide.LeverOf([]rule.Action{{Verb: sample.VerbPut, Value: "DISABLED"}}, false),
	}
	if change != nil {
		change(&o)
	}
	m := New(p.Link, p.Ledger, Options{}).Move(t.Context(), o, func() error { return nil }, func(actions.Moved) {})
	if got := m.Moved + m.Expired + m.Taken + m.Remaining; got != m.Start+m.Arrived {
		t.Errorf("the report does not add up: %+v", m)
	}
	return m
}

// browseAll returns all messages on a queue without removing them.
func browseAll(t *testing.T, conn local.Conn, queue string) []*local.Message {
	t.Helper()
	ctx := context.Background()
	h := backendtest.Open(t, conn, queue, mqi.MQOO_BROWSE)
	defer func() { _ = conn.Close(ctx, h, 0) }()
	var out []*local.Message
	for {
		m, err := conn.Get(ctx, h, mqi.NewMD(), mqi.GMO{Options: mqi.MQGMO_BROWSE_NEXT, MaxLength: -1})
		if err != nil {
			if mqi.ReasonOf(err) != mqi.MQRC_NO_MSG_AVAILABLE {
				t.Fatal(err)
			}
			return out
		}
		out = append(out, m)
	}
}

// onEngineAndLibrary runs a test twice: with the embedded engine's MOVE, and through IBM's MQI library.
func onEngineAndLibrary(t *testing.T, attributes string, test func(*testing.T, *backendtest.Pair)) {
	t.Helper()
	for name, newPair := range map[string]func(testing.TB, string) *backendtest.Pair{"engine": backendtest.NewPair, "library": overLibrary} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := newPair(t, attributes)
			<-p.Link.Tried()
			test(t, p)
		})
	}
}
