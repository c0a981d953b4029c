package protocol

import (
	"slices"
	"time"

	"github.com/situationd/situationd/mqengine/internal/amqp/call"
)

// A reader does not say how many workers it has, and its credit is no hint. Its answers show them: when a job ends,
// every older message that is still open has a worker too. So has every older one whose answer came a moment ago,
// because no job is that short. A reader can show only as many workers as it has messages, so it gets a few more.

const (
	// maxSpare limits the messages that a reader gets beyond its proven workers.
	maxSpare = 4

	// firstTestAfter is the number of jobs after which a reader with one worker gets a second message as a test.
	firstTestAfter = 3
	// neededOverlaps is the number of tests in a row whose two jobs must end close together. One may be chance.
	neededOverlaps = 3
	// shortestTestDelay is the least time for which a job has run before the second message follows. Many libraries
	// would otherwise work off both messages before they send the first answer.
	shortestTestDelay = time.Millisecond

	// proofRounds is the number of jobs for each worker after which a pool must show its size again. It may have
	// shrunk, and its jobs may have changed.
	proofRounds = 128
)

// The doubt of a failed test. Two jobs of varied length often look like one after the other, although they were not.
const (
	slightDoubt  = 1
	clearDoubt   = 2
	certainDoubt = 14
	// provenDoubt is where a pool starts that has had several workers.
	provenDoubt = -6
)

// pauseAfter returns the number of jobs until the next test.
func pauseAfter(doubt int) int {
	pauses := [...]int{1, 1, 1, 1, 3, 27, 81, 512}
	return pauses[min(max(doubt/clearDoubt, 0), len(pauses)-1)]
}

// pool has what a reader's answers have shown of its workers. Only jobs that it accepts outside a transaction count.
type pool struct {
	workers        int
	jobs           []job // in the order of their deliveries
	open           int   // jobs without an answer
	times          jobTimes
	newestAccepted call.Part

	// left counts down the jobs until the next test, or until a pool must show its size again.
	left            int
	doubt, overlaps int
}

// job is a delivery that is open, or was answered a moment ago.
type job struct {
	part               call.Part
	sentAt, answeredAt time.Time
	isTest             bool
}

func newPool(roundTrip time.Duration) *pool {
	return &pool{workers: 1, times: jobTimes{roundTrip: roundTrip}, left: firstTestAfter}
}

// spare returns the number of messages that the reader may hold beyond its workers.
func (p *pool) spare(now time.Time) int {
	if p.workers > 1 {
		return min(p.workers, maxSpare)
	}
	if at := p.testAt(); !at.IsZero() && !now.Before(at) {
		return 1
	}
	return 0
}

// testAt returns the time from which a reader with one worker may get a second message, or zero.
func (p *pool) testAt() time.Time {
	if p.workers > 1 || p.left > 0 || p.open != 1 {
		return time.Time{}
	}
	i := slices.IndexFunc(p.jobs, func(j job) bool { return j.answeredAt.IsZero() })
	return p.jobs[i].sentAt.Add(p.testDelay())
}

func (p *pool) testDelay() time.Duration { return max(p.times.shortest/8, shortestTestDelay) }

func (p *pool) delivered(part call.Part, now time.Time) {
	isTest := p.workers == 1 && p.open > 0
	if isTest {
		p.left = pauseAfter(p.doubt) + 1
	}
	p.jobs = append(p.jobs, job{part: part, sentAt: now, isTest: isTest})
	p.open++
}

// forget drops a job whose end shows nothing.
func (p *pool) forget(part call.Part) {
	if i := p.indexOf(part); i >= 0 {
		p.jobs = slices.Delete(p.jobs, i, i+1)
		p.open--
	}
}

func (p *pool) indexOf(part call.Part) int {
	return slices.IndexFunc(p.jobs, func(j job) bool { return j.part == part })
}

func (p *pool) accepted(part call.Part, now time.Time) {
	i := p.indexOf(part)
	if i < 0 {
		return
	}
	p.newestAccepted = max(p.newestAccepted, part)
	j := p.jobs[i]
	took := now.Sub(j.sentAt)
	if !j.isTest {
		p.times.add(j.sentAt, took)
	}
	switch {
	case p.workers > 1:
		p.resize(i, now, took)
	case j.isTest:
		p.endTest(i, now, took)
	case p.left > 0:
		p.left--
	case took < p.testDelay(): // a test that stayed due would meet the first job that hangs
		p.postponeTest(now, clearDoubt)
	}
	p.jobs[i].answeredAt = now
	p.open--
	isPast := func(j job) bool { return !j.answeredAt.IsZero() && now.Sub(j.answeredAt) >= p.times.shortest }
	p.jobs = slices.DeleteFunc(p.jobs, isPast)
}

// atWork counts the ith job, and the older ones that had no answer at some time.
func (p *pool) atWork(i int, at time.Time) int {
	n := 1
	for _, j := range p.jobs[:i] {
		if j.answeredAt.IsZero() || j.answeredAt.After(at) {
			n++
		}
	}
	return n
}

// endTest judges the answer to the second message.
func (p *pool) endTest(i int, now time.Time, took time.Duration) {
	hasOvertaken := p.atWork(i, now) > 1
	hasOverlapped := p.atWork(i, now.Add(-p.times.likelyLength(took))) > 1
	hasFollowed := p.atWork(i, now.Add(-p.times.shortestJob()*3/4)) == 1
	switch {
	case hasOvertaken, hasOverlapped && p.overlaps+1 == neededOverlaps:
		p.workers = 2
		p.left = proofRounds * p.workers
		p.doubt, p.overlaps = provenDoubt, 0
	case hasOverlapped:
		p.overlaps++
		p.left = 0
	case hasFollowed && p.times.areEqual():
		p.postponeTest(now, certainDoubt)
	case hasFollowed:
		p.postponeTest(now, clearDoubt)
	default:
		p.postponeTest(now, slightDoubt)
	}
}

func (p *pool) postponeTest(now time.Time, doubt int) {
	p.overlaps = 0
	p.doubt += doubt
	p.left = pauseAfter(p.doubt)
	if isLong := p.left > 10; isLong { // the pause has enough jobs, and theirs is the better length
		p.times.restart(now)
	}
}

// resize applies one answer of a pool. A pool that shows its size again starts with so few messages that none waits
// for a worker. Otherwise the wait would count as a part of the shortest job.
func (p *pool) resize(i int, now time.Time, took time.Duration) {
	if shown := p.atWork(i, now.Add(-p.times.safeLength(took))); shown > p.workers {
		p.left += proofRounds * (shown - p.workers)
		p.workers = shown
	}
	if isBusy := p.open >= p.workers; isBusy {
		p.left--
	}
	if p.left > 0 {
		return
	}
	p.workers = max(p.workers/4, p.atWork(i, now))
	p.left = proofRounds * p.workers
	p.times.restart(now)
	if p.workers == 1 {
		p.left = p.open + firstTestAfter
	}
}
