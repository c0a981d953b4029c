package webconfig

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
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

func TestLogins_GuessesShareOneCoreAndDelayNoKnownPassword(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const cost, guessesInTime = time.Millisecond, 20 * maxLogins
		l, known := newLogins(), loginKey{}
		l.store(known, true)
		ctx, cancel := context.WithTimeout(t.Context(), guessesInTime*cost-cost/2)
		defer cancel()
		begin := time.Now()
		var comparisons atomic.Int32
		compare := func() bool {
			comparisons.Add(1)
			time.Sleep(cost)
			return false
		}
		var guessers sync.WaitGroup
		for guesser := range byte(50) {
			guessers.Go(func() {
				for i := 1; ctx.Err() == nil; i++ {
					l.compareOnce(ctx, loginKey{guesser, byte(i), byte(i >> 8)}, compare)
				}
			})
		}
		synctest.Wait()
		if !l.compareOnce(ctx, known, compare) || time.Since(begin) > 0 {
			t.Error("the known password waited for the guesses")
		}
		guessers.Wait()
		if n := comparisons.Load(); n != guessesInTime {
			t.Errorf("%d comparisons, want the %d that one core begins within the time limit", n, guessesInTime)
		}
		if right, _ := l.cached(known); !right || len(l.wrong) != maxLogins {
			t.Errorf("the known password is cached: %v, beside %d guesses", right, len(l.wrong))
		}
	})
}
