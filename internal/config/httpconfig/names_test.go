package httpconfig

import (
	"context"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/common/config"
)

// movingName is a name in front of a server that answers with the address at which it was reached.
type movingName struct {
	t        *testing.T
	client   *http.Client
	follower *nameFollower
	address  atomic.Pointer[netip.Addr]
	failure  atomic.Pointer[net.DNSError]
	dials    atomic.Int64
}

// addressedConn pretends that a connection leads to another address.
type addressedConn struct {
	net.Conn
	remote netip.Addr
}

func (c addressedConn) RemoteAddr() net.Addr {
	return net.TCPAddrFromAddrPort(netip.AddrPortFrom(c.remote, 443))
}

func newMovingName(t *testing.T, hasHTTP2 bool) *movingName {
	server := httptest.NewUnstartedServer(http.NotFoundHandler())
	server.EnableHTTP2 = hasHTTP2
	server.StartTLS()
	t.Cleanup(server.Close)
	m := &movingName{t: t}
	m.moveTo("192.0.2.1")
	dial := func(ctx context.Context, network, _ string) (net.Conn, error) {
		m.dials.Add(1)
		conn, err := new(net.Dialer).DialContext(ctx, network, server.Listener.Addr().String())
		return addressedConn{conn, *m.address.Load()}, err
	}
	cfg := config.DefaultHTTPClientConfig
	cfg.TLSConfig.InsecureSkipVerify = true
	cfg.HTTPHeaders = &config.Headers{}
	var err error
	if m.client, err = NewClient(cfg, "test", config.WithDialContextFunc(dial), config.WithUserAgent("test")); err != nil {
		t.Fatal(err)
	}
	m.follower = m.client.Transport.(*nameFollower)
	m.follower.lookUp = func(context.Context, string, string) ([]netip.Addr, error) {
		if failure := m.failure.Load(); failure != nil {
			return nil, failure
		}
		return []netip.Addr{netip.MustParseAddr("2001:db8::1"), netip.AddrFrom16(m.address.Load().As16())}, nil
	}
	return m
}

func (m *movingName) moveTo(address string) { m.address.Store(new(netip.MustParseAddr(address))) }

// wantDials sends requests after an interval, and checks the number of connections so far.
func (m *movingName) wantDials(want int64, when string) {
	m.t.Helper()
	m.follower.mu.Lock()
	m.follower.renewedAt = time.Time{}
	for _, name := range m.follower.names {
		name.lookedUpAt = time.Time{}
	}
	m.follower.mu.Unlock()
	for range 3 {
		resp, err := m.client.Get("https://alerts.example")
		if err != nil {
			m.t.Fatal(err)
		}
		_, _ = io.Copy(io.Discard, resp.Body) // so that the connection is kept
		resp.Body.Close()
		m.follower.names["alerts.example"].lookUps.Wait()
	}
	if got := m.dials.Load(); got != want {
		m.t.Fatalf("%s: %d connections so far, want %d", when, got, want)
	}
}

func TestNewClient_ConnectsAgainOnlyIfTheNameHasMoved(t *testing.T) {
	t.Parallel()
	for _, hasHTTP2 := range []bool{false, true} {
		m := newMovingName(t, hasHTTP2)
		m.wantDials(1, "at first")
		m.wantDials(1, "while the name stays")
		m.failure.Store(&net.DNSError{IsTimeout: true})
		m.moveTo("192.0.2.2")
		m.wantDials(1, "while the name server is dead")
		m.failure.Store(nil)
		m.wantDials(2, "after the move")
		m.wantDials(2, "while the name stays there")
		m.failure.Store(&net.DNSError{IsNotFound: true})
		m.wantDials(3, "after the name is deleted")
	}
}

// answerAtOnce is a kept connection. It fails only if the request's time is over.
type answerAtOnce struct{}

func (answerAtOnce) RoundTrip(req *http.Request) (*http.Response, error) {
	return &http.Response{Body: http.NoBody}, req.Context().Err()
}

func TestNameFollower_SlowNameServer_FailsNoShortRequest(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := followNames(answerAtOnce{})
		f.names["peer.example"] = &usedName{addresses: []netip.Addr{netip.MustParseAddr("192.0.2.1")}}
		f.lookUp = func(context.Context, string, string) ([]netip.Addr, error) {
			<-t.Context().Done()
			return nil, &net.DNSError{IsTimeout: true}
		}
		ctx, cancel := context.WithTimeout(t.Context(), lookUpPatience/2)
		defer cancel()
		resp, err := f.RoundTrip(httptest.NewRequestWithContext(ctx, http.MethodGet, "https://peer.example", http.NoBody))
		if err != nil {
			t.Fatal(err)
		}
		resp.Body.Close()
	})
}
