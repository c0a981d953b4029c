package httpapi

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/internal/e2e/testdir"
)

// Many idle or slow connections do not block a real request, on the port or on the socket.
func TestServe_Flood_DoesNotBlockRequests(t *testing.T) {
	t.Parallel()
	serve := map[string]func(context.Context, net.Listener) error{
		"tcp": func(ctx context.Context, l net.Listener) error {
			return ServePort(ctx, l, Access{}, &fakeDaemon{}, http.NotFoundHandler(), hclog.NewNullLogger())
		},
		"unix": func(ctx context.Context, l net.Listener) error {
			return ServeSocket(ctx, l, &fakeDaemon{}, http.NotFoundHandler(), hclog.NewNullLogger())
		},
	}
	for network, fn := range serve {
		t.Run(network, func(t *testing.T) {
			t.Parallel()
			address := "127.0.0.1:0"
			if network == "unix" {
				address = filepath.Join(testdir.Short(t), "s")
			}
			address = start(t, network, address, fn)
			for i := range 2 * maxConns {
				c, err := net.Dial(network, address)
				if err != nil {
					t.Fatal(err)
				}
				defer c.Close()
				if i%2 == 0 {
					// The server may have closed the connection already.
					_, _ = io.WriteString(c, "GET /-/healthy HTTP/1.1\r\nHost:")
				}
			}
			client := &http.Client{Timeout: hangLimit, Transport: &http.Transport{
				DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
					return new(net.Dialer).DialContext(ctx, network, address)
				},
			}}
			defer client.CloseIdleConnections()
			answer, err := client.Get("http://daemon/-/healthy")
			if err != nil {
				t.Fatal("the flood blocked a request:", err)
			}
			answer.Body.Close()
			if answer.StatusCode != http.StatusOK {
				t.Errorf("status %d", answer.StatusCode)
			}
		})
	}
}

// A flood of new connections does not interrupt a request in progress.
func TestServe_Flood_DoesNotInterruptRequests(t *testing.T) {
	t.Parallel()
	started, finish := make(chan struct{}), make(chan struct{})
	handler := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		close(started)
		<-finish
		fmt.Fprint(w, "done")
	})
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := newServer(handler, hclog.NewNullLogger())
	served := make(chan error, 1)
	go func() { served <- server.Serve(newConnLimiter(l)) }()
	answers := make(chan string, 1)
	go func() {
		answer, err := http.Get("http://" + l.Addr().String())
		if err != nil {
			answers <- err.Error()
			return
		}
		defer answer.Body.Close()
		body, err := io.ReadAll(answer.Body)
		answers <- fmt.Sprint(string(body), err)
	}()
	<-started
	for range 2 * maxConns {
		c, err := net.Dial("tcp", l.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
	}
	close(finish)
	if got := <-answers; got != "done<nil>" {
		t.Errorf("the answer is %q", got)
	}
	if err := server.Close(); err != nil {
		t.Error(err)
	}
	<-served
}

// The limiter evicts the oldest idle connection first. A connection with several requests (HTTP/2) becomes idle
// again when the last one ends.
func TestConnLimiter_Order(t *testing.T) {
	t.Parallel()
	c := newConnLimiter(nil)
	var conns []*trackedConn
	for range maxConns {
		tc := &trackedConn{limiter: c}
		if c.enter(tc) != nil {
			t.Fatal("a connection was evicted below the limit")
		}
		conns = append(conns, tc)
	}
	if !conns[0].begin() || !conns[0].begin() {
		t.Fatal("requests are refused")
	}
	if old := c.enter(&trackedConn{limiter: c}); old != conns[1] || conns[1].begin() {
		t.Error("the oldest idle connection was not evicted")
	}
	conns[0].end()
	if old := c.enter(&trackedConn{limiter: c}); old != conns[2] {
		t.Error("want the third connection evicted, because the first still has a request")
	}
	conns[0].end()
	if got := c.waiting[len(c.waiting)-1]; got != conns[0] || c.serving != 0 || len(c.waiting) != maxConns {
		t.Errorf("%d idle connections, %d busy", len(c.waiting), c.serving)
	}
	// A connection that is closed during its request does not return to the idle list.
	gone := &trackedConn{Conn: noConn{}, limiter: c}
	c.enter(gone)
	before := len(c.waiting)
	if !gone.begin() || gone.Close() != nil {
		t.Fatal("cannot begin a request and close the connection")
	}
	gone.end()
	if len(c.waiting) != before-1 || c.serving != 0 {
		t.Errorf("%d idle connections after one of %d was closed, %d busy", len(c.waiting), before, c.serving)
	}
}

type noConn struct{ net.Conn }

func (noConn) Close() error { return nil }

// noDescriptors is a listener whose first Accept fails with EMFILE.
type noDescriptors struct {
	net.Listener
	refused bool
}

func (l *noDescriptors) Accept() (net.Conn, error) {
	if !l.refused {
		l.refused = true
		return nil, &net.OpError{Op: "accept", Net: "tcp", Err: syscall.EMFILE}
	}
	return l.Listener.Accept()
}

// A temporary error from Accept must not stop the server, which would stop the daemon too.
func TestServe_NoDescriptors_KeepsServing(t *testing.T) {
	t.Parallel()
	address := start(t, "tcp", "127.0.0.1:0", func(ctx context.Context, l net.Listener) error {
		return ServePort(ctx, &noDescriptors{Listener: l}, Access{}, &fakeDaemon{}, http.NotFoundHandler(), hclog.NewNullLogger())
	})
	client := &http.Client{Timeout: hangLimit}
	defer client.CloseIdleConnections()
	answer, err := client.Get("http://" + address + "/-/healthy")
	if err != nil {
		t.Fatal(err)
	}
	answer.Body.Close()
	if answer.StatusCode != http.StatusOK {
		t.Errorf("status %d", answer.StatusCode)
	}
}
