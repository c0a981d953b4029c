package daemon

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// The end waits for those who are expected, and for nobody longer than that.
func TestFollowers_Wait(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		before, meanwhile func(*followers)
		want              time.Duration
	}{
		"nobody":           {func(*followers) {}, func(*followers) {}, 0},
		"all were told":    {func(f *followers) { f.recordPoll("a", false); f.recordPoll("a", true) }, func(*followers) {}, 0},
		"long gone":        {func(f *followers) { f.recordPoll("a", false); time.Sleep(pollDeadline) }, func(*followers) {}, 0},
		"one is told":      {func(f *followers) { f.recordPoll("a", false) }, func(f *followers) { f.recordPoll("a", true) }, pollDeadline / 4},
		"one does not ask": {func(f *followers) { f.recordPoll("a", false) }, func(f *followers) { f.recordPoll("b", true) }, pollDeadline},
		"one of two":       {func(f *followers) { f.recordPoll("a", false); f.recordPoll("b", false) }, func(f *followers) { f.recordPoll("b", true) }, pollDeadline},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				f := newFollowers()
				c.before(f)
				begin := time.Now()
				var meanwhile sync.WaitGroup
				defer meanwhile.Wait()
				meanwhile.Go(func() {
					time.Sleep(pollDeadline / 4)
					c.meanwhile(f)
				})
				f.wait()
				if took := time.Since(begin); took != c.want {
					t.Errorf("waited %v, want %v", took, c.want)
				}
			})
		})
	}
}
