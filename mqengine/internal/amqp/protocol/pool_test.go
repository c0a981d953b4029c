package protocol

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/mqengine/internal/amqp/call"
)

// program models a reader behind a backlog.
type program struct {
	workers   func(job int) int
	length    func(r *rand.Rand, job int) time.Duration
	roundTrip time.Duration
	// answersLate is set if the program works off all that it has before it answers.
	answersLate bool
}

// observed is the result of a run.
type observed struct {
	busy     float64 // the workers' share of the time
	mostHeld int
	lastHeld int // the most in the last tenth of the jobs
	seconds  int // messages that came while another was open
}

func (m program) run(seed uint64, jobs int) (o observed) {
	type answer struct {
		part call.Part
		at   time.Time
	}
	r := rand.New(rand.NewPCG(seed, 0))
	start := time.Unix(1, 0)
	now, p := start, newPool(m.roundTrip)
	var freeAt []time.Time
	var answers []answer
	var work float64
	for sent := 0; sent < jobs || len(answers) > 0; {
		for ; sent < jobs && p.open < p.workers+p.spare(now); sent++ {
			workers, length := m.workers(sent), m.length(r, sent)
			freeAt = append(freeAt, make([]time.Time, workers)...)[:workers]
			slices.SortFunc(freeAt, time.Time.Compare)
			begin := slices.MaxFunc([]time.Time{freeAt[0], now.Add(m.roundTrip / 2)}, time.Time.Compare)
			freeAt[0] = begin.Add(length)
			work += length.Seconds() / float64(workers)
			answers = append(answers, answer{call.Part(sent), freeAt[0].Add(m.roundTrip / 2)})
			for i := range answers {
				if m.answersLate {
					answers[i].at = answers[len(answers)-1].at
				}
			}
			o.seconds += min(p.open, 1)
			p.delivered(call.Part(sent), now)
			o.mostHeld = max(o.mostHeld, p.open)
			if sent >= jobs*9/10 {
				o.lastHeld = max(o.lastHeld, p.open)
			}
		}
		slices.SortStableFunc(answers, func(a, b answer) int { return a.at.Compare(b.at) })
		if at := p.testAt(); at.After(now) && at.Before(answers[0].at) {
			now = at
			continue
		}
		now = answers[0].at
		p.accepted(answers[0].part, now)
		answers = answers[1:]
	}
	o.busy = work / now.Sub(start).Seconds()
	return o
}

func always(n int) func(int) int { return func(int) int { return n } }

const ms = time.Millisecond

func between(r *rand.Rand, least, most time.Duration) time.Duration {
	return least + time.Duration(r.Int64N(int64(most-least)))
}

var jobLengths = map[string]func(r *rand.Rand, job int) time.Duration{
	"equal":       func(*rand.Rand, int) time.Duration { return 50 * ms },
	"near equal":  func(r *rand.Rand, _ int) time.Duration { return between(r, 50*ms, 51*ms) },
	"uniform":     func(r *rand.Rand, _ int) time.Duration { return between(r, 25*ms, 75*ms) },
	"normal":      func(r *rand.Rand, _ int) time.Duration { return time.Duration((50 + 8*r.NormFloat64()) * float64(ms)) },
	"exponential": func(r *rand.Rand, _ int) time.Duration { return time.Duration(r.ExpFloat64() * float64(50*ms)) },
	"some short": func(r *rand.Rand, _ int) time.Duration {
		if r.IntN(10) == 0 {
			return ms / 2
		}
		return between(r, 50*ms, 55*ms)
	},
	"slower later": func(r *rand.Rand, job int) time.Duration { return between(r, 50*ms, 52*ms) * time.Duration(1+job/500) },
}

// typical runs a program with several seeds, and returns the median of each figure. Single runs vary by design.
func (m program) typical(jobs int) observed {
	var busy []float64
	var mostHeld, lastHeld, seconds []int
	for seed := range uint64(5) {
		o := m.run(seed, jobs)
		busy, seconds = append(busy, o.busy), append(seconds, o.seconds)
		mostHeld, lastHeld = append(mostHeld, o.mostHeld), append(lastHeld, o.lastHeld)
	}
	return observed{median(busy), median(mostHeld), median(lastHeld), median(seconds)}
}

func median[T cmp.Ordered](list []T) T { return slices.Sorted(slices.Values(list))[len(list)/2] }

func TestPool_KeepsItsWorkersBusyAndHoldsFewMore(t *testing.T) {
	for name, length := range jobLengths {
		for _, workers := range []int{2, 5, 20} {
			o := program{workers: always(workers), length: length, roundTrip: ms / 2}.typical(200 * workers)
			mostHeld := workers + maxSpare
			if !strings.Contains(name, "equal") { // a quick job that has waited looks like a usual one that has not
				mostHeld = workers + 10
			}
			if o.busy < 0.9 || o.mostHeld > mostHeld {
				t.Errorf("%d workers, %s jobs: %+v", workers, name, o)
			}
		}
	}
}

func TestPool_SequentialReaderSeldomHoldsASecondMessage(t *testing.T) {
	programs := map[string]program{"quick jobs from afar": {
		length: func(r *rand.Rand, _ int) time.Duration { return between(r, 2*ms, 3*ms) }, roundTrip: 40 * ms,
	}}
	for name, length := range jobLengths {
		programs[name] = program{length: length}
		programs[name+", answered together"] = program{length: length, answersLate: true}
	}
	for name, m := range programs {
		m.workers = always(1)
		jobs := 1000
		if m.answersLate {
			jobs = 2000
		}
		if o := m.typical(jobs); o.seconds >= jobs/100 || o.mostHeld > 2 {
			t.Errorf("%s: %+v", name, o)
		}
	}
}

func TestPool_FollowsAChangeOfItsWorkers(t *testing.T) {
	for _, c := range []struct{ before, after int }{{20, 4}, {4, 20}, {1, 8}} {
		workers := func(job int) int {
			if job < 300 {
				return c.before
			}
			return c.after
		}
		o := program{workers: workers, length: jobLengths["near equal"]}.run(1, 5000)
		if o.lastHeld < c.after || o.lastHeld > c.after+2*maxSpare {
			t.Errorf("from %d to %d workers: %+v", c.before, c.after, o)
		}
	}
}

func TestPool_IsSeldomOverlooked(t *testing.T) {
	overlooked := 0
	for seed := range uint64(200) {
		if o := (program{workers: always(4), length: jobLengths["exponential"]}).run(seed, 100); o.mostHeld <= 2 {
			overlooked++
		}
	}
	if overlooked > 8 {
		t.Errorf("%d of 200 pools had one worker for 100 jobs", overlooked)
	}
}
