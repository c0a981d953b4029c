package killtest

import (
	"context"
	"flag"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"text/tabwriter"
	"time"

	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/internal/e2e/testseed"
	"github.com/situationd/situationd/mqengine/mqsc"
)

var deathBenchmark = flag.Bool("death", false, "measure what a dead or frozen reader costs; with -release, beside that release")

const (
	deathMaxWait = time.Minute
	deadLetterQ  = "SYSTEM.DEAD.LETTER.QUEUE"
	// deadLetterHeader is the length of the MQDLH that precedes the body of a dead letter.
	deadLetterHeader = 172
	smallQueue       = protectedQueue + "ALTER QLOCAL(DCQ1) MAXDEPTH(5000)\nALTER QMGR DEADQ(" + deadLetterQ + ")\n"
)

// workload is a rate of requests, and its readers.
type workload struct {
	perSecond int
	queues    int
	threads   int // of each reader, for each queue
	work      time.Duration
}

func (w workload) workOn(string) bool { pause(w.work); return true }

// deathWorkloads keep the readers busy for 30 % of their time while both work.
var deathWorkloads = []workload{
	{perSecond: 20, queues: 1, threads: 2, work: 60 * time.Millisecond},
	{perSecond: 1000, queues: 1, threads: 20, work: 12 * time.Millisecond},
}

// serverWorkload has readers that are mostly idle, so that few requests are in hand.
var serverWorkload = workload{perSecond: 100, queues: 200, threads: 1, work: 20 * time.Millisecond}

// build is a pair of daemons with their rule.
type build struct {
	name         string
	released     bool
	redistribute string
}

var (
	lastRelease = build{name: "the last release", released: true, redistribute: "{backlog: true, early: true}"}
	thisBuild   = build{name: "this build", redistribute: "{backlog: true, early: true}"}
	withToIdle  = build{name: "this build, to_idle", redistribute: "{backlog: true, early: true, to_idle: true}"}
)

// deathRun is the service of one build under one workload.
type deathRun struct {
	*service
	load       workload
	build      build
	killReader func()                          // the one on QM2
	frozen     atomic.Pointer[context.Context] // that reader's threads hang until the context ends
	inHand     sync.Map                        // ids of the requests that it has backed out or holds
}

// readerFault makes the reader on QM2 fail. It returns the number of requests that must stay on its queues.
type readerFault func(run *deathRun, t *testing.T) (staying int, repair func())

// deathCost is the result of a deathRun. longest and late leave out the requests in the failed reader's hand.
type deathCost struct {
	reachedRate               float64
	longest                   time.Duration // from the put to the reader's commit
	late, deadLetters, inHand int           // late includes the dead letters
	restoring                 time.Duration // from the repair until no queue is lowered
}

func TestBenchmark_ReaderDies(t *testing.T) {
	runBenchmark(t, (*deathRun).kill, deathWorkloads, lastRelease, thisBuild)
}

func TestBenchmark_ServerDies(t *testing.T) {
	runBenchmark(t, (*deathRun).kill, []workload{serverWorkload}, lastRelease, thisBuild)
}

func TestBenchmark_ReaderFreezes(t *testing.T) {
	runBenchmark(t, (*deathRun).freeze, deathWorkloads, lastRelease, thisBuild, withToIdle)
}

// runBenchmark makes a steady reader fail under the rule that `protect --move` writes. The waits depend on the machine,
// so they are only printed. The test fails if a request is lost or read twice.
func runBenchmark(t *testing.T, fail readerFault, workloads []workload, builds ...build) {
	t.Helper()
	if !*deathBenchmark {
		t.Skip("needs -death")
	}
	// All runs start together, so that their readers become steady together. The requests then flow in one at a time.
	var runs []*deathRun
	for _, w := range workloads {
		for _, b := range builds {
			if !b.released || *releaseFolder != "" {
				runs = append(runs, newDeathRun(t, w, b))
			}
		}
	}
	for _, run := range runs {
		run.waitHealthy(t)
	}
	stayUntilSteady(deathMaxWait)
	var text strings.Builder
	table := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "queues\trequests a second\treached\tdaemons\tlongest wait\tlate\tdead letters\tin hand\trestored after")
	// The reader fails at a random moment between two samples.
	r := testseed.Rand(t)
	for _, run := range runs {
		cost := run.play(t, fail, between(r, 3*time.Second, 3*time.Second+deathMaxWait/6))
		fmt.Fprintf(table, "%d\t%d\t%.0f\t%s\t%.1f s\t%d\t%d\t%d\t%.1f s\n", run.load.queues, run.load.perSecond, cost.reachedRate,
			run.build.name, cost.longest.Seconds(), cost.late, cost.deadLetters, cost.inHand, cost.restoring.Seconds())
	}
	if err := table.Flush(); err != nil {
		t.Fatal(err)
	}
	t.Logf("\n%s", &text)
}

func newDeathRun(t *testing.T, w workload, b build) *deathRun {
	t.Helper()
	queues, definitions := []string{"DCQ1"}, smallQueue
	for len(queues) < w.queues {
		name := fmt.Sprint("DCQ", len(queues)+1)
		queues = append(queues, name)
		definitions += "DEFINE QLOCAL(" + name + ") LIKE(DCQ1)\n"
	}
	daemon := daemonSetup{released: b.released, queue: "DCQ*", maxWait: deathMaxWait, redistribute: b.redistribute}
	run := &deathRun{service: newService(t, definitions, daemon, daemon), load: w, build: b}
	run.queues = queues
	run.killReader = run.readWithThreads(t, onQM2, w.threads, run.workUnlessFrozen)
	run.readWithThreads(t, onQM3, w.threads, w.workOn)
	return run
}

func (run *deathRun) workUnlessFrozen(id string) bool {
	if frozen := run.frozen.Load(); frozen != nil {
		run.inHand.Store(id, true)
		<-(*frozen).Done()
	}
	return run.load.workOn(id)
}

// freeze makes each thread hang with its next request.
func (run *deathRun) freeze(t *testing.T) (staying int, repair func()) {
	frozen, thaw := context.WithCancel(t.Context())
	run.frozen.Store(&frozen)
	return 0, func() {
		run.frozen.Store(nil)
		thaw()
	}
}

func (run *deathRun) kill(t *testing.T) (staying int, repair func()) {
	t.Helper()
	run.killReader()
	for queue := range run.depths(t, "CURDEPTH GT 0") {
		for _, msg := range browseMessages(t, run.qm[onQM2], queue) {
			if msg.MD.BackoutCount > 0 {
				run.inHand.Store(string(msg.Body), true)
				staying++
			}
		}
	}
	return staying, func() { run.readWithThreads(t, onQM2, run.load.threads, run.load.workOn) }
}

// play sends requests, and makes the reader on QM2 fail after the given time. The reader returns only when the daemon
// has moved all that it may, so that its return shortens no wait.
func (run *deathRun) play(t *testing.T, fail readerFault, untilFault time.Duration) (cost deathCost) {
	t.Helper()
	stop := run.sendRequests(t, run.load.perSecond)
	begin := time.Now()
	pause(untilFault)
	staying, repair := fail(run, t)
	run.waitMoved(t, staying)
	sentAt := stop()
	cost.reachedRate = float64(len(sentAt)) / time.Since(begin).Seconds()
	repair()
	cost.restoring = timeUntil(0, func() bool { return len(run.depths(t, "CLWLPRTY EQ 0")) == 0 })
	timeUntil(0, func() bool { return run.readCount()+len(run.deadLetters(t)) >= len(sentAt) })
	reads, deadLetters := run.finish(t), run.deadLetters(t)
	for _, w := range run.watched[onQM2:] {
		w.daemon.Stop(t)
	}
	checkReadOnce(t, slices.Collect(maps.Keys(sentAt)), slices.Concat(reads, deadLetters))

	cost.late, cost.deadLetters = len(deadLetters), len(deadLetters)
	for id, readAt := range run.readAt {
		if _, inHand := run.inHand.Load(id); inHand {
			cost.inHand++
			continue
		}
		wait := readAt.Sub(sentAt[id])
		cost.longest = max(cost.longest, wait)
		if wait > deathMaxWait {
			cost.late++
		}
	}
	return cost
}

// depths returns the depth of each of QM2's queues that meets the condition of a WHERE.
func (run *deathRun) depths(t *testing.T, condition string) map[string]int {
	t.Helper()
	cmd, err := mqsc.ParseCommand("DISPLAY QLOCAL(DCQ*) WHERE(" + condition + ") CURDEPTH")
	if err != nil {
		t.Fatal(err)
	}
	result, err := run.watchers[onQM2].Command(t.Context(), cmd)
	if err != nil {
		t.Fatal(err)
	}
	depths := map[string]int{}
	for _, row := range ibmmq.Rows(result) {
		if depths[row["QUEUE"]], err = strconv.Atoi(row["CURDEPTH"]); err != nil {
			t.Fatal(err)
		}
	}
	return depths
}

// waitMoved waits until QM2's instances are lowered, and have had only the staying requests for a while. That time
// exceeds a channel's pause at a full queue.
func (run *deathRun) waitMoved(t *testing.T, staying int) {
	t.Helper()
	timeUntil(3*time.Second, func() bool {
		lowered, waiting := run.depths(t, "CLWLPRTY EQ 0"), 0
		for _, depth := range lowered {
			waiting += depth
		}
		return len(lowered) == len(run.queues) && waiting <= staying
	})
}

// timeUntil returns the time until a condition has held for calm. It gives up after a while, and the figures then
// show the miss.
func timeUntil(calm time.Duration, holds func() bool) time.Duration {
	const limit = 100 * time.Second
	begin := time.Now()
	for failedAt := begin; time.Since(begin) < limit; pause(100 * time.Millisecond) {
		if !holds() {
			failedAt = time.Now()
		} else if time.Since(failedAt) >= calm {
			break
		}
	}
	return time.Since(begin)
}

// deadLetters returns the ids of the dead letters on both instances' queue managers.
func (run *deathRun) deadLetters(t *testing.T) (ids []string) {
	t.Helper()
	for _, qm := range run.qm[onQM2:] {
		for _, body := range browseAll(t, qm, deadLetterQ) {
			ids = append(ids, string(body[deadLetterHeader:]))
		}
	}
	return ids
}
