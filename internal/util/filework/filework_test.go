package filework

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

func TestTask_OnlyTheFirstCallWaitsForAHang_AndTheNewestRunsAfterIt(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var task Task
		var ran []int
		disk, began := make(chan struct{}), time.Now()
		for i := range 5 {
			if task.Run(func() { <-disk; ran = append(ran, i) }) {
				t.Errorf("call %d counts as ended", i)
			}
		}
		if waited := time.Since(began); waited != patience {
			t.Errorf("the calls waited %s", waited)
		}
		close(disk)
		task.Wait()
		if !task.Run(func() { ran = append(ran, 5) }) || !slices.Equal(ran, []int{0, 4, 5}) {
			t.Errorf("ran %v", ran)
		}
	})
}

func TestValue_IsTheLastOneWhileAReadHangs(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var v Value[int]
		disk := make(chan int)
		got := []int{v.Last(), v.Read(func() int { return 1 }), v.Read(func() int { return <-disk })}
		disk <- 2
		synctest.Wait()
		if got = append(got, v.Read(func() int { return 3 })); !slices.Equal(got, []int{0, 1, 1, 3}) {
			t.Errorf("got %v", got)
		}
	})
}

func TestAwait_OnlyAnAbandonedWriteThatSucceedsIsLate(t *testing.T) {
	t.Parallel()
	full := errors.New("full")
	for _, c := range []struct {
		limit, takes time.Duration
		result, want error
		isLate       bool
	}{
		{limit: time.Minute, takes: time.Second},
		{limit: time.Minute, takes: time.Second, result: full, want: full},
		{limit: time.Minute, takes: time.Hour, want: context.DeadlineExceeded, isLate: true},
		{limit: time.Minute, takes: time.Hour, result: full, want: context.DeadlineExceeded},
		{takes: time.Second, want: context.DeadlineExceeded}, // it does not begin
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), c.limit)
			defer cancel()
			ended := make(chan bool, 1)
			err := Await(ctx, func() error { time.Sleep(c.takes); return c.result }, func(isLate bool) { ended <- isLate })
			if isLate := <-ended; !errors.Is(err, c.want) || isLate != c.isLate {
				t.Errorf("%+v: late %v, error %v", c, isLate, err)
			}
		})
	}
}

func TestGroup_AHangKeepsOneGoroutine_AndDelaysNoOtherKey(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var g Group[int]
		disk, began := make(chan int), time.Now()
		for range 5 {
			if _, hasEnded := g.Read(t.Context(), "hung", time.Minute, func() int { return <-disk }); hasEnded {
				t.Error("a hanging read counts as ended")
			}
		}
		if got, _ := g.Read(t.Context(), "sound", time.Minute, func() int { return 1 }); got != 1 || time.Since(began) != time.Minute {
			t.Errorf("another key has %d after %s", got, time.Since(began))
		}
		disk <- 2 // a second goroutine would stay in the bubble
		synctest.Wait()
		if got, _ := g.Read(t.Context(), "hung", time.Minute, func() int { return 3 }); got != 3 {
			t.Errorf("after the hang, the result is %d", got)
		}
	})
}
