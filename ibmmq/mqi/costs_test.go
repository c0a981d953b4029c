package mqi

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/ibmmq"
)

func TestRepliesPerCommand(t *testing.T) {
	const command = 10 * time.Millisecond
	for reply, want := range map[time.Duration]int{0: maxRepliesPerCommand, time.Millisecond: 11, 4 * time.Millisecond: 4, 20 * time.Millisecond: 2} {
		var r Runner
		r.costs.add(1, command+reply)
		before := r.RepliesPerCommand()
		r.costs.add(200, command+200*reply)
		if got := r.RepliesPerCommand(); before != 0 || got != want {
			t.Errorf("with %v a reply: %d and then %d, want 0 and %d", reply, before, got, want)
		}
	}
}

func TestRepliesPerCommand_BeforeALongAnswer(t *testing.T) {
	for name, tt := range map[string]struct {
		millis []int
		want   int
	}{
		"distant":              {[]int{60, 60}, 15},
		"the first has waited": {[]int{9000, 4}, 0},
		"the last has waited":  {[]int{4, 9000}, 0},
	} {
		var r Runner
		for _, took := range tt.millis {
			r.costs.add(1, time.Duration(took)*time.Millisecond)
		}
		if got := r.RepliesPerCommand(); got != tt.want {
			t.Errorf("%s: %d, want %d", name, got, tt.want)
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
