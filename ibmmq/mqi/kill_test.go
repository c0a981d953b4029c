package mqi

import (
	"flag"
	"fmt"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/e2e/testseed"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/local/conntest"
	"github.com/situationd/situationd/mqengine/mqi"
)

var kills = flag.Int("mqi.kills", 8, "how often the helper is killed while it moves messages")

// However often the helper is killed during a transfer, each message ends up exactly once on one of the queues.
func TestTransfer_HelperKilled_NothingLostOrDoubled(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	r := testseed.Rand(t)
	x := newCluster(t, "")
	o := options(t, x.data)
	h := conntest.Open(t, x.c1, "Q", mqi.MQOO_OUTPUT)
	put, moved := 0, 0
	for range *kills {
		conntest.Command(t, x.c1, "ALTER QLOCAL(Q) PUT(ENABLED)")
		for conntest.Depth(t, x.c1, "Q") < 400 {
			for range 100 {
				conntest.Put(t, x.c1, h, fmt.Sprint(put), mqi.MQPMO_SYNCPOINT)
				put++
			}
			if err := x.c1.Commit(conntest.Context(t)); err != nil {
				t.Fatal(err)
			}
		}
		conntest.Command(t, x.c1, "ALTER QLOCAL(Q) PUT(DISABLED)")
		c := dialMQI(t, o)
		// Time the first unit, and kill the helper at a random point within the next four.
		begin := time.Now()
		res, err := c.Transfer(conntest.Context(t), api.TransferReq{From: "Q", To: "Q", Max: 50, Start: true})
		if err != nil {
			t.Fatal(err)
		}
		moved += len(res.Moved)
		kill := time.AfterFunc(time.Duration(r.Int64N(int64(4*time.Since(begin)))), c.helperPort.(*helperPort).helper.kill)
		moved += transferAll(t, c)
		kill.Stop()
		c.helperPort.(*helperPort).helper.kill()
		waitFor(t, "the queue manager has backed out", func() bool { return uncommitted(t, x.c1) == 0 })
	}
	if err := x.c1.Close(conntest.Context(t), h, 0); err != nil {
		t.Fatal(err)
	}
	transferAll(t, dialMQI(t, o))
	waitFor(t, "all messages have arrived", func() bool { return conntest.Depth(t, x.c2, "Q") == put })
	if left := conntest.Depth(t, x.c1, "Q"); left != 0 {
		t.Errorf("%d messages are left", left)
	}
	if got := len(browse(t, x.c2)); got != put {
		t.Errorf("only %d of %d messages are distinct; the others are duplicates", got, put)
	}
	t.Logf("%d messages, %d kills; %d moves were confirmed before a kill", put, *kills, moved)
}

// transferAll moves unit after unit until the queue is empty or the connection is lost.
func transferAll(t testing.TB, c *Conn) (moved int) {
	t.Helper()
	for first := true; ; first = false {
		res, err := c.Transfer(conntest.Context(t), api.TransferReq{From: "Q", To: "Q", Max: 50, Start: first})
		if err != nil {
			if mqi.ReasonOf(err) != mqi.MQRC_CONNECTION_BROKEN {
				t.Fatal(err)
			}
			return moved
		}
		if res.Stopped != "" {
			t.Fatalf("the unit stopped: %s", res.Stopped)
		}
		moved += len(res.Moved)
		if !res.More {
			return moved
		}
	}
}

// uncommitted returns UNCOM of Q.
func uncommitted(t testing.TB, c local.Conn) int {
	t.Helper()
	s, err := c.Sample(conntest.Context(t), 0)
	if err != nil {
		t.Fatal(err)
	}
	for i := range s.Queues {
		if s.Queues[i].Name == "Q" {
			return s.Queues[i].Uncom
		}
	}
	return 0
}
