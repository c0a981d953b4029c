package transport

import (
	"context"
	"net"
	"time"
)

// Over wraps an existing connection, such as one end of a socket pair, in a link. It waits for the preface of
// the other end, which must use Accepted, and closes the connection if that fails. name appears in error
// messages.
func Over(ctx context.Context, nc net.Conn, name string, opt Options) (Link, error) {
	opt = opt.withDefaults()
	deadline := time.Now().Add(opt.DialTimeout)
	ctx, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	return awaitPreface(ctx, opt, name, nc, deadline)
}

// Accepted wraps the other end of a connection that was passed to Over. The link's first Receive checks the
// preface.
func Accepted(nc net.Conn, name string, opt Options) Link {
	return newConn(nc, opt.withDefaults(), name, true)
}
