package enginetest

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/situationd/situationd/mqengine/internal/channel"
	"github.com/situationd/situationd/mqengine/internal/qmgr"
)

// inFlightMax limits the frames in flight in one direction. A window of four batches and its control frames
// needs far fewer.
const inFlightMax = 64

// network carries frames between nodes. Frames may be delayed or lost, but are never reordered.
type network struct {
	s       *sim
	links   []*link // open ones, oldest first
	ends    map[endKey]*linkEnd
	down    map[direction]bool // routes that are cut
	slow    map[direction]bool
	blocked map[*node]bool // nodes that refuse new links
	doubt   map[string]*doubt
	// longest is the longest transit time of any frame.
	longest time.Duration
	// Totals sent: messages in batches, and bytes of frames.
	messages, bytes int
}

type endKey struct {
	node *node
	link qmgr.LinkID
}

// direction is the one-way route between two nodes.
type direction struct{ from, to *node }

// link is one connection.
type link struct {
	ends       [2]*linkEnd
	broken     bool // nothing more is sent
	notifyEnds bool // both ends see the break even if the route is cut
}

// linkEnd is one side of a link, with the frames in flight towards it.
type linkEnd struct {
	l      *link
	side   int
	node   *node
	id     qmgr.LinkID
	queue  []arrival
	last   time.Time
	closed bool // this side closed the link or was notified of its end
	name   string
}

// arrival is a frame, or a notification that the link is down.
type arrival struct {
	sent time.Time
	at   time.Time
	data []byte
	down string
}

// doubt tracks the unconfirmed messages of a sending channel.
type doubt struct {
	sent, confirmed uint64
	open            bool // a link broke while sent was greater than confirmed
}

func (w *network) init(s *sim) {
	w.s = s
	w.ends = map[endKey]*linkEnd{}
	w.doubt = map[string]*doubt{}
	w.down = map[direction]bool{}
	w.slow = map[direction]bool{}
	w.blocked = map[*node]bool{}
}

func (e *linkEnd) other() *linkEnd { return e.l.ends[1-e.side] }

// dial connects or fails after a network delay.
func (w *network) dial(n *node, d qmgr.Dial) {
	w.s.note(n, "dial", uint64(d.Link))
	n.later(0, func() { n.step(qmgr.LinkAsked{Link: d.Link}) })
	i := slices.IndexFunc(w.s.nodes, func(to *node) bool { return to.addr == d.Addr })
	if i < 0 { // no node has that address yet
		n.later(w.delay(n, n), func() { n.step(qmgr.LinkDown{Link: d.Link, Reason: "connection refused"}) })
		return
	}
	to := w.s.nodes[i]
	n.later(w.delay(n, to)+w.delay(to, n), func() {
		if !to.up || w.blocked[to] || w.down[direction{n, to}] || w.down[direction{to, n}] {
			n.step(qmgr.LinkDown{Link: d.Link, Reason: "connection refused"})
			return
		}
		to.lastLink++
		l := &link{}
		l.ends[0] = &linkEnd{l: l, side: 0, node: n, id: d.Link, last: w.s.now}
		l.ends[1] = &linkEnd{l: l, side: 1, node: to, id: ^qmgr.LinkID(0) - to.lastLink, last: w.s.now}
		w.links = append(w.links, l)
		w.ends[endKey{n, d.Link}], w.ends[endKey{to, l.ends[1].id}] = l.ends[0], l.ends[1]
		w.s.printf("%s connects to %s", n.name, to.name)
		to.step(qmgr.LinkAccepted{Link: l.ends[1].id, Remote: n.addr})
		if n.up {
			n.step(qmgr.LinkUp{Link: d.Link})
		}
	})
}

func (w *network) delay(from, to *node) time.Duration {
	if w.s.broken.unseededDelays && rand.IntN(100) == 0 {
		return w.s.cfg.wireMax
	}
	d := w.s.between(w.s.cfg.wireMin, w.s.cfg.wireMax)
	if w.slow[direction{from, to}] {
		d *= slowFactor
	}
	return d
}

// send queues a frame for delivery to the other end.
func (w *network) send(n *node, f outFrame) {
	w.s.counts.Frames++
	if f.frame.Kind == channel.FrameHello || f.frame.Kind == channel.FrameHeartbeat {
		n.later(0, func() { n.step(qmgr.LinkAsked{Link: f.link}) })
	}
	e := w.ends[endKey{n, f.link}]
	if e == nil || e.l.broken {
		return
	}
	w.messages += len(f.frame.Messages)
	w.bytes += len(f.data)
	w.watchSent(e, f.frame)
	to := e.other()
	if r := w.s.rebuilding; r != nil {
		r.sent(n, to.node, f.data)
	}
	w.schedule(to, arrival{data: f.data})
	if len(to.queue) > inFlightMax {
		w.s.fail("%d frames are on their way from %s to %s: the window has no bound", len(to.queue), n.name, to.node.name)
	}
}

// schedule queues an arrival at one end, after all earlier arrivals.
func (w *network) schedule(to *linkEnd, a arrival) {
	a.sent, a.at = w.s.now, w.s.now.Add(w.delay(to.other().node, to.node))
	if a.at.Before(to.last) {
		a.at = to.last
	}
	to.last = a.at
	to.queue = append(to.queue, a)
	w.s.at(a.at, func() { w.deliver(to) })
}

// deliver processes the arrivals that are due at one end, unless the route is cut.
func (w *network) deliver(to *linkEnd) {
	isCut := w.down[direction{to.other().node, to.node}] && !to.l.notifyEnds
	if to.closed || !to.node.up || isCut {
		return
	}
	for len(to.queue) > 0 && !to.queue[0].at.After(w.s.now) && !to.closed && to.node.up {
		a := to.queue[0]
		to.queue = to.queue[1:]
		if a.down != "" {
			w.notifyDown(to, a.down)
			return
		}
		w.longest = max(w.longest, w.s.now.Sub(a.sent))
		w.deliverFrame(to, a.data)
	}
}

func (w *network) deliverFrame(to *linkEnd, data []byte) {
	n := to.node
	f, err := channel.DecodeFrame(data, channel.DefaultLimits(), n.newBody)
	if err != nil {
		w.s.fail("%s cannot read a frame: %v", n.name, err)
		return
	}
	w.s.note(n, "frame", uint64(to.id))
	w.s.noteBytes(data)
	if w.s.text != nil {
		w.s.printf("%s <- %s %s seq %d, %d messages, batch %d", n.name, to.other().node.name, frameName(f.Kind), f.Seq, len(f.Messages), f.Batch)
	}
	w.watchReceived(to, f)
	n.step(qmgr.LinkFrame{Link: to.id, Frame: f})
}

// notifyDown closes one side of a link and sends LinkDown to its node.
func (w *network) notifyDown(e *linkEnd, reason string) {
	w.detach(e)
	w.s.note(e.node, "down", uint64(e.id))
	e.node.step(qmgr.LinkDown{Link: e.id, Reason: reason})
}

// detach closes one side of a link, and removes the link once both sides are closed.
func (w *network) detach(e *linkEnd) {
	e.closed, e.queue = true, nil
	delete(w.ends, endKey{e.node, e.id})
	if e.other().closed {
		w.links = slices.DeleteFunc(w.links, func(l *link) bool { return l == e.l })
	}
}

// close shuts a link down from one side. Frames sent earlier still arrive.
func (w *network) close(n *node, id qmgr.LinkID) {
	e := w.ends[endKey{n, id}]
	if e == nil {
		return
	}
	w.watchBroken(e.l)
	e.l.broken = true
	w.detach(e)
	if !e.other().closed {
		w.schedule(e.other(), arrival{down: "closed by the other end"})
	}
}

// breakLink drops the frames in flight from a random one onward, and notifies both ends.
func (w *network) breakLink(l *link, reason string, notifyEnds bool) {
	w.watchBroken(l)
	l.broken, l.notifyEnds = true, notifyEnds
	for _, e := range l.ends {
		if e.closed {
			continue
		}
		e.queue = e.queue[:w.s.rng.IntN(len(e.queue)+1)]
		if !e.node.up {
			w.detach(e)
			continue
		}
		w.schedule(e, arrival{down: reason})
	}
}

// crashed breaks all links of a node.
func (w *network) crashed(n *node) {
	for _, l := range slices.Clone(w.links) {
		if l.ends[0].node == n || l.ends[1].node == n {
			w.breakLink(l, "connection reset", false)
		}
	}
}

// breakLinks breaks every link between two nodes and notifies both.
func (w *network) breakLinks(a, b *node, reason string) {
	for _, l := range slices.Clone(w.links) {
		from, to := l.ends[0].node, l.ends[1].node
		isForward := from == a && to == b
		isBackward := from == b && to == a
		if isForward || isBackward {
			w.breakLink(l, reason, true)
		}
	}
}

// breakInbound breaks every link that other nodes opened to a node.
func (w *network) breakInbound(to *node) {
	for _, l := range slices.Clone(w.links) {
		if l.ends[1].node == to {
			w.breakLink(l, "connection reset by peer", true)
		}
	}
}

// cut stalls all traffic from one node to another. Frames are lost only if one side abandons the link.
func (w *network) cut(from, to *node) {
	if !w.down[direction{from, to}] {
		w.down[direction{from, to}] = true
		w.s.note(from, "cut"+to.name)
		w.s.printf("cut from %s to %s", from.name, to.name)
	}
}

// heal undoes cut and resumes the stalled traffic.
func (w *network) heal(from, to *node) {
	if !w.down[direction{from, to}] {
		return
	}
	w.s.note(from, "heal"+to.name)
	w.s.printf("healed from %s to %s", from.name, to.name)
	delete(w.down, direction{from, to})
	for _, l := range w.links {
		for _, e := range l.ends {
			if e.node == to && e.other().node == from {
				w.s.after(w.delay(from, to), func() { w.deliver(e) })
			}
		}
	}
}

// watchSent tracks the sequence numbers of a sending channel.
func (w *network) watchSent(e *linkEnd, f *channel.Frame) {
	switch f.Kind {
	case channel.FrameHello:
		e.name = e.node.name + " " + f.Channel
	case channel.FrameBatch:
		d := w.doubtOf(e.name)
		for i := range f.Messages {
			d.sent = max(d.sent, f.Messages[i].Seq)
		}
	}
}

func (w *network) watchReceived(to *linkEnd, f *channel.Frame) {
	if to.side != 0 || to.name == "" {
		return
	}
	d := w.doubtOf(to.name)
	switch f.Kind {
	case channel.FrameAccept:
		if d.open {
			w.s.counts.InDoubt++
			if f.Seq >= d.sent {
				w.s.counts.InDoubtCommitted++
			} else {
				w.s.counts.InDoubtResent++
			}
			w.s.printf("%s: in doubt up to %d, the partner has %d", to.name, d.sent, f.Seq)
		}
		*d = doubt{sent: f.Seq, confirmed: f.Seq}
	case channel.FrameConfirm:
		d.confirmed = max(d.confirmed, f.Seq)
	}
}

// watchBroken marks the channel as in doubt if it has unconfirmed messages.
func (w *network) watchBroken(l *link) {
	if name := l.ends[0].name; !l.broken && name != "" {
		if d := w.doubtOf(name); d.sent > d.confirmed {
			d.open = true
		}
	}
}

func (w *network) doubtOf(name string) *doubt {
	d := w.doubt[name]
	if d == nil {
		d = &doubt{}
		w.doubt[name] = d
	}
	return d
}

func frameName(k channel.FrameKind) string {
	names := [...]string{"?", "hello", "accept", "refuse", "batch", "confirm", "heartbeat", "heartbeat ack", "close", "quiesce", "query", "answer"}
	if int(k) < len(names) {
		return names[k]
	}
	return names[0]
}
