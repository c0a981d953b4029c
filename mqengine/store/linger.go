package store

import "time"

const (
	// lingerAfter is the number of batches with several units in flight before the committer starts to linger.
	// A wait that times out resets the count, so at most one batch in lingerAfter pays for a timeout.
	lingerAfter = 32
	// lingerOps is the number of operations in flight above which the committer does not linger. Batches are
	// then full enough, and overlapping work with a sync gains more.
	lingerOps = 256
	// timerStep is the timer resolution, and so the minimum cost of a wait that times out.
	timerStep = time.Millisecond
	// lingerUnits is the minimum number of units in flight for lingering on a fast disk.
	lingerUnits = 4
)

// linger decides whether a batch waits for more units. Clients that wait for each reply fall into two
// groups: one is being synced while the other sends, so a call takes two syncs. If the group that just got
// its replies submits again within half a sync, waiting for it is faster for both. On a fast disk the gain
// is the CPU time of the syncs, which grows with the number of clients.
type linger struct {
	shared int       // batches with several units in flight since the last timeout
	ops    int       // operations in flight when the last batch ended
	until  time.Time // deadline of the wait
}

// applied records the end of a batch. units and ops include the batch and the units queued behind it.
func (l *linger) applied(began, now time.Time, units, ops int) {
	worth := now.Sub(began) / 2
	if worth < timerStep {
		worth = min(timerStep, time.Duration(units)*worth)
		if units < lingerUnits || worth < timerStep/4 {
			ops = 0
		}
	}
	l.ops, l.until = ops, now.Add(worth)
	if units > 1 {
		l.shared = min(l.shared+1, lingerAfter)
	}
}

// wait returns how long a batch of ops operations should wait for the next unit; 0 for not at all.
func (l *linger) wait(now time.Time, ops int) time.Duration {
	if l.shared < lingerAfter || ops >= l.ops || l.ops > lingerOps {
		return 0
	}
	if !now.Before(l.until) {
		l.shared = 0
		return 0
	}
	return l.until.Sub(now)
}
