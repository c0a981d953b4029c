package situations

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// Waker watches the readers of some queues between samples.
type Waker interface {
	// WakeUps signals that some queues need a sample now. Several requests may share one signal.
	WakeUps() <-chan struct{}
	// SampleWoken reads these queues, and returns an Observation with Woken. It returns nil if none needs a sample
	// any more.
	SampleWoken(ctx context.Context) (*sample.Observation, error)
}

// AvailabilityOf returns a function that finds the acting availability rule for a queue, or nil. It
// returns nil itself if the queue manager has no such rule.
func AvailabilityOf(rules *rule.Set, qmgr string) func(*sample.Row) *rule.Situation {
	selected := rules.Acting()
	selected.Situations = slices.DeleteFunc(selected.Situations, func(s *rule.Situation) bool { return !s.IsAvailability() || !s.Runs(qmgr) })
	if len(selected.Situations) == 0 {
		return nil
	}
	watchers := selected.Watchers(qmgr)
	return func(row *sample.Row) *rule.Situation {
		if list := watchers(row); len(list) > 0 {
			return list[0]
		}
		return nil
	}
}

// sampleWoken takes a sample of the queues that the source has asked for, and processes it. A failure makes no item
// unknown, because the scheduled samples report it.
func (r *Runner) sampleWoken(ctx context.Context) {
	sampleCtx, cancel := context.WithTimeout(ctx, r.sampleTimeout())
	defer cancel()
	obs, err := r.opts.Waker.SampleWoken(sampleCtx)
	switch {
	case err != nil:
		r.log.Debug("cannot sample the queues whose readers have changed", "qmgr", r.opts.QMgr, "error", err)
	case obs != nil && ctx.Err() == nil:
		r.process(ctx, obs, WokenSample, time.Now())
	}
}

// evaluateWoken evaluates the rows of a woken sample. Only a sample of all queues adds or removes items.
func (t *tickRun) evaluateWoken(rows []sample.Row) {
	t.samples.rows = WithNewerRows(t.samples.rows, rows)
	for i := range rows {
		if at, found := t.search(rows[i].Item()); found && t.slots[at].matchedOn.equalsRow(&rows[i]) {
			t.slots[at].settled = false
			t.evaluateRow(t.slots[at], &rows[i], false)
		}
	}
}

// WithNewerRows returns a copy of sorted rows, in which the newer rows replace those of the same name.
func WithNewerRows(rows, newer []sample.Row) []sample.Row {
	rows = slices.Clone(rows)
	for i := range newer {
		at, found := slices.BinarySearchFunc(rows, newer[i].Queue, func(r sample.Row, name string) int { return strings.Compare(r.Queue, name) })
		if found {
			rows[at] = newer[i]
		}
	}
	return rows
}
