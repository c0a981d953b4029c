package redistribute

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

const (
	// maxTransit limits the messages in transit. A member that is down or full then delays only a few
	// messages, and the rest stay on their queue.
	maxTransit = 1000
	// arrivalTimeout is how long a run waits for messages that make no progress.
	arrivalTimeout = 5 * time.Second
)

// transitTracker tracks the messages of a run until they arrive in another queue. If the free space of
// that queue is unknown, the run starts slowly: it sends one message, waits for its arrival, and
// doubles the unit size up to the usual size. A refused message restarts the slow start.
type transitTracker struct {
	tracksArrivals bool // the Queue reports the outcome of each move (Fate)
	// stepwise makes each unit wait until the previous unit has arrived.
	stepwise     bool
	sent         int
	fate         Fate
	nextSize     int       // size of the next unit; 0 for the usual size
	lastProgress time.Time // time of the last arrival, or when the first message went into transit
}

func newTransitTracker(s *State) transitTracker {
	l := transitTracker{tracksArrivals: s.Follows, stepwise: s.Stepwise}
	if s.Follows && !s.RoomKnown {
		l.nextSize = 1
	}
	return l
}

// recordUnit records the messages that a unit moved, and the Fate in its result.
func (l *transitTracker) recordUnit(now time.Time, moved int, fate *Fate) {
	noneInTransit := l.inTransit() == 0
	l.sent += moved
	if !l.tracksArrivals || moved == 0 {
		return
	}
	if fate == nil && l.fate.settled() == 0 { // the Queue reports no fates
		l.tracksArrivals, l.nextSize = false, 0
		return
	}
	if noneInTransit {
		l.lastProgress = now
	}
	l.recordFate(now, fate)
}

// recordFate records a Fate unless it is outdated. Reads of the queue's state run concurrently, so
// their results can arrive out of order.
func (l *transitTracker) recordFate(now time.Time, fate *Fate) {
	if !l.tracksArrivals || fate == nil || fate.settled() <= l.fate.settled() {
		return
	}
	if fate.Refused+fate.Dead > l.fate.Refused+l.fate.Dead {
		l.slowStart()
	}
	l.fate, l.lastProgress = *fate, now
}

// inTransit counts the messages in transit.
func (l *transitTracker) inTransit() int {
	if !l.tracksArrivals {
		return 0
	}
	return l.sent - l.fate.settled()
}

// nextUnit returns the size of the next unit, or 0 if the unit must wait. The result `alone` is set if
// no other unit is outstanding.
func (l *transitTracker) nextUnit(inFlight, unit int) (n int, alone bool) {
	switch {
	case l.stepwise && (inFlight > 0 || l.inTransit() > 0):
		return 0, false
	case !l.tracksArrivals || (l.nextSize == 0 && l.inTransit() < maxTransit):
		return unit, !l.tracksArrivals
	case l.nextSize == 0 || inFlight > 0 || l.inTransit() > 0:
		return 0, false
	}
	n = min(l.nextSize, unit)
	l.nextSize *= 2
	if l.nextSize >= unit {
		l.nextSize = 0
	}
	return n, true
}

// slowStart makes the next units run one at a time, beginning with one message.
func (l *transitTracker) slowStart() { l.nextSize = 1 }

// stuck reports whether messages are in transit, and none has arrived or failed for arrivalTimeout.
func (l *transitTracker) stuck(now time.Time) bool {
	return l.inTransit() > 0 && now.Sub(l.lastProgress) >= arrivalTimeout
}

// arrived counts the messages that are in another queue, or that were accepted by a queue manager
// that reports no arrivals.
func (l *transitTracker) arrived() int {
	if !l.tracksArrivals {
		return l.sent
	}
	return l.fate.Arrived + l.fate.Unknown
}

// describeNotArrived describes the messages that did not arrive. It returns "" if all did.
func (l *transitTracker) describeNotArrived() string {
	if !l.tracksArrivals {
		return ""
	}
	var parts []string
	add := func(n int, one, many string) {
		switch {
		case n == 1:
			parts = append(parts, "1 message "+one)
		case n > 1:
			parts = append(parts, fmt.Sprintf("%d messages %s", n, many))
		}
	}
	unsent := min(l.fate.Why[Unsent], l.fate.Refused)
	add(unsent, "could not be sent and is back", "could not be sent and are back")
	add(l.fate.Refused-unsent, "was refused by the other instance and is back", "were refused by the other instances and are back")
	add(l.fate.Dead, "became a dead letter", "became dead letters")
	reasons := slices.DeleteFunc(slices.Sorted(maps.Keys(l.fate.Why)), func(why string) bool { return why == Unsent && unsent > 0 })
	if len(reasons) > 0 && len(parts) > 0 {
		parts[len(parts)-1] += " (" + strings.Join(reasons, ", ") + ")"
	}
	add(l.inTransit(), "is still on its way", "are still on their way")
	return strings.Join(parts, ", ")
}
