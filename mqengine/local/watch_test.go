package local

import (
	"context"
	"fmt"
	"sync"
	"testing"
)

// A slow reader gets the changes merged by queue, and misses none.
func TestWatcher_Slow_Merged(t *testing.T) {
	t.Parallel()
	hub := NewWatchHub()
	w := hub.Subscribe()
	for range 1000 {
		hub.Tell([]Change{{Queue: "A", Kind: ReadersChanged}, {Queue: "B", Kind: DepthHigh}})
	}
	hub.Tell([]Change{{Queue: "A", Kind: AttributesChanged}})
	list, open := w.Take(nil)
	if !open || len(list) != 2 || list[0] != (Change{Queue: "A", Kind: ReadersChanged | AttributesChanged}) {
		t.Errorf("took %v, %v", list, open)
	}
	out := make(chan Change)
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	var wg sync.WaitGroup
	wg.Go(func() { w.Stream(ctx, out) })
	for i := range watchBatch + 5 {
		hub.Tell([]Change{{Queue: fmt.Sprint(i), Kind: ReadersChanged}})
	}
	for range watchBatch + 5 {
		<-out
	}
	hub.Close()
	for range out { //nolint:revive // it closes
	}
	wg.Wait()
	if hub.Subscribe() != nil {
		t.Error("Subscribe succeeded on a closed hub")
	}
}
