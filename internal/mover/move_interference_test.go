package mover

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/internal/backend/backendtest"
	"github.com/situationd/situationd/internal/e2e/testseed"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/redistribute"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// Applications get and put messages between the units of work of a move. The report must count their gets and
// puts exactly.
func TestMove_ConcurrentGetsAndPuts(t *testing.T) {
	t.Parallel()
	seed := testseed.Seed(t)
	rng := rand.New(rand.NewPCG(seed, seed))
	p := backendtest.NewPair(t, "BOTHRESH(9)")
	h := backendtest.Open(t, p.C2, "DCQ1", mqi.MQOO_OUTPUT|mqi.MQOO_BIND_NOT_FIXED)
	in := backendtest.Open(t, p.C2, "DCQ1", mqi.MQOO_INPUT_SHARED)
	held := backendtest.ConnectApp(t, p.QM2, backendtest.Token) // holds uncommitted gets
	in2 := backendtest.Open(t, held, "DCQ1", mqi.MQOO_INPUT_SHARED)
	ctx := t.Context()
	put := func(qmgr string) {
		md := mqi.NewMD()
		md.Priority, md.Persistence = int32(rng.IntN(10)), mqi.MQPER_PERSISTENT
		m := local.Message{MD: md, Body: []byte(fmt.Sprint(rng.Uint64()))}
		if _, err := p.C2.Put1(ctx, mqi.OD{ObjectName: "DCQ1", ObjectQMgrName: qmgr}, &m, mqi.PMO{Options: mqi.MQPMO_NO_SYNCPOINT}); err != nil {
			t.Fatal(err)
		}
	}
	get := func(conn local.Conn, h local.Handle, options int32) int {
		_, err := conn.Get(ctx, h, mqi.NewMD(), mqi.GMO{Options: options, MaxLength: -1})
		if r := mqi.ReasonOf(err); r != mqi.MQRC_NONE && r != mqi.MQRC_NO_MSG_AVAILABLE {
			t.Fatal(err)
		} else if r == mqi.MQRC_NO_MSG_AVAILABLE {
			return 0
		}
		return 1
	}
	lever := p.ByRank(t)
	for round := range 8 {
		backendtest.MQSC(t, p.C3, "ALTER QLOCAL(DCQ1) PUT(DISABLED)") // the next puts stay on QM2
		for range 200 + rng.IntN(200) {
			put("QM2") // addressed to QM2, so it must not move
		}
		p.WaitForRemote(t, "QM2 alone", func(in *api.Instance) bool { return !in.Put })
		backendtest.MQSC(t, p.C2, "ALTER QLOCAL(DCQ1) CLWLRANK(9)")
		for range 300 {
			m := local.Message{MD: mqi.NewMD(), Body: []byte(fmt.Sprint(rng.Uint64()))}
			m.MD.Priority = int32(rng.IntN(10))
			if _, err := p.C2.Put(ctx, h, &m, mqi.PMO{}); err != nil {
				t.Fatal(err)
			}
		}
		backendtest.MQSC(t, p.C2, "ALTER QLOCAL(DCQ1) CLWLRANK(0)")
		backendtest.MQSC(t, p.C3, "ALTER QLOCAL(DCQ1) PUT(ENABLED)")
		p.ByRank(t)
		waiting := 0
		for range rng.IntN(5) {
			waiting += get(held, in2, mqi.MQGMO_SYNCPOINT)
		}
		took, added := 0, 0
		o := actions.Order{Queue: "DCQ1", Base: "DCQ1", Type: "QLOCAL"}
		lever(&o)
		m := New(p.Link, redistribute.NewLedger(0, nil), Options{}).Move(ctx, o, func() error { return nil }, func(actions.Moved) {
			switch rng.IntN(5) {
			case 0:
				for range rng.IntN(20) {
					took += get(p.C2, in, mqi.MQGMO_NO_SYNCPOINT)
				}
			case 1:
				for range rng.IntN(20) {
					put("QM2")
					added++
				}
			case 2: // an uncommitted get counts as taken until it is backed out
				n := get(held, in2, mqi.MQGMO_SYNCPOINT)
				took, waiting = took+n, waiting+n
			case 3:
				if err := held.Back(ctx); err != nil {
					t.Fatal(err)
				}
				took, waiting = took-waiting, 0
			}
		})
		if m.Outcome != redistribute.Left || m.Moved == 0 {
			t.Errorf("round %d: %+v", round, m)
		}
		if m.Taken != took || m.Arrived != added || m.Start+m.Arrived != m.Moved+m.Expired+m.Taken+m.Remaining {
			t.Errorf("round %d: applications got %d and put %d, but the report is %+v", round, took, added, m)
		}
		if now := backendtest.Depth(t, p.C2, "DCQ1"); m.Remaining != now {
			t.Errorf("round %d: the depth is %d, but the report has %d", round, now, m.Remaining)
		}
		if err := held.Back(ctx); err != nil {
			t.Fatal(err)
		}
		p.WaitForDelivery(t)
	}
}

// Each condition that prevents a move is set up on real queue managers. Once all are removed, the move succeeds.
func TestMove_ConditionsThatPreventIt(t *testing.T) {
	t.Parallel()
	p := backendtest.NewPair(t, "DEFPSIST(YES)")
	ctx := t.Context()
	h := backendtest.Open(t, p.C2, "DCQ1", mqi.MQOO_OUTPUT|mqi.MQOO_BIND_NOT_FIXED)
	for i := range 30 {
		m := local.Message{MD: mqi.NewMD(), Body: []byte(fmt.Sprint(i))}
		if _, err := p.C2.Put(ctx, h, &m, mqi.PMO{}); err != nil {
			t.Fatal(err)
		}
	}
	p.Lower(t)
	byPriority := func(o *actions.Order) {
		o.Lever = decide.LeverOf([]rule.Action{{Verb: sample.VerbPriority, Value: "0"}}, false)
	}
	theirs, ours := backendtest.ConnectApp(t, p.QM2, ""), backendtest.ConnectApp(t, p.QM2, backendtest.Token)
	var reader local.Handle
	alter := func(c local.Conn, text string) func() { return func() { backendtest.MQSC(t, c, text) } }
	want := func(what string, m actions.Moved, outcome redistribute.Outcome, reason string) {
		t.Helper()
		if m.Outcome != outcome || m.Moved != 0 || m.Remaining != 30 || !strings.Contains(m.Reason, reason) {
			t.Errorf("%s: %+v, want %s because of %q", what, m, outcome, reason)
		}
	}
	for _, tc := range []struct {
		what       string
		order      func(*actions.Order)
		begin, end func()
		outcome    redistribute.Outcome
		reason     string
	}{
		{"GET(DISABLED)", nil, alter(p.C2, "ALTER QLOCAL(DCQ1) GET(DISABLED)"), alter(p.C2, "ALTER QLOCAL(DCQ1) GET(ENABLED)"), redistribute.Refused, "GET(DISABLED)"},
		{"a reader", nil, func() { reader = backendtest.Open(t, theirs, "DCQ1", mqi.MQOO_INPUT_SHARED) }, func() { _ = theirs.Close(ctx, reader, 0) }, redistribute.Reader, "open for input"},
		{"local messages land here", byPriority, func() {}, func() {}, redistribute.Refused, "CLWLUSEQ(LOCAL)"},
		{
			"no instance has a higher priority", byPriority, alter(p.C2, "ALTER QMGR CLWLUSEQ(ANY)"), alter(p.C2, "ALTER QMGR CLWLUSEQ(LOCAL)"),
			redistribute.Waiting, "no other instance",
		},
		{
			"the other instance is PUT(DISABLED)", nil,
			func() {
				backendtest.MQSC(t, p.C3, "ALTER QLOCAL(DCQ1) PUT(DISABLED)")
				p.WaitForRemote(t, "QM3 disabled", func(in *api.Instance) bool { return !in.Put })
			},
			func() {
				backendtest.MQSC(t, p.C3, "ALTER QLOCAL(DCQ1) PUT(ENABLED)")
				p.WaitForRemote(t, "QM3 enabled", func(in *api.Instance) bool { return in.Put })
			}, redistribute.Waiting, "no other instance",
		},
		{"a queue that is gone", func(o *actions.Order) { o.Base = "NONE" }, func() {}, func() {}, redistribute.Failed, ""},
	} {
		tc.begin()
		m := move(t, p, tc.order)
		if tc.outcome == redistribute.Failed {
			if m.Outcome != tc.outcome || m.Err == nil || m.Moved != 0 {
				t.Errorf("%s: %+v", tc.what, m)
			}
		} else {
			want(tc.what, m, tc.outcome, tc.reason)
		}
		tc.end()
	}
	cancelled, cancel := context.WithCancel(ctx)
	cancel()
	o := actions.Order{Queue: "DCQ1", Base: "DCQ1", Type: "QLOCAL"}
	if m := New(p.Link, p.Ledger, Options{}).Move(cancelled, o, func() error { return nil }, func(actions.Moved) {}); m.Outcome != redistribute.Cancelled || m.Moved != 0 {
		t.Errorf("cancelled before it began: %+v", m)
	}
	backendtest.Open(t, ours, "DCQ1", mqi.MQOO_INPUT_SHARED) // the daemon's own handle does not count as a reader
	backendtest.MQSC(t, p.C2, "ALTER QMGR CLWLUSEQ(ANY)")
	backendtest.MQSC(t, p.C3, "ALTER QLOCAL(DCQ1) CLWLPRTY(1)")
	p.WaitForRemote(t, "QM3's priority", func(in *api.Instance) bool { return in.Prty == 1 })
	if m := move(t, p, byPriority); m.Outcome != redistribute.Empty || m.Moved != 30 || m.To["QM3"] != 30 {
		t.Errorf("with no obstacle left: %+v", m)
	}
}
