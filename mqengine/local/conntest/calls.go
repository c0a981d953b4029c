package conntest

import (
	"context"
	"errors"
	"strings"
	"sync"
	"testing"

	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

func testPutGet(t *testing.T, connect func() local.Conn) {
	c := connect()
	if name, qmid := c.QMgr(); name != "QM1" || !strings.HasPrefix(qmid, "QM1_2") {
		t.Errorf("queue manager %q, QMID %q", name, qmid)
	}
	Command(t, c, "DEFINE QLOCAL(Q)")
	h := Open(t, c, "Q", OutputAndInput|mqi.MQOO_BROWSE)
	body := []byte("first")
	res, err := c.Put(Context(t), h, &local.Message{MD: mqi.NewMD(), Body: body}, mqi.PMO{})
	if err != nil {
		t.Fatal(err)
	}
	copy(body, "other") // the caller may reuse its buffer
	if res.MsgId.IsZero() || res.PutDateTime == 0 || res.ResolvedQName != "Q" || res.ResolvedQMgrName != "QM1" {
		t.Errorf("put result %+v", res)
	}
	Put(t, c, h, "", 0)
	m, err := c.Get(Context(t), h, mqi.NewMD(), mqi.GMO{Options: mqi.MQGMO_BROWSE_FIRST, MaxLength: -1})
	if err != nil {
		t.Fatal(err)
	}
	if string(m.Body) != "first" || m.Length != 5 || m.MD.MsgId != res.MsgId {
		t.Errorf("browsed %+v", m)
	}
	copy(m.Body, "YYYYY") // changing a browsed body must not change the queued message
	WantGet(t, c, h, "first", 0)
	WantGet(t, c, h, "", 0)
	WantEmpty(t, c, h)
	if _, err := c.Put1(Context(t), mqi.OD{ObjectName: "Q"}, Message("by put1"), mqi.PMO{}); err != nil {
		t.Fatal(err)
	}
	WantGet(t, c, h, "by put1", 0)
	if err := c.Close(Context(t), h, 0); err != nil {
		t.Error(err)
	}
	if _, reason := Get(t, c, h, 0); reason != mqi.MQRC_HOBJ_ERROR {
		t.Errorf("get on a closed handle gives %v", reason)
	}
}

// Descriptors that are all zero mean the defaults.
func testZeroDescriptors(t *testing.T, connect func() local.Conn) {
	c := connect()
	Command(t, c, "DEFINE QLOCAL(Q) DEFPRTY(7)")
	h := Open(t, c, "Q", OutputAndInput)
	if _, err := c.Put(Context(t), h, &local.Message{Body: []byte("a")}, mqi.PMO{}); err != nil {
		t.Fatal(err)
	}
	if _, err := c.Put1(Context(t), mqi.OD{ObjectName: "Q"}, &local.Message{Body: []byte("b")}, mqi.PMO{}); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"a", "b"} {
		m, err := c.Get(Context(t), h, mqi.MD{}, mqi.GMO{})
		if err != nil {
			t.Fatal(err)
		}
		if string(m.Body) != want || m.MD.Priority != 7 || m.MD.Expiry != mqi.MQEI_UNLIMITED || m.MD.MsgType != mqi.MQMT_DATAGRAM {
			t.Errorf("got %+v", m)
		}
	}
}

func testSyncpoint(t *testing.T, connect func() local.Conn) {
	a, b := connect(), connect()
	Command(t, a, "DEFINE QLOCAL(Q)")
	ha, hb := Open(t, a, "Q", OutputAndInput), Open(t, b, "Q", OutputAndInput)
	Put(t, a, ha, "one", mqi.MQPMO_SYNCPOINT)
	WantEmpty(t, b, hb)
	if err := a.Commit(Context(t)); err != nil {
		t.Fatal(err)
	}
	WantGet(t, b, hb, "one", mqi.MQGMO_SYNCPOINT)
	WantEmpty(t, a, ha)
	if err := b.Back(Context(t)); err != nil {
		t.Fatal(err)
	}
	WantGet(t, a, ha, "one", 0)
}

func testErrors(t *testing.T, connect func() local.Conn) {
	c := connect()
	_, _, err := c.Open(Context(t), mqi.OD{ObjectName: "NO.SUCH"}, mqi.MQOO_OUTPUT)
	var e *mqi.Error
	if !errors.As(err, &e) || e.Reason != mqi.MQRC_UNKNOWN_OBJECT_NAME || e.Op != "MQOPEN" || e.Object != "NO.SUCH" || e.CompCode != mqi.MQCC_FAILED {
		t.Errorf("open gives %#v", err)
	}
	Command(t, c, "DEFINE QLOCAL(Q) PUT(DISABLED)")
	h := Open(t, c, "Q", mqi.MQOO_OUTPUT)
	_, err = c.Put(Context(t), h, Message("x"), mqi.PMO{})
	if !errors.Is(err, mqi.MQRC_PUT_INHIBITED) || !strings.Contains(err.Error(), "MQPUT Q: MQRC_PUT_INHIBITED (2051)") {
		t.Errorf("put gives %v", err)
	}
	if _, err := c.Put(Context(t), 0, Message("x"), mqi.PMO{}); !errors.Is(err, mqi.MQRC_HOBJ_ERROR) {
		t.Errorf("put to handle 0 gives %v", err)
	}
	if _, err := c.Put(Context(t), 99, Message("x"), mqi.PMO{}); !errors.Is(err, mqi.MQRC_HOBJ_ERROR) {
		t.Errorf("put to handle 99 gives %v", err)
	}
}

func testTruncation(t *testing.T, connect func() local.Conn) {
	c := connect()
	Command(t, c, "DEFINE QLOCAL(Q)")
	h := Open(t, c, "Q", OutputAndInput)
	Put(t, c, h, "0123456789", 0)
	m, err := c.Get(Context(t), h, mqi.NewMD(), mqi.GMO{MaxLength: 4})
	if !errors.Is(err, mqi.MQRC_TRUNCATED_MSG_FAILED) {
		t.Fatalf("got %+v, %v", m, err)
	}
	m, err = c.Get(Context(t), h, mqi.NewMD(), mqi.GMO{MaxLength: 4, Options: mqi.MQGMO_ACCEPT_TRUNCATED_MSG})
	if !errors.Is(err, mqi.MQRC_TRUNCATED_MSG_ACCEPTED) || m == nil || string(m.Body) != "0123" || m.Length != 10 {
		t.Fatalf("got %+v, %v", m, err)
	}
	WantEmpty(t, c, h)
}

func testWaitingGet(t *testing.T, connect func() local.Conn) {
	a, b := connect(), connect()
	Command(t, a, "DEFINE QLOCAL(Q)")
	ha, hb := Open(t, a, "Q", mqi.MQOO_INPUT_SHARED), Open(t, b, "Q", mqi.MQOO_OUTPUT)
	got := make(chan string, 1)
	go func() {
		m, err := a.Get(Context(t), ha, mqi.NewMD(), mqi.GMO{Options: mqi.MQGMO_WAIT, WaitInterval: mqi.MQWI_UNLIMITED, MaxLength: -1})
		if err != nil {
			got <- err.Error()
			return
		}
		got <- string(m.Body)
	}()
	Put(t, b, hb, "at last", 0)
	if s := <-got; s != "at last" {
		t.Errorf("the waiting get gives %q", s)
	}
	_, err := a.Get(Context(t), ha, mqi.NewMD(), mqi.GMO{Options: mqi.MQGMO_WAIT, WaitInterval: 20, MaxLength: -1})
	if !errors.Is(err, mqi.MQRC_NO_MSG_AVAILABLE) {
		t.Errorf("an expired wait gives %v", err)
	}
}

func testCancelledGet(t *testing.T, connect func() local.Conn) {
	c := connect()
	Command(t, c, "DEFINE QLOCAL(Q)")
	h := Open(t, c, "Q", OutputAndInput)
	ctx, cancel := context.WithCancel(Context(t))
	ended := make(chan error, 1)
	go func() {
		_, err := c.Get(ctx, h, mqi.NewMD(), mqi.GMO{Options: mqi.MQGMO_WAIT, WaitInterval: mqi.MQWI_UNLIMITED, MaxLength: -1})
		ended <- err
	}()
	cancel()
	if err := <-ended; !errors.Is(err, context.Canceled) {
		t.Errorf("a cancelled get gives %v", err)
	}
	Put(t, c, h, "still here", 0)
	WantGet(t, c, h, "still here", 0)
}

func testPipelined(t *testing.T, connect func() local.Conn) {
	c := connect()
	Command(t, c, "DEFINE QLOCAL(Q) MAXDEPTH(100000)")
	h := Open(t, c, "Q", OutputAndInput)
	var wg sync.WaitGroup
	const callers, each = 300, 5 // more callers than local.MaxOutstanding
	for range callers {
		wg.Go(func() {
			for range each {
				if _, err := c.Put(Context(t), h, Message("x"), mqi.PMO{}); err != nil {
					t.Error(err)
					return
				}
			}
		})
	}
	wg.Wait()
	if depth := Depth(t, c, "Q"); depth != callers*each {
		t.Errorf("depth %d, want %d", depth, callers*each)
	}
}

func testCommands(t *testing.T, connect func() local.Conn) {
	c := connect()
	Command(t, c, "DEFINE QLOCAL('lower.case') DESCR('it''s quoted') MAXDEPTH(7)")
	res := Command(t, c, "DISPLAY QLOCAL('lower.case') DESCR MAXDEPTH")
	text := ""
	for _, f := range res.Responses[0].Fields {
		text += f.Key + "=" + strings.Join(f.Values, ",") + ";"
	}
	if !strings.Contains(text, "DESCR=it's quoted;") || !strings.Contains(text, "MAXDEPTH=7;") {
		t.Errorf("DISPLAY gives %s", text)
	}
}

func testProperties(t *testing.T, connect func() local.Conn) {
	c := connect()
	Command(t, c, "DEFINE QLOCAL(Q)")
	h := Open(t, c, "Q", OutputAndInput)
	msg := Message("with properties")
	msg.Props = []mqi.Property{{Name: "colour", Type: 's', Value: []byte("red")}, {Name: "n", Type: 'i', Value: make([]byte, 8)}}
	msg.MD.ReplyToQ = "REPLY"
	msg.MD.Format = "MQSTR"
	msg.MD.CorrelId = mqi.MsgId{7}
	if _, err := c.Put(Context(t), h, msg, mqi.PMO{}); err != nil {
		t.Fatal(err)
	}
	m, err := c.Get(Context(t), h, mqi.NewMD(), mqi.GMO{MaxLength: -1})
	if err != nil {
		t.Fatal(err)
	}
	if len(m.Props) != 2 || m.Props[0].Name != "colour" || string(m.Props[0].Value) != "red" ||
		m.MD.ReplyToQ != "REPLY" || m.MD.Format != "MQSTR" || m.MD.CorrelId != (mqi.MsgId{7}) {
		t.Errorf("got %+v", m)
	}
}

func testDisconnect(t *testing.T, connect func() local.Conn) {
	a, b := connect(), connect()
	Command(t, a, "DEFINE QLOCAL(Q)")
	ha, hb := Open(t, a, "Q", OutputAndInput), Open(t, b, "Q", mqi.MQOO_OUTPUT)
	Put(t, b, hb, "committed by MQDISC", mqi.MQPMO_SYNCPOINT)
	if err := b.Disconnect(Context(t)); err != nil {
		t.Fatal(err)
	}
	WantGet(t, a, ha, "committed by MQDISC", 0)
	if _, err := b.Put(Context(t), hb, Message("x"), mqi.PMO{}); !errors.Is(err, mqi.MQRC_HCONN_ERROR) {
		t.Errorf("put after MQDISC gives %v", err)
	}
	if err := b.Disconnect(Context(t)); err != nil {
		t.Errorf("a second MQDISC gives %v", err)
	}
}
