package notify

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/internal/util/redact"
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

// takeBatch removes up to one batch from the head of the queue.
func (s *sender) takeBatch() []apiAlert {
	s.mu.Lock()
	defer s.mu.Unlock()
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
	timer := time.NewTimer(time.Hour)
	defer timer.Stop()
	for {
		batch := s.takeBatch()
		if len(batch) == 0 {
			if !s.awaitAlerts(ctx) {
				return
			}
			continue
		}
		unsent := s.send(ctx, batch)
		if len(unsent) == 0 {
			s.updateStats(func(st *ManagerStats) { st.FailingSince = time.Time{} })
			wait = minRetryWait
			continue
		}
		s.updateStats(func(st *ManagerStats) { st.FailingSince = cmp.Or(st.FailingSince, time.Now()) })
		s.requeue(unsent)
		timer.Reset(wait)
		wait = min(2*wait, maxRetryWait)
		select {
		case <-ctx.Done():
			return
		case <-timer.C:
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

// send posts a batch, and returns the alerts that must be posted again. It splits a batch that is too
// large. After a 400, Alertmanager has stored the valid alerts, so send posts each alert alone to find
// the rejected ones.
func (s *sender) send(ctx context.Context, batch []apiAlert) (unsent []apiAlert) {
	status, err := s.post(ctx, batch)
	switch {
	case err == nil:
		s.updateStats(func(st *ManagerStats) { st.Sent += uint64(len(batch)); st.Err = "" })
		return nil
	case status == http.StatusRequestEntityTooLarge && len(batch) > 1:
		half := len(batch) / 2
		unsent = s.send(ctx, batch[:half])
		if len(unsent) > 0 {
			return append(slices.Clip(unsent), batch[half:]...)
		}
		return s.send(ctx, batch[half:])
	case !isRejection(status):
		s.updateStats(func(st *ManagerStats) { st.Errors++; st.Err = err.Error() })
		s.log.Warn("alerts not delivered", "alertmanager", s.name, "alerts", len(batch), "error", err)
		return batch
	}
	for i := range batch {
		if len(batch) > 1 {
			status, err = s.post(ctx, batch[i:i+1])
		}
		switch {
		case err == nil:
			s.updateStats(func(st *ManagerStats) { st.Sent++ })
		case isRejection(status):
			s.updateStats(func(st *ManagerStats) { st.Rejected++; st.Err = err.Error() })
			s.log.Error("alert refused", "alertmanager", s.name, "alertname", batch[i].Labels[nameLabel], "error", err)
		default: // the Alertmanager became unreachable; retry the rest later
			s.updateStats(func(st *ManagerStats) { st.Errors++; st.Err = err.Error() })
			return batch[i:]
		}
	}
	return nil
}

func isRejection(status int) bool {
	return status == http.StatusBadRequest || status == http.StatusUnprocessableEntity || status == http.StatusRequestEntityTooLarge
}

// post posts a batch. If the answer shows that its times were wrong, the Alertmanager may have taken the
// alerts for expired, or ignored their resolutions, so post repeats it.
func (s *sender) post(ctx context.Context, batch []apiAlert) (status int, err error) {
	offset, lead := s.clockOffset(), s.lead
	status, err = s.postOnce(ctx, batch)
	endsTooLate := s.lead.exceeds(lead) && slices.ContainsFunc(batch, func(a apiAlert) bool { return a.resolved })
	if err == nil && (s.clockOffset() != offset || endsTooLate) {
		return s.postOnce(ctx, batch)
	}
	return status, err
}

func (s *sender) postOnce(ctx context.Context, batch []apiAlert) (status int, err error) {
	defer func() { err = redact.Error(err, s.url) }()
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	body, err := json.Marshal(s.clockOffset().correct(batch, s.lead))
	if err != nil {
		return 0, err
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, s.url, bytes.NewReader(body))
	if err != nil {
		return 0, err
	}
	req.Header.Set("Content-Type", "application/json")
	start := time.Now()
	resp, err := s.client.Do(req)
	if err != nil {
		return 0, err
	}
	defer resp.Body.Close()
	answer, err := io.ReadAll(io.LimitReader(resp.Body, 1024))
	s.updateStats(func(st *ManagerStats) {
		st.Latency = time.Since(start)
		st.ClockOffset = st.ClockOffset.After(resp.Header, time.Now())
	})
	s.lead = s.lead.after(resp.Header, time.Now(), s.clockOffset())
	problem := checkAlertsAccepted(resp)
	switch detail := strings.TrimSpace(strings.ToValidUTF8(string(answer), "?")); {
	case problem == nil:
		return resp.StatusCode, nil
	case err != nil:
		return resp.StatusCode, fmt.Errorf("%w: %w", problem, err)
	case detail == "" || resp.StatusCode/100 < 4: // the body of a page adds nothing to the error
		return resp.StatusCode, problem
	default:
		return resp.StatusCode, fmt.Errorf("%w: %s", problem, detail)
	}
}

func (s *sender) updateStats(f func(*ManagerStats)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f(&s.stats)
}

func (s *sender) clockOffset() ClockOffset { return s.snapshot().ClockOffset }

func (s *sender) snapshot() ManagerStats {
	s.mu.Lock()
	defer s.mu.Unlock()
	st := s.stats
	st.URL, st.Queued = s.name, len(s.order)
	return st
}
