package availability

import (
	"time"

	"github.com/situationd/situationd/situations/rule"
)

// MaxDoublings is enough to reach rule.DefaultFlapMemory from the shortest interval.
const MaxDoublings = 16

// Relapses counts how often an instance was lowered again soon after it was restored. Each relapse doubles
// the time for which the instance must be served before the next restore, so a reader that crashes in a loop
// stays out of the balancing.
type Relapses struct {
	Count      int
	RestoredAt time.Time // zero while the instance is lowered, and once the memory has passed
}

func (r Relapses) isRecent(at time.Time, memory time.Duration) bool {
	return !r.RestoredAt.IsZero() && at.Sub(r.RestoredAt) < memory
}

// isSeries reports whether the present lowering, or the one that is about to begin, is at least the third in a row.
func (r Relapses) isSeries() bool { return r.Count > 1 || (r.Count == 1 && !r.RestoredAt.IsZero()) }

// AfterLowering counts a lowering that follows a restore within the memory.
func (r Relapses) AfterLowering(at time.Time, memory time.Duration) Relapses {
	if r.isRecent(at, memory) {
		return r.Add()
	}
	return Relapses{}
}

// Add counts a relapse.
func (r Relapses) Add() Relapses { return Relapses{Count: min(r.Count+1, MaxDoublings)} }

// AfterRestore starts the memory.
func (r Relapses) AfterRestore(at time.Time) Relapses {
	return Relapses{Count: r.Count, RestoredAt: at}
}

// WhileRestored forgets the relapses once the memory has passed.
func (r Relapses) WhileRestored(at time.Time, memory time.Duration) Relapses {
	if r.isRecent(at, memory) {
		return r
	}
	return Relapses{}
}

// ExtendClearFor doubles clear_for for each relapse, up to limit. A longer clear_for stays as it is.
func (r Relapses) ExtendClearFor(clearFor rule.Persistence, interval, limit time.Duration) rule.Persistence {
	if clearFor.Duration >= limit {
		return clearFor
	}
	if clearFor.Duration > 0 {
		return rule.Persistence{Samples: 1, Duration: min(clearFor.Duration<<r.Count, limit)}
	}
	sampleLimit := max(int(limit/max(interval, 1)), clearFor.Samples)
	return rule.Persistence{Samples: min(clearFor.Samples<<r.Count, sampleLimit)}
}
