package killtest

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"syscall"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/e2e/proctest"
	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/e2e/testdir"
	"github.com/situationd/situationd/internal/e2e/testseed"
	"github.com/situationd/situationd/mqengine/mqi"
)

const xmitQ = "SYSTEM.CLUSTER.TRANSMIT.QUEUE"

// cluster has three queue managers. Messages are put on QM1 and read on QM2 and QM3.
// Every channel connects through the proxy in front of its receiver.
type cluster struct {
	qm    [3]*proctest.QMgr
	front [3]*proctest.Proxy
}

// layout describes a cluster: its full repositories and its channel attributes.
type layout struct {
	name     string
	full     []int // indexes of the full repositories
	channels string
	// cross gives every member its own queue, to which the other members put.
	cross bool
}

// layouts vary the full repository: the putter's queue manager, that one and a reader's, or only a reader's.
// They also vary the channels: long batches, short batches, and channels that disconnect when idle.
var layouts = []layout{
	{name: "putter full", full: []int{0}},
	{name: "two full", full: []int{0, 1}, channels: " BATCHSZ(5)"},
	{name: "putter partial", full: []int{1}, channels: " DISCINT(1)"},
}

func newCluster(t *testing.T, queue string) *cluster {
	t.Helper()
	return newClusterOf(t, queue, layouts[0])
}

func newClusterOf(t *testing.T, queue string, l layout) *cluster {
	t.Helper()
	c, data := &cluster{}, testdir.Short(t)
	for i := range c.front {
		c.front[i] = proctest.NewProxy(t)
	}
	for i := range c.qm {
		name := fmt.Sprintf("QM%d", i+1)
		c.qm[i] = proctest.NewQMgr(t, &program, data, name, c.commands(i, queue, l), c.front[i])
		c.qm[i].Start(t)
	}
	if !l.cross {
		c.waitKnown(t)
	}
	return c
}

// commands returns the MQSC that defines member i. Its channels retry every second.
func (c *cluster) commands(i int, queue string, l layout) string {
	channel := func(to int, kind string) string {
		return fmt.Sprintf("DEFINE CHANNEL(TO.QM%d) CHLTYPE(%s) CONNAME('%s') CLUSTER(C1) SHORTTMR(1)%s\n", to+1, kind, c.front[to].ConnName(), l.channels)
	}
	text := logs + channel(i, "CLUSRCVR")
	if slices.Contains(l.full, i) {
		text = "ALTER QMGR REPOS(C1)\n" + text
	}
	for _, full := range l.full {
		if full != i {
			text += channel(full, "CLUSSDR")
			break // one sender is enough; the others are defined automatically
		}
	}
	if l.cross {
		return text + fmt.Sprintf("DEFINE QLOCAL(%s) CLUSTER(C1) DEFBIND(NOTFIXED) DEFPSIST(YES) MAXDEPTH(999999999)\n", crossQ(i))
	}
	if i == 0 {
		return text
	}
	return text + queue
}

// waitKnown waits until every member knows both instances. A member queries the repository when the queue is
// first opened. Until the reply arrives it knows only its local instance, and a redistribution fails with 2051.
func (c *cluster) waitKnown(t *testing.T) {
	t.Helper()
	for _, qm := range c.qm {
		conn, err := qm.Dial(t.Context(), "opener")
		if err != nil {
			t.Fatal(err)
		}
		proctest.WaitFor(t, "both instances known on "+qm.Name, func() (bool, error) {
			if h, _, err := conn.Open(t.Context(), mqi.OD{ObjectName: "DCQ1"}, mqi.MQOO_OUTPUT); err != nil {
				return false, err
			} else if err := conn.Close(t.Context(), h, 0); err != nil {
				return false, err
			}
			return len(qm.MQSC(t, "DISPLAY QUEUE(*) TYPE(QCLUSTER) WHERE(CLUSTER EQ C1)")) >= 2, nil
		})
		if err := conn.Disconnect(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
}

const dcq1 = "DEFINE QLOCAL(DCQ1) CLUSTER(C1) DEFBIND(NOTFIXED) DEFPSIST(YES) MAXDEPTH(999999999)\n"

// faultCounts counts the faults injected into a cluster.
type faultCounts struct {
	kills, cuts int
	freezes     int
	inDoubt     int // kills and cuts that left a channel of QM1 with messages in doubt
	links       int // links that were cut
}

// inDoubt returns the number of in-doubt messages on the sender channels of QM1.
func (c *cluster) inDoubt(t *testing.T) (n int) {
	t.Helper()
	for _, r := range c.qm[0].MQSC(t, "DISPLAY CHSTATUS(TO.*) CURMSGS CHLTYPE") {
		var sender bool
		var msgs int
		for _, f := range r.Fields {
			switch {
			case f.Key == "CHLTYPE" && f.Values[0] == "CLUSSDR":
				sender = true
			case f.Key == "CURMSGS":
				msgs, _ = strconv.Atoi(f.Values[0]) // CURMSGS is always a number
			}
		}
		if sender {
			n += msgs
		}
	}
	return n
}

// freeze suspends a random member for a while, as a busy host or a debugger would.
func (c *cluster) freeze(t *testing.T, r *rand.Rand, b *faultCounts) {
	b.freezes++
	m := c.qm[r.IntN(3)]
	m.Signal(t, syscall.SIGSTOP)
	pause(between(r, 50*time.Millisecond, 300*time.Millisecond))
	m.Signal(t, syscall.SIGCONT)
}

// injectFault kills and restarts a random member, or cuts connections. In three rounds out of four, the proxies
// stay blocked until the in-doubt messages are counted. In the others the cluster recovers as fast as it can.
func (c *cluster) injectFault(t *testing.T, r *rand.Rand, b *faultCounts) {
	countInDoubt := r.IntN(4) > 0
	victim := r.IntN(4)
	if victim == 3 {
		b.cuts++
		for i := range c.front {
			if i > 0 || r.IntN(2) == 0 {
				if countInDoubt {
					b.links += c.front[i].Block()
				} else {
					b.links += c.front[i].Cut()
				}
			}
		}
	} else {
		b.kills++
		c.qm[victim].Kill()
		if countInDoubt {
			c.front[1].Block()
			c.front[2].Block()
		}
		if victim > 0 {
			pause(between(r, 0, 100*time.Millisecond))
		}
		c.qm[victim].Start(t)
	}
	if countInDoubt {
		if c.inDoubt(t) > 0 {
			b.inDoubt++
		}
		pause(between(r, 0, 100*time.Millisecond))
	}
	for i := range c.front {
		c.front[i].Open()
	}
}

// drained reports whether QM1's transmission queue and both instances of the queue are empty.
func (c *cluster) drained(queue string) (bool, error) {
	ctx, cancel := context.WithTimeout(context.Background(), proctest.Timeout)
	defer cancel()
	for i, name := range []string{xmitQ, queue, queue} {
		if err := checkEmpty(ctx, c.qm[i], name); err != nil {
			return false, err
		}
	}
	return true, nil
}

// checkEmpty returns an error if a queue has messages, committed or not.
func checkEmpty(ctx context.Context, m *proctest.QMgr, name string) (err error) {
	conn, err := m.Dial(ctx, "watcher")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, conn.Disconnect(ctx)) }()
	for _, key := range []string{"CURDEPTH", "UNCOM"} {
		v, err := proctest.Show(ctx, conn, "DISPLAY QSTATUS("+name+") CURDEPTH UNCOM", key)
		if err != nil || v != "0" && v != "NO" {
			return errors.Join(err, fmt.Errorf("%s of %s on %s is %s", key, name, m.Name, v))
		}
	}
	return nil
}

func TestKill_ChannelDeliversExactlyOnce(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	r := testseed.Rand(t)
	if *rounds == 0 {
		exactlyOnce(t, r, layouts[r.IntN(len(layouts))], 2)
		return
	}
	for _, l := range layouts {
		t.Run(l.name, func(t *testing.T) { exactlyOnce(t, r, l, (*rounds+2)/len(layouts)) })
	}
}

// exactlyOnce injects faults into a cluster under load and accounts for every message.
func exactlyOnce(t *testing.T, r *rand.Rand, l layout, rounds int) {
	c := newClusterOf(t, dcq1, l)
	led := newLedger()
	traffic := &flow{limit: 2000}
	putters, getters := newAppGroup(t, led, traffic), newAppGroup(t, led, traffic)
	for i := range 6 {
		p := &putter{appGroup: putters, name: fmt.Sprintf("p%d", i), queue: "DCQ1", plain: i%2 == 0, r: rand.New(rand.NewPCG(r.Uint64(), 2))}
		putters.runReconnecting(c.qm[0], p.name, p.session)
	}
	for i := range 4 {
		g := &getter{appGroup: getters, m: c.qm[1+i%2], queue: "DCQ1", r: rand.New(rand.NewPCG(r.Uint64(), 3))}
		getters.runReconnecting(g.m, fmt.Sprintf("g%d", i), g.session)
	}
	var b faultCounts
	for range rounds {
		pause(between(r, 50*time.Millisecond, 400*time.Millisecond))
		if r.IntN(6) == 0 {
			c.freeze(t, r, &b)
		}
		c.injectFault(t, r, &b)
		if t.Failed() {
			return
		}
	}
	putters.stopAndWait()
	proctest.WaitFor(t, "the cluster drained", func() (bool, error) { return c.drained("DCQ1") })
	getters.stopAndWait()
	t.Logf("%s: %d kills, %d cuts of %d links, %d freezes; %d hit a channel in doubt", l.name, b.kills, b.cuts, b.links, b.freezes, b.inDoubt)
	led.compare(loggedIDs(t, c.qm[0], putLog), map[string][]string{
		"QM2": loggedIDs(t, c.qm[1], readLog), "QM3": loggedIDs(t, c.qm[2], readLog),
	}, nil).report(t)
}
