package local

import (
	"context"
	"errors"
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
)

// slowInquiry is a little longer than a queue manager needs to find that its disk hangs.
const slowInquiry = 11 * time.Second

// inquire is do for a call that changes nothing. A queue manager refuses only the inquiries that arrive after it has found
// its disk hung. So a slow call is followed by an empty one, whose refusal ends it.
func (c *client) inquire(ctx context.Context, op, object string, req api.Request) (Reply, error) {
	ctx, cancel := context.WithCancel(ctx)
	refusal := make(chan error, 1)
	timer := time.AfterFunc(slowInquiry, func() {
		_, err := c.do(ctx, op, object, api.InstancesReq{})
		if errors.Is(err, mqi.MQRC_RESOURCE_PROBLEM) {
			refusal <- err
			cancel()
		}
		close(refusal)
	})
	rep, err := c.do(ctx, op, object, req)
	cancel()
	if timer.Stop() {
		return rep, err
	}
	if cause := <-refusal; cause != nil && err != nil {
		return rep, cause
	}
	return rep, err
}
