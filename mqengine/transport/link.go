package transport

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"

	"github.com/situationd/situationd/internal/util/descriptors"
)

// Link is a connection that carries frames in both directions. Send and Offer are safe for concurrent use.
// Only one goroutine may call Receive. Any goroutine may call Close, which unblocks the others.
type Link interface {
	// Send queues a frame, given in one or several parts. It copies them and blocks while the
	// send queue is full, at most Options.SendTimeout; after that the link is broken.
	Send(frame ...[]byte) error
	// Offer is like Send but never blocks. If the queue is full it returns ErrFull, and the link stays usable.
	Offer(frame ...[]byte) error
	// Queue is Offer, but the frame may wait for the next Flush.
	Queue(frame ...[]byte) error
	// Flush starts to write the queued frames. It never blocks.
	Flush()
	// Await waits until a frame begins to arrive, or the link or ctx ends. It reports whether a whole frame
	// is buffered, so that Receive will not block. It consumes nothing, and must not run concurrently with
	// Receive.
	Await(ctx context.Context) bool
	// OnProgress sets a function that Receive calls whenever a part of a frame has arrived. It must not run
	// concurrently with Receive.
	OnProgress(f func())
	// Receive returns the next frame, which the caller may keep. io.EOF means that the other side closed the
	// link normally. On an accepted link, the first Receive also checks the preface.
	Receive() ([]byte, error)
	// Close sends queued frames, for at most a second, and ends the link.
	Close() error
	// RemoteAddr names the other end for logs and CONNAME.
	RemoteAddr() string
	// LocalAddr is our end's address.
	LocalAddr() string
	// TLS returns the negotiated parameters, or nil without TLS. On an accepted link they are known after the
	// first Receive.
	TLS() *tls.ConnectionState
	// Peer is the process at the other end, if the system reports it (Unix sockets).
	Peer() (Peer, bool)
	// CheckRoom returns an error if the link has a file descriptor that the class must leave free.
	CheckRoom(descriptors.Class) error
}

// Peer is the process at the other end of a Unix socket, as reported by the kernel.
type Peer struct {
	PID, UID, GID int
}

// Listener accepts links.
type Listener interface {
	// Accept returns the next link, or ErrClosed after Close. The link's first Receive checks the preface, so
	// that an idle client does not block others.
	Accept() (Link, error)
	// Addr is the bound address, with the port that was chosen.
	Addr() string
	Close() error
}

// Network dials and listens: TCP, Unix or a Memory.
type Network interface {
	// Dial connects and waits for the other side's preface. Both ctx and Options.DialTimeout limit the attempt.
	Dial(ctx context.Context, addr string) (Link, error)
	// DialTLS is Dial over TLS. The configuration checks the certificates.
	DialTLS(ctx context.Context, addr string, conf *tls.Config) (Link, error)
	Listen(addr string) (Listener, error)
}

// Errors of links. They are wrapped with the operation and the address.
var (
	// ErrForeign means that the other side uses a different protocol.
	ErrForeign = errors.New("not a situationd link")
	// ErrVersion means that the other side uses a different version of the framing.
	ErrVersion = errors.New("other version of the link protocol")
	// ErrHandshake means that the TLS handshake failed or a certificate was rejected.
	ErrHandshake = errors.New("TLS handshake failed")
	// ErrOwnCertificate is an ErrHandshake in which the other end has rejected this end's certificate.
	ErrOwnCertificate = fmt.Errorf("%w", ErrHandshake)
	// ErrTooLong means that a frame is longer than MaxFrame.
	ErrTooLong = errors.New("frame too long")
	// ErrFull means that the send queue has no room.
	ErrFull = errors.New("send queue full")
	// ErrSlow means that the other side did not read for SendTimeout.
	ErrSlow = errors.New("other side does not read")
	// ErrStalled means that the other side started a frame and did not finish it.
	ErrStalled = errors.New("other side does not finish a frame")
	// ErrClosed means that the link or listener was closed on this side.
	ErrClosed = errors.New("link closed")
)
