package daemon

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// A follower is a client that polls the status of a move. At shutdown, wait blocks until every follower has
// received the final status or has missed its pollDeadline.
func TestFollowers_Wait(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		before, meanwhile func(*followers)
		want              time.Duration
	}{
		"no followers":                   {func(*followers) {}, func(*followers) {}, 0},
		"all have the final status":      {func(f *followers) { f.recordPoll("a", false); f.recordPoll("a", true) }, func(*followers) {}, 0},
		"deadline already passed":        {func(f *followers) { f.recordPoll("a", false); time.Sleep(pollDeadline) }, func(*followers) {}, 0},
		"follower polls during the wait": {func(f *followers) { f.recordPoll("a", false) }, func(f *followers) { f.recordPoll("a", true) }, pollDeadline / 4},
		"follower never polls again":     {func(f *followers) { f.recordPoll("a", false) }, func(f *followers) { f.recordPoll("b", true) }, pollDeadline},
		"only one of two polls again":    {func(f *followers) { f.recordPoll("a", false); f.recordPoll("b", false) }, func(f *followers) { f.recordPoll("b", true) }, pollDeadline},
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
