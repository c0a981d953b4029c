package actions

import (
	"context"
	"slices"
	"sort"
	"sync"
	"time"

	"github.com/situationd/situationd/actions/decide"
)

// placeInLine returns the time by which a slotLine orders the step: when the oldest message was put. An empty queue
// comes later, and its restore last.
func (s *step) placeInLine() time.Time {
	env, _ := s.row.QueueAttrs()
	switch {
	case env.CURDEPTH > 0:
		return s.at.Add(-time.Duration(env.MSGAGE) * time.Second)
	case s.decision.Kind == decide.KindRaising:
		return s.at.Add(s.entry.intent.MaxWait)
	}
	return s.at.Add(s.entry.intent.MaxWait / 12)
}

// longLine is the number of waiting changes from which shared inquiries save the runs more time than yielding costs.
const longLine = 12 * maxChanges

// yieldToLowerings delays a run while the lowerings of many queues wait, for a quarter of max_wait at most. Each of
// them keeps further messages from being stranded. The runs then begin together, and share their inquiries.
func (l *slotLine) yieldToLowerings(ctx context.Context, slots chan struct{}, s *step) {
	if l.length() < longLine {
		return
	}
	end := s.at.Add(s.entry.intent.MaxWait / 4)
	ctx, cancel := context.WithDeadline(ctx, end)
	defer cancel()
	if l.acquire(ctx, slots, end) {
		<-slots
	}
}

// slotLine orders the steps that wait for a slot. When hundreds of queues lose their readers at once, the last step
// begins long after the first, so the oldest messages must go first.
type slotLine struct {
	mu      sync.Mutex
	waiting []*waitingStep // earliest first
}

type waitingStep struct {
	place   time.Time     // see placeInLine
	changed chan struct{} // signals that the step has become, or is no longer, the first in line
}

// acquire waits for a free slot, and returns false if ctx ends first. Only the first in line may take one.
func (l *slotLine) acquire(ctx context.Context, slots chan<- struct{}, place time.Time) bool {
	w := &waitingStep{place: place, changed: make(chan struct{}, 1)}
	l.join(w)
	defer l.leave(w)
	for {
		var free chan<- struct{}
		if l.isFirst(w) {
			free = slots
		}
		select {
		case free <- struct{}{}:
			return true
		case <-w.changed:
		case <-ctx.Done():
			return false
		}
	}
}

func (l *slotLine) join(w *waitingStep) {
	l.mu.Lock()
	defer l.mu.Unlock()
	i := sort.Search(len(l.waiting), func(i int) bool { return l.waiting[i].place.After(w.place) })
	if i == 0 {
		l.signalFirst()
	}
	l.waiting = slices.Insert(l.waiting, i, w)
}

func (l *slotLine) leave(w *waitingStep) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.waiting = slices.DeleteFunc(l.waiting, func(other *waitingStep) bool { return other == w })
	l.signalFirst()
}

func (l *slotLine) length() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(l.waiting)
}

func (l *slotLine) isFirst(w *waitingStep) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.waiting[0] == w
}

// signalFirst makes the first step check its place again. The lock is held.
func (l *slotLine) signalFirst() {
	if len(l.waiting) > 0 {
		select {
		case l.waiting[0].changed <- struct{}{}:
		default:
		}
	}
}
