package killtest

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/situationd/situationd/ibmmq/mqi/mqitest"
	"github.com/situationd/situationd/internal/e2e/proctest"
	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/mqengine/mqi"
)

var (
	underLoad    = flag.Bool("load", false, "run the tests that measure waiting times on the real clock")
	strandedWait = flag.Duration("load.max-wait", time.Minute, "max_wait of the test with 3,000 stranded messages")
)

// Two readers share ten requests a second and need 60 ms for each, so each works 30 % of its time.
const (
	requestGap  = 100 * time.Millisecond
	requestWork = 60 * time.Millisecond
	loadMaxWait = 12 * time.Second
)

func TestLoad_ReaderDies_OnlyTheRequestInHandIsLate(t *testing.T) {
	s := newService(t, loadMaxWait, "true")
	s.playOutage(t, func() bool { return false }, func() {
		s.waitPriority(t, "0")
		pause(2 * loadMaxWait)
		s.read(t, 1, workOnRequest)
	})
}

func TestLoad_ReaderHangs_OnlyTheRequestInHandIsLate(t *testing.T) {
	s := newService(t, loadMaxWait, "{backlog: true}")
	hanging, wake := context.WithCancel(t.Context())
	defer wake()
	s.playOutage(t, func() bool { <-hanging.Done(); return true }, func() {
		s.waitPriority(t, "0")
		s.waitPriority(t, "5") // the trial
		s.waitPriority(t, "0")
		pause(loadMaxWait) // so that the reader cannot save the requests of the trial
		wake()
	})
}

func TestLoad_StrandedMessagesReachAFastReaderInTime(t *testing.T) {
	s := newService(t, *strandedWait, "true")
	pace := time.NewTicker(time.Second / 500)
	defer pace.Stop()
	s.read(t, 1, func(string) bool { return false }) // dies on its first message
	s.read(t, 2, func(string) bool { <-pace.C; return true })
	s.waitHealthy(t)
	conn := s.dial(t, 1)
	putOnQM2(t, conn, []string{"last"})
	proctest.Catch(t, "the reader on QM2 dead", func() (bool, error) { return s.show(t, "IPPROCS") == "0", nil })
	begin := time.Now()
	ids := putOnQM2(t, conn, messageIDs(0, 3000, "m"))
	pause(*strandedWait / 2) // nothing moves before that, and WaitFor times out after a minute
	times := slices.SortedFunc(maps.Values(s.waitRead(t, ids)), time.Time.Compare)
	first, last := times[0].Sub(begin), times[len(times)-1].Sub(begin)
	t.Logf("max_wait %v: the first of %d messages was read after %.1fs, the last after %.1fs", *strandedWait, len(ids), first.Seconds(), last.Seconds())
	if last > *strandedWait {
		t.Error("the last message is late")
	}
}

// service is a cluster whose instances on QM2 and QM3 each have a daemon. The daemons are peers, and connect
// through the stand-in for IBM's library.
type service struct {
	*cluster
	watcher mqengine.Conn // to QM2

	mu     sync.Mutex
	reads  []string // ids of the committed gets
	readAt map[string]time.Time
}

func newService(t *testing.T, maxWait time.Duration, redistribute string) *service {
	t.Helper()
	if !*underLoad {
		t.Skip("needs -load")
	}
	t.Parallel()
	var standIn mqitest.Build
	t.Cleanup(standIn.Remove)
	library, helper, dir := standIn.Library(t), standIn.Helper(t), t.TempDir()
	s := &service{cluster: newCluster(t, dcq1+"ALTER QLOCAL(DCQ1) CLWLPRTY(5) MONQ(MEDIUM)\n"), readAt: map[string]time.Time{}}
	s.watcher = s.dial(t, 1)
	write := func(name, text string) string {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	write("rules.yaml", fmt.Sprintf("version: 2\nsituations:\n  - availability: {queue: DCQ1, cluster: C1, by: priority, max_wait: %v, redistribute: %s}\n", maxWait, redistribute))
	addresses := []string{freeAddress(t), freeAddress(t)}
	for i, qm := range s.qm[1:] {
		config := write(qm.Name+".yaml", fmt.Sprintf("queue_manager: {name: %s, connect: mqi, mqi: {library: %q, helper: %q}}\n"+
			"observe: false\nrules: [rules.yaml]\nhttp: {listen: %q}\npeers: [{url: %q}]\n", qm.Name, library, helper, addresses[i], "http://"+addresses[1-i]))
		proctest.Spawn(t, program.Command(t, qm.Data, "situationd", "run", "--config", config))
	}
	return s
}

func workOnRequest(string) bool { pause(requestWork); return true }

// playOutage sends requests throughout an outage of the reader on QM2, and checks their waiting times. That reader
// calls fail once, between a get and its commit, and dies if fail returns false. outage must return once a reader
// works again.
func (s *service) playOutage(t *testing.T, fail func() bool, outage func()) {
	t.Helper()
	var isDue atomic.Bool
	inHand := make(chan string, 1)
	s.read(t, 1, func(id string) bool {
		if !isDue.Swap(false) {
			return workOnRequest(id)
		}
		inHand <- id
		return fail()
	})
	s.read(t, 2, workOnRequest)
	stop := s.sendRequests(t)
	s.waitHealthy(t)
	pause(loadMaxWait / 2)
	isDue.Store(true)
	outage()
	s.waitPriority(t, "5")
	s.waitHealthy(t)
	if useQ := s.show(t, "CLWLUSEQ"); useQ != "QMGR" {
		t.Errorf("CLWLUSEQ(%s) is not restored", useQ)
	}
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

// sendRequests puts requests on QM1 until stop is called, which returns the time of each put.
func (s *service) sendRequests(t *testing.T) (stop func() map[string]time.Time) {
	t.Helper()
	conn := s.dial(t, 0)
	h, _, err := conn.Open(t.Context(), mqi.OD{ObjectName: "DCQ1"}, mqi.MQOO_OUTPUT)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	sentAt := map[string]time.Time{}
	var sender sync.WaitGroup
	t.Cleanup(sender.Wait)
	sender.Go(func() {
		for next := time.Now(); ctx.Err() == nil; next = next.Add(requestGap) {
			pause(time.Until(next))
			id := strconv.Itoa(len(sentAt))
			sentAt[id] = time.Now()
			if err := put(conn, h, id, mqi.MQPMO_NO_SYNCPOINT, bareID); err != nil {
				t.Errorf("the sender: %v", err)
				return
			}
		}
	})
	return func() map[string]time.Time { cancel(); sender.Wait(); return sentAt }
}

// read starts a reader on a member. It calls work between each get and its commit. If the result is false, the
// reader dies: its message is backed out and its connection ends.
func (s *service) read(t *testing.T, member int, work func(id string) bool) {
	t.Helper()
	conn, calls := s.dial(t, member), context.WithoutCancel(t.Context())
	h, _, err := conn.Open(calls, mqi.OD{ObjectName: "DCQ1"}, mqi.MQOO_INPUT_SHARED)
	if err != nil {
		t.Fatal(err)
	}
	serve := func() error {
		for t.Context().Err() == nil {
			msg, err := conn.Get(calls, h, mqi.NewMD(), mqi.GMO{Options: mqi.MQGMO_SYNCPOINT | mqi.MQGMO_WAIT, WaitInterval: 1000, MaxLength: -1})
			if errors.Is(err, mqi.MQRC_NO_MSG_AVAILABLE) {
				continue
			} else if err != nil {
				return err
			}
			id := string(msg.Body)
			if !work(id) {
				return conn.Back(calls)
			}
			if err := conn.Commit(calls); err != nil {
				return err
			}
			s.mu.Lock()
			s.reads, s.readAt[id] = append(s.reads, id), time.Now()
			s.mu.Unlock()
		}
		return nil
	}
	var reader sync.WaitGroup
	t.Cleanup(reader.Wait)
	reader.Go(func() {
		if err := errors.Join(serve(), conn.Disconnect(calls)); err != nil {
			t.Errorf("the reader on %s: %v", s.qm[member].Name, err)
		}
	})
}

// waitRead waits until the messages are read, checks that each was read once, and returns the times of the commits.
func (s *service) waitRead(t *testing.T, ids []string) map[string]time.Time {
	t.Helper()
	proctest.WaitFor(t, "every message read", func() (bool, error) {
		s.mu.Lock()
		defer s.mu.Unlock()
		return len(s.readAt) >= len(ids), nil
	})
	s.mu.Lock()
	defer s.mu.Unlock()
	checkReadOnce(t, ids, s.reads)
	return maps.Clone(s.readAt)
}

// waitHealthy waits until both daemons are ready and have no open situation.
func (s *service) waitHealthy(t *testing.T) {
	t.Helper()
	for _, qm := range s.qm[1:] {
		proctest.WaitFor(t, "a healthy status", func() (bool, error) {
			out := proctest.Do(t, program.Command(t, qm.Data, "situationd", "status", "--qmgr", qm.Name, "-o", "jsonl"), "")
			isOpen := strings.Contains(out.Stdout, `"state":"open"`) || strings.Contains(out.Stdout, `"state":"recovering"`)
			return okOrOutput(strings.Contains(out.Stdout, `"ready":true`) && !isOpen, out)
		})
	}
}

func (s *service) waitPriority(t *testing.T, want string) {
	t.Helper()
	proctest.WaitFor(t, "CLWLPRTY("+want+") on QM2", func() (bool, error) { return s.show(t, "CLWLPRTY") == want, nil })
}

// show returns an attribute of the instance on QM2.
func (s *service) show(t *testing.T, keyword string) string {
	t.Helper()
	value, err := proctest.Show(t.Context(), s.watcher, "DISPLAY QLOCAL(DCQ1) "+keyword, keyword)
	if err != nil {
		t.Fatal(err)
	}
	return value
}

func (s *service) dial(t *testing.T, member int) mqengine.Conn {
	t.Helper()
	conn, err := s.qm[member].Dial(t.Context(), "payments")
	if err != nil {
		t.Fatal(err)
	}
	return conn
}
