package situations

import (
	"slices"
	"time"

	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/sample"
)

// blankAges tracks the times that MQ leaves blank from its start until the first get, put or message.
type blankAges struct {
	since       map[string]time.Time // for each blank attribute, the first sample that showed it
	at          time.Time            // the last sample
	qmgrStarted time.Time
}

// longAgo exceeds any age that a formula may ask for.
const longAgo = 50 * 365 * 24 * time.Hour

// trackBlankAges records the blank times of a row, and reports whether the item counts any.
func (it *item) trackBlankAges(row *sample.Row, at, qmgrStarted time.Time) bool {
	if !it.situation.countsBlankAges {
		return false
	}
	names := sample.BlankAges(row)
	h := it.ensureHistory()
	if len(names) == 0 {
		h.blank = nil
		return false
	}
	if h.blank == nil || !h.blank.qmgrStarted.Equal(qmgrStarted) {
		h.blank = &blankAges{since: map[string]time.Time{}, qmgrStarted: qmgrStarted}
	}
	h.blank.at = at
	for _, name := range names {
		if since, found := h.blank.since[name]; !found || since.After(at) {
			h.blank.since[name] = at
		}
	}
	for name := range h.blank.since {
		if !slices.Contains(names, name) {
			delete(h.blank.since, name)
		}
	}
	return true
}

// withBlankAges returns the row as the item's formulas see it. row may be nil.
func (it *item) withBlankAges(row *sample.Row) *sample.Row {
	if row == nil || it.history == nil || it.history.blank == nil {
		return row
	}
	return it.history.blank.fill(row, 0)
}

// fill returns a copy of the row in which each blank time has its age, plus extra. QTIME averages the messages
// that were got, so it stays 0 until the first get.
func (b *blankAges) fill(row *sample.Row, extra time.Duration) *sample.Row {
	return sample.WithAges(row, func(name string) (time.Duration, bool) {
		since, found := b.since[name]
		if name == "QTIME" {
			return extra, found
		}
		return b.at.Sub(since) + extra, found
	})
}

// evaluateWithBlankAges is evaluateItem for a row with blank times. Their ages begin again at each restart, which
// is no sign of a get or put. So an open item clears only if it would also clear with very high ages.
func (t *tickRun) evaluateWithBlankAges(it *item, row *sample.Row, refs []formula.Verdict) {
	used := t.usedAttrs[sample.GroupIndex(it.slot.name.Group)]
	defer t.eval.Load(row, used) // for the other items of this row
	filled := it.withBlankAges(row)
	t.eval.Load(filled, used)
	t.updateHistory(it)
	v := it.evaluate(&t.eval, refs)
	if v == formula.False && it.isOpenNow(nil) {
		t.eval.Load(it.history.blank.fill(row, longAgo), used)
		if it.evaluate(&t.eval, refs) != formula.False {
			v = formula.Hold
		}
	}
	t.applyVerdict(it.slot, it, v, filled)
}
