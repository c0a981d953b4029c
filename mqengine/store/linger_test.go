package store_test

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/mqengine/store"
)

// slowDisk is a store whose Apply only takes time.
type slowDisk struct {
	store.Store
	sync time.Duration
}

func (d slowDisk) Apply(*store.Unit) error {
	<-time.After(d.sync)
	return nil
}

func TestCommitter_WaitsOnlyWhereItGains(t *testing.T) {
	t.Parallel()
	const calls, slow, fast = 300, 10 * time.Millisecond, 200 * time.Microsecond
	for name, c := range map[string]struct {
		clients int
		sync    time.Duration
		pause   time.Duration // between a reply and the next call
		most    float64       // maximum time of a call and its pause, in syncs
	}{
		"quick clients share one sync":   {8, slow, slow / 10, 1.4}, // 2 without waiting
		"one client never waits":         {1, slow, slow / 10, 1.1},
		"slow clients lose little":       {8, slow, slow * 17 / 10, 3.25}, // 3 without waiting
		"many clients share a fast sync": {8, fast, fast / 10, 1.4},
		"few clients never wait for one": {2, fast, fast * 2, 3.01},
	} {
		synctest.Test(t, func(t *testing.T) {
			committer := store.NewCommitter(slowDisk{sync: c.sync}, store.CommitterOptions{})
			defer committer.Close()
			var submitting sync.Mutex
			var clients sync.WaitGroup
			began := time.Now()
			for i := range c.clients {
				clients.Go(func() {
					done := make(chan error, 1)
					for range calls {
						<-time.After(c.pause + time.Duration(i))
						submitting.Lock()
						committer.Submit(record("k", true), func(err error) { done <- err })
						submitting.Unlock()
						<-done
					}
				})
			}
			clients.Wait()
			if took := float64(time.Since(began)) / float64(calls*c.sync); took > c.most {
				t.Errorf("%s: a call took %.2f syncs, want at most %.2f", name, took, c.most)
			}
		})
	}
}
