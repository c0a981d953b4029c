package cli

import (
	"context"
	"os"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/internal/config/datadir"
	"github.com/situationd/situationd/internal/util/sleep"
)

// handOverInterval is how long a new file of a running daemon belongs to root.
const handOverInterval = 200 * time.Millisecond

// startHandOver gives the files of a daemon that runs as root to the owner of their folder, so that the service can
// start after it. That happens regularly, at each call of now, and a last time in stop. With datadir.ActAsOwner,
// the daemon would lose the group mqm, and could not read the keys that only root may read.
func startHandOver(places datadir.Places, logger hclog.Logger) (now, stop func()) {
	if os.Geteuid() != 0 {
		return func() {}, func() {}
	}
	var warning sync.Once
	now = func() {
		if err := places.HandOver(); err != nil {
			warning.Do(func() {
				logger.Warn("cannot give a file to the owner of its folder; a daemon that runs as that user might fail to start", "error", err)
			})
		}
	}
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() {
		for sleep.For(ctx, handOverInterval) {
			now()
		}
	})
	return now, func() {
		cancel()
		running.Wait()
		now()
	}
}
