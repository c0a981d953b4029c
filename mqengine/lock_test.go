package mqengine

import (
	"errors"
	"fmt"
	"os"
	"testing"
	"testing/synctest"
	"time"
)

// A queue manager starts and ends repeatedly, and every second end simulates a kill. inspectLock must always
// report either the current holder or how the last one ended.
func TestInspectLock_StartsAndEnds_AlwaysConsistent(t *testing.T) {
	t.Parallel()
	folder := t.TempDir()
	const (
		rounds = 2000
		killed = 1 << 30 // above the kernel's limit: no process has this number
	)
	ended := make(chan error, 1)
	go func() {
		ended <- func() error {
			for i := range rounds {
				l, err := lockFolder(folder, "QM1")
				if err != nil {
					return err
				}
				if err := l.running(); err != nil {
					return err
				}
				if i%2 == 0 {
					err = errors.Join(l.writeState(fmt.Sprintf("pid %d", killed)), l.release(false))
				} else {
					err = l.release(true)
				}
				if err != nil {
					return err
				}
			}
			return nil
		}()
	}()
	seen := map[bool]int{}
	for {
		running, h, err := inspectLock(folder)
		if err != nil {
			t.Fatal(err)
		}
		if running && h.pid != os.Getpid() && h.pid != killed {
			t.Errorf("the queue manager runs, and the file names process %d: %+v", h.pid, h)
		}
		if !running && !h.ended && h.pid != killed {
			t.Errorf("the queue manager does not run, and the file says %+v", h)
		}
		seen[running]++
		select {
		case err := <-ended:
			if err != nil {
				t.Fatal(err)
			}
			if seen[true] == 0 || seen[false] == 0 {
				t.Errorf("want both states to be seen, got counts by running: %v", seen)
			}
			return
		default:
		}
	}
}

func TestInspectLock_WaitsForASlowEnd(t *testing.T) {
	t.Parallel()
	folder := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		l, err := lockFolder(folder, "QM1")
		if err != nil {
			t.Fatal(err)
		}
		if err := l.writeState("ended"); err != nil {
			t.Fatal(err)
		}
		released := make(chan error, 1)
		time.AfterFunc(2*lockTimeout, func() { released <- l.release(false) })
		if running, h, err := inspectLock(folder); running || !h.ended || err != nil {
			t.Errorf("got running %v, holder %+v, error %v; want a normal end", running, h, err)
		}
		if err := <-released; err != nil {
			t.Error(err)
		}
	})
}
