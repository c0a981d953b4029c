package proctest

import (
	"errors"
	"io"
	"net"
	"sync"
	"testing"
)

// Proxy is a TCP proxy in front of a queue manager. Its address stays the same when the queue manager restarts
// on another port, and a test can cut its connections.
type Proxy struct {
	listener net.Listener
	wg       sync.WaitGroup

	mu      sync.Mutex
	target  string
	blocked bool
	links   map[*proxyLink]struct{}
}

// proxyLink is an accepted connection (outer) and the matching connection to the target (inner).
type proxyLink struct{ outer, inner net.Conn }

// NewProxy starts a proxy on a loopback port. It closes all connections until SetTarget is called.
func NewProxy(tb testing.TB) *Proxy {
	tb.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		tb.Fatal(err)
	}
	p := &Proxy{listener: l, links: make(map[*proxyLink]struct{})}
	p.wg.Go(p.accept)
	tb.Cleanup(func() {
		_ = l.Close()
		p.Block()
		p.wg.Wait()
	})
	return p
}

// ConnName returns the proxy's address in the format of CONNAME.
func (p *Proxy) ConnName() string {
	host, port, _ := net.SplitHostPort(p.listener.Addr().String()) // a listener's address has both
	return host + "(" + port + ")"
}

// SetTarget sets the address to which new connections are forwarded.
func (p *Proxy) SetTarget(target string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.target = target
}

// Block cuts every connection and refuses new ones until Open. It returns the number of connections cut.
func (p *Proxy) Block() int {
	p.mu.Lock()
	p.blocked = true
	p.mu.Unlock()
	return p.Cut()
}

// Open accepts new connections again after Block.
func (p *Proxy) Open() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.blocked = false
}

// Cut resets every connection and returns their number. Data in transit is lost in both directions.
func (p *Proxy) Cut() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	for l := range p.links {
		l.reset()
	}
	return len(p.links)
}

func (l *proxyLink) reset() {
	for _, c := range []net.Conn{l.outer, l.inner} {
		if tcp, ok := c.(*net.TCPConn); ok && tcp != nil {
			_ = tcp.SetLinger(0) // Close then sends a reset and discards buffered data
			_ = tcp.Close()
		}
	}
}

func (p *Proxy) accept() {
	for {
		c, err := p.listener.Accept()
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if err == nil {
			p.wg.Go(func() { p.forward(c) })
		}
	}
}

// forward copies data in both directions until either side closes or the connection is cut.
func (p *Proxy) forward(outer net.Conn) {
	defer outer.Close()
	p.mu.Lock()
	target, blocked := p.target, p.blocked
	p.mu.Unlock()
	if blocked || target == "" {
		return
	}
	inner, err := net.Dial("tcp", target)
	if err != nil {
		return // the target is down; the client sees its connection close
	}
	defer inner.Close()
	l := &proxyLink{outer, inner}
	p.mu.Lock()
	blocked = p.blocked
	if !blocked {
		p.links[l] = struct{}{}
	}
	p.mu.Unlock()
	if blocked {
		return
	}
	var back sync.WaitGroup
	back.Go(func() { pipe(outer, inner) })
	pipe(inner, outer)
	back.Wait()
	p.mu.Lock()
	delete(p.links, l)
	p.mu.Unlock()
}

// pipe copies data in one direction and then closes both sides, as a broken connection would.
func pipe(to, from net.Conn) {
	_, _ = io.Copy(to, from) // these tests break connections on purpose
	_ = to.Close()
	_ = from.Close()
}
