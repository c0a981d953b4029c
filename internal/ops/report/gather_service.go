package report

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"
)

// The limits of a Service.
const (
	maxWaiting = 32 // requests
	maxKept    = 2  // finished parts
	// abandonAfter is the time after which a job with no waiting request is cancelled, so that it does not
	// delay the next job.
	abandonAfter = 30 * time.Second
	// abandonFewAfter applies to a job for some queues. Its client polls without a pause, or has given up.
	abandonFewAfter = time.Second
	// A part is cached for reuseFactor times as long as it took to build, so that a page that stays open
	// costs little.
	reuseFactor  = 20
	longestReuse = 30 * time.Minute
)

// Errors of Service.Part.
var (
	ErrBusy  = errors.New("too many requests wait for a report; try again later")
	ErrEnded = errors.New("the daemon is stopping")
)

// Request asks for a part. Requests with the same Key share one result, even though a relative time such as
// 7d gives each a slightly different Period.
type Request struct {
	Key string
	Period
	Queues []string // see Sources
}

// Service builds the parts of a running daemon, one at a time. A job outlasts its request, so a client
// with a short time limit gets a long report by asking again.
type Service struct {
	qmgr    string
	sources func() *Sources
	jobs    chan *job
	waiting chan struct{} // semaphore
	ended   chan struct{}

	mu       sync.Mutex
	running  *job
	finished []*job // oldest first
}

// job is the work for one Request. Service.mu guards its fields until done is closed.
type job struct {
	Request
	done    chan struct{}
	percent int
	waiters int
	asked   time.Time // when the last waiter left
	part    *Part
	err     error
	expires time.Time
}

// NewService returns a Service that works once Run is called. It calls sources for each job.
func NewService(qmgr string, sources func() *Sources) *Service {
	return &Service{qmgr: qmgr, sources: sources, jobs: make(chan *job, 1), waiting: make(chan struct{}, maxWaiting), ended: make(chan struct{})}
}

// Run works until ctx ends.
func (s *Service) Run(ctx context.Context) {
	defer close(s.ended)
	var expiry <-chan time.Time
	for {
		select {
		case <-ctx.Done():
			return
		case j := <-s.jobs:
			s.work(ctx, j)
			expiry = time.After(longestReuse)
		case <-expiry:
			s.mu.Lock()
			s.finished = nil
			s.mu.Unlock()
		}
	}
}

func (s *Service) work(ctx context.Context, j *job) {
	jobCtx, abandon := context.WithCancel(ctx)
	defer abandon()
	begun := time.Now()
	sources, patience := s.sources(), abandonAfter
	if sources.Queues = j.Queues; len(j.Queues) > 0 {
		patience = abandonFewAfter
	}
	part, err := Gather(jobCtx, sources, j.Period, func(percent int) {
		s.mu.Lock()
		defer s.mu.Unlock()
		j.percent = percent
		if j.waiters == 0 && time.Since(j.asked) > patience {
			abandon()
		}
	})
	s.mu.Lock()
	defer s.mu.Unlock()
	j.part = part
	j.err = err
	s.running = nil
	if jobCtx.Err() == nil {
		j.expires = time.Now().Add(min(reuseFactor*time.Since(begun), longestReuse))
		s.finished = append(s.finished, j)
		s.finished = slices.Delete(s.finished, 0, max(len(s.finished)-maxKept, 0))
	}
	close(j.done)
}

// Part waits for a part. If ctx ends first, it returns an empty part with the Progress so far.
func (s *Service) Part(ctx context.Context, r Request) (*Part, error) {
	select {
	case s.waiting <- struct{}{}:
		defer func() { <-s.waiting }()
	default:
		return nil, ErrBusy
	}
	for {
		j := s.join(r)
		select {
		case <-j.done:
			s.leave(j, r)
			if j.Key == r.Key && !errors.Is(j.err, context.Canceled) {
				return j.part, j.err
			}
		case <-ctx.Done():
			percent := s.leave(j, r)
			return &Part{Version: Version, QMgr: s.qmgr, Period: r.Period, Progress: &percent, Sampled: []Span{}, Queues: []PartQueue{}, Notes: []string{}}, nil
		case <-s.ended:
			return nil, ErrEnded
		}
	}
}

// join returns the job of a request, or the job of another request that must end first.
func (s *Service) join(r Request) *job {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, j := range s.finished {
		if j.Key == r.Key && time.Now().Before(j.expires) {
			return j
		}
	}
	if s.running == nil {
		s.running = &job{Request: r, done: make(chan struct{})}
		s.jobs <- s.running // Run has taken the previous job
	}
	if s.running.Key == r.Key {
		s.running.waiters++
	}
	return s.running
}

// leave ends a wait, and returns the progress of the request.
func (s *Service) leave(j *job, r Request) (percent int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if j.Key != r.Key {
		return 0
	}
	j.waiters, j.asked = j.waiters-1, time.Now()
	return j.percent
}
