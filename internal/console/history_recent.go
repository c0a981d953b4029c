package console

import (
	"maps"
	"slices"
	"sort"
	"strings"
)

// The whole history is too large to write often. So during an incident its last minutes go to a second file, which
// restores them after a crash.
const (
	// recentSpan overlaps the last save of the whole history.
	recentSpan = historySaveInterval * 3 / 2
	// recentBytesPerSecond limits the writes of that file, on average.
	recentBytesPerSecond = 50_000
)

func recentFile(file string) string { return strings.TrimSuffix(file, ".json") + "-recent.json" }

// recent returns a copy of the last minutes, or nil if no incident has begun or ended in them.
func (h *History) recent() *History {
	h.mu.Lock()
	defer h.mu.Unlock()
	out, since := newHistory(), h.Sampled.Add(-recentSpan)
	isNews := func(p Period) bool { return p.From.After(since) || p.To.After(since) || p.Alerted.After(since) }
	for key, item := range h.Items {
		if slices.ContainsFunc(item.Open, isNews) {
			out.Items[key] = &ItemHistory{Open: slices.Clone(item.Open)}
		}
	}
	for item, list := range h.Lowerings {
		if slices.ContainsFunc(periodsOf(list), isNews) {
			out.Lowerings[item] = slices.Clone(list)
		}
	}
	hasIncident := len(out.Items)+len(out.Lowerings) > 0
	for queue, list := range h.Series {
		for _, s := range list {
			if first := s.firstFrom(since.UnixMilli()); first < len(s.Points) {
				out.Series[queue] = append(out.Series[queue], &series{QMgr: s.QMgr, Points: slices.Clone(s.Points[first:])})
				hasIncident = hasIncident || len(inferLowerings(s.Points[max(first-1, 0):])) > 0 // on another member
			}
		}
	}
	if !hasIncident {
		return nil
	}
	out.Gaps, out.Sampled = slices.Clone(h.Gaps), h.Sampled
	return out
}

// adopt adds the result of recent to a history that has just been loaded. It reports whether that result is newer.
func (h *History) adopt(recent *History) bool {
	if !recent.Sampled.After(h.Sampled) {
		return false
	}
	maps.Copy(h.Items, recent.Items)
	maps.Copy(h.Lowerings, recent.Lowerings)
	for queue, list := range recent.Series {
		for _, newer := range list { // decodeHistory has dropped the series without points
			if s := h.seriesOf(queue, newer.QMgr); s != nil {
				s.Points = append(s.Points[:s.firstFrom(newer.Points[0].At)], newer.Points...)
			}
		}
	}
	h.Gaps, h.Sampled = recent.Gaps, recent.Sampled
	return true
}

// firstFrom returns the index of the first point that is not older than at.
func (s *series) firstFrom(at int64) int {
	return sort.Search(len(s.Points), func(i int) bool { return s.Points[i].At >= at })
}
