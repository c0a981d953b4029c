package drain

import (
	"maps"
	"slices"
	"time"
)

// counters are the values of one look that show arrivals.
type counters struct {
	// puts has a text for each cluster queue that changes with each put. It lacks the queues without MONQ.
	puts map[string]string
	// received has the number of messages that have come from each member.
	received map[string]int
	// written marks the queues without MONQ to which a local application may be putting.
	written map[string]bool
}

// history compares the looks since a suspension. The zero value has seen none.
type history struct {
	drainedAt, connectedAt time.Time // a new drain or a new connection begins a new history

	suspendedAt time.Time
	last        counters
	arrivals    map[string]Arrival
	// emptySince is the first look of the current series in which the protected queues were empty, or zero.
	emptySince time.Time
	clearSince time.Time // see Facts
}

// follow begins a new history unless the look continues this one.
func (h *history) follow(f *Facts, connectedAt time.Time) {
	if !f.isInEffect() {
		*h = history{}
		return
	}
	if !h.drainedAt.Equal(f.Drain.Since) || !h.connectedAt.Equal(connectedAt) || h.arrivals == nil {
		*h = history{drainedAt: f.Drain.Since, connectedAt: connectedAt, arrivals: map[string]Arrival{}}
	}
}

// add records the counters of a look that has ended at a time, and copies the history's findings to the facts. A put
// counts from the end of the look that has noticed it.
func (h *history) add(f *Facts, now counters, endedAt time.Time) {
	if !f.isInEffect() {
		return
	}
	if h.suspendedAt.IsZero() {
		h.suspendedAt = endedAt
		h.last = now
	}
	var members []string
	for _, member := range slices.Sorted(maps.Keys(now.received)) {
		if n := now.received[member]; n > 0 && n != h.last.received[member] {
			members = append(members, member)
		}
	}
	for i := range f.Queues {
		q := &f.Queues[i]
		put, hasPuts := now.puts[q.Queue]
		switch {
		case hasPuts && put != h.last.puts[q.Queue]:
			h.arrivals[q.Queue] = Arrival{At: endedAt, Members: members}
		case !hasPuts && q.IsProtected && (len(members) > 0 || now.written[q.Queue]):
			h.arrivals[q.Queue] = Arrival{At: endedAt, Members: members, IsGuess: true}
		}
		q.Arrival = h.arrivals[q.Queue]
	}
	h.last = now
	f.SuspendedAt = h.suspendedAt
}

// isSampleOld records whether the protected queues are empty, and reports whether a sample predates that.
func (h *history) isSampleOld(isEmpty bool, lookedAt, sampledAt time.Time) bool {
	switch {
	case !isEmpty:
		h.emptySince = time.Time{}
		h.clearSince = time.Time{}
		return false
	case h.emptySince.IsZero():
		h.emptySince = lookedAt
	}
	return sampledAt.Before(h.emptySince)
}
