package console

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// The small chart of a row has a point for every half minute of the last quarter of an hour.
const (
	trendPoints = 31
	trendStep   = 30 * time.Second
	trendHeight = 20 // of the viewBox in queues.html
)

// trendOf returns the depth of all instances of a queue as an SVG path, or "" with fewer than two points. The line
// is broken where the depth is unknown.
func (h *History) trendOf(queue string, now time.Time) string {
	depths := h.recentDepths(queue, now)
	top := max(slices.Max(depths), 1)
	var path strings.Builder
	hasLine := false
	for x, depth := range depths {
		if depth == unknown {
			continue
		}
		verb := "M"
		if x > 0 && depths[x-1] != unknown {
			verb, hasLine = "L", true
		}
		fmt.Fprintf(&path, "%s%d %d", verb, x, trendHeight-depth*trendHeight/top)
	}
	return textIf(hasLine, path.String())
}

// recentDepths returns the sum of the known depths at each point, oldest first.
func (h *History) recentDepths(queue string, now time.Time) []int64 {
	h.mu.Lock()
	defer h.mu.Unlock()
	depths := slices.Repeat([]int64{unknown}, trendPoints)
	for x := range depths {
		at := now.Add(-time.Duration(trendPoints-1-x) * trendStep)
		if slices.ContainsFunc(h.Gaps, func(gap Period) bool { return gap.From.Before(at) && !gap.endedBefore(at) }) {
			continue
		}
		for _, s := range h.Series[queue] {
			if i := s.firstFrom(at.UnixMilli()+1) - 1; i >= 0 && s.Points[i].Depth != unknown {
				depths[x] = max(depths[x], 0) + int64(s.Points[i].Depth)
			}
		}
	}
	return depths
}
