package mqi

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/ibmmq"
)

func TestRepliesPerCommand(t *testing.T) {
	const command = 10 * time.Millisecond
	for reply, want := range map[time.Duration]int{0: maxRepliesPerCommand, time.Millisecond: 11, 4 * time.Millisecond: 4, time.Second: 1} {
		var r Runner
		r.costs.add(1, command+reply)
		before := r.RepliesPerCommand()
		r.costs.add(200, command+200*reply)
		if got := r.RepliesPerCommand(); before != 0 || got != want {
			t.Errorf("with %v a reply: %d and then %d, want 0 and %d", reply, before, got, want)
		}
	}
}

func TestRun_ReportsItsWaitForTheConnection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := Runner{busy: make(chan struct{}, 1)}
		r.busy <- struct{}{}
		time.AfterFunc(time.Second, r.release)
		ctx, waited := ibmmq.MeasureWaits(t.Context())
		if _, err := r.Run(ctx, nil); err != nil || waited() != time.Second {
			t.Errorf("waited %v, error %v", waited(), err)
		}
	})
}
