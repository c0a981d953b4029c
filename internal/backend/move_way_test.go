package backend

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/internal/xmitq"
	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/qmgr"
	"github.com/situationd/situationd/redistribute"
	"github.com/situationd/situationd/situations"
)

func ofLength(n int) func(*mqengine.Message) {
	return func(m *mqengine.Message) { m.Body = make([]byte, n) }
}

func TestMove_MessageTooLongForTheWay_StaysAndTheOthersMove(t *testing.T) {
	t.Parallel()
	const limit, fits = 40000, 40000 - xmitq.HeaderLength
	channel := func(t *testing.T, p *pair) {
		t.Helper()
		mqscRun(t, p.c3, "ALTER CHANNEL(TO.QM3) CHLTYPE(CLUSRCVR) MAXMSGL(40000)")
		p.waitForRemote(t, "the new limit", func(in *qmgr.Instance) bool { return in.MaxMsgL == limit })
	}
	here := func(object string) func(*testing.T, *pair) {
		return func(t *testing.T, p *pair) {
			t.Helper()
			mqscRun(t, p.c2, "ALTER "+object+" MAXMSGL(40000)")
		}
	}
	withProperty := func(m *mqengine.Message) {
		m.Body = make([]byte, fits)
		m.Props = []mqi.Property{{Name: "colour", Type: 's', Value: []byte("red")}}
	}
	for name, c := range map[string]struct {
		onIBM  bool
		narrow func(*testing.T, *pair)
		long   func(*mqengine.Message)
	}{
		"IBM MQ, channel":            {true, channel, ofLength(fits + 1)},
		"IBM MQ, properties":         {true, channel, withProperty},
		"IBM MQ, queue manager":      {true, here("QMGR"), ofLength(fits + 1)},
		"engine, transmission queue": {false, here("QLOCAL(" + xmitq.Shared + ")"), ofLength(limit + 1)},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := newPair(t, "")
			if c.onIBM {
				p.useLibrary(t)
			}
			putMessages(t, p, 1, c.long)
			putMessages(t, p, 2, ofLength(fits))
			c.narrow(t, p)
			p.lower(t)
			if m := p.move(t, nil); m.Moved != 2 || m.Remaining != 1 || !strings.Contains(m.Reason, "1 longer than") {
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
	p := newPair(t, "")
	putMessages(t, p, 1, nil)
	p.lower(t)
	mqscRun(t, p.c2, "STOP CHANNEL(TO.QM3) MODE(FORCE)")
	p.waitForRemote(t, "the stop", func(in *qmgr.Instance) bool { return in.Status == mqi.MQCHS_STOPPED })
	for _, m := range []actions.Moved{p.move(t, nil), p.useLibrary(t).move(t, nil)} {
		if m.Reason != "no other instance is ready; the channel TO.QM3 does not run" {
			t.Errorf("result of the move: %+v", m)
		}
	}
}

// onBothPairs runs a test on the engine and over the stand-in for IBM's library.
func onBothPairs(t *testing.T, attributes string, test func(*testing.T, *pair)) {
	t.Helper()
	t.Run("engine", func(t *testing.T) {
		t.Parallel()
		test(t, newPair(t, attributes))
	})
	t.Run("IBM MQ", func(t *testing.T) {
		t.Parallel()
		test(t, overLibrary(t, attributes))
	})
}

func (p *pair) setChannelLimit(t *testing.T, limit int) {
	t.Helper()
	mqscRun(t, p.c3, fmt.Sprintf("ALTER CHANNEL(TO.QM3) CHLTYPE(CLUSRCVR) MAXMSGL(%d)", limit))
	p.waitForRemote(t, "the new limit", func(in *qmgr.Instance) bool { return in.MaxMsgL == limit })
}

// endChannel leaves TO.QM3 inactive.
func (p *pair) endChannel(t *testing.T) {
	t.Helper()
	p.waitForRemote(t, "the channel's start", func(in *qmgr.Instance) bool { return in.QMgr == "QM3" && in.Status == mqi.MQCHS_RUNNING })
	p.waitForDelivery(t)
	mqscRun(t, p.c2, "STOP CHANNEL(TO.QM3) STATUS(INACTIVE)")
	p.waitForRemote(t, "the channel's end", func(in *qmgr.Instance) bool { return in.QMgr == "QM3" && in.Status == mqi.MQCHS_INACTIVE })
}

// addQM4 adds a third instance, to which a channel runs.
func (p *pair) addQM4(t *testing.T) mqengine.Conn {
	t.Helper()
	qm4 := startListeningQMgr(t, t.TempDir(), "QM4", 0)
	c4 := connectApp(t, qm4, token)
	mqscRun(t, c4, "DEFINE CHANNEL(TO.QM4) CHLTYPE(CLUSRCVR) CLUSTER(C1) CONNAME('"+strings.Replace(qm4.Addr(), ":", "(", 1)+")')")
	mqscRun(t, c4, "DEFINE CHANNEL(TO.QM2) CHLTYPE(CLUSSDR) CLUSTER(C1) CONNAME('"+strings.Replace(p.qm2.Addr(), ":", "(", 1)+")')")
	mqscRun(t, c4, "DEFINE QLOCAL(DCQ1) CLUSTER(C1) DEFBIND(NOTFIXED)")
	p.waitForRemote(t, "QM4", func(in *qmgr.Instance) bool { return in.QMgr == "QM4" && in.Status == mqi.MQCHS_RUNNING })
	return c4
}

func TestMove_RaisedLimit_CountsOnceTheChannelRestarts(t *testing.T) {
	t.Parallel()
	onBothPairs(t, "", func(t *testing.T, p *pair) {
		t.Helper()
		putMessages(t, p, 1, ofLength(50000))
		putMessages(t, p, 1, nil)
		p.setChannelLimit(t, 40000)
		p.lower(t)
		p.endChannel(t)
		m := p.move(t, nil)
		if m.Moved != 1 || !strings.Contains(m.Reason, "50,000 bytes") || !strings.Contains(m.Reason, "the channel TO.QM3 has MAXMSGL(40000)") {
			t.Fatalf("before the change: %+v", m)
		}
		p.setChannelLimit(t, 100000)
		if m := p.move(t, nil); m.TooLong.Remedy != "restart the channel TO.QM3" {
			t.Fatalf("after the change: %+v", m)
		}
		p.endChannel(t)
		if m := p.move(t, nil); m.Moved != 1 || depth(t, p.c3, "DCQ1") != 2 {
			t.Errorf("after the restart: %+v", m)
		}
	})
}

func TestChannelLimits_Former_ByStartOfTheChannel(t *testing.T) {
	t.Parallel()
	const day = "2026-03-10"
	file := filepath.Join(t.TempDir(), "channels.json")
	restarted := func() *channelLimits {
		link := NewLink(LinkOptions{})
		link.KeepChannelLimitsIn(file)
		return &link.limits
	}
	row := func(channel, limit, at, altered string) map[string]string {
		return map[string]string{"CHANNEL": channel, "STATUS": "RUNNING", "MAXMSGL": limit, "CLUSDATE": day, "CLUSTIME": at, "ALTDATE": altered, "ALTTIME": at}
	}
	for _, step := range [][2]string{{"40000", "08.00.00"}, {"50000", "10.00.00"}, {"60000", "12.00.00"}, {"60000", "14.00.00"}} {
		restarted().observe([]map[string]string{
			row("RAISED", step[0], step[1], day), row("WIDE", "9000000", step[1], day), row("RENEWED", "9000000", step[1], "2025-01-01"),
		}, time.Now())
	}
	for _, c := range []struct {
		channel, started string
		want             int
	}{
		{"RAISED", "09.00.00", 40000}, {"RAISED", "11.00.00", 50000}, {"RAISED", "13.00.00", 0}, {"RAISED", "", 40000},
		{"WIDE", "07.00.00", defaultMaxMsgL}, {"WIDE", "09.00.00", 0}, {"RENEWED", "07.00.00", 0},
	} {
		if got := restarted().former(map[string]string{"CHANNEL": c.channel, "CHSTADA": day, "CHSTATI": c.started}); got != c.want {
			t.Errorf("%+v: got %d", c, got)
		}
	}
}

func TestMove_OneNarrowChannel_LongMessagesGoWhereTheyFit(t *testing.T) {
	t.Parallel()
	onBothPairs(t, "", func(t *testing.T, p *pair) {
		t.Helper()
		putMessages(t, p, 4, ofLength(50000))
		putMessages(t, p, 1, ofLength(70000))
		putMessages(t, p, 4, nil)
		c4 := p.addQM4(t)
		mqscRun(t, c4, "ALTER CHANNEL(TO.QM4) CHLTYPE(CLUSRCVR) MAXMSGL(60000)")
		p.waitForRemote(t, "the limit of QM4", func(in *qmgr.Instance) bool { return in.MaxMsgL == 60000 })
		p.setChannelLimit(t, 40000)
		p.lower(t)
		m := p.move(t, func(o *actions.Order) { o.Version = 2 })
		if m.Moved != 8 || m.Left.Refused != 1 || !strings.Contains(m.TooLong.Why, "TO.QM4 has MAXMSGL(60000)") {
			t.Errorf("result of the move: %+v", m)
		}
		for _, arrived := range browseAll(t, p.c3, "DCQ1") {
			if len(arrived.Body) > 40000 {
				t.Errorf("%d bytes went over the narrow channel", len(arrived.Body))
			}
		}
	})
}

func TestMove_ClosedWay_IsTriedOnlyIfThereIsNoOther(t *testing.T) {
	t.Parallel()
	onBothPairs(t, "", func(t *testing.T, p *pair) {
		t.Helper()
		putMessages(t, p, 12, nil)
		c4 := p.addQM4(t)
		p.lower(t)
		p.endChannel(t)
		moveTo := func(want string) {
			mover := NewMover(p.link, p.ledger)
			mover.SetClosedWays(func() map[string]string { return map[string]string{"TO.QM3": "no answer"} })
			o := actions.Order{Queue: "DCQ1", Base: "DCQ1", Type: "QLOCAL", Version: 2, Limit: 6}
			if m := mover.Move(t.Context(), o, func() error { return nil }, func(actions.Moved) {}); m.To[want] != 6 {
				t.Errorf("want all on %s: %+v", want, m)
			}
		}
		moveTo("QM4")
		mqscRun(t, c4, "ALTER QLOCAL(DCQ1) PUT(DISABLED)")
		p.waitForRemote(t, "the change", func(in *qmgr.Instance) bool { return !in.Put })
		moveTo("QM3")
	})
}

func TestMove_ChannelFailsToStart_MessageIsNotMovedAndMayMoveAgain(t *testing.T) {
	t.Parallel()
	onBothPairs(t, "CLWLPRTY(5)", func(t *testing.T, p *pair) {
		t.Helper()
		db, err := actions.OpenDB(filepath.Join(t.TempDir(), "state.db"))
		if err != nil {
			t.Fatal(err)
		}
		defer db.Close()
		p.ledger = redistribute.NewLedger(0, db)
		putMessages(t, p, 3, nil)
		mqscRun(t, p.c2, "ALTER QLOCAL(DCQ1) CLWLPRTY(0) CLWLUSEQ(ANY)")
		p.endChannel(t)
		mqscRun(t, p.c3, "STOP CHANNEL(TO.QM3)")
		m := p.move(t, func(o *actions.Order) { o.Lever.Verb = situations.VerbPriority })
		if m.Moved != 0 || m.Remaining != 3 || !strings.Contains(m.Reason, "1 message could not be sent and is back") {
			t.Errorf("result of the move: %+v", m)
		}
		for _, ledger := range []*redistribute.Ledger{p.ledger, redistribute.NewLedger(0, db)} {
			if known, err := ledger.Known("DCQ1", time.Now()); len(known) > 0 || err != nil {
				t.Errorf("the ledger has %d messages: %v", len(known), err)
			}
		}
	})
}
