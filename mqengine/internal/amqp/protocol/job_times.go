package protocol

import (
	"cmp"
	"math"
	"time"
)

const (
	// shortestTimedJob is the shortest job whose length stands out from the noise of the network.
	shortestTimedJob = 4 * time.Millisecond
	// firstJobs is the number of jobs that give a first idea of their lengths.
	firstJobs = 8
)

// jobTimes sums up the times from a delivery to its answer.
type jobTimes struct {
	roundTrip time.Duration // of the connection, or 0 if it is unknown
	from      time.Time     // earlier deliveries do not count

	count         int
	shortest, sum time.Duration
}

func (t *jobTimes) restart(now time.Time) { *t = jobTimes{roundTrip: t.roundTrip, from: now} }

func (t *jobTimes) add(sentAt time.Time, took time.Duration) {
	if sentAt.Before(t.from) {
		return
	}
	t.count++
	t.sum += took
	t.shortest = min(cmp.Or(t.shortest, took), took)
}

// spread returns how much longer than the shortest time the mean is.
func (t *jobTimes) spread() time.Duration { return t.sum/time.Duration(max(t.count, 1)) - t.shortest }

// shortestJob leaves out the time on the network.
func (t *jobTimes) shortestJob() time.Duration { return max(t.shortest-t.roundTrip, 0) }

// areEqual reports whether the jobs differ by a few per cent at most.
func (t *jobTimes) areEqual() bool { return t.count >= firstTestAfter && t.spread() < t.shortest/20 }

// likelyLength returns the time for which a job has probably run at least, or 0. A delivery that took much longer than
// the shortest one shows nothing, because the reader may have done several jobs and then answered them together.
func (t *jobTimes) likelyLength(took time.Duration) time.Duration {
	length := min(t.shortest, took) - t.roundTrip
	if length < shortestTimedJob || took-t.shortest > length/2 {
		return 0
	}
	return length
}

// safeLength is likelyLength less a margin, because a few jobs of varied length seldom include the shortest.
func (t *jobTimes) safeLength(took time.Duration) time.Duration {
	if t.count < firstJobs && !t.areEqual() {
		return 0
	}
	margin := time.Duration(3 * float64(t.spread()) / math.Sqrt(float64(t.count)))
	return max(t.likelyLength(took)-margin, 0)
}
