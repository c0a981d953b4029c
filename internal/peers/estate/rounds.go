package estate

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"
)

// RoundInterval is the least time between the starts of two rounds, on average. Rounds are aligned to the clock, so
// that their number does not depend on how many callers there are, or on when they call.
const RoundInterval = 5 * time.Second

const (
	// roundLimit ends a round before the next one is due.
	roundLimit = 4 * time.Second
	// maxAnswerAge is how long a member's answer stands in for the next one.
	maxAnswerAge = 4 * RoundInterval
	// spreadTime is how long a change of the whole site may take to reach all members.
	spreadTime = time.Second
)

var (
	// ErrAwaited is the error of a member that has not answered yet, and has no recent answer.
	ErrAwaited   = errors.New("no answer yet")
	errNotInTime = errors.New("no answer before the console's time limit; to wait longer, run situationd status --members FILE with your members file")
	errClosed    = errors.New("the daemon is ending")
)

// Rounds reads the Facts of all members on demand, and shares them among its callers. While nobody calls, it sends
// nothing.
type Rounds struct {
	members func() []Member
	options Options
	running sync.WaitGroup

	mu       sync.Mutex
	latest   *round
	closed   bool
	state    string    // see Follow
	spreadAt time.Time // when the last change of state has reached all members
}

// round is one request to all members.
type round struct {
	began   time.Time
	expired bool            // guarded by Rounds.mu
	answers []Answer[Facts] // guarded by Rounds.mu; each is replaced when its member has answered
	done    chan struct{}
	cancel  context.CancelCauseFunc
}

// NewRounds returns Rounds for the members that the function lists at the start of each round.
func NewRounds(members func() []Member, o Options) *Rounds {
	return &Rounds{members: members, options: o}
}

// Answers returns an answer for each member, and the start of their round. It starts a round if one is due. It waits
// until all members have answered, or the round has lasted for patience. A member that is still being asked then has its
// previous answer, or ErrAwaited.
func (r *Rounds) Answers(patience time.Duration) ([]Answer[Facts], time.Time) {
	current := r.current()
	timer := time.NewTimer(patience - time.Since(current.began))
	defer timer.Stop()
	select {
	case <-current.done:
	case <-timer.C:
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(current.answers), current.began
}

// Expire makes the next round due as soon as the latest one has ended.
func (r *Rounds) Expire() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.latest != nil {
		r.latest.expired = true
	}
}

// Follow takes the part of the caller's own state that usually changes on all members at once, such as its holds. A
// change makes one round due at once, and another when the change has spread.
func (r *Rounds) Follow(state string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if state != r.state && r.latest != nil {
		r.latest.expired = true
		r.spreadAt = time.Now().Add(spreadTime)
	}
	r.state = state
}

// Close ends a running round and waits for it. Later rounds send nothing.
func (r *Rounds) Close() {
	r.mu.Lock()
	r.closed = true
	if r.latest != nil {
		r.latest.cancel(errClosed)
	}
	r.mu.Unlock()
	r.running.Wait()
}

func (r *Rounds) current() *round {
	r.mu.Lock()
	defer r.mu.Unlock()
	if now := time.Now(); r.latest == nil || r.latest.isOver(now, r.spreadAt) {
		r.latest = r.start(now)
	}
	return r.latest
}

// isOver reports whether the round has ended, and has expired, may have missed a change, or began in an earlier interval.
func (r *round) isOver(now, spreadAt time.Time) bool {
	select {
	case <-r.done:
		wasEarly := r.began.Before(spreadAt) && !now.Before(spreadAt)
		return r.expired || wasEarly || !now.Truncate(RoundInterval).Equal(r.began.Truncate(RoundInterval))
	default:
		return false
	}
}

// start begins a round. It does not use a caller's context, because other callers wait for the same answers.
func (r *Rounds) start(now time.Time) *round {
	members := r.members()
	ctx, cancel := context.WithCancelCause(context.Background())
	next := &round{began: now, answers: r.standIns(members, now), done: make(chan struct{}), cancel: cancel}
	if r.closed || len(members) == 0 {
		close(next.done)
		return next
	}
	places := make([]int, len(members))
	for i := range places {
		places[i] = i
	}
	r.running.Go(func() {
		defer close(next.done)
		ctx, stop := context.WithTimeoutCause(ctx, roundLimit, errNotInTime)
		defer stop()
		o := r.options
		forEach(places, &o, func(i *int) struct{} {
			answer := askMember(ctx, &members[*i], &o, ReadFacts)
			answer.adoptName()
			r.mu.Lock()
			defer r.mu.Unlock()
			answer.earlier = lastSampled(&next.answers[*i]) // a silent member keeps its queues
			next.answers[*i] = answer
			return struct{}{}
		})
	})
	return next
}

// standIns returns the answers that count until the members have answered.
func (r *Rounds) standIns(members []Member, now time.Time) []Answer[Facts] {
	previous := map[string]Answer[Facts]{} // by the URL of the first daemon
	if r.latest != nil {
		for _, a := range r.latest.answers {
			previous[a.Replies[0].URL] = a
		}
	}
	answers := make([]Answer[Facts], len(members))
	for i, m := range members {
		a, ok := previous[m.Endpoints[0].URL]
		if !ok || now.Sub(r.latest.began) > maxAnswerAge {
			awaited := Reply[Facts]{Daemon: Daemon{Endpoint: m.Endpoints[0]}, Err: ErrAwaited}
			a = Answer[Facts]{QMgr: m.QMgr, Labels: m.Labels, Replies: []Reply[Facts]{awaited}, earlier: lastSampled(&a)}
			a.adoptName()
		}
		answers[i] = a
	}
	return answers
}

// adoptName names a member that is known only by its URL.
func (a *Answer[T]) adoptName() { a.QMgr = a.Name() }

// Name returns the member's name, or its address while that is unknown.
func (a *Answer[T]) Name() string {
	switch best := a.BestInformed(); {
	case a.QMgr != "":
		return a.QMgr
	case best != nil:
		return clip(best.Status.QMgr)
	default:
		return a.Replies[0].Address()
	}
}
