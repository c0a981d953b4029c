package availability

import "time"

// MaxRestarts is the number of restarts in a row for which an instance is lowered at once. Each costs two ALTERs, which
// the whole cluster is sent. After that number, a lowering waits for the samples.
const MaxRestarts = 3

// Restarts counts the recent outages that turned out to be restarts of the reader.
type Restarts struct {
	Count  int
	LastAt time.Time // when the reader last returned; zero once the memory has passed
}

func (r Restarts) areFrequent() bool { return r.Count >= MaxRestarts }

// Add counts a restart that has just ended.
func (r Restarts) Add(at time.Time) Restarts {
	return Restarts{Count: min(r.Count+1, MaxRestarts), LastAt: at}
}

// Forget returns no restarts once the memory has passed.
func (r Restarts) Forget(at time.Time, l *Limits) Restarts {
	if at.Sub(r.LastAt).Abs() >= l.RestartMemory {
		return Restarts{}
	}
	return r
}

// IsCrashLoop reports whether a failure at the given time follows the last restart too closely for another restart.
func (r Restarts) IsCrashLoop(at time.Time, l *Limits) bool {
	return at.Sub(r.LastAt).Abs() < l.CrashLoopGap
}
