package daemon

import (
	"sync"
	"time"
)

// pollDeadline is the time within which a client that polls a run must send its next request.
const pollDeadline = time.Second

// followers tracks the clients that poll the progress of a move. At shutdown the daemon waits until it has
// reported the end of each run once. If two clients poll one run, the daemon may exit before the second
// gets the result.
type followers struct {
	mu        sync.Mutex
	deadlines map[string]time.Time // by run: the deadline for the client's next request
	runEnded  chan struct{}        // closed and replaced whenever the end of a run was reported
}

func newFollowers() *followers {
	return &followers{deadlines: map[string]time.Time{}, runEnded: make(chan struct{})}
}

// recordPoll records that a client has received the progress of a run.
func (f *followers) recordPoll(id string, finished bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	now := time.Now()
	f.lastDeadline(now)
	if !finished {
		f.deadlines[id] = now.Add(pollDeadline)
		return
	}
	delete(f.deadlines, id)
	close(f.runEnded)
	f.runEnded = make(chan struct{})
}

// lastDeadline returns the last deadline, or zero. It drops the deadlines that have passed.
func (f *followers) lastDeadline(now time.Time) (latest time.Time) {
	for id, deadline := range f.deadlines {
		if !now.Before(deadline) {
			delete(f.deadlines, id)
		} else if deadline.After(latest) {
			latest = deadline
		}
	}
	return latest
}

// wait returns once each client has received the end of its run, or has missed its deadline.
func (f *followers) wait() {
	for {
		f.mu.Lock()
		now := time.Now()
		latest, runEnded := f.lastDeadline(now), f.runEnded
		f.mu.Unlock()
		if latest.IsZero() {
			return
		}
		timer := time.NewTimer(latest.Sub(now))
		select {
		case <-runEnded:
		case <-timer.C:
		}
		timer.Stop()
	}
}
