package killtest

import (
	"context"
	"flag"
	"maps"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/e2e/proctest"
)

var (
	underLoad    = flag.Bool("load", false, "run the tests that measure waiting times on the real clock")
	strandedWait = flag.Duration("load.max-wait", time.Minute, "max_wait of the test with 3,000 stranded messages")
)

// Two readers share ten requests a second and need 60 ms for each, so each works 30 % of its time.
const (
	requestRate = 10
	requestWork = 60 * time.Millisecond
	loadMaxWait = 12 * time.Second
)

func TestLoad_ReaderDies_OnlyTheRequestInHandIsLate(t *testing.T) {
	s := newLoadedService(t, loadMaxWait, "true")
	s.playOutage(t, func() bool { return false }, func() {
		s.waitShown(t, onQM2, "CLWLPRTY", "0")
		pause(2 * loadMaxWait)
		s.read(t, onQM2, workOnRequest)
	})
}

func TestLoad_ReaderHangs_OnlyTheRequestInHandIsLate(t *testing.T) {
	s := newLoadedService(t, loadMaxWait, "{backlog: true}")
	hanging, wake := context.WithCancel(t.Context())
	defer wake()
	s.playOutage(t, func() bool { <-hanging.Done(); return true }, func() {
		s.waitShown(t, onQM2, "CLWLPRTY", "0")
		s.waitShown(t, onQM2, "CLWLPRTY", "5") // the trial
		s.waitShown(t, onQM2, "CLWLPRTY", "0")
		pause(loadMaxWait) // so that the reader cannot save the requests of the trial
		wake()
	})
}

func TestLoad_StrandedMessagesReachAFastReaderInTime(t *testing.T) {
	s := newLoadedService(t, *strandedWait, "true")
	pace := time.NewTicker(time.Second / 500)
	defer pace.Stop()
	s.read(t, onQM2, func(string) bool { return false }) // dies on its first message
	s.read(t, onQM3, func(string) bool { <-pace.C; return true })
	s.waitHealthy(t)
	conn := s.dial(t, onQM2)
	putOnInstance(t, conn, []string{"last"})
	proctest.Catch(t, "the reader on QM2 dead", func() (bool, error) { return s.show(t, onQM2, "IPPROCS") == "0", nil })
	begin := time.Now()
	ids := putOnInstance(t, conn, messageIDs(0, 3000, "m"))
	pause(*strandedWait / 2) // nothing moves before that, and WaitFor times out after a minute
	times := slices.SortedFunc(maps.Values(s.waitRead(t, ids)), time.Time.Compare)
	first, last := times[0].Sub(begin), times[len(times)-1].Sub(begin)
	t.Logf("max_wait %v: the first of %d messages was read after %.1fs, the last after %.1fs", *strandedWait, len(ids), first.Seconds(), last.Seconds())
	if last > *strandedWait {
		t.Error("the last message is late")
	}
}

func newLoadedService(t *testing.T, maxWait time.Duration, redistribute string) *service {
	t.Helper()
	if !*underLoad {
		t.Skip("needs -load")
	}
	t.Parallel()
	daemon := daemonSetup{maxWait: maxWait, redistribute: redistribute}
	return newService(t, protectedQueue, daemon, daemon)
}

func workOnRequest(string) bool { pause(requestWork); return true }

// playOutage sends requests throughout an outage of the reader on QM2, and checks their waiting times. That reader
// calls fail once, between a get and its commit, and dies if fail returns false. outage must return once a reader
// works again.
func (s *service) playOutage(t *testing.T, fail func() bool, outage func()) {
	t.Helper()
	var isDue atomic.Bool
	inHand := make(chan string, 1)
	s.read(t, onQM2, func(id string) bool {
		if !isDue.Swap(false) {
			return workOnRequest(id)
		}
		inHand <- id
		return fail()
	})
	s.read(t, onQM3, workOnRequest)
	stop := s.sendRequests(t, requestRate)
	s.waitHealthy(t)
	pause(loadMaxWait / 2)
	isDue.Store(true)
	outage()
	s.waitRestored(t)
	sentAt := stop()
	readAt, held := s.waitRead(t, slices.Collect(maps.Keys(sentAt))), <-inHand
	var longest time.Duration
	late := 0
	for id, at := range sentAt {
		if wait := readAt[id].Sub(at); id != held {
			longest = max(longest, wait)
			if wait > loadMaxWait {
				late++
			}
		}
	}
	t.Logf("%d requests: the one in hand took %.1fs, the slowest other %.1fs", len(sentAt), readAt[held].Sub(sentAt[held]).Seconds(), longest.Seconds())
	if late > 0 {
		t.Errorf("%d other requests took longer than %v", late, loadMaxWait)
	}
}
