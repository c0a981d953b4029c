package simtest

import (
	"cmp"
	"fmt"
	"hash"
	"hash/fnv"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/mqengine/enginetest"
)

// world is one run. Its goroutine, the driver, owns all fields except those marked as shared.
type world struct {
	t         testing.TB
	seed      uint64
	rng       *rand.Rand
	clockRNG  *rand.Rand // for the daemons' clocks, so that their jumps do not change the other draws
	cluster   *enginetest.Driven
	hosts     []*host
	params    runParams
	dir       string
	text      io.Writer
	start     time.Time
	counts    counts
	ledger    ledger
	faultsOff bool // no new faults are injected
	putting   bool // messages are still being put

	readers    []*reader
	goroutines sync.WaitGroup // the goroutines of daemons, watchers and operators
	touched    bool           // an event has reached a daemon since the daemons were last idle
	written    int            // number of rule files written
	lastCheck  time.Time      // see tooSoon
	account    *account       // set only by TestJournalAddsUp

	// Shared with other goroutines.
	mu           sync.Mutex
	tasks        []driverTask
	wake         chan struct{}
	failures     []string
	down         map[peerLink]bool // broken links between daemons
	am           amState
	upgraded     atomic.Bool  // the daemon of params.older has become a current one
	unknownMoves atomic.Int64 // moves for which a reply was lost
	alerts       int          // alerts that the Alertmanager accepted
	refused      int          // posts that the Alertmanager refused
	running      map[string]*simDaemon
	deathsOff    bool
	trace        hash.Hash64 // hash of the daemons' actions, in order
}

// peerLink is the direction from the daemon of one queue manager to that of another.
type peerLink struct{ from, to string }

// driverTask is a function that another goroutine wants the driver to run.
type driverTask struct {
	from int
	key  string
	do   func()
}

// host is one machine, with a queue manager, its daemon and the daemon's disk.
type host struct {
	w      *world
	number int
	name   string
	m      *enginetest.Member
	rules  string // the rule file
	daemon *simDaemon
	lives  int
	queues map[string]*instance
	admin  *enginetest.Session
	// linesLost are the times at which journal lines may have been lost to a power failure or a full disk.
	linesLost []time.Time
	unwritten sync.Map    // attempts whose start line could not be written
	taken     []time.Time // start times of the last minute's actions that count against the budget
	samples   string      // folder of the sample log, "" for none
}

func newWorld(t testing.TB, seed uint64, dir string, text io.Writer) *world {
	w := &world{
		t: t, seed: seed, rng: rand.New(rand.NewPCG(seed, 0x6461656d)), dir: dir, text: text, start: time.Now(),
		wake: make(chan struct{}, 1), down: map[peerLink]bool{}, faultsOff: true, putting: true, running: map[string]*simDaemon{}, trace: fnv.New64a(), deathsOff: true,
	}
	w.clockRNG = rand.New(rand.NewPCG(seed, 0x636c6f63))
	w.params = drawParams(w.rng)
	w.ledger.init(w)
	w.cluster = enginetest.NewDriven(seed, w.start, w.params.weather, text)
	for i := range w.params.members {
		name := fmt.Sprintf("QM%d", i+1)
		h := &host{w: w, number: i, name: name, m: w.cluster.Add(name), queues: map[string]*instance{}}
		h.rules = filepath.Join(dir, name+".yaml")
		w.hosts = append(w.hosts, h)
	}
	return w
}

// fail records a failure. Any goroutine may call it.
func (w *world) fail(format string, args ...any) {
	line := fmt.Sprintf(format, args...)
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.failures) < 20 {
		w.failures = append(w.failures, fmt.Sprintf("after %.3fs: %s", time.Since(w.start).Seconds(), line))
	}
	if w.text != nil {
		fmt.Fprintf(w.text, "%12.6f FAILED %s\n", time.Since(w.start).Seconds(), line)
	}
}

func (w *world) failed() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return len(w.failures) > 0 || len(w.cluster.Failures()) > 0
}

// note logs a line and adds it to the hash of the run.
func (w *world) note(format string, args ...any) {
	line := fmt.Sprintf(format, args...)
	w.mu.Lock()
	fmt.Fprintf(w.trace, "%d %s\n", time.Since(w.start), line)
	w.mu.Unlock()
	w.printf("%s", line)
}

func (w *world) printf(format string, args ...any) {
	if w.text != nil {
		fmt.Fprintf(w.text, "%12.6f %s\n", time.Since(w.start).Seconds(), fmt.Sprintf(format, args...))
	}
}

// onDriver queues do to run on the driver's goroutine. Any goroutine may call it.
func (w *world) onDriver(from int, key string, do func()) {
	w.mu.Lock()
	w.tasks = append(w.tasks, driverTask{from, key, do})
	w.mu.Unlock()
	select {
	case w.wake <- struct{}{}:
	default:
	}
}

// runTasks runs the queued tasks, in an order that does not depend on which goroutine was faster.
func (w *world) runTasks() {
	w.mu.Lock()
	tasks := w.tasks
	w.tasks = nil
	w.mu.Unlock()
	slices.SortStableFunc(tasks, func(a, b driverTask) int {
		return cmp.Or(cmp.Compare(a.from, b.from), cmp.Compare(a.key, b.key))
	})
	for _, p := range tasks {
		p.do()
	}
}

// runUntil runs the simulation until the time end, or until done returns true.
func (w *world) runUntil(end time.Time, done func() bool) {
	timer := time.NewTimer(time.Hour)
	defer timer.Stop()
	for !w.failed() {
		w.touched = false
		synctest.Wait()
		now := time.Now()
		w.cluster.Advance(now)
		w.runTasks()
		if !now.Before(end) || done != nil && done() {
			return
		}
		next, ok := w.cluster.Next()
		for ok && !next.After(now) && !w.touched && !w.failed() {
			w.cluster.Step()
			next, ok = w.cluster.Next()
		}
		if w.touched {
			continue
		}
		if !ok || next.After(end) {
			next = end
		}
		timer.Reset(next.Sub(now))
		select {
		case <-timer.C:
		case <-w.wake:
		}
	}
}

func (w *world) runFor(d time.Duration, done func() bool) { w.runUntil(time.Now().Add(d), done) }

// between returns a random duration from low to high.
func (w *world) between(low, high time.Duration) time.Duration {
	if high <= low {
		return low
	}
	return low + time.Duration(w.rng.Int64N(int64(high-low)))
}

func (w *world) chance(p float64) bool { return p > 0 && w.rng.Float64() < p }

func pick[T any](r *rand.Rand, values ...T) T { return values[r.IntN(len(values))] }

// every calls do at random intervals with the mean d, until the faults end.
func (w *world) every(d time.Duration, do func()) {
	if d == 0 {
		return
	}
	var again func()
	again = func() {
		if w.faultsOff {
			return
		}
		do()
		w.cluster.After(w.between(0, 2*d), again)
	}
	w.cluster.After(w.between(0, 2*d), again)
}

// finish stops all daemons and waits for them.
func (w *world) finish() {
	for _, h := range w.hosts {
		if h.daemon != nil {
			h.daemon.stop()
		}
	}
	done := make(chan struct{})
	go func() { w.goroutines.Wait(); close(done) }()
	for {
		synctest.Wait()
		w.runTasks()
		select {
		case <-done:
			return
		case <-w.wake:
		case <-time.After(time.Minute):
			w.fail("a daemon does not end")
			return
		}
	}
}

func writeFile(name, text string) error {
	if err := os.WriteFile(name+".new", []byte(text), 0o600); err != nil {
		return err
	}
	return os.Rename(name+".new", name)
}
