package httpapi

import (
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"sync"

	"github.com/situationd/situationd/internal/util/descriptors"
)

// maxConns limits the connections of a server. Each open page of the console uses one for its events,
// and occasionally another to load data.
const maxConns = 512

// connLimiter limits the connections of a listener. At the limit it closes the connection that has
// been idle longest, so that silent or slow clients cannot lock others out. It never closes a
// connection with a running request.
type connLimiter struct {
	net.Listener

	mu      sync.Mutex
	waiting []*trackedConn // idle connections, oldest first
	serving int
}

// trackedConn is a connection that a connLimiter counts.
type trackedConn struct {
	net.Conn
	limiter  *connLimiter
	requests int // running requests; HTTP/2 can have several
	closed   bool
}

func newConnLimiter(l net.Listener) *connLimiter { return &connLimiter{Listener: l} }

func (c *connLimiter) Accept() (net.Conn, error) {
	conn, err := c.Listener.Accept()
	if err != nil {
		return nil, err // not wrapped, because http.Server recognizes temporary errors by their type
	}
	tc := &trackedConn{Conn: conn, limiter: c}
	if old := c.enter(tc); old != nil {
		_ = old.Conn.Close() // http.Server notices and cleans up
	}
	return tc, nil
}

// enter adds a connection. It returns the connection that must be closed to make room, or nil.
func (c *connLimiter) enter(tc *trackedConn) (old *trackedConn) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.waiting = append(c.waiting, tc)
	if len(c.waiting)+c.serving <= descriptors.IdleLimit(maxConns) {
		return nil
	}
	old = c.waiting[0]
	c.waiting = append(c.waiting[:0], c.waiting[1:]...)
	return old
}

// remove takes a connection off the idle list. It returns false if the connection was already evicted.
func (c *connLimiter) remove(tc *trackedConn) bool {
	for i := range c.waiting {
		if c.waiting[i] == tc {
			c.waiting = append(c.waiting[:i], c.waiting[i+1:]...)
			return true
		}
	}
	return false
}

func (tc *trackedConn) Close() error {
	tc.limiter.mu.Lock()
	tc.closed = true
	tc.limiter.remove(tc)
	tc.limiter.mu.Unlock()
	return tc.Conn.Close()
}

type connKey struct{}

// withConn stores the connection in the context of its requests.
func withConn(ctx context.Context, conn net.Conn) context.Context {
	if t, ok := conn.(*tls.Conn); ok {
		conn = t.NetConn()
	}
	return context.WithValue(ctx, connKey{}, conn)
}

// serving marks a connection as busy while one of its requests runs.
func serving(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		tc, ok := r.Context().Value(connKey{}).(*trackedConn)
		if !ok {
			next.ServeHTTP(w, r)
			return
		}
		if !tc.begin() {
			return // the connection is closed
		}
		defer tc.end()
		next.ServeHTTP(w, r)
	})
}

func (tc *trackedConn) begin() bool {
	tc.limiter.mu.Lock()
	defer tc.limiter.mu.Unlock()
	if tc.requests == 0 {
		if !tc.limiter.remove(tc) {
			return false
		}
		tc.limiter.serving++
	}
	tc.requests++
	return true
}

func (tc *trackedConn) end() {
	tc.limiter.mu.Lock()
	defer tc.limiter.mu.Unlock()
	tc.requests--
	if tc.requests > 0 {
		return
	}
	tc.limiter.serving--
	if !tc.closed { // HTTP/2 may close a connection while requests run
		tc.limiter.waiting = append(tc.limiter.waiting, tc)
	}
}
