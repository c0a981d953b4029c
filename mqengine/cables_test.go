package mqengine

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/situationd/situationd/mqengine/transport"
)

// cables is a network of byte streams on virtual time. Each address has one cable, which carries the links to it.
type cables struct{ byAddr sync.Map }

// cable is also the listener of its address.
type cable struct {
	addr     string
	accepted chan transport.Link
	closed   chan struct{}

	isSilent  atomic.Bool  // nothing passes, and no end gets a reset
	rate      atomic.Int64 // bytes a second; 0 for any number
	delay     atomic.Int64 // of each direction
	mtu       atomic.Int64 // a longer write never arrives, nor does anything after it; 0 for no limit
	dials     atomic.Int64
	forgotten atomic.Int64 // the links of so many first dials are silent for ever
}

func (n *cables) to(addr string) *cable {
	c, _ := n.byAddr.LoadOrStore(addr, &cable{addr: addr, accepted: make(chan transport.Link), closed: make(chan struct{})})
	return c.(*cable)
}

func (n *cables) Listen(addr string) (transport.Listener, error) { return n.to(addr), nil }

func (n *cables) DialTLS(context.Context, string, *tls.Config) (transport.Link, error) {
	return nil, errors.ErrUnsupported
}

func (n *cables) Dial(ctx context.Context, addr string) (transport.Link, error) {
	c := n.to(addr)
	number := c.dials.Add(1)
	for c.isSilent.Load() {
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-time.After(time.Second): // TCP repeats its request
		}
	}
	near, a := net.Pipe()
	b, far := net.Pipe()
	link := transport.Accepted(far, "sender", channelLinks())
	select {
	case c.accepted <- link:
	case <-c.closed:
		return nil, errors.Join(errors.New("connection refused"), link.Close())
	}
	go c.carry(a, b, number)
	go c.carry(b, a, number)
	return transport.Over(ctx, near, addr, channelLinks())
}

func (c *cable) carry(from, to net.Conn, number int64) {
	defer from.Close()
	underWay := make(chan packet, 64)
	defer close(underWay)
	go c.deliver(underWay, from, to)
	for {
		buf := make([]byte, 4096)
		n, err := from.Read(buf)
		if !c.awaitPassage(number) || err != nil {
			return
		}
		if mtu := c.mtu.Load(); mtu > 0 && int64(n) > mtu {
			_, _ = io.Copy(io.Discard, from)
			return
		}
		if rate := c.rate.Load(); rate > 0 && !c.pause(time.Duration(n)*time.Second/time.Duration(rate)) {
			return
		}
		underWay <- packet{buf[:n], time.Now().Add(time.Duration(c.delay.Load()))}
	}
}

type packet struct {
	data []byte
	due  time.Time
}

func (c *cable) deliver(underWay <-chan packet, from, to net.Conn) {
	defer to.Close()
	for p := range underWay {
		if wait := time.Until(p.due); wait > 0 {
			c.pause(wait)
		}
		if _, err := to.Write(p.data); err != nil {
			from.Close()
		}
	}
}

func (c *cable) awaitPassage(number int64) bool {
	for c.isSilent.Load() || number <= c.forgotten.Load() {
		if !c.pause(100 * time.Millisecond) {
			return false
		}
	}
	return true
}

func (c *cable) pause(d time.Duration) bool {
	select {
	case <-c.closed:
		return false
	case <-time.After(d):
		return true
	}
}

// forget silences the existing links for ever, as a firewall does that has lost its state.
func (c *cable) forget() { c.forgotten.Store(c.dials.Load()) }

func (c *cable) Accept() (transport.Link, error) {
	select {
	case link := <-c.accepted:
		return link, nil
	case <-c.closed:
		return nil, transport.ErrClosed
	}
}

func (c *cable) Addr() string { return c.addr }

func (c *cable) Close() error {
	close(c.closed)
	return nil
}
