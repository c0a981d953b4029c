package qmgr

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/e2e/testseed"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// chaos applies random events to a cluster: puts, commands, crashes and broken links.
type chaos struct {
	t       *rapid.T
	w       *clusterNet
	handles map[*netNode]uint32
	put     []string // texts of the successful puts
	tried   int
}

func (c *chaos) node() *netNode { return rapid.SampledFrom(c.w.nodes).Draw(c.t, "node") }

// request makes a call without delivering any frames. It returns false if there is no immediate reply.
func (c *chaos) request(n *netNode, req api.Request) (Reply, bool) {
	if n.m.sessions.conns[1] == nil {
		n.connect()
	}
	n.tag++
	n.step(Call{Conn: 1, Tag: n.tag, Request: req})
	r, ok := n.replies[n.tag]
	return r, ok
}

func (c *chaos) putOne(n *netNode) {
	if !n.up {
		return
	}
	if c.handles[n] == 0 {
		r, ok := c.request(n, api.OpenReq{OD: mqi.OD{ObjectName: "DCQ1"}, Options: putNotFixed})
		if !ok {
			c.request(n, api.CancelReq{Tag: n.tag})
			return
		}
		if r.Reason != mqi.MQRC_NONE {
			return
		}
		c.handles[n] = r.Result.(api.OpenResult).Handle
	}
	c.tried++
	text := fmt.Sprintf("%s-%d", n.name, c.tried)
	n.lastBody++
	n.bodies[n.lastBody] = []byte(text)
	md := mqi.NewMD()
	md.Persistence = mqi.MQPER_PERSISTENT
	r, ok := c.request(n, api.PutReq{Handle: c.handles[n], MD: md, Body: BodyRef{ID: n.lastBody, Len: len(text)}})
	switch {
	case !ok:
		c.t.Fatal("a put got no reply")
	case r.Reason == mqi.MQRC_NONE:
		c.put = append(c.put, text)
	case r.Reason != mqi.MQRC_CLUSTER_PUT_INHIBITED && r.Reason != mqi.MQRC_PUT_INHIBITED && r.Reason != mqi.MQRC_Q_FULL:
		c.t.Fatalf("put at %s: %v", n.name, r.Reason)
	}
}

func (c *chaos) command(n *netNode, text string) {
	if !n.up {
		return
	}
	cmd, err := mqsc.Parse(text)
	if err != nil {
		c.t.Fatal(err)
	}
	c.request(n, api.CommandReq{Command: cmd})
}

func (c *chaos) crash(n *netNode) {
	if n.up {
		n.crash()
		delete(c.handles, n)
	} else {
		n.start()
	}
}

func (c *chaos) deliver(k int) {
	for range k {
		ends := c.w.ends()
		if len(ends) == 0 {
			return
		}
		c.w.deliver(rapid.SampledFrom(ends).Draw(c.t, "end"))
	}
}

// heal restarts all nodes, restores the network and enables all instances, so that every message can arrive.
func (c *chaos) heal() {
	c.w.cut = map[string]bool{}
	for _, n := range c.w.nodes {
		if !n.up {
			n.start()
		}
	}
	for _, n := range c.w.nodes[1:] {
		c.command(n, "ALTER QLOCAL(DCQ1) PUT(ENABLED) MAXDEPTH(5000)")
	}
	c.w.pass(30 * time.Minute)
}

// allTexts returns the bodies on all queues except transmission queues.
func (c *chaos) allTexts() []string {
	var out []string
	for _, n := range c.w.nodes {
		for _, q := range n.m.catalog.sortedQueues() {
			if q.attr.xmit {
				continue
			}
			out = append(out, n.texts(q.name)...)
		}
	}
	return out
}

// No persistent message whose put succeeded is lost or duplicated, despite crashes, broken links and
// put-inhibited instances.
func TestClusterChaos(t *testing.T) {
	slowtest.Mark(t)
	checkChaos(t, 0)
}

// The same holds while channels switch their transmission queues.
func TestClusterChaos_WithSwitches(t *testing.T) {
	slowtest.Mark(t)
	checkChaos(t, 8)
}

// switchQueues changes the transmission queues that the channels of a queue manager should use.
func (c *chaos) switchQueues(n *netNode) {
	c.command(n, rapid.SampledFrom([]string{
		"ALTER QMGR DEFCLXQ(CHANNEL)", "ALTER QMGR DEFCLXQ(SCTQ)", "DELETE QLOCAL(XQ)", "DELETE QLOCAL(" + ownXmitQOfQM3 + ")",
		"DEFINE QLOCAL(XQ) USAGE(XMITQ) CLCHNAME('TO.*') REPLACE", "DEFINE QLOCAL(XQ) USAGE(XMITQ) CLCHNAME('TO.QM2') REPLACE",
	}).Draw(c.t, "definition"))
}

// checkChaos runs random events. switches is the weight of switchQueues among them.
func checkChaos(t *testing.T, switches int) {
	testseed.Check(t, func(rt *rapid.T) {
		w, qm1, qm2, qm3 := threeMembers(t)
		c := &chaos{t: rt, w: w, handles: map[*netNode]uint32{}}
		actions := []struct {
			weight int
			do     func()
		}{
			{20, func() { c.putOne(qm1) }},
			{4, func() { c.putOne(c.node()) }},
			{20, func() { c.deliver(rapid.IntRange(1, 6).Draw(rt, "n")) }},
			{2, func() { c.crash(c.node()) }},
			{2, func() { c.node().cutLinks() }},
			{2, func() { w.pass(time.Second) }},
			{1, func() { w.pass(time.Minute) }},
			{2, func() {
				n := rapid.SampledFrom([]*netNode{qm2, qm3}).Draw(rt, "host")
				c.command(n, "ALTER QLOCAL(DCQ1) PUT("+rapid.SampledFrom([]string{"ENABLED", "DISABLED"}).Draw(rt, "put")+")")
			}},
			{1, func() {
				n := rapid.SampledFrom([]*netNode{qm2, qm3}).Draw(rt, "host")
				c.command(n, fmt.Sprintf("ALTER QLOCAL(DCQ1) CLWLRANK(%d)", rapid.IntRange(0, 2).Draw(rt, "rank")))
			}},
			{1, func() { c.command(qm2, "ALTER QLOCAL(DCQ1) MAXDEPTH(3)") }},
			{1, func() {
				c.command(qm1, rapid.SampledFrom([]string{"STOP", "START"}).Draw(rt, "verb")+" CHANNEL(TO.QM2)")
			}},
			{switches, func() { c.switchQueues(qm1) }},
			{switches / 2, func() { qm1.cutLinks() }},
			{switches / 4, func() { c.switchQueues(c.node()) }},
		}
		var weighted []int
		for i, a := range actions {
			weighted = append(weighted, slices.Repeat([]int{i}, a.weight)...)
		}
		for range rapid.IntRange(1, 120).Draw(rt, "steps") {
			actions[rapid.SampledFrom(weighted).Draw(rt, "action")].do()
		}
		c.heal()
		c.command(qm1, "START CHANNEL(TO.QM2)")
		w.pass(30 * time.Minute)
		got, want := c.allTexts(), slices.Clone(c.put)
		slices.Sort(got)
		slices.Sort(want)
		if !slices.Equal(got, want) {
			for _, n := range w.nodes {
				rt.Logf("%s: transmit %v, status %s\nlog %q", n.name, n.texts(sharedTransmitQ), n.show("DISPLAY CHSTATUS(*)", "CHANNEL", "CHLTYPE", "STATUS"), n.log)
			}
			rt.Fatalf("arrived\n%v\nwant\n%v", got, want)
		}
		for _, n := range w.nodes {
			if len(n.disk.bodies) > len(n.disk.messages) {
				rt.Fatalf("%s keeps %d bodies for %d messages", n.name, len(n.disk.bodies), len(n.disk.messages))
			}
		}
	})
}
