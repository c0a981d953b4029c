package transport

import (
	"context"
	"encoding/binary"
	"time"
)

// Awaiter is a Link that supports a cancellable wait for the next frame.
type Awaiter interface {
	// Await waits until a frame begins to arrive, or the link or ctx ends. It reports whether a whole frame
	// is buffered, so that Receive will not block. It consumes nothing, and must not run concurrently with
	// Receive.
	Await(ctx context.Context) bool
}

func (c *conn) Await(ctx context.Context) bool {
	if c.server {
		return false // the preface comes first
	}
	if ctx.Done() != nil {
		interrupted := make(chan struct{})
		stop := context.AfterFunc(ctx, func() {
			c.deadline(time.Unix(1, 0))
			close(interrupted)
		})
		defer func() {
			if !stop() {
				<-interrupted
				c.deadline(time.Time{})
			}
		}()
	}
	head, err := c.r.Peek(frameHeader)
	return err == nil && int64(binary.BigEndian.Uint32(head)) <= int64(c.r.Buffered()-frameHeader)
}
