package mover

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/statedb"
	"github.com/situationd/situationd/internal/backend/backendtest"
	"github.com/situationd/situationd/internal/backend/xmitq"
	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/redistribute"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

func ofLength(n int) func(*local.Message) {
	return func(m *local.Message) { m.Body = make([]byte, n) }
}

func TestMove_MessageTooLongForTheWay_StaysAndTheOthersMove(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	const limit, fits = 40000, 40000 - xmitq.HeaderLength
	channel := func(t *testing.T, p *backendtest.Pair) {
		t.Helper()
		backendtest.MQSC(t, p.C3, "ALTER CHANNEL(TO.QM3) CHLTYPE(CLUSRCVR) MAXMSGL(40000)")
		p.WaitForRemote(t, "the new limit", func(in *api.Instance) bool { return in.MaxMsgL == limit })
	}
	here := func(object string) func(*testing.T, *backendtest.Pair) {
		return func(t *testing.T, p *backendtest.Pair) {
			t.Helper()
			backendtest.MQSC(t, p.C2, "ALTER "+object+" MAXMSGL(40000)")
		}
	}
	withProperty := func(m *local.Message) {
		m.Body = make([]byte, fits)
		m.Props = []mqi.Property{{Name: "colour", Type: 's', Value: []byte("red")}}
	}
	for name, c := range map[string]struct {
		onIBM  bool
		narrow func(*testing.T, *backendtest.Pair)
		long   func(*local.Message)
	}{
		"IBM MQ, channel":            {true, channel, ofLength(fits + 1)},
		"IBM MQ, properties":         {true, channel, withProperty},
		"IBM MQ, queue manager":      {true, here("QMGR"), ofLength(fits + 1)},
		"engine, transmission queue": {false, here("QLOCAL(" + xmitq.Shared + ")"), ofLength(limit + 1)},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := backendtest.NewPair(t, "")
			if c.onIBM {
				p.UseLibrary(t)
			}
			putMessages(t, p, 1, c.long)
			putMessages(t, p, 2, ofLength(fits))
			c.narrow(t, p)
			p.Lower(t)
			if m := move(t, p, nil); m.Moved != 2 || m.Remaining != 1 || !strings.Contains(m.Reason, "1 longer than") {
				t.Errorf("result of the move: %+v", m)
			}
		})
	}
}

func TestPathState_Longest_ChannelWithoutOwnLimit(t *testing.T) {
	t.Parallel()
	var p pathState
	p.limitTo("", "104857600")
	p.addChannelLimit("TO.QM3", "0")
	for reported, want := range map[int]int{0: 4194304 - 428, 50000: 50000 - 428} {
		if got := p.lowestLimit(reported).Longest(); got != want {
			t.Errorf("the target reports %d: the limit is %d, want %d", reported, got, want)
		}
	}
}

func TestMove_StoppedChannel_IsNamed(t *testing.T) {
	t.Parallel()
	p := backendtest.NewPair(t, "")
	putMessages(t, p, 1, nil)
	p.Lower(t)
	backendtest.MQSC(t, p.C2, "STOP CHANNEL(TO.QM3) MODE(FORCE)")
	p.WaitForRemote(t, "the stop", func(in *api.Instance) bool { return in.Status == mqi.MQCHS_STOPPED })
	for _, m := range []actions.Moved{move(t, p, nil), move(t, p.UseLibrary(t), nil)} {
		if m.Reason != "no other instance is ready; the channel TO.QM3 does not run" {
			t.Errorf("result of the move: %+v", m)
		}
	}
}

// onBothPairs runs a test on the engine and over the stand-in for IBM's library.
func onBothPairs(t *testing.T, attributes string, test func(*testing.T, *backendtest.Pair)) {
	t.Helper()
	t.Run("engine", func(t *testing.T) {
		t.Parallel()
		test(t, backendtest.NewPair(t, attributes))
	})
	t.Run("IBM MQ", func(t *testing.T) {
		t.Parallel()
		test(t, overLibrary(t, attributes))
	})
}

func TestMove_RaisedLimit_CountsOnceTheChannelRestarts(t *testing.T) {
	t.Parallel()
	onBothPairs(t, "", func(t *testing.T, p *backendtest.Pair) {
		t.Helper()
		putMessages(t, p, 1, ofLength(50000))
		putMessages(t, p, 1, nil)
		p.SetChannelLimit(t, 40000)
		p.Lower(t)
		p.EndChannel(t)
		m := move(t, p, nil)
		if m.Moved != 1 || !strings.Contains(m.Reason, "50,000 bytes") || !strings.Contains(m.Reason, "the channel TO.QM3 has MAXMSGL(40000)") {
			t.Fatalf("before the change: %+v", m)
		}
		p.SetChannelLimit(t, 100000)
		if m := move(t, p, nil); m.TooLong.Remedy != "restart the channel TO.QM3" {
			t.Fatalf("after the change: %+v", m)
		}
		p.EndChannel(t)
		if m := move(t, p, nil); m.Moved != 1 || backendtest.Depth(t, p.C3, "DCQ1") != 2 {
			t.Errorf("after the restart: %+v", m)
		}
	})
}

func TestMove_OneNarrowChannel_LongMessagesGoWhereTheyFit(t *testing.T) {
	t.Parallel()
	onBothPairs(t, "", func(t *testing.T, p *backendtest.Pair) {
		t.Helper()
		putMessages(t, p, 4, ofLength(50000))
		putMessages(t, p, 1, ofLength(70000))
		putMessages(t, p, 4, nil)
		c4 := p.AddQM4(t)
		backendtest.MQSC(t, c4, "ALTER CHANNEL(TO.QM4) CHLTYPE(CLUSRCVR) MAXMSGL(60000)")
		p.WaitForRemote(t, "the limit of QM4", func(in *api.Instance) bool { return in.MaxMsgL == 60000 })
		p.SetChannelLimit(t, 40000)
		p.Lower(t)
		m := move(t, p, func(o *actions.Order) { o.Origin = rule.BuiltInRule })
		if m.Moved != 8 || m.Left.Refused != 1 || !strings.Contains(m.TooLong.Why, "TO.QM4 has MAXMSGL(60000)") {
			t.Errorf("result of the move: %+v", m)
		}
		for _, arrived := range browseAll(t, p.C3, "DCQ1") {
			if len(arrived.Body) > 40000 {
				t.Errorf("%d bytes went over the narrow channel", len(arrived.Body))
			}
		}
	})
}

func TestMove_ClosedWay_IsTriedOnlyIfThereIsNoOther(t *testing.T) {
	t.Parallel()
	onBothPairs(t, "", func(t *testing.T, p *backendtest.Pair) {
		t.Helper()
		putMessages(t, p, 12, nil)
		c4 := p.AddQM4(t)
		p.Lower(t)
		p.EndChannel(t)
		moveTo := func(want string) {
			mover := New(p.Link, p.Ledger, Options{ClosedWays: func() map[string]string { return map[string]string{"TO.QM3": "no answer"} }})
			o := actions.Order{Queue: "DCQ1", Base: "DCQ1", Type: "QLOCAL", Origin: rule.BuiltInRule, Limit: 6}
			if m := mover.Move(t.Context(), o, func() error { return nil }, func(actions.Moved) {}); m.To[want] != 6 {
				t.Errorf("want all on %s: %+v", want, m)
			}
		}
		moveTo("QM4")
		backendtest.MQSC(t, c4, "ALTER QLOCAL(DCQ1) PUT(DISABLED)")
		p.WaitForRemote(t, "the change", func(in *api.Instance) bool { return !in.Put })
		moveTo("QM3")
	})
}

func TestMove_ChannelFailsToStart_MessageIsNotMovedAndMayMoveAgain(t *testing.T) {
	t.Parallel()
	onBothPairs(t, "CLWLPRTY(5)", func(t *testing.T, p *backendtest.Pair) {
		t.Helper()
		db, err := statedb.Open(filepath.Join(t.TempDir(), "state.db"))
		if err != nil {
			t.Fatal(err)
		}
		defer db.Close()
		p.Ledger = redistribute.NewLedger(0, db)
		putMessages(t, p, 3, nil)
		backendtest.MQSC(t, p.C2, "ALTER QLOCAL(DCQ1) CLWLPRTY(0) CLWLUSEQ(ANY)")
		p.EndChannel(t)
		backendtest.MQSC(t, p.C3, "STOP CHANNEL(TO.QM3)")
		m := move(t, p, func(o *actions.Order) { o.Lever.Verb = sample.VerbPriority })
		if m.Moved != 0 || m.Remaining != 3 || !strings.Contains(m.Reason, "1 message could not be sent and is back") {
			t.Errorf("result of the move: %+v", m)
		}
		for _, ledger := range []*redistribute.Ledger{p.Ledger, redistribute.NewLedger(0, db)} {
			if known, err := ledger.Known("DCQ1", time.Now()); len(known) > 0 || err != nil {
				t.Errorf("the ledger has %d messages: %v", len(known), err)
			}
		}
	})
}
