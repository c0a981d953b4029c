package killtest

import (
	"context"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/e2e/proctest"
	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/e2e/testseed"
	"github.com/situationd/situationd/mqengine/mqi"
)

// crossQ returns the name of member i's queue.
func crossQ(i int) string { return fmt.Sprintf("CROSS.Q%d", i+1) }

// crossLayout is the layout in which every member puts to all others.
var crossLayout = layout{name: "crossing", full: []int{0, 1}, channels: " BATCHSZ(20)", cross: true}

// Messages flow between three queue managers in all six directions while members are killed and connections are
// cut. Every message that was put must be read exactly once. The long form sends 200 messages per fault.
func TestKill_MessagesCross(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	r := testseed.Rand(t)
	faults, messages := 4, int64(400)
	if *rounds > 0 {
		faults, messages = *rounds, 200*int64(*rounds)
	}
	c := newClusterOf(t, "", crossLayout)
	c.waitCrossQueuesKnown(t)
	led, traffic := newLedger(), &flow{limit: 2000}
	putters, getters := newAppGroup(t, led, traffic), newAppGroup(t, led, traffic)
	for from := range c.qm {
		for to := range c.qm {
			if from != to {
				p := &putter{appGroup: putters, name: fmt.Sprintf("p%d%d", from+1, to+1), queue: crossQ(to), plain: (from+to)%2 == 0, r: rand.New(rand.NewPCG(r.Uint64(), 2))}
				putters.runReconnecting(c.qm[from], p.name, p.session)
			}
		}
		g := &getter{appGroup: getters, m: c.qm[from], queue: crossQ(from), r: rand.New(rand.NewPCG(r.Uint64(), 3))}
		getters.runReconnecting(g.m, "getter", g.session)
	}
	b := c.injectFaults(t, r, faults)
	if t.Failed() {
		return
	}
	proctest.WaitFor(t, "enough messages have crossed", func() (bool, error) {
		if n := traffic.got.Load(); n < messages {
			return false, fmt.Errorf("%d of %d", n, messages)
		}
		return true, nil
	})
	putters.stopAndWait()
	proctest.WaitFor(t, "the cluster drained", c.allDrained)
	getters.stopAndWait()
	t.Logf("%d kills, %d cuts of %d links, %d freezes; %d hit a channel in doubt", b.kills, b.cuts, b.links, b.freezes, b.inDoubt)
	var puts []string
	reads := map[string][]string{}
	for _, m := range c.qm {
		puts = append(puts, loggedIDs(t, m, putLog)...)
		reads[m.Name] = loggedIDs(t, m, readLog)
	}
	v := led.compare(puts, reads, nil)
	v.report(t)
	if v.read < int(messages) {
		t.Errorf("%d messages crossed, want at least %d", v.read, messages)
	}
}

// injectFaults injects n kills and cuts, with random pauses and freezes between them.
func (c *cluster) injectFaults(t *testing.T, r *rand.Rand, n int) (b faultCounts) {
	for b.kills+b.cuts < n && !t.Failed() {
		pause(between(r, 50*time.Millisecond, 300*time.Millisecond))
		if r.IntN(8) == 0 {
			c.freeze(t, r, &b)
		}
		c.injectFault(t, r, &b)
	}
	return b
}

// waitCrossQueuesKnown waits until every member can put to the queues of the others.
func (c *cluster) waitCrossQueuesKnown(t *testing.T) {
	t.Helper()
	for from := range c.qm {
		conn, err := c.qm[from].Dial(t.Context(), "opener")
		if err != nil {
			t.Fatal(err)
		}
		for to := range c.qm {
			proctest.WaitFor(t, fmt.Sprintf("%s known on %s", crossQ(to), c.qm[from].Name), func() (bool, error) {
				h, _, err := conn.Open(t.Context(), mqi.OD{ObjectName: crossQ(to)}, mqi.MQOO_OUTPUT)
				if err != nil {
					return false, err
				}
				return true, conn.Close(t.Context(), h, 0)
			})
		}
		if err := conn.Disconnect(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
}

// allDrained reports whether the transmission queue and the application queue of every member are empty.
func (c *cluster) allDrained() (bool, error) {
	ctx, cancel := context.WithTimeout(context.Background(), proctest.Timeout)
	defer cancel()
	for i, m := range c.qm {
		for _, name := range []string{xmitQ, crossQ(i)} {
			if err := checkEmpty(ctx, m, name); err != nil {
				return false, err
			}
		}
	}
	return true, nil
}
