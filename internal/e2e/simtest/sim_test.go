package simtest

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"runtime"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/mqengine/enginetest"
)

// seeds are the flags of TestDaemons.
var seeds = enginetest.SeedFlags("daemons", 2)

// fullRun is the number of seeds from which every kind of event must have happened.
const fullRun = 40

// TestDaemons runs seeds and prints what happened in them.
func TestDaemons(t *testing.T) {
	slowtest.Mark(t)
	// With one processor, the daemons' goroutines are scheduled the same way in every run of a seed.
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	if seeds.One != 0 {
		runOne(t, seeds.One)
		return
	}
	var total counts
	t.Run("seeds", func(t *testing.T) {
		for i := range seeds.Count {
			seed := seeds.First + uint64(i)
			t.Run(fmt.Sprint(seed), func(t *testing.T) {
				var text bytes.Buffer
				t.Cleanup(func() { saveIfFailed(t, text.Bytes()) })
				c := run(t, seed, &lockedWriter{w: &text})
				enginetest.AddCounts(&total, &c)
			})
		}
	})
	t.Logf("%d seeds: %s", seeds.Count, enginetest.CountsText(&total))
	if seeds.First == 1 && seeds.Count >= fullRun { // new seeds may lack a rare event by chance
		for _, name := range enginetest.ZeroCounts(&total) {
			t.Errorf("%s never happened in %d seeds: the runs do not reach it", name, seeds.Count)
		}
	}
}

// saveIfFailed keeps the log of a failed run, because the scheduler may never repeat that run.
func saveIfFailed(t *testing.T, text []byte) {
	t.Helper()
	if !t.Failed() {
		return
	}
	f, err := os.CreateTemp("", "daemons-*.log") //nolint:usetesting // the file must outlive the test
	if err == nil {
		defer f.Close()
		_, err = f.Write(text)
	}
	if err != nil {
		t.Fatalf("save the log of the run: %v", err)
	}
	t.Logf("the log of the run is in %s", f.Name())
}

func runOne(t *testing.T, seed uint64) {
	var c counts
	end, err := seeds.Tell(func(w io.Writer) {
		// A failure ends the goroutine of its test. In a subtest the log is still printed below.
		t.Run(fmt.Sprint(seed), func(t *testing.T) { c = run(t, seed, &lockedWriter{w: w}) })
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Log(enginetest.CountsText(&c))
	if t.Failed() {
		t.Logf("the end of the run (-daemons.log=FILE writes all of it):\n%s", end)
	}
}

// lockedWriter is a writer that is safe for concurrent use.
type lockedWriter struct {
	mu sync.Mutex
	w  io.Writer
}

func (l *lockedWriter) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.w.Write(b)
}

// diskFolder returns a temporary folder for the daemons' disks. It is in memory if possible: kills are simulated,
// so the files need not be durable.
func diskFolder(t *testing.T) string {
	t.Helper()
	base := ""
	if info, err := os.Stat("/dev/shm"); err == nil && info.IsDir() {
		base = "/dev/shm"
	}
	dir, err := os.MkdirTemp(base, "simtest")
	if err != nil {
		dir = t.TempDir()
	}
	t.Cleanup(func() {
		if err := os.RemoveAll(dir); err != nil {
			t.Error(err)
		}
	})
	return dir
}

// run runs one seed.
func run(t *testing.T, seed uint64, text io.Writer) (c counts) {
	dir := diskFolder(t)
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, seed, dir, text)
		w.printf("params %+v", w.params)
		w.build()
		w.startFaults()
		w.watchHolds()
		w.keepPutting()
		w.runFor(w.params.duration, nil)
		if !w.failed() {
			w.heal()
			w.checkWithoutReaders()
			w.checkFinalState()
		}
		w.finish()
		w.counts.QMgrCrashes, w.counts.QMgrCrashesInRelease = w.cluster.Crashes()
		w.counts.UnknownMoves = int(w.unknownMoves.Load())
		w.counts.AlertsSent, w.counts.AlertsRefused = w.alerts, w.refused
		c = w.counts
		t.Logf("seed %d: hash %016x after %s", seed, w.trace.Sum64(), time.Since(w.start).Truncate(time.Second))
		for _, f := range append(w.failures, w.cluster.Failures()...) {
			t.Errorf("seed %d: %s", seed, f)
		}
		if t.Failed() {
			t.Logf("repeat it: go test ./internal/e2e/simtest -run 'TestDaemons$' -v -daemons.seed=%d", seed)
		}
	})
	return c
}

// build creates the cluster and starts its readers and daemons, without faults.
func (w *world) build() {
	for _, q := range queues {
		n := 2
		if q == queueFlap || w.chance(0.5) {
			n = 3
		}
		for _, i := range w.rng.Perm(len(w.hosts))[:n] {
			w.hosts[i].queues[q] = newInstance()
		}
	}
	for _, h := range w.hosts {
		for _, text := range h.definitions() {
			h.command(byNobody, text, func(err error) {
				if err != nil {
					w.fail("%v", err)
				}
			})
		}
		h.writeRules(variant{label: "the first"})
	}
	w.runFor(15*time.Second, nil)
	for _, h := range w.hosts {
		for _, q := range queues {
			if h.queues[q] != nil {
				w.addReader(h, q).start()
			}
		}
		h.startDaemon()
	}
	w.runFor(20*time.Second, nil)
}

func newInstance() *instance {
	return &instance{
		values: map[string]string{}, by: map[string]actor{}, at: map[string]time.Time{}, seen: map[string]bool{},
		acts: map[string]*loweringAction{}, last: map[string]attrState{}, base: map[string]string{}, past: map[string][]attrState{}, ours: map[string]string{}, other: map[string]time.Time{},
		replaced: map[string]string{}, replacedAt: map[string]time.Time{}, sampledBase: map[string]string{}, raisedFrom: map[string]string{},
		givenBack: map[string]bool{},
	}
}
