package sampler

import (
	"context"
	"time"

	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

// BrowseHead passes the descriptors of the first messages of a local queue to visit. Their number and the time are
// limited, because the samples share the connection.
func BrowseHead(ctx context.Context, l *backend.Link, queue string, visit func(*mqi.MD)) (sawAll bool, err error) {
	const timeLimit = time.Second
	c, err := current(l)
	if err != nil {
		return false, err
	}
	err = c.withBrowseConn(ctx, queue, func(conn local.Conn) error {
		sawAll, err = browseDescriptors(ctx, conn, queue, time.Now().Add(timeLimit), func(md *mqi.MD) bool {
			visit(md)
			return true
		})
		return err
	})
	return sawAll, err
}
