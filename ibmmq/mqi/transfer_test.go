package mqi

import (
	"context"
	"strings"
	"testing"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/local/conntest"
	"github.com/situationd/situationd/mqengine/mqi"
)

func dialMQI(t testing.TB, o Options) *Conn {
	t.Helper()
	c, err := Dial(conntest.Context(t), o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Disconnect(context.Background()) })
	return c
}

// putKinds puts one message of each kind that matters for a move. The body names the kind.
func putKinds(t *testing.T, c local.Conn, h local.Handle) {
	t.Helper()
	add := func(body string, change func(*local.Message)) {
		m := conntest.Message(body)
		change(m)
		conntest.PutMessage(t, c, h, m, 0)
	}
	add("plain", func(*local.Message) {})
	add("properties", func(m *local.Message) {
		m.Props = []mqi.Property{{Name: "colour", Type: 's', Value: []byte("red")}}
		m.MD.Expiry, m.MD.Priority, m.MD.CorrelId, m.MD.ReplyToQ = 100_000, 7, mqi.MsgId{7}, "REPLY"
	})
	add("reply", func(m *local.Message) { m.MD.MsgType = mqi.MQMT_REPLY })
	add("grouped", func(m *local.Message) {
		m.MD.MsgFlags, m.MD.GroupId = mqi.MQMF_MSG_IN_GROUP, mqi.MsgId{1}
	})
	add("arrival", func(m *local.Message) { m.MD.Report, m.MD.ReplyToQ = mqi.MQRO_COA|mqi.MQRO_EXPIRATION, "REPLY" })
	add("receipt", func(m *local.Message) { m.MD.Report, m.MD.ReplyToQ = mqi.MQRO_COD, "REPLY" })
	add("nonpersistent", func(m *local.Message) { m.MD.Persistence = mqi.MQPER_NOT_PERSISTENT })
	add(strings.Repeat("long ", 50_000), func(*local.Message) {})
}

// Movable messages keep their descriptor and properties. All others stay and are counted by reason.
func TestTransfer_EveryKind(t *testing.T) {
	t.Parallel()
	x := newCluster(t, "BOTHRESH(2)")
	conntest.Command(t, x.c1, "DEFINE QLOCAL(REPLY)")
	h := conntest.Open(t, x.c1, "Q", conntest.OutputAndInput)
	conntest.Put(t, x.c1, h, "poison", 0)
	for range 2 {
		conntest.WantGet(t, x.c1, h, "poison", mqi.MQGMO_SYNCPOINT)
		if err := x.c1.Back(conntest.Context(t)); err != nil {
			t.Fatal(err)
		}
	}
	putKinds(t, x.c1, h)
	if err := x.c1.Close(conntest.Context(t), h, 0); err != nil {
		t.Fatal(err)
	}
	before := browse(t, x.c1)
	conntest.Command(t, x.c1, "ALTER QLOCAL(Q) PUT(DISABLED)")
	c := dialMQI(t, options(t, x.data))

	dry, err := c.Transfer(conntest.Context(t), api.TransferReq{From: "Q", To: "Q", Max: 50, Start: true, DryRun: true})
	if err != nil || len(dry.Moved) != 4 || dry.More || conntest.Depth(t, x.c1, "Q") != len(before) {
		t.Errorf("a dry run returned %+v, %v", dry, err)
	}
	res, err := c.Transfer(conntest.Context(t), api.TransferReq{From: "Q", To: "Q", Max: 50, Start: true, Skip: []api.MoveKey{keyOf(before["plain"])}})
	if err != nil {
		t.Fatal(err)
	}
	want := api.TransferResult{Moved: res.Moved, Grouped: 1, Poison: 1, Replies: 1, Receipts: 1, Nonpersistent: 1, Returned: 1}
	if res.Grouped != want.Grouped || res.Poison != want.Poison || res.Replies != want.Replies || res.Receipts != want.Receipts ||
		res.Nonpersistent != want.Nonpersistent || res.Returned != want.Returned || res.Stopped != "" || res.More || len(res.Moved) != 3 || res.Moved[0].QMgr != "QM2" {
		t.Errorf("Transfer returned %+v", res)
	}
	waitFor(t, "the messages arrive", func() bool { return conntest.Depth(t, x.c2, "Q") == 3 })
	for body, now := range browse(t, x.c2) {
		was := before[body]
		if now.MD.Expiry > was.MD.Expiry || was.MD.Expiry > 0 && now.MD.Expiry < was.MD.Expiry-600 {
			t.Errorf("%.20s: expiry %d became %d", body, was.MD.Expiry, now.MD.Expiry)
		}
		now.MD.Expiry = was.MD.Expiry
		was.MD.Report &^= mqi.MQRO_COA // QM1 has already sent the arrival report
		if now.MD != was.MD || len(now.Props) != len(was.Props) {
			t.Errorf("%.20s: %+v became %+v", body, was, now)
		}
	}
}

func keyOf(m *local.Message) api.MoveKey {
	return api.MoveKey{MsgId: m.MD.MsgId, CorrelId: m.MD.CorrelId, PutDateTime: m.MD.PutDateTime / 10 * 10} // the MQMD has a resolution of 10 ms
}

// browse returns the messages on Q, keyed by body.
func browse(t testing.TB, c local.Conn) map[string]*local.Message {
	t.Helper()
	h := conntest.Open(t, c, "Q", mqi.MQOO_BROWSE)
	defer func() { _ = c.Close(conntest.Context(t), h, 0) }()
	all := map[string]*local.Message{}
	for {
		m, err := c.Get(conntest.Context(t), h, mqi.NewMD(), mqi.GMO{Options: mqi.MQGMO_BROWSE_NEXT, MaxLength: -1})
		if mqi.ReasonOf(err) == mqi.MQRC_NO_MSG_AVAILABLE {
			return all
		}
		if err != nil {
			t.Fatal(err)
		}
		all[string(m.Body)] = m
	}
}

// Over a client channel with DEFPRESP(ASYNC), an oversized message is not lost and does not block others.
func TestTransfer_AsAClient_PassesOverLongMessages(t *testing.T) {
	t.Parallel()
	x := newCluster(t, "DEFPRESP(ASYNC)")
	conntest.Command(t, x.c1, "ALTER QLOCAL(SYSTEM.CLUSTER.TRANSMIT.QUEUE) MAXMSGL(40000)")
	h := conntest.Open(t, x.c1, "Q", mqi.MQOO_OUTPUT)
	for _, length := range []int{10, 50_000, 70_000, 20} { // 50,000 is too long for the put, 70,000 for the get
		m := conntest.Message(strings.Repeat("x", length))
		m.MD.Persistence, m.MD.Priority = mqi.MQPER_NOT_PERSISTENT, 12 // this priority causes a warning on every put
		if _, err := x.c1.Put(conntest.Context(t), h, m, mqi.PMO{}); mqi.ReasonOf(err) != mqi.MQRC_PRIORITY_EXCEEDS_MAXIMUM {
			t.Fatal(err)
		}
	}
	conntest.Command(t, x.c1, "ALTER QLOCAL(Q) PUT(DISABLED)")
	o := options(t, x.data, "MQSTANDIN_MAXMSGL=60000")
	o.Channel, o.Host = "SITD.SVRCONN", "127.0.0.1(1414)" // the stand-in never dials this address
	res, err := dialMQI(t, o).Transfer(conntest.Context(t), api.TransferReq{From: "Q", To: "Q", Max: 50, Start: true, Nonpersistent: true})
	if err != nil || len(res.Moved) != 2 || res.TooLong != 2 || res.Stopped != "" || conntest.Depth(t, x.c1, "Q") != 2 {
		t.Fatalf("Transfer returned %+v, %v", res, err)
	}
	waitFor(t, "the short messages arrive", func() bool { return conntest.Depth(t, x.c2, "Q") == 2 })
}
