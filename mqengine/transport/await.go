package transport

import (
	"context"
	"encoding/binary"
	"time"
)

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
