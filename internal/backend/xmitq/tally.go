package xmitq

import (
	"maps"
	"slices"
	"time"
)

// Tally adds up the browsed messages of one channel. The zero value is empty.
type Tally struct {
	// Messages counts all messages, including the cluster's own.
	Messages int

	oldest    time.Time // of all messages
	oldestBad time.Time // of those without a valid header
	byQueue   map[string]*Waiting
}

// Add counts a message that was put on the transmission queue at a time. h is nil if it has no valid header.
func (t *Tally) Add(h *Header, put time.Time) {
	t.Messages++
	t.oldest = earlier(t.oldest, put)
	if h == nil {
		t.oldestBad = earlier(t.oldestBad, put)
		return
	}
	if h.IsClusterOwn() {
		return
	}
	if t.byQueue == nil {
		t.byQueue = map[string]*Waiting{}
	}
	w := t.byQueue[h.Queue]
	if w == nil {
		w = &Waiting{Queue: h.Queue}
		t.byQueue[h.Queue] = w
	}
	w.Messages++
	w.Newest = later(w.Newest, put)
	if w.Since.IsZero() || put.Before(w.Since) {
		w.Since = put
		w.Oldest = h.ID
		w.QMgr = h.QMgr
	}
}

// Backlog returns the result. gap is the reason why the browse has ended early, or NoGap. It returns false if no
// message of an application can be waiting.
func (t *Tally) Backlog(s *Sender, gap Gap) (Backlog, bool) {
	b := Backlog{Sender: *s}
	for _, queue := range slices.Sorted(maps.Keys(t.byQueue)) {
		b.Waiting = append(b.Waiting, *t.byQueue[queue])
	}
	switch {
	case gap != NoGap:
		b.Gap = gap
		b.GapSince = t.oldest
	case !t.oldestBad.IsZero():
		b.Gap = BadHeader
		b.GapSince = t.oldestBad
	}
	return b, len(b.Waiting) > 0 || b.Gap != NoGap
}

// earlier returns the earlier of two times. The zero time stands for none.
func earlier(a, b time.Time) time.Time {
	if a.IsZero() || (!b.IsZero() && b.Before(a)) {
		return b
	}
	return a
}

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}
