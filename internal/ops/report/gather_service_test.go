package report

import (
	"context"
	"errors"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// A job continues after a short request has timed out. It runs once for all requests with the same key, and the
// number of waiting requests is limited.
func TestService(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		jobs := 0
		s := NewService("QM1", func() *Sources {
			jobs++
			time.Sleep(5 * time.Minute)
			return &Sources{QMgr: "QM1", Samples: dir, Journal: dir + "/none"}
		})
		ctx, stop := context.WithCancel(t.Context())
		var running sync.WaitGroup
		running.Go(func() { s.Run(ctx) })
		ask := func(key string, wait time.Duration) (*Part, error) {
			ctx, cancel := context.WithTimeout(t.Context(), wait)
			defer cancel()
			return s.Part(ctx, Request{Key: key, Period: hours(1)})
		}
		if part, err := ask("a", time.Second); err != nil || part.Progress == nil {
			t.Fatalf("a short request: %+v, %v", part, err)
		}
		var waiters sync.WaitGroup
		for i := range maxWaiting {
			waiters.Go(func() {
				if part, err := ask([]string{"a", "b"}[i%2], time.Hour); err != nil || part.Progress != nil {
					t.Errorf("a long request: %+v, %v", part, err)
				}
			})
		}
		synctest.Wait()
		if _, err := ask("a", time.Second); !errors.Is(err, ErrBusy) {
			t.Errorf("one request too many: %v", err)
		}
		waiters.Wait()
		if part, err := ask("a", time.Second); err != nil || part.Progress != nil || jobs != 2 {
			t.Errorf("a repeated request: %+v, %v after %d jobs", part, err, jobs)
		}
		time.Sleep(longestReuse)
		if part, err := ask("a", time.Second); err != nil || part.Progress == nil {
			t.Errorf("a request for an old part: %+v, %v", part, err)
		}
		stop()
		running.Wait()
		if _, err := ask("c", time.Hour); !errors.Is(err, ErrEnded) {
			t.Errorf("after the end: %v", err)
		}
	})
}

func TestService_ReportsOnlyTheRequestedQueues(t *testing.T) {
	t.Parallel()
	p := hours(2)
	h := host{qmgr: "QM1", queues: weekQueues()}
	sources := h.record(t, p)
	s := NewService("QM1", func() *Sources { return sources })
	ctx, stop := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() { s.Run(ctx) })
	defer running.Wait()
	defer stop()
	part, err := s.Part(ctx, Request{Period: p, Queues: []string{"PAY.IN", "MISSING"}})
	if err != nil || len(part.Queues) != 1 || part.Queues[0].Name != "PAY.IN" {
		t.Errorf("%+v, %v", part, err)
	}
}
