package lastreader

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/situationd/situationd/situations/sample"
)

// Seen describes a queue's readers in the last sample that showed any.
type Seen struct {
	// Reader is one of the readers. It is blank if no sample had their names.
	Reader sample.Reader `json:"reader"`
	Count  int           `json:"count"` // input handles in that sample
	At     time.Time     `json:"at"`    // the time of that sample
	// Open is set if the newest sample still shows a reader.
	Open bool `json:"-"`
}

// Tracker follows the readers of all sampled queues. Its methods are safe for concurrent use.
type Tracker struct {
	changed chan struct{} // signals Run that the file is out of date

	mu     sync.Mutex
	queues map[string]*Seen
}

// New returns an empty Tracker.
func New() *Tracker { return &Tracker{changed: make(chan struct{}, 1), queues: map[string]*Seen{}} }

// Observe records the readers in a successful sample.
func (t *Tracker) Observe(sample *sample.Observation) {
	t.mu.Lock()
	defer t.mu.Unlock()
	changed, present := false, 0
	for i := range sample.Rows {
		row := &sample.Rows[i]
		seen := t.queues[row.Queue]
		if seen == nil && len(row.Readers) > 0 {
			seen = &Seen{}
			t.queues[row.Queue] = seen
		}
		if seen != nil {
			present++
			changed = seen.update(row, sample.At) || changed
		}
	}
	if sample.Complete && present < len(t.queues) {
		t.forgetOthers(sample.Rows)
	}
	if changed {
		select {
		case t.changed <- struct{}{}:
		default: // a signal is pending
		}
	}
}

// update applies one row, and reports whether more than the time has changed.
func (s *Seen) update(row *sample.Row, at time.Time) bool {
	before := *s
	if len(row.Readers) == 0 {
		s.Open = s.Open && slices.Contains(row.Missing, "IPPROCS")
		return s.Open != before.Open
	}
	// Samples of IBM MQ name the readers only after a change, so keep the last name while the queue has readers.
	if i := slices.IndexFunc(row.Readers, func(r sample.Reader) bool { return r.ApplTag != "" }); i >= 0 {
		s.Reader = row.Readers[i]
	} else if !s.Open {
		s.Reader = sample.Reader{}
	}
	s.Open = true
	s.Count = len(row.Readers)
	s.At = at
	return !before.Open || s.Reader != before.Reader
}

// forgetOthers drops the queues that were deleted or are no longer sampled.
func (t *Tracker) forgetOthers(rows []sample.Row) {
	sampled := make(map[string]bool, len(rows))
	for i := range rows {
		sampled[rows[i].Queue] = true
	}
	maps.DeleteFunc(t.queues, func(queue string, _ *Seen) bool { return !sampled[queue] })
}

// Last returns a queue's most recent readers, or false if no sample had one.
func (t *Tracker) Last(queue string) (Seen, bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if seen := t.queues[queue]; seen != nil {
		return *seen, true
	}
	return Seen{}, false
}
