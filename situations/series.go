package situations

import (
	"time"
)

// maxBuckets limits the memory of one window. A window with more samples is stored in buckets of equal length,
// each of which keeps only its sum, minimum and maximum.
const maxBuckets = 60

// historyCall is a history function in a formula: it uses earlier samples of its item.
type historyCall struct {
	name   string // CHANGE, PCTCHANGE, AVG, MIN, MAX
	attr   *Attribute
	window time.Duration // for AVG, MIN and MAX
	text   string        // as written
}

// series stores an item's history for one historyCall. Its memory is allocated once, so that a tick allocates
// nothing.
type series struct {
	value   int       // at the last scheduled sample
	at      time.Time // time of that sample; zero for none
	since   time.Time // start of the current unbroken run of samples
	buckets []bucket  // oldest first; for AVG, MIN and MAX
	result  float64   // at the newest sample
	unknown bool
}

// bucket summarizes one or more consecutive samples.
type bucket struct {
	at       time.Time // time of the first sample
	sum      float64
	n        int
	min, max int
}

func (p *bucket) add(v int) {
	if p.n == 0 {
		p.min, p.max = v, v
	}
	p.sum += float64(v)
	p.n++
	p.min, p.max = min(p.min, v), max(p.max, v)
}

// update computes the result for a sample's value, and stores the value if the sample was scheduled.
// Extra samples, such as those on a change, are compared with the last scheduled one.
func (s *series) update(r *historyCall, v int, at time.Time, interval time.Duration, scheduled bool) {
	if !s.at.IsZero() && (at.Sub(s.at) > maxGapIntervals*interval || at.Before(s.at)) {
		s.at, s.since, s.buckets = time.Time{}, time.Time{}, s.buckets[:0] // the gap is too long, so start again
	}
	if r.window == 0 {
		s.unknown = s.at.IsZero()
		s.result = float64(v - s.value)
		switch r.name {
		case "GETRATE", "PUTRATE":
			s.unknown = s.unknown || v < s.value || !at.After(s.at) // the counter was reset
			s.result /= max(at.Sub(s.at).Seconds(), 1e-3)
		case "PCTCHANGE":
			if s.unknown = s.unknown || s.value == 0 && v != 0; v != s.value && !s.unknown {
				s.result = 100 * s.result / float64(s.value)
			}
		}
	} else {
		s.aggregate(r, v, at, interval)
	}
	if !scheduled && !s.at.IsZero() {
		return
	}
	if s.since.IsZero() {
		s.since = at
	}
	s.value, s.at = v, at
	if r.window > 0 {
		s.addToWindow(r, v, at, interval)
	}
}

// aggregate computes the result over the window, including the current value. The result is unknown
// until the samples span the window.
func (s *series) aggregate(r *historyCall, v int, at time.Time, interval time.Duration) {
	s.dropBefore(at.Add(-r.window))
	var total bucket
	total.add(v)
	for i := range s.buckets {
		p := &s.buckets[i]
		total.sum += p.sum
		total.n += p.n
		total.min, total.max = min(total.min, p.min), max(total.max, p.max)
	}
	covered := interval * 3 / 2 // the current sample counts as one interval, plus a tolerance for early samples
	if !s.since.IsZero() {
		covered += at.Sub(s.since)
	}
	s.unknown = covered < r.window
	switch r.name {
	case "MIN":
		s.result = float64(total.min)
	case "MAX":
		s.result = float64(total.max)
	default:
		s.result = total.sum / float64(total.n)
	}
}

// dropBefore drops the buckets that began at or before a time.
func (s *series) dropBefore(before time.Time) {
	expired := 0
	for expired < len(s.buckets) && !s.buckets[expired].at.After(before) {
		expired++
	}
	if expired > 0 {
		s.buckets = s.buckets[:copy(s.buckets, s.buckets[expired:])]
	}
}

// addToWindow adds a value to the window.
func (s *series) addToWindow(r *historyCall, v int, at time.Time, interval time.Duration) {
	if s.buckets == nil {
		s.buckets = make([]bucket, 0, min(maxBuckets, int(r.window/max(interval, 1)))+2)
	}
	n := len(s.buckets)
	if n > 0 && (n == cap(s.buckets) || at.Sub(s.buckets[n-1].at) < r.window/maxBuckets) {
		s.buckets[n-1].add(v)
		return
	}
	s.buckets = append(s.buckets, bucket{at: at})
	s.buckets[n].add(v)
}

// updateHistory adds a sample to the series of an item, before its formulas are evaluated.
func (t *tickRun) updateHistory(it *item) {
	s := it.situation
	if s.historyCallCount == 0 {
		return
	}
	h := it.ensureHistory()
	if h.series == nil {
		h.series = make([]series, s.historyCallCount)
	}
	list := h.series
	for _, f := range [2]*Formula{s.Formula, s.Recovery} {
		if f == nil {
			continue
		}
		for i := range f.historyCalls {
			r := &f.historyCalls[i]
			if t.eval.missing&r.attr.bit != 0 {
				list[i].unknown = true
				continue
			}
			list[i].update(r, r.attr.number(&t.eval), t.at, s.tickInterval, s.due)
		}
		list = list[len(f.historyCalls):]
	}
}

// historySeries returns the series of an item's formula and recovery, or nil.
func (it *item) historySeries() (formula, recovery []series) {
	if it.history == nil || it.history.series == nil {
		return nil, nil
	}
	n := len(it.situation.Formula.historyCalls)
	return it.history.series[:n], it.history.series[n:]
}

// sameHistoryCalls reports whether two versions of a situation have the same history functions, so that
// the series stay valid.
func sameHistoryCalls(a, b *Situation) bool {
	return equalHistoryCalls(a.Formula, b.Formula) && equalHistoryCalls(a.Recovery, b.Recovery)
}

func equalHistoryCalls(a, b *Formula) bool {
	if a == nil || b == nil {
		return a == b || a == nil && len(b.historyCalls) == 0 || b == nil && len(a.historyCalls) == 0
	}
	if len(a.historyCalls) != len(b.historyCalls) {
		return false
	}
	for i := range a.historyCalls {
		if a.historyCalls[i] != b.historyCalls[i] {
			return false
		}
	}
	return true
}
