package killtest

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/internal/e2e/proctest"
	"github.com/situationd/situationd/internal/e2e/testseed"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

const (
	quickMaxWait = 30 * time.Second
	// quickStart is the time after a reader's death within which only the pulse can begin a move. The samples begin one
	// half of max_wait after the last served sample, which is up to a sixth of max_wait before the death.
	quickStart = quickMaxWait/2 - quickMaxWait/6
	// quickClusters is the number of clusters that play side by side. Each spends most of its time waiting.
	quickClusters = 4
	// The reader on QM3 takes 100 messages a second, so the window limits the move.
	quickWork    = 10 * time.Millisecond
	quickBacklog = 400
)

// quickKills counts the kills that hit a running quick move.
type quickKills struct {
	daemon, helper int
	inUnit         int // those that followed a look at an open unit of work
}

func (k quickKills) total() int { return k.daemon + k.helper }

// quickFault is what happens to the reader on QM2, with the keys of `redistribute` that answer it before the alert.
type quickFault struct {
	keys  string
	hangs bool // otherwise it dies
}

func TestKill_QuickMoves_NothingLostOrReadTwice(t *testing.T) {
	killDuringQuickMoves(t, quickFault{keys: "backlog: true, early: true"})
}

func TestKill_MovesToIdle_NothingLostOrReadTwice(t *testing.T) {
	killDuringQuickMoves(t, quickFault{keys: "backlog: true, early: true, to_idle: true", hangs: true})
}

// killDuringQuickMoves kills the daemon and its helper while they move the messages of a reader that has just failed.
// A kill makes the daemon forget which readers are steady, and an outage makes the next one a relapse. So each outage
// has its own cluster.
func killDuringQuickMoves(t *testing.T, fault quickFault) {
	t.Parallel()
	if *rounds == 0 {
		t.Skip("needs -kill.rounds")
	}
	var (
		mu      sync.Mutex // guards the next three
		seeds   = testseed.Rand(t)
		sum     quickKills
		outages int
	)
	nextOutage := func() (name string, r *rand.Rand, isDue bool) {
		mu.Lock()
		defer mu.Unlock()
		if sum.total() >= *rounds || t.Failed() {
			return "", nil, false
		}
		outages++
		return fmt.Sprint("outage ", outages), rand.New(rand.NewPCG(seeds.Uint64(), 0)), true
	}
	var clusters sync.WaitGroup
	for range quickClusters {
		clusters.Go(func() {
			for name, r, isDue := nextOutage(); isDue; name, r, isDue = nextOutage() {
				var kills quickKills
				t.Run(name, func(t *testing.T) { kills = killDuringQuickMove(t, r, fault) })
				mu.Lock()
				sum = quickKills{daemon: sum.daemon + kills.daemon, helper: sum.helper + kills.helper, inUnit: sum.inUnit + kills.inUnit}
				mu.Unlock()
				if kills.total() == 0 { // skipped or failed
					return
				}
			}
		})
	}
	clusters.Wait()
	t.Logf("%d outages: %d kills of the daemon and %d of the helper hit a quick move, %d of them at a unit of work",
		outages, sum.daemon, sum.helper, sum.inUnit)
}

// quickOutage is a service whose reader on QM2 has failed.
type quickOutage struct {
	*service
	sender local.Conn
	sent   []string
}

// killDuringQuickMove plays one outage. It kills until the samples would have begun the move too.
func killDuringQuickMove(t *testing.T, r *rand.Rand, fault quickFault) (kills quickKills) {
	daemon := daemonSetup{maxWait: quickMaxWait, redistribute: "{" + fault.keys + ", retry: 200ms}", settings: "startup_grace: 200ms\n"}
	o := &quickOutage{service: newService(t, protectedQueue, daemon, daemon)}
	o.sender = o.dial(t, onQM2)
	work := func(string) bool { pause(quickWork); return true }
	killReader := o.read(t, onQM2, work)
	o.read(t, onQM3, work)
	o.waitHealthy(t)
	stayUntilSteady(quickMaxWait)
	if fault.hangs { // this handle stays open, and gets nothing
		if _, _, err := o.dial(t, onQM2).Open(t.Context(), mqi.OD{ObjectName: "DCQ1"}, mqi.MQOO_INPUT_SHARED); err != nil {
			t.Fatal(err)
		}
	}
	killReader()
	failedAt := time.Now()
	o.waitMoving(t)
	if began := time.Since(failedAt); began >= quickStart {
		t.Fatalf("the move began %v after the reader's failure, so the pulse may not have begun it", began)
	}
	misses := 0
	for ; time.Since(failedAt) < quickMaxWait/2; o.waitMoving(t) {
		pause(between(r, 0, 600*time.Millisecond))
		// The mover mostly waits for its window, so a moment that is only random would rarely hit a unit of work.
		inUnit := r.IntN(3) > 0 && o.catchUnit(t)
		isHelper := r.IntN(2) == 0
		switch {
		case !o.killMover(t, isHelper):
			misses++
			continue
		case isHelper:
			kills.helper++
		default:
			kills.daemon++
		}
		if inUnit {
			kills.inUnit++
		}
	}
	o.waitShown(t, onQM2, "CURDEPTH", "0") // without a reader
	o.read(t, onQM2, work)
	o.waitRestored(t)
	checkReadOnce(t, o.sent, o.finish(t))
	t.Logf("%d messages; %d kills hit the move, %d missed it", len(o.sent), kills.total(), misses)
	if kills.total() == 0 {
		t.Error("no kill has hit the move")
	}
	return kills
}

// waitMoving keeps a backlog on QM2, and waits until a move is running.
func (o *quickOutage) waitMoving(t *testing.T) {
	t.Helper()
	if o.depth(t, onQM2) < quickBacklog/2 {
		o.sent = append(o.sent, putOnInstance(t, o.sender, messageIDs(len(o.sent), quickBacklog, "m"))...)
	}
	before := o.depth(t, onQM2)
	proctest.Catch(t, "a running move", func() (bool, error) {
		return o.depth(t, onQM2) < before && o.runningMove(t) != "", nil
	})
}

// runningMove returns the attempt at a move that the journal of QM2's daemon shows as running, or "".
func (o *quickOutage) runningMove(t *testing.T) (attempt string) {
	t.Helper()
	for _, line := range readJournal(t, o.qm[onQM2]) {
		switch {
		case line.Action != "redistribute":
		case line.Result == journal.Started:
			attempt = attemptOf(&line)
		case attemptOf(&line) == attempt:
			attempt = ""
		}
	}
	return attempt
}

// catchUnit returns true as soon as the mover has uncommitted gets, or false after a second.
func (o *quickOutage) catchUnit(t *testing.T) bool {
	t.Helper()
	for begin := time.Now(); time.Since(begin) < time.Second; {
		uncommitted, err := proctest.Show(t.Context(), o.watchers[onQM2], "DISPLAY QSTATUS(DCQ1) UNCOM", "UNCOM")
		if err != nil {
			t.Fatal(err)
		}
		if uncommitted != "NO" && uncommitted != "0" {
			return true
		}
	}
	return false
}

// killMover kills QM2's daemon or its helpers, and reports whether the journal shows that this has interrupted a move.
func (o *quickOutage) killMover(t *testing.T, isHelper bool) bool {
	t.Helper()
	w := o.watched[onQM2]
	if !isHelper {
		w.daemon.Kill()
		defer w.startDaemon(t)
		return o.runningMove(t) != ""
	}
	attempt := o.runningMove(t)
	w.killHelpers(t)
	if attempt == "" {
		return false
	}
	proctest.Catch(t, "the end of the move", func() (bool, error) { return o.runningMove(t) != attempt, nil })
	return slices.ContainsFunc(readJournal(t, o.qm[onQM2]), func(line journal.Entry) bool {
		return attemptOf(&line) == attempt && (line.Result == journal.Failed || line.Result == journal.InDoubt)
	})
}
