package notify

import (
	"cmp"
	"context"
	"maps"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
)

const (
	maxBatchSize    = 256
	maxQueuedAlerts = 10000
	minRetryWait    = time.Second
	maxRetryWait    = 30 * time.Second
)

// sender posts to one Alertmanager, so that a slow or dead Alertmanager delays no other. Its queue
// contains only the newest version of each alert.
type sender struct {
	name, url string
	client    *http.Client
	timeout   time.Duration
	log       hclog.Logger
	ready     chan struct{}

	mu      sync.Mutex
	order   []string            // ids, oldest first
	waiting map[string]apiAlert // by id
	posting map[string]bool     // the ids of the batch that was taken last
	// refused has the names, by id, of the alerts whose last post alone was answered with an error.
	refused map[string]string
	stats   ManagerStats

	lead clockLead // only the goroutine that posts uses it
}

// add queues alerts. A newer version replaces a waiting alert.
func (s *sender) add(alerts []apiAlert) {
	if len(alerts) == 0 {
		return
	}
	s.mu.Lock()
	for _, a := range alerts {
		if _, ok := s.waiting[a.id]; !ok {
			s.order = append(s.order, a.id)
		}
		s.waiting[a.id] = a
	}
	s.trim()
	s.mu.Unlock()
	s.wake()
}

// trim drops the oldest alerts if the queue is too long.
func (s *sender) trim() {
	for len(s.order) > maxQueuedAlerts {
		delete(s.waiting, s.order[0])
		delete(s.refused, s.order[0])
		s.order = s.order[1:]
		s.stats.Dropped++
	}
}

func (s *sender) wake() {
	select {
	case s.ready <- struct{}{}:
	default:
	}
}

// takeBatch removes up to one batch from the queue. Refused alerts come last, so that they delay no others.
func (s *sender) takeBatch() []apiAlert {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.refused) > 0 {
		refused := slices.DeleteFunc(slices.Clone(s.order), func(id string) bool { return s.refused[id] == "" })
		s.order = append(slices.DeleteFunc(s.order, func(id string) bool { return s.refused[id] != "" }), refused...)
	}
	n := min(len(s.order), maxBatchSize)
	batch := make([]apiAlert, n)
	s.posting = make(map[string]bool, n)
	for i, id := range s.order[:n] {
		s.posting[id] = true
		batch[i] = s.waiting[id]
		delete(s.waiting, id)
	}
	s.order = s.order[n:]
	return batch
}

// isPending reports whether an alert is queued, or its post has no answer yet.
func (s *sender) isPending(id string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	_, isQueued := s.waiting[id]
	return isQueued || s.posting[id]
}

// requeue puts unsent alerts back at the head of the queue, unless a newer version has arrived.
func (s *sender) requeue(batch []apiAlert) {
	s.mu.Lock()
	defer s.mu.Unlock()
	head := make([]string, 0, len(batch)+len(s.order))
	for _, a := range batch {
		if _, ok := s.waiting[a.id]; !ok {
			s.waiting[a.id] = a
			head = append(head, a.id)
		}
	}
	s.order = append(head, s.order...)
	s.trim()
}

func (s *sender) run(ctx context.Context) {
	wait := minRetryWait
	for {
		batch := s.takeBatch()
		if len(batch) == 0 {
			if !s.awaitAlerts(ctx) {
				return
			}
			continue
		}
		unsent := s.send(ctx, batch)
		s.requeue(unsent)
		hasRefused := s.recordRound(len(unsent) > 0)
		if len(unsent) == 0 {
			wait = minRetryWait
			continue
		}
		if !s.awaitRetry(ctx, wait, hasRefused) {
			return
		}
		wait = min(2*wait, maxRetryWait)
	}
}

// recordRound updates FailingSince after a batch, and reports whether any alert is refused.
func (s *sender) recordRound(hasUnsent bool) (hasRefused bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if hasUnsent || len(s.refused) > 0 {
		s.stats.FailingSince = cmp.Or(s.stats.FailingSince, time.Now())
	} else {
		s.stats.FailingSince = time.Time{}
	}
	return len(s.refused) > 0
}

// awaitRetry waits after a failure, and returns false if ctx has ended. If the server has only refused some alerts,
// it may take a new one, which therefore shortens the wait.
func (s *sender) awaitRetry(ctx context.Context, wait time.Duration, hasRefused bool) bool {
	var added <-chan struct{}
	for due, least := time.After(wait), time.After(minRetryWait); ; {
		select {
		case <-ctx.Done():
			return false
		case <-least:
			if hasRefused {
				added = s.ready
			}
		case <-added:
			return true
		case <-due:
			return true
		}
	}
}

// awaitAlerts waits until alerts may be queued. It returns false if ctx has ended.
func (s *sender) awaitAlerts(ctx context.Context) bool {
	var checkClock <-chan time.Time
	if s.clockOffset() != 0 {
		checkClock = time.After(clockCheckInterval)
	}
	select {
	case <-ctx.Done():
		return false
	case <-s.ready:
	case <-checkClock:
		_, _ = s.postOnce(ctx, nil) // only the header of the answer matters
	}
	return true
}

func (s *sender) updateStats(f func(*ManagerStats)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f(&s.stats)
}

func (s *sender) clockOffset() ClockOffset {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.stats.ClockOffset
}

func (s *sender) snapshot() ManagerStats {
	s.mu.Lock()
	defer s.mu.Unlock()
	st := s.stats
	st.URL, st.Queued = s.name, len(s.order)
	if len(s.refused) > 0 {
		st.Refused = slices.Min(slices.Collect(maps.Values(s.refused)))
	}
	return st
}
