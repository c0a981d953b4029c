package amqp

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/situationd/situationd/internal/util/descriptors"
	"github.com/situationd/situationd/internal/util/sleep"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/internal/amqp/protocol"
)

const (
	// maxNewcomers limits the connections that have not logged in. A further one displaces the oldest, so that silent
	// sockets cannot lock clients out.
	maxNewcomers = 2048
	// acceptPause follows a failed accept, as when the process has run out of files.
	acceptPause = 100 * time.Millisecond
)

// The ids of the listener's lines in the error log.
const (
	logListener   = "SIT0131E"
	logLogin      = "SIT0132W"
	logConnection = "SIT0133W"
)

// Port is one session's connection to the queue manager.
type Port interface {
	// Post queues a call. It blocks only while the queue manager is overloaded.
	Post(protocol.Call)
}

// Server is a listener. All fields are needed, except TLS, CheckPassword and IsRevoked.
type Server struct {
	QMgr string
	// Connect opens a Port. reply does not block, and sets the reply's Session itself.
	Connect func(appl api.Appl, reply func(protocol.Reply)) Port
	// Quiescing is closed when a controlled end of the queue manager begins.
	Quiescing <-chan struct{}
	Logf      func(id, format string, args ...any)
	// Refused receives the host of each refused client, with the reason.
	Refused func(text string)

	TLS           *tls.Config
	CheckPassword func(ctx context.Context, user, password string) bool
	IsRevoked     func(ctx context.Context, user, password string, state *tls.ConnectionState) bool
	TLSOff        bool
	Socket        string // a client without a login must be allowed to open this file
	IdleTimeout   time.Duration
	Quota         *protocol.Quota
}

// Serve serves clients until ctx ends or l is closed. It closes l.
func (s *Server) Serve(ctx context.Context, l net.Listener) error {
	var clients sync.WaitGroup
	defer clients.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	l = descriptors.Client.Guard(l, func(err error) {
		s.Logf(logListener, "The AMQP listener %v.", err)
		s.Refused("the listener " + err.Error())
	})
	clients.Go(func() {
		<-ctx.Done()
		l.Close()
	})
	waiting := newcomers{limit: descriptors.IdleLimit(maxNewcomers)}
	for ctx.Err() == nil {
		raw, err := l.Accept()
		switch {
		case err == nil:
			login := waiting.enter(ctx)
			clients.Go(func() {
				defer raw.Close()
				defer login.leave()
				s.serveConnection(ctx, login, raw)
			})
		case ctx.Err() != nil:
		case errors.Is(err, net.ErrClosed):
			return err
		default:
			s.Logf(logListener, "The AMQP listener cannot accept a connection, and tries again: %v", err)
			sleep.For(ctx, acceptPause)
		}
	}
	return nil
}

// newcomers are the connections that have not logged in, oldest first.
type newcomers struct {
	limit int
	mu    sync.Mutex
	list  []*newcomer
}

// newcomer has the time that a connection may take for its login.
type newcomer struct {
	ctx    context.Context
	cancel context.CancelFunc
	among  *newcomers
}

func (w *newcomers) enter(ctx context.Context) *newcomer {
	n := &newcomer{among: w}
	n.ctx, n.cancel = context.WithTimeout(ctx, loginTimeout)
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.list) == w.limit {
		w.list[0].cancel()
		w.list = slices.Delete(w.list, 0, 1)
	}
	w.list = append(w.list, n)
	return n
}

// leave may be called twice.
func (n *newcomer) leave() {
	n.cancel()
	w := n.among
	w.mu.Lock()
	defer w.mu.Unlock()
	w.list = slices.DeleteFunc(w.list, func(other *newcomer) bool { return other == n })
}
