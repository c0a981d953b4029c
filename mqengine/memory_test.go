package mqengine

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/mqengine/mqi"
)

func newCluster(t *testing.T, qmgrs ...string) *Cluster {
	t.Helper()
	c, err := NewCluster(testContext(t), "C1", qmgrs...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := c.Close(); err != nil {
			t.Error(err)
		}
	})
	return c
}

// mustCommand runs MQSC commands and fails the test if one is refused.
func mustCommand(t *testing.T, q *QueueManager, commands ...string) {
	t.Helper()
	if _, err := q.Command(testContext(t), commands...); err != nil {
		t.Fatal(err)
	}
}

func settle(t *testing.T, c *Cluster) {
	t.Helper()
	if err := c.Settle(testContext(t)); err != nil {
		t.Fatal(err)
	}
}

func TestNewMemory_RefusedCommand_Fails(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"DEFINE QLOCAL(A)\nDEFINE QLOCAL(A)": "DEFINE QLOCAL(A): AMQ8150E",
		"DEFINE QLOCAL(A) MAXDEPTH(MANY)":    "MAXDEPTH(MANY): a number from 0",
		"DEFINE QLOCL(A)":                    "did you mean QLOCAL?",
	} {
		if _, err := NewMemory(testContext(t), "QM1", text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %s", text, err, want)
		}
	}
	if _, err := NewMemory(testContext(t), "no name"); err == nil {
		t.Error("a name with a space was accepted")
	}
}

// A queue manager works inside a testing/synctest bubble, so that waits in an application's test take no real
// time.
func TestNewMemory_UnderSynctest(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		q, err := NewMemory(t.Context(), "QM1", "DEFINE QLOCAL(Q)")
		if err != nil {
			t.Fatal(err)
		}
		began := time.Now()
		if _, err := q.Get(t.Context(), "Q"); !errors.Is(err, mqi.MQRC_NO_MSG_AVAILABLE) || time.Since(began) < getWait {
			t.Errorf("an empty queue gives %v after %v", err, time.Since(began))
		}
		soon, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if _, err := q.Get(soon, "Q"); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("an ended context gives %v", err)
		}
		go func() {
			time.Sleep(time.Second)
			if err := q.Put(t.Context(), "Q", []byte("late")); err != nil {
				t.Error(err)
			}
		}()
		if m, err := q.Get(t.Context(), "Q"); err != nil || string(m.Body) != "late" {
			t.Errorf("got %+v, %v", m, err)
		}
		if err := q.Close(); err != nil {
			t.Error(err)
		}
		if err := q.Put(t.Context(), "Q", nil); !errors.Is(err, mqi.MQRC_CONNECTION_BROKEN) {
			t.Errorf("a put after the end gives %v", err)
		}
	})
}

// Settle waits for every kind of change, also at partial repositories, and ignores queue managers that have
// ended.
func TestCluster_Settle_FollowsChanges(t *testing.T) {
	t.Parallel()
	c := newCluster(t, "QM1", "QM2", "QM3", "QM4")
	puts := func(from string) error { return c.QMgr(from).Put(testContext(t), "Q", []byte("x")) }
	mustCommand(t, c.QMgr("QM3"), "DEFINE QLOCAL(Q) CLUSTER(C1) CLWLPRTY(5)", "DEFINE QALIAS(A) TARGET(Q) CLUSTER(C1)", "DEFINE QREMOTE(R) RNAME(Q) RQMNAME(QM4) CLUSTER(C1)")
	settle(t, c)
	for _, from := range []string{"QM1", "QM4"} {
		if err := puts(from); err != nil {
			t.Fatalf("%s: %v", from, err)
		}
		// Wait for the message, or it could be rerouted to the instance that is defined below.
		if _, err := c.QMgr("QM3").Get(testContext(t), "Q"); err != nil {
			t.Fatalf("%s: %v", from, err)
		}
	}
	mustCommand(t, c.QMgr("QM3"), "ALTER QLOCAL(Q) PUT(DISABLED)")
	settle(t, c)
	if err := puts("QM4"); !errors.Is(err, mqi.MQRC_CLUSTER_PUT_INHIBITED) {
		t.Errorf("a disabled queue gives %v", err)
	}
	mustCommand(t, c.QMgr("QM4"), "DEFINE QLOCAL(Q) CLUSTER(C1)", "SUSPEND QMGR CLUSTER(C1)")
	settle(t, c)
	if err := puts("QM1"); err != nil {
		t.Error(err)
	}
	if m, err := c.QMgr("QM4").Get(testContext(t), "Q"); err != nil || string(m.Body) != "x" {
		t.Errorf("got %+v, %v", m, err)
	}
	if err := c.QMgr("QM3").Close(); err != nil {
		t.Error(err)
	}
	mustCommand(t, c.QMgr("QM4"), "DELETE QLOCAL(Q)", "DEFINE QLOCAL(Q2) CLUSTER(C1)")
	settle(t, c)
	if err := c.QMgr("QM2").Put(testContext(t), "Q2", nil); err != nil {
		t.Error(err)
	}
}

// The members of a Cluster can also connect through manually defined sender and receiver channels.
func TestCluster_ManualChannels(t *testing.T) {
	t.Parallel()
	c := newCluster(t, "QM1", "QM2")
	mustCommand(t, c.QMgr("QM2"), "DEFINE QLOCAL(NEAR)", "DEFINE CHANNEL(A.B) CHLTYPE(RCVR)")
	mustCommand(t, c.QMgr("QM1"), "DEFINE QLOCAL(X) USAGE(XMITQ)\nDEFINE QREMOTE(FAR) RNAME(NEAR) RQMNAME(QM2) XMITQ(X)",
		"DEFINE CHANNEL(A.B) CHLTYPE(SDR) XMITQ(X) CONNAME(QM2)", "START CHANNEL(A.B)")
	if err := c.QMgr("QM1").Put(testContext(t), "FAR", []byte("x")); err != nil {
		t.Fatal(err)
	}
	if m, err := c.QMgr("QM2").Get(testContext(t), "NEAR"); err != nil || string(m.Body) != "x" {
		t.Errorf("got %+v, %v", m, err)
	}
}
