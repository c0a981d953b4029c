package actions

import (
	"context"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

func TestMoveLine_OldestMessagesGoFirst(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var line moveLine
		var runs sync.WaitGroup
		var order []int
		slots := make(chan struct{}, 1)
		slots <- struct{}{}
		cancelled, cancel := context.WithCancel(t.Context())
		for _, age := range []int{20, 40, 99, 10, 30} {
			ctx := t.Context()
			if age == 99 {
				ctx = cancelled
			}
			runs.Go(func() {
				if line.acquire(ctx, slots, time.Now().Add(-time.Duration(age)*time.Second)) {
					order = append(order, age)
					<-slots
				}
			})
			synctest.Wait()
		}
		cancel()
		synctest.Wait()
		<-slots
		if runs.Wait(); !slices.Equal(order, []int{40, 30, 20, 10}) || len(line.waiting) > 0 {
			t.Errorf("the runs began in the order %v", order)
		}
	})
}
