package backend

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/mqengine/qmgr"
	"github.com/situationd/situationd/situations"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/redistribute"
)

// pair is two queue managers on disk with real channels between them, each with
// an instance of DCQ1 in cluster C1.
type pair struct {
	qm2, qm3 *mqengine.QueueManager
	c2, c3   mqengine.Conn // these carry the daemon's owner token, so their handles do not count as readers
	link     *Link         // the link of QM2's daemon
	ledger   *redistribute.Ledger
	data     string // the data folder of QM2
}

func newPair(t testing.TB, attributes string) *pair {
	t.Helper()
	return newDelayedPair(t, attributes, 0)
}

// newDelayedPair is newPair with a QM2 that completes its cluster changes after a delay.
func newDelayedPair(t testing.TB, attributes string, delay time.Duration) *pair {
	t.Helper()
	p := &pair{data: t.TempDir(), ledger: redistribute.NewLedger(0, nil)}
	p.qm2, p.qm3 = startListeningQMgr(t, p.data, "QM2", delay), startListeningQMgr(t, t.TempDir(), "QM3", 0)
	p.c2, p.c3 = connectApp(t, p.qm2, token), connectApp(t, p.qm3, token)
	address := func(q *mqengine.QueueManager) string {
		host, port, _ := strings.Cut(q.Addr(), ":")
		return host + "(" + port + ")"
	}
	mqscRun(t, p.c2, "ALTER QMGR REPOS(C1)")
	mqscRun(t, p.c2, fmt.Sprintf("DEFINE CHANNEL(TO.QM2) CHLTYPE(CLUSRCVR) CLUSTER(C1) CONNAME('%s') SHORTTMR(1)", address(p.qm2)))
	mqscRun(t, p.c3, fmt.Sprintf("DEFINE CHANNEL(TO.QM3) CHLTYPE(CLUSRCVR) CLUSTER(C1) CONNAME('%s') SHORTTMR(1)", address(p.qm3)))
	mqscRun(t, p.c3, fmt.Sprintf("DEFINE CHANNEL(TO.QM2) CHLTYPE(CLUSSDR) CLUSTER(C1) CONNAME('%s') SHORTTMR(1)", address(p.qm2)))
	for _, c := range []mqengine.Conn{p.c2, p.c3} {
		mqscRun(t, c, "DEFINE QLOCAL(DCQ1) CLUSTER(C1) DEFBIND(NOTFIXED) MAXDEPTH(999999) "+attributes)
	}
	p.link = NewLink(LinkOptions{
		Dial: func(ctx context.Context) (Conn, error) {
			return p.qm2.Connect(ctx, qmgr.Appl{Tag: "situationd", Owner: token})
		},
		Retry: func() time.Duration { return 10 * time.Millisecond }, Logger: hclog.NewNullLogger(), Up: func() {},
	})
	run(t, p.link)
	return p
}

// startListeningQMgr creates and starts a queue manager that listens on loopback.
func startListeningQMgr(t testing.TB, data, name string, clusterDelay time.Duration) *mqengine.QueueManager {
	t.Helper()
	ctx := context.Background()
	if err := mqengine.Create(ctx, mqengine.CreateOptions{Data: data, Name: name}); err != nil {
		t.Fatal(err)
	}
	folder, err := mqengine.Folder(data, name)
	if err != nil {
		t.Fatal(err)
	}
	q, err := mqengine.Start(ctx, mqengine.Options{Name: name, Folder: folder, Listen: "127.0.0.1:0", Reserve: -1, ClusterDelay: clusterDelay})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := q.Stop(ctx); err != nil {
			t.Error(err)
		}
		if t.Failed() {
			if log, err := os.ReadFile(filepath.Join(folder, "errors", "AMQERR01.LOG")); err == nil {
				t.Logf("error log of %s:\n%s", name, log[max(0, len(log)-4000):])
			}
		}
	})
	return q
}

func mqscRun(t testing.TB, conn mqengine.Conn, text string) {
	t.Helper()
	cmd, bad := mqsc.Parse(text)
	if bad != nil {
		t.Fatalf("%s: %v", text, bad)
	}
	res, err := conn.Command(context.Background(), cmd)
	if err != nil || res.Failed {
		t.Fatalf("%s: %+v, %v", text, res, err)
	}
}

// lower disables puts on QM2's instance, and waits until QM2 knows another usable instance.
func (p *pair) lower(t testing.TB) {
	t.Helper()
	mqscRun(t, p.c2, "ALTER QLOCAL(DCQ1) PUT(DISABLED)")
	p.waitForRemote(t, "another instance", func(in *qmgr.Instance) bool { return in.Usable })
}

// waitForRemote waits until QM2 knows a remote instance for which ok returns true.
func (p *pair) waitForRemote(t testing.TB, what string, ok func(*qmgr.Instance) bool) {
	t.Helper()
	eventually(t, what, func() bool {
		res, err := p.c2.Instances(context.Background(), qmgr.InstancesReq{Queues: []string{"DCQ1"}, Subscribe: true})
		if err != nil {
			t.Fatal(err)
		}
		for i := range res.Instances {
			if in := &res.Instances[i]; !in.Local && ok(in) {
				return true
			}
		}
		return false
	})
}

// move runs one move as a rule with "put: DISABLED" would, and checks that the report adds up.
func (p *pair) move(t *testing.T, change func(*actions.Order)) actions.Moved {
	t.Helper()
	o := actions.Order{
		Queue: "DCQ1", Base: "DCQ1", Type: "QLOCAL",
		Lever: actions.LeverOf([]situations.Action{{Verb: situations.VerbPut, Value: "DISABLED"}}, false),
	}
	if change != nil {
		change(&o)
	}
	m := NewMover(p.link, p.ledger).Move(t.Context(), o, func() error { return nil }, func(actions.Moved) {})
	if got := m.Moved + m.Expired + m.Taken + m.Remaining; got != m.Start+m.Arrived {
		t.Errorf("the report does not add up: %+v", m)
	}
	return m
}

// browseAll returns all messages on a queue without removing them.
func browseAll(t *testing.T, conn mqengine.Conn, queue string) []*mqengine.Message {
	t.Helper()
	ctx := context.Background()
	h := open(t, conn, queue, mqi.MQOO_BROWSE)
	defer func() { _ = conn.Close(ctx, h, 0) }()
	var out []*mqengine.Message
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

// depth returns the queue's CURDEPTH.
func depth(t testing.TB, conn mqengine.Conn, queue string) int {
	t.Helper()
	return status(t, conn, queue).CurDepth
}

func status(t testing.TB, conn mqengine.Conn, queue string) mqengine.QueueStatus {
	t.Helper()
	s, err := conn.Sample(context.Background(), 0)
	if err != nil {
		t.Fatal(err)
	}
	for i := range s.Queues {
		if s.Queues[i].Name == queue {
			return s.Queues[i]
		}
	}
	t.Fatalf("no queue %s", queue)
	return mqengine.QueueStatus{}
}

// waitForDelivery waits until all messages that left QM2 have arrived on QM3. It also checks UNCOM, because
// CURDEPTH excludes the uncommitted batch that the channel is sending.
func (p *pair) waitForDelivery(t testing.TB) {
	t.Helper()
	eventually(t, "an empty transmission queue", func() bool {
		q := status(t, p.c2, "SYSTEM.CLUSTER.TRANSMIT.QUEUE")
		return q.CurDepth == 0 && q.Uncom == 0
	})
}
