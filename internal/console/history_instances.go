package console

import (
	"cmp"
	"slices"
	"time"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/internal/protection"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/sample"
)

// Limits of the instances' history. All series share maxPoints, so each keeps more detail if there are few queues.
const (
	maxSeries          = 20000
	localReserve       = 5000 // the series reserved for the daemon's own instances
	maxPoints          = 400000
	maxPointsPerSeries = 800
	maxGaps            = 500
)

// Lowering is a period in which an attribute of an item was lowered.
type Lowering struct {
	Attribute string `json:"attribute"`
	Before    string `json:"before"`
	Value     string `json:"value"`
	Period
}

// recordLevels records all queue instances of a sample.
func (h *History) recordLevels(sample *sample.Observation) {
	if n := len(h.Gaps); n > 0 && h.Gaps[n-1].To.IsZero() {
		h.Gaps[n-1].To = sample.At
	}
	h.Sampled = sample.At
	if len(sample.Rows) > 0 && h.firstRow == &sample.Rows[0] {
		return // an unchanged sample shares its rows with the previous one
	}
	at, limit := sample.At.UnixMilli(), h.pointLimit()
	record := func(queue, qmgr string, l levels) {
		if s := h.seriesOf(queue, qmgr); s != nil && s.seenAt != at { // an instance has one entry per cluster
			s.seenAt = at
			s.add(at, l, limit)
		}
	}
	h.firstRow = nil
	for i := range sample.Rows {
		h.firstRow = &sample.Rows[0]
		row := &sample.Rows[i]
		l, ok := localLevels(row)
		if !ok {
			continue
		}
		record(row.Queue, "", l)
		for in := range row.OtherInstances() {
			record(row.Queue, in.QMgr, remoteLevels(in))
		}
	}
	for _, list := range h.Series {
		for _, s := range list {
			if s.seenAt != at {
				s.add(at, unknownLevels, limit)
			}
		}
	}
}

// recordExtraSample records the active items, and the daemon's own instances in a sample that the pulse has requested.
func (h *History) recordExtraSample(active []situations.ItemStatus, sample *sample.Observation) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if !sample.At.After(h.Sampled) {
		return
	}
	h.recordItems(active, sample.At)
	h.firstRow = nil // the next sample counts even if it equals the last
	for i := range sample.Rows {
		row := &sample.Rows[i]
		l, ok := localLevels(row)
		if !ok {
			continue
		}
		if s := h.seriesOf(row.Queue, ""); s != nil {
			s.add(sample.At.UnixMilli(), l, h.pointLimit())
		}
	}
}

// pointLimit returns the number of points that each series may have.
func (h *History) pointLimit() int { return min(maxPointsPerSeries, maxPoints/max(1, h.seriesCount)) }

// seriesOf returns the series of an instance. It creates a missing one, or returns nil at the limit.
func (h *History) seriesOf(queue, qmgr string) *series {
	for _, s := range h.Series[queue] {
		if s.QMgr == qmgr {
			return s
		}
	}
	if h.seriesCount >= maxSeries || (qmgr != "" && h.seriesCount >= maxSeries-localReserve) {
		return nil
	}
	s := &series{QMgr: qmgr}
	h.Series[queue] = append(h.Series[queue], s)
	h.seriesCount++
	return s
}

// interrupt starts a gap after the last recorded sample. The next sample ends the gap.
func (h *History) interrupt() {
	h.mu.Lock()
	defer h.mu.Unlock()
	if n := len(h.Gaps); !h.Sampled.IsZero() && (n == 0 || !h.Gaps[n-1].To.IsZero()) {
		h.Gaps = append(h.Gaps[max(0, n+1-maxGaps):], Period{From: h.Sampled})
	}
}

// recordLowerings starts a period for each new lowering, and ends those that were restored.
func (h *History) recordLowerings(standing []decide.Standing, now time.Time) {
	h.mu.Lock()
	defer h.mu.Unlock()
	type key struct{ item, attribute, value string }
	inForce := map[key]bool{}
	for i := range standing {
		s := &standing[i]
		item, list := s.Target.Queue, h.Lowerings[s.Target.Queue]
		inForce[key{item, s.Attr, s.After}] = true
		known := slices.ContainsFunc(list, func(l Lowering) bool { return l.To.IsZero() && l.Attribute == s.Attr && l.Value == s.After })
		hasNoRoom := list == nil && len(h.Lowerings) >= maxHistoryItems
		if known || !protection.IsLever(s.Attr) || hasNoRoom {
			continue
		}
		list = append(list, Lowering{s.Attr, s.Before, s.After, Period{From: cmp.Or(s.At, now).UTC()}})
		h.Lowerings[item] = list[max(0, len(list)-maxPeriodsPerItem):]
	}
	for item, list := range h.Lowerings {
		for i := range list {
			if l := &list[i]; l.To.IsZero() && !inForce[key{item, l.Attribute, l.Value}] {
				l.To = now.UTC()
			}
		}
	}
}

// expireInstances drops the levels, gaps and lowerings that ended before oldest, and counts the series.
func (h *History) expireInstances(oldest time.Time) {
	h.seriesCount = 0
	for queue, list := range h.Series {
		h.Series[queue] = slices.DeleteFunc(list, func(s *series) bool { return s == nil || !s.expire(oldest.UnixMilli()) })
		h.seriesCount += len(h.Series[queue])
		if len(h.Series[queue]) == 0 {
			delete(h.Series, queue)
		}
	}
	for item, list := range h.Lowerings {
		h.Lowerings[item] = slices.DeleteFunc(list, func(l Lowering) bool { return l.endedBefore(oldest) })
		if len(h.Lowerings[item]) == 0 {
			delete(h.Lowerings, item)
		}
	}
	h.Gaps = slices.DeleteFunc(h.Gaps, func(p Period) bool { return p.endedBefore(oldest) })
}

// pointsOf returns a copy of an instance's points. qmgr is "" for the daemon's own instance.
func (h *History) pointsOf(queue, qmgr string) []point {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, s := range h.Series[queue] {
		if s.QMgr == qmgr {
			return slices.Clone(s.Points)
		}
	}
	return nil
}

// gaps returns the periods without samples. If the next sample is late, the last period has not ended.
func (h *History) gaps(late bool) []Period {
	h.mu.Lock()
	defer h.mu.Unlock()
	if late && !h.Sampled.IsZero() {
		return append(slices.Clone(h.Gaps), Period{From: h.Sampled})
	}
	return slices.Clone(h.Gaps)
}

// loweringsOf returns the periods in which this daemon had lowered an item, oldest first.
func (h *History) loweringsOf(item string) []Lowering {
	h.mu.Lock()
	defer h.mu.Unlock()
	return append([]Lowering{}, h.Lowerings[item]...)
}

// oldDepths is the depth of a queue in a file of version 1: the maximum and the last depth of each step.
type oldDepths struct {
	Points []struct {
		At   int64 `json:"t"` // Unix seconds
		Max  int32 `json:"m"`
		Last int32 `json:"l"`
	} `json:"p"`
}

// adoptOldDepths converts the depths of a version 1 file to series.
func (h *History) adoptOldDepths() {
	const step = 5 * time.Minute
	for queue, old := range h.OldDepths {
		s := h.seriesOf(queue, "")
		for i := 0; s != nil && i < len(old.Points); i++ {
			p, l := old.Points[i], unknownLevels
			l.Depth = p.Max
			s.add(p.At*1000, l, maxPointsPerSeries)
			l.Depth = p.Last
			s.add(p.At*1000+step.Milliseconds()-1, l, maxPointsPerSeries)
		}
	}
	h.OldDepths = nil
}
