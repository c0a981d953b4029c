package backendtest

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/mqengine/local"
)

// Dial opens a connection.
type Dial = func(context.Context) (backend.Conn, error)

// NewLink returns a connected Link, which runs until the test ends.
func NewLink(t testing.TB, dial Dial) *backend.Link {
	t.Helper()
	link := backend.NewLink(backend.LinkOptions{
		Dial: dial, Retry: func() time.Duration { return 10 * time.Millisecond }, Logger: hclog.NewNullLogger(), Up: func() {},
		DialTimeout: time.Minute, // a helper process starts slowly on a busy host
	})
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { link.Run(ctx) })
	t.Cleanup(running.Wait)
	t.Cleanup(cancel)
	<-link.Tried()
	if _, _, err := link.Conn(); err != nil {
		t.Fatal(err)
	}
	return link
}

// ConnectOnce is NewLink for a Link that never reconnects, so that a test can see a dropped connection.
func ConnectOnce(t testing.TB, dial Dial) *backend.Link {
	t.Helper()
	hasDialed := false
	return NewLink(t, func(ctx context.Context) (backend.Conn, error) {
		if hasDialed {
			<-ctx.Done()
			return nil, backend.ErrNotConnected
		}
		hasDialed = true
		return dial(ctx)
	})
}

// StubConn has the methods that a Link itself calls. A fake of the engine embeds it, and adds those under test.
type StubConn struct{ local.Conn }

func (StubConn) Watch(context.Context) (<-chan local.Change, error) { return nil, nil }
func (StubConn) Disconnect(context.Context) error                   { return nil }
