package killtest

import (
	"flag"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"text/tabwriter"
	"time"

	"github.com/situationd/situationd/internal/e2e/proctest"
	"github.com/situationd/situationd/internal/e2e/testseed"
)

var deathBenchmark = flag.Bool("death", false, "measure what a reader's death costs; with -release, beside that release")

const (
	deathMaxWait = time.Minute
	deadLetterQ  = "SYSTEM.DEAD.LETTER.QUEUE"
	// deadLetterHeader is the length of the MQDLH that precedes the body of a dead letter.
	deadLetterHeader = 172
	smallQueue       = protectedQueue + "ALTER QLOCAL(DCQ1) MAXDEPTH(5000)\nALTER QMGR DEADQ(" + deadLetterQ + ")\n"
)

// workload is a rate of requests, and readers that are busy for 30 % of their time while both work.
type workload struct {
	perSecond int
	threads   int // of each reader
	work      time.Duration
}

func (w workload) workOn(string) bool { pause(w.work); return true }

var deathWorkloads = []workload{
	{perSecond: 20, threads: 2, work: 60 * time.Millisecond},
	{perSecond: 1000, threads: 20, work: 12 * time.Millisecond},
}

// deathRun is the service of one build under one workload.
type deathRun struct {
	*service
	workload
	build      string
	killReader func() // the one on QM2
}

// deathCost is the result of a deathRun. longest and late leave out the requests in the dead reader's hand.
type deathCost struct {
	reachedRate               float64
	longest                   time.Duration // from the put to the reader's commit
	late, deadLetters, inHand int           // late includes the dead letters
}

// A steady reader dies under the rule that `protect --move` writes. The waits depend on the machine, so they are only
// printed. The test fails if a request is lost or read twice.
func TestBenchmark_ReaderDies(t *testing.T) {
	if !*deathBenchmark {
		t.Skip("needs -death")
	}
	// All runs start together, so that their readers become steady together. The requests then flow in one at a time.
	var runs []*deathRun
	for _, w := range deathWorkloads {
		runs = append(runs, newDeathRun(t, w, "this build", daemonSetup{maxWait: deathMaxWait, redistribute: "{backlog: true, early: true}"}))
		if *releaseFolder != "" {
			runs = append(runs, newDeathRun(t, w, "0.4.0", daemonSetup{released: true, maxWait: deathMaxWait, redistribute: "{backlog: true}"}))
		}
	}
	for _, run := range runs {
		run.waitHealthy(t)
	}
	stayUntilSteady(deathMaxWait)
	var text strings.Builder
	table := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "requests a second\treached\tdaemons\tlongest wait\tlate\tdead letters\tin hand")
	// The reader dies at a random moment between two samples.
	r := testseed.Rand(t)
	for _, run := range runs {
		cost := run.play(t, between(r, 3*time.Second, 3*time.Second+deathMaxWait/6))
		fmt.Fprintf(table, "%d\t%.0f\t%s\t%.1f s\t%d\t%d\t%d\n",
			run.perSecond, cost.reachedRate, run.build, cost.longest.Seconds(), cost.late, cost.deadLetters, cost.inHand)
	}
	if err := table.Flush(); err != nil {
		t.Fatal(err)
	}
	t.Logf("\n%s", &text)
}

func newDeathRun(t *testing.T, w workload, build string, daemon daemonSetup) *deathRun {
	t.Helper()
	run := &deathRun{service: newService(t, smallQueue, daemon, daemon), workload: w, build: build}
	run.killReader = run.readWithThreads(t, onQM2, w.threads, w.workOn)
	run.readWithThreads(t, onQM3, w.threads, w.workOn)
	return run
}

// play sends requests, and kills the reader on QM2 after the given time. The reader returns only when the daemon has
// moved all that it may, so that its return shortens no wait.
func (run *deathRun) play(t *testing.T, untilDeath time.Duration) deathCost {
	t.Helper()
	begin := time.Now()
	stop := run.sendRequests(t, run.perSecond)
	pause(untilDeath)
	run.killReader()
	inHand := run.backedOut(t)
	run.waitMoved(t, len(inHand))
	sentAt := stop()
	sending := time.Since(begin)
	run.readWithThreads(t, onQM2, run.threads, run.workOn)
	reads, deadLetters := run.finish(t), run.deadLetters(t)
	for _, w := range run.watched[onQM2:] {
		w.daemon.Stop(t)
	}
	checkReadOnce(t, slices.Collect(maps.Keys(sentAt)), slices.Concat(reads, deadLetters))

	cost := deathCost{
		reachedRate: float64(len(sentAt)) / sending.Seconds(),
		late:        len(deadLetters), deadLetters: len(deadLetters), inHand: len(inHand),
	}
	for id, readAt := range run.readAt {
		if inHand[id] {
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

// backedOut returns the ids of the backed-out messages on QM2's instance.
func (run *deathRun) backedOut(t *testing.T) map[string]bool {
	t.Helper()
	ids := map[string]bool{}
	for _, msg := range browseMessages(t, run.qm[onQM2], "DCQ1") {
		if msg.MD.BackoutCount > 0 {
			ids[string(msg.Body)] = true
		}
	}
	return ids
}

// waitMoved waits until QM2's instance is lowered, and has had only the requests in hand for a while. That time
// exceeds a channel's pause at a full queue. It gives up after longestOutage, and the figures then show the miss.
func (run *deathRun) waitMoved(t *testing.T, inHand int) {
	t.Helper()
	const calm, longestOutage = 3 * time.Second, 100 * time.Second
	diedAt := time.Now()
	for strandedAt := diedAt; time.Since(strandedAt) < calm && time.Since(diedAt) < longestOutage; proctest.Backoff(diedAt) {
		if run.show(t, onQM2, "CLWLPRTY") != "0" || run.depth(t, onQM2) > inHand {
			strandedAt = time.Now()
		}
	}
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
