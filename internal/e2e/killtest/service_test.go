package killtest

import (
	"cmp"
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
	"testing"
	"time"

	"github.com/situationd/situationd/internal/e2e/proctest"
	"github.com/situationd/situationd/internal/e2e/testseed"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

var releaseFolder = flag.String("release", "", "absolute path of a folder with situationd and situationd-mqi of the last release")

// The members of a service's cluster.
const (
	onQM1 = iota
	onQM2
	onQM3
)

// protectedQueue is the instance as `protect` prepares it.
const protectedQueue = dcq1 + "ALTER QLOCAL(DCQ1) CLWLPRTY(5) MONQ(MEDIUM)\n"

// daemonSetup describes one daemon of a service.
type daemonSetup struct {
	released     bool   // it is the daemon of -release
	queue        string // the rule's name or pattern; "" means DCQ1
	maxWait      time.Duration
	redistribute string // the value of the rule's key
	settings     string // further lines of the configuration file
}

// service is a cluster whose instances on QM2 and QM3 each have a daemon. The daemons are peers, and connect
// through the stand-in for IBM's library.
type service struct {
	*cluster
	// These are indexed by member, and empty for QM1.
	watchers [3]local.Conn
	watched  [3]*watchedCluster

	queues      []string // those of the sender and the readers
	killReaders []func()

	mu     sync.Mutex
	reads  []string // ids of the committed gets
	readAt map[string]time.Time
}

// newService starts a service. instance is the MQSC of QM2 and QM3.
func newService(t *testing.T, instance string, qm2, qm3 daemonSetup) *service {
	t.Helper()
	s := &service{cluster: newCluster(t, instance), queues: []string{"DCQ1"}, readAt: map[string]time.Time{}}
	address2, address3 := freeAddress(t), freeAddress(t)
	s.addDaemon(t, onQM2, qm2, address2, address3)
	s.addDaemon(t, onQM3, qm3, address3, address2)
	return s
}

func (s *service) addDaemon(t *testing.T, member int, setup daemonSetup, address, peer string) {
	t.Helper()
	dir, helper := t.TempDir(), standIn.Helper(t)
	w := &watchedCluster{cluster: s.cluster, queue: "DCQ1", config: filepath.Join(dir, "daemon.yaml")}
	if setup.released {
		w.executable = filepath.Join(*releaseFolder, "situationd")
		helper = filepath.Join(*releaseFolder, "situationd-mqi")
	}
	rules := fmt.Sprintf("version: 3\nsituations:\n  - availability: {queue: %q, cluster: C1, by: priority, max_wait: %v, redistribute: %s}\n",
		cmp.Or(setup.queue, "DCQ1"), setup.maxWait, setup.redistribute)
	config := fmt.Sprintf("queue_manager: {name: %s, connect: mqi, mqi: {library: %q, helper: %q}}\n"+
		"observe: false\nrules: [rules.yaml]\nhttp: {listen: %q}\npeers: [{url: %q}]\n%s",
		s.qm[member].Name, standIn.Library(t), helper, address, "http://"+peer, setup.settings)
	if err := errors.Join(os.WriteFile(w.config, []byte(config), 0o600), os.WriteFile(filepath.Join(dir, "rules.yaml"), []byte(rules), 0o600)); err != nil {
		t.Fatal(err)
	}
	w.startDaemon(t)
	s.watched[member] = w
	s.watchers[member] = s.dial(t, member)
}

// sendRequests puts perSecond requests a second on QM1 until stop is called, which returns the time of each put.
// The requests that are due together share a unit of work.
func (s *service) sendRequests(t *testing.T, perSecond int) (stop func() map[string]time.Time) {
	t.Helper()
	const largestUnit = 100
	conn, calls := s.dial(t, onQM1), context.WithoutCancel(t.Context())
	var handles []local.Handle
	for _, queue := range s.queues {
		h, _, err := conn.Open(calls, mqi.OD{ObjectName: queue}, mqi.MQOO_OUTPUT)
		if err != nil {
			t.Fatal(err)
		}
		handles = append(handles, h)
	}
	random := testseed.Rand(t)
	sentAt, begin := map[string]time.Time{}, time.Now()
	untilNext := func() time.Duration {
		return time.Until(begin.Add(time.Duration(len(sentAt)) * time.Second / time.Duration(perSecond)))
	}
	sendDue := func() error {
		for n := 0; n < largestUnit && untilNext() <= 0; n++ {
			id := strconv.Itoa(len(sentAt))
			sentAt[id] = time.Now()
			if err := put(conn, handles[random.IntN(len(handles))], id, mqi.MQPMO_SYNCPOINT, bareID); err != nil {
				return err
			}
		}
		return conn.Commit(calls)
	}
	ctx, cancel := context.WithCancel(t.Context())
	var sender sync.WaitGroup
	t.Cleanup(sender.Wait)
	sender.Go(func() {
		for ctx.Err() == nil {
			pause(untilNext())
			if err := sendDue(); err != nil {
				t.Errorf("the sender: %v", err)
				return
			}
		}
	})
	return func() map[string]time.Time { cancel(); sender.Wait(); return sentAt }
}

// read starts a reader with one thread; see readWithThreads.
func (s *service) read(t *testing.T, member int, work func(id string) bool) (kill func()) {
	t.Helper()
	return s.readWithThreads(t, member, 1, work)
}

// readWithThreads starts a reader of all queues on a member. Each thread calls work between a get and its commit. The reader dies
// if the result is false, or kill is called: its messages are backed out and its connections end.
func (s *service) readWithThreads(t *testing.T, member, threads int, work func(id string) bool) (kill func()) {
	t.Helper()
	alive, die := context.WithCancel(t.Context())
	calls := context.WithoutCancel(alive)
	var reader sync.WaitGroup
	kill = func() { die(); reader.Wait() }
	t.Cleanup(kill)
	s.killReaders = append(s.killReaders, kill)
	for _, queue := range slices.Repeat(s.queues, threads) {
		conn := s.dial(t, member)
		h, _, err := conn.Open(calls, mqi.OD{ObjectName: queue}, mqi.MQOO_INPUT_SHARED)
		if err != nil {
			t.Fatal(err)
		}
		reader.Go(func() {
			defer die()
			if err := errors.Join(s.serve(alive, conn, h, work), conn.Back(calls), conn.Disconnect(calls)); err != nil {
				t.Errorf("the reader on %s: %v", s.qm[member].Name, err)
			}
		})
	}
	return kill
}

// serve gets and commits messages until the reader dies.
func (s *service) serve(alive context.Context, conn local.Conn, h local.Handle, work func(id string) bool) error {
	for {
		msg, err := conn.Get(alive, h, mqi.NewMD(), mqi.GMO{Options: mqi.MQGMO_SYNCPOINT | mqi.MQGMO_WAIT, WaitInterval: mqi.MQWI_UNLIMITED, MaxLength: -1})
		switch {
		case err != nil && alive.Err() != nil:
			return nil
		case err != nil:
			return err
		}
		id := string(msg.Body)
		if !work(id) || alive.Err() != nil {
			return nil
		}
		if err := conn.Commit(context.WithoutCancel(alive)); err != nil {
			return err
		}
		s.mu.Lock()
		s.reads = append(s.reads, id)
		s.readAt[id] = time.Now()
		s.mu.Unlock()
	}
}

// finish waits until no message is left to read, ends the readers, and returns the ids of their committed gets.
func (s *service) finish(t *testing.T) []string {
	t.Helper()
	proctest.WaitFor(t, "all queues empty", func() (bool, error) {
		// In the order in which messages travel, or one could pass between two checks.
		err := errors.Join(checkEmpty(t.Context(), s.qm[onQM1], xmitQ), checkEmpty(t.Context(), s.qm[onQM2], "DCQ1"),
			checkEmpty(t.Context(), s.qm[onQM2], xmitQ), checkEmpty(t.Context(), s.qm[onQM3], xmitQ),
			checkEmpty(t.Context(), s.qm[onQM2], "DCQ1"), checkEmpty(t.Context(), s.qm[onQM3], "DCQ1"))
		return err == nil, err
	})
	for _, kill := range s.killReaders {
		kill()
	}
	return s.reads
}

// waitRead waits until the messages are read, checks that each was read once, and returns the times of the commits.
func (s *service) waitRead(t *testing.T, ids []string) map[string]time.Time {
	t.Helper()
	proctest.WaitFor(t, "every message read", func() (bool, error) { return s.readCount() >= len(ids), nil })
	s.mu.Lock()
	defer s.mu.Unlock()
	checkReadOnce(t, ids, s.reads)
	return maps.Clone(s.readAt)
}

// readCount returns the number of different messages that have been read.
func (s *service) readCount() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.readAt)
}

// waitHealthy waits until both daemons are ready and have no open situation.
func (s *service) waitHealthy(t *testing.T) {
	t.Helper()
	for _, qm := range s.qm[onQM2:] {
		proctest.WaitFor(t, "a healthy status", func() (bool, error) {
			out := proctest.Do(t, program.Command(t, qm.Data, "situationd", "status", "--qmgr", qm.Name, "-o", "jsonl"), "")
			isOpen := strings.Contains(out.Stdout, `"state":"open"`) || strings.Contains(out.Stdout, `"state":"recovering"`)
			return okOrOutput(strings.Contains(out.Stdout, `"ready":true`) && !isOpen, out)
		})
	}
}

// stayUntilSteady keeps the connected readers long enough to count as steady. That takes half of max_wait; the rest
// allows for the first pulse and for late ones.
func stayUntilSteady(maxWait time.Duration) { pause(maxWait/2 + 4*time.Second) }

// waitRestored waits until both instances have their attributes back, and the daemons have no open situation.
func (s *service) waitRestored(t *testing.T) {
	t.Helper()
	for _, member := range []int{onQM2, onQM3} {
		s.waitShown(t, member, "CLWLPRTY", "5")
		s.waitShown(t, member, "CLWLUSEQ", "QMGR")
	}
	s.waitHealthy(t)
}

// waitShown waits until an attribute of a member's instance has a value.
func (s *service) waitShown(t *testing.T, member int, keyword, want string) {
	t.Helper()
	proctest.WaitFor(t, fmt.Sprintf("%s(%s) on %s", keyword, want, s.qm[member].Name), func() (bool, error) {
		if value := s.show(t, member, keyword); value != want {
			return false, fmt.Errorf("it is %s", value)
		}
		return true, nil
	})
}

// show returns an attribute of a member's instance.
func (s *service) show(t *testing.T, member int, keyword string) string {
	t.Helper()
	value, err := proctest.Show(t.Context(), s.watchers[member], "DISPLAY QLOCAL(DCQ1) "+keyword, keyword)
	if err != nil {
		t.Fatal(err)
	}
	return value
}

func (s *service) depth(t *testing.T, member int) int {
	t.Helper()
	depth, err := strconv.Atoi(s.show(t, member, "CURDEPTH"))
	if err != nil {
		t.Fatal(err)
	}
	return depth
}

func (s *service) dial(t *testing.T, member int) local.Conn {
	t.Helper()
	conn, err := s.qm[member].Dial(t.Context(), "payments")
	if err != nil {
		t.Fatal(err)
	}
	return conn
}
