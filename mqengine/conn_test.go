package mqengine

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/e2e/testdir"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/local/conntest"
	"github.com/situationd/situationd/mqengine/mqi"
)

// Every test of Conn runs both in-process and over the socket, since the two must behave identically.
func TestConn(t *testing.T) {
	t.Parallel()
	tests := append(conntest.Calls(),
		conntest.Test{Name: "readers", Run: testReaders},
		conntest.Test{Name: "sample since", Run: testSampleSince},
		conntest.Test{Name: "watch", Run: testWatch},
		conntest.Test{Name: "watch during disconnect", Run: testWatchDuringDisconnect},
		conntest.Test{Name: "move", Run: testMove},
		conntest.Test{Name: "instances", Run: testInstances},
		conntest.Test{Name: "explain", Run: testExplain},
	)
	for _, tt := range tests {
		t.Run("in process/"+tt.Name, func(t *testing.T) {
			t.Parallel()
			q := startMemory(t, newMemoryStore(t))
			tt.Run(t, func() local.Conn { return connectTo(t, q) })
		})
		t.Run("socket/"+tt.Name, func(t *testing.T) {
			t.Parallel()
			_, folder := startFolder(t, testdir.Short(t))
			tt.Run(t, func() local.Conn { return dialTo(t, folder) })
		})
	}
}

func testReaders(t *testing.T, connect func() local.Conn) {
	a, b := connect(), connect()
	run(t, a, "DEFINE QLOCAL(Q)")
	h := open(t, b, "Q", mqi.MQOO_INPUT_SHARED|mqi.MQOO_OUTPUT)
	st, ok := statusOf(t, a, "Q")
	if !ok || len(st.Readers) != 1 || st.Readers[0].Tag != "test" || st.Readers[0].Owner != "owner" || st.OpProcs != 1 {
		t.Errorf("status %+v, %v", st, ok)
	}
	if err := b.Close(testContext(t), h, 0); err != nil {
		t.Fatal(err)
	}
	if st, _ := statusOf(t, a, "Q"); len(st.Readers) != 0 {
		t.Errorf("readers after the close: %v", st.Readers)
	}
}

// changedSince returns a sample without the command queue, whose status the command server changes
// asynchronously.
func changedSince(t *testing.T, c local.Conn, revision uint64) (*local.Sample, error) {
	s, err := c.Sample(testContext(t), revision)
	if err == nil {
		s.Queues = slices.DeleteFunc(s.Queues, func(q local.QueueStatus) bool { return q.Name == "SYSTEM.ADMIN.COMMAND.QUEUE" })
	}
	return s, err
}

func testSampleSince(t *testing.T, connect func() local.Conn) {
	c := connect()
	run(t, c, "DEFINE QLOCAL(ONE)")
	run(t, c, "DEFINE QLOCAL(TWO) MAXDEPTH(10)")
	first, err := c.Sample(testContext(t), 0)
	if err != nil {
		t.Fatal(err)
	}
	if !first.Full || first.Started == 0 || len(first.Queues) < 3 {
		t.Fatalf("the first sample is full: %v, of %d queues", first.Full, len(first.Queues))
	}
	put(t, c, open(t, c, "TWO", mqi.MQOO_OUTPUT), "x", 0)
	run(t, c, "DELETE QLOCAL(ONE)")
	second, err := changedSince(t, c, first.Revision)
	if err != nil {
		t.Fatal(err)
	}
	if second.Full || len(second.Queues) != 1 || len(second.Deleted) != 1 || second.Deleted[0] != "ONE" {
		t.Fatalf("the second sample is %+v", second)
	}
	// The row has its attributes although they did not change.
	if two := second.Queues[0]; two.Name != "TWO" || two.CurDepth != 1 || two.Attributes == nil || two.Attributes.MaxDepth != 10 {
		t.Errorf("TWO is %+v", two)
	}
	third, err := changedSince(t, c, second.Revision)
	if err != nil || len(third.Queues) != 0 || third.Started != first.Started {
		t.Errorf("the third sample is %+v, %v", third, err)
	}
	// Another connection can use the same revision, and also gets the attributes.
	other, err := changedSince(t, connect(), first.Revision)
	if err != nil || len(other.Queues) != 1 || other.Queues[0].Attributes == nil {
		t.Errorf("another connection's sample is %+v, %v", other, err)
	}
}

// A watch that begins while its connection ends is refused, or ends with it.
func testWatchDuringDisconnect(t *testing.T, connect func() local.Conn) {
	for range 50 {
		c, left := connect(), make(chan error)
		go func() { left <- c.Disconnect(t.Context()) }()
		changes, refused := c.Watch(t.Context())
		if err := <-left; err != nil {
			t.Fatal(err)
		}
		for open := refused == nil; open; {
			select {
			case _, open = <-changes:
			default:
				t.Fatal("the watch outlives its connection")
			}
		}
	}
}

func testWatch(t *testing.T, connect func() local.Conn) {
	c, w := connect(), connect()
	run(t, c, "DEFINE QLOCAL(Q) MAXDEPTH(10) QDEPTHHI(20) QDEPTHLO(10)")
	ctx, cancel := context.WithCancel(testContext(t))
	changes, err := w.Watch(ctx)
	if err != nil {
		t.Fatal(err)
	}
	queue := "Q"
	expect := func(what string, kind local.ChangeKind) {
		t.Helper()
		timeout := time.NewTimer(testTimeout)
		defer timeout.Stop()
		for {
			select {
			case ch, ok := <-changes:
				if !ok {
					t.Fatalf("%s: the watch ended", what)
				}
				if ch.Queue == queue && ch.Kind&kind != 0 {
					return
				}
			case <-timeout.C:
				t.Fatalf("%s: no event", what)
			}
		}
	}
	h := open(t, c, "Q", outputAndInput)
	expect("an open for input", local.ReadersChanged)
	run(t, c, "ALTER QLOCAL(Q) PUT(ENABLED) CLWLRANK(3)")
	expect("an alter", local.AttributesChanged)
	put(t, c, h, "1", 0)
	put(t, c, h, "2", 0)
	expect("depth up", local.DepthHigh)
	wantGet(t, c, h, "1", 0)
	expect("depth down", local.DepthLow)
	if err := c.Close(testContext(t), h, 0); err != nil {
		t.Fatal(err)
	}
	expect("a close", local.ReadersChanged)
	queue = "FULL"
	run(t, c, "DEFINE QLOCAL(FULL) MAXDEPTH(2) QDEPTHHI(50)")
	expect("a definition", local.AttributesChanged)
	h = open(t, c, "FULL", mqi.MQOO_OUTPUT)
	put(t, c, h, "1", 0)
	expect("half full", local.DepthHigh)
	put(t, c, h, "2", 0)
	expect("full", local.DepthHigh)
	cancel()
	for range changes { //nolint:revive // the watch ends by closing its channel
	}
}

func testMove(t *testing.T, connect func() local.Conn) {
	c := connect()
	run(t, c, "DEFINE QLOCAL(Q)")
	put(t, c, open(t, c, "Q", mqi.MQOO_OUTPUT), "stays", 0)
	// The queue has no other instance, so nothing moves.
	res, err := c.Move(testContext(t), api.MoveReq{From: "Q", To: "Q", Max: 50})
	if err != nil {
		t.Fatal(err)
	}
	if len(res.Moved) != 0 || res.Depth != 1 {
		t.Errorf("moved %+v", res)
	}
}

func testInstances(t *testing.T, connect func() local.Conn) {
	c := connect()
	res, err := c.Instances(testContext(t), api.InstancesReq{Queues: []string{"A", "B"}})
	if err != nil {
		t.Fatal(err)
	}
	if len(res.Known) != 2 {
		t.Errorf("instances %+v", res)
	}
}

func testExplain(t *testing.T, connect func() local.Conn) {
	c := connect()
	run(t, c, "DEFINE QLOCAL(Q)")
	e, err := c.Explain(testContext(t), api.ExplainReq{Queue: "Q"})
	if err != nil || e.Chosen == nil || *e.Chosen != "QM1" || e.From != "QM1" || e.Steps == nil || e.Share["QM1"] != 1 {
		t.Errorf("%+v, %v", e, err)
	}
	_, err = c.Explain(testContext(t), api.ExplainReq{Queue: "NONE"})
	var failed *mqi.Error
	if !errors.As(err, &failed) || failed.Reason != mqi.MQRC_UNKNOWN_OBJECT_NAME || !strings.Contains(failed.Detail, "QM1 has no queue NONE") {
		t.Errorf("unknown queue: %v", err)
	}
	run(t, c, "ALTER QLOCAL(Q) PUT(DISABLED)")
	if e, err = c.Explain(testContext(t), api.ExplainReq{Queue: "Q"}); err != nil || e.Chosen != nil || e.Reason != mqi.MQRC_PUT_INHIBITED.Error() {
		t.Errorf("disabled: %+v, %v", e, err)
	}
}
