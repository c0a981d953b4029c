package webconfig

import (
	"sync"
	"sync/atomic"
	"testing"
)

func TestLogins_SimultaneousRequestsShareOneComparison(t *testing.T) {
	t.Parallel()
	const peers = 50
	l := newLogins()
	var comparisons atomic.Int32
	var started, requests sync.WaitGroup
	started.Add(peers)
	compare := func() bool {
		started.Wait()
		comparisons.Add(1)
		return true
	}
	for range peers {
		requests.Go(func() {
			started.Done()
			if !l.compareOnce(t.Context(), loginKey{}, compare) {
				t.Error("the right password was refused")
			}
		})
	}
	requests.Wait()
	if n := comparisons.Load(); n != 1 {
		t.Errorf("%d comparisons, want 1", n)
	}
}
