package enginetest

import (
	"io"
	"iter"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/internal/qmgr"
)

// simSeeds are the flags of TestSimulation.
var simSeeds = SeedFlags("sim", 3)

// fullRun is the number of seeds in which every kind of event must occur at least once.
const fullRun = 100

// TestSimulation runs each seed twice and logs the event counts.
func TestSimulation(t *testing.T) {
	slowtest.Mark(t)
	if simSeeds.One != 0 {
		runOne(t, simSeeds.One)
		return
	}
	total, sizes := Counts{}, map[int]int{}
	for result := range runAll(simSeeds.First, simSeeds.Count) {
		if result.once.Hash != result.again.Hash {
			t.Errorf("seed %d: two runs differ, %016x and %016x: a core depends on more than its arguments", result.once.Seed, result.once.Hash, result.again.Hash)
		}
		report(t, result.once)
		AddCounts(&total, &result.once.Counts)
		sizes[result.once.Members]++
	}
	t.Logf("%d seeds: %s", simSeeds.Count, CountsText(&total))
	t.Logf("runs by number of queue managers: %v", sizes)
	if simSeeds.First == 1 && simSeeds.Count >= fullRun { // new seeds may lack a rare event by chance
		for _, name := range ZeroCounts(&total) {
			t.Errorf("%s never happened in %d seeds: the simulation does not reach it", name, simSeeds.Count)
		}
	}
}

// resultPair holds the two runs of one seed.
type resultPair struct{ once, again Result }

// runAll runs the seeds on all processors and yields the results in order.
func runAll(first uint64, seeds int) iter.Seq[resultPair] {
	return func(yield func(resultPair) bool) {
		results := make([]chan resultPair, seeds)
		for i := range results {
			results[i] = make(chan resultPair, 1)
		}
		var next atomic.Int64
		var workers sync.WaitGroup
		defer workers.Wait()
		for range runtime.GOMAXPROCS(0) {
			workers.Go(func() {
				for i := next.Add(1) - 1; i < int64(seeds); i = next.Add(1) - 1 {
					seed := first + uint64(i)
					results[i] <- resultPair{Run(seed, nil), Run(seed, nil)}
				}
			})
		}
		for i := range results {
			if !yield(<-results[i]) {
				next.Store(int64(seeds))
				return
			}
		}
	}
}

// runOne runs a single seed and prints the end of its log if it fails.
func runOne(t *testing.T, seed uint64) {
	var result Result
	end, err := simSeeds.Tell(func(w io.Writer) { result = Run(seed, w) })
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("hash %016x, %s", result.Hash, CountsText(&result.Counts))
	if result.Failures == nil {
		return
	}
	t.Logf("the end of the run (-sim.log=FILE writes all of it):\n%s", end)
	report(t, result)
}

func report(t *testing.T, r Result) {
	t.Helper()
	for i, f := range r.Failures {
		if i == 10 {
			t.Errorf("and %d more", len(r.Failures)-i)
			break
		}
		t.Errorf("seed %d: %s", r.Seed, f)
	}
	if len(r.Failures) > 0 {
		t.Logf("repeat it: go test ./mqengine/enginetest -run 'TestSimulation$' -v -sim.seed=%d", r.Seed)
	}
}

// A slow disk delays the end of a turn. The expiry and priority checks need the time of the call itself.
func TestAnswer_SlowDisk_HasTheTimeOfItsStep(t *testing.T) {
	t.Parallel()
	s := newSim(1, nil, sabotage{})
	n := s.addNode("QM1", "qm1:1414")
	var want []time.Time
	for range 2 {
		want = append(want, s.now)
		n.step(qmgr.Call{Conn: 1, Request: api.GetReq{}})
		s.now = s.now.Add(time.Second)
	}
	n.flush()
	var got []time.Time
	for _, a := range n.turns[0].replies {
		got = append(got, a.made)
	}
	if !slices.EqualFunc(got, want, time.Time.Equal) {
		t.Errorf("the answers were made at %v, want %v", got, want)
	}
}
