package actions

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"

	"github.com/situationd/situationd/internal/e2e/testseed"
)

// Whatever hangs and is given up: an action never has more places than it may, an
// action with none gets one as long as there is any, and all come back.
func TestPlaces(t *testing.T) {
	t.Parallel()
	testseed.Check(t, func(rt *rapid.T) {
		hanging := rapid.IntRange(0, 12).Draw(rt, "actions that hang")
		each := rapid.IntRange(1, 2*slotsPerAction).Draw(rt, "items of each")
		synctest.Test(t, func(t *testing.T) {
			p := newSlots()
			ctx, giveUp := context.WithCancel(t.Context())
			var wait sync.WaitGroup
			var held [12]atomic.Int32
			for i := range hanging {
				for range each {
					wait.Go(func() {
						action := fmt.Sprint("H", i)
						if !p.acquire(ctx, action) {
							return
						}
						held[i].Add(1)
						<-ctx.Done()
						p.release(action)
					})
				}
			}
			synctest.Wait()
			for i := range hanging {
				if n := held[i].Load(); n < 1 || n > slotsPerAction {
					t.Errorf("%d places of one action", n)
				}
			}
			soon, cancel := context.WithTimeout(ctx, time.Second)
			if !p.acquire(soon, "other") {
				t.Errorf("%d actions that hang for %d items each hold up another", hanging, each)
			}
			cancel()
			p.release("other")
			giveUp()
			wait.Wait()
			if p.total != 0 || len(p.inUse) != 0 || len(p.waiting) != 0 {
				t.Errorf("left over: %d, %v, %d waiting", p.total, p.inUse, len(p.waiting))
			}
		})
	})
}
