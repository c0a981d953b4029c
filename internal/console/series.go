package console

import (
	"slices"
	"sort"
	"time"

	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/situations/sample"
)

// unknown stands for a value that was not sampled.
const unknown = -1

// levels are the values of a queue instance that the charts show. Each is unknown or at least 0.
type levels struct {
	Depth    int32 `json:"d"` // CURDEPTH
	Readers  int32 `json:"r"` // IPPROCS
	Put      int8  `json:"p"` // 1 for ENABLED, 0 for DISABLED
	Rank     int8  `json:"k"` // CLWLRANK
	Priority int8  `json:"y"` // CLWLPRTY
}

var unknownLevels = levels{unknown, unknown, unknown, unknown, unknown}

// localLevels returns the levels of the daemon's own instance, or false if the row gets no chart.
func localLevels(row *sample.Row) (levels, bool) {
	env, ok := triage.EnvOf(row)
	if !ok || row.Absent || row.Dynamic {
		return unknownLevels, false
	}
	known := func(name string, value int) int {
		if slices.Contains(row.Missing, name) {
			return unknown
		}
		return value
	}
	return levels{
		Depth: int32(known("CURDEPTH", env.CURDEPTH)), Readers: int32(known("IPPROCS", env.IPPROCS)),
		Put:  int8(known("PUT", oneIf(env.PUT == sample.Enabled))),
		Rank: int8(known("CLWLRANK", env.CLWLRANK)), Priority: int8(known("CLWLPRTY", env.CLWLPRTY)),
	}, true
}

// remoteLevels returns the levels of another instance. Only its own daemon reports depth and readers.
func remoteLevels(in *sample.Instance) levels {
	l := levels{Depth: unknown, Readers: unknown, Put: int8(oneIf(in.Put)), Rank: int8(in.ClwlRank), Priority: int8(in.ClwlPrty)}
	if in.Peer.Known {
		l.Depth = int32(in.Peer.CurDepth)
	}
	if in.ReadersKnown {
		l.Readers = int32(in.Readers)
	}
	return l
}

func oneIf(cond bool) int {
	if cond {
		return 1
	}
	return 0
}

// worst combines two levels: the greater depth, and the lower of all other values. A known value
// replaces an unknown one.
func (l levels) worst(other levels) levels {
	return levels{
		Depth: max(l.Depth, other.Depth), Readers: lowestKnown(l.Readers, other.Readers),
		Put: lowestKnown(l.Put, other.Put), Rank: lowestKnown(l.Rank, other.Rank), Priority: lowestKnown(l.Priority, other.Priority),
	}
}

func lowestKnown[T int8 | int32](x, y T) T {
	if x < 0 || y < 0 {
		return max(x, y)
	}
	return min(x, y)
}

// sameExceptDepth reports whether two levels differ at most in a known depth.
func (l levels) sameExceptDepth(other levels) bool {
	l.Depth, other.Depth = min(l.Depth, 0), min(other.Depth, 0)
	return l == other
}

// point holds the levels from its time until the next point.
type point struct {
	At int64 `json:"t"` // Unix milliseconds
	levels
}

// series is the history of one queue instance. It has a point for each change, oldest first.
type series struct {
	QMgr   string  `json:"qmgr"` // "" for the daemon's own instance
	Points []point `json:"points"`
	seenAt int64   // the last sample that included the instance
}

// add records the levels of a sample, and thins the series when it exceeds limit points.
func (s *series) add(at int64, l levels, limit int) {
	if n := len(s.Points); n > 0 && s.Points[n-1].At >= at { // the clock was set back
		s.Points = s.Points[:s.firstFrom(at)]
	}
	if n := len(s.Points); n > 0 && s.Points[n-1].levels == l {
		return
	}
	s.Points = append(s.Points, point{at, l})
	if len(s.Points) > limit {
		s.thin(at, limit*3/4)
	}
}

// thin merges neighbouring points until at most limit remain. Older points may cover longer periods, so a
// recent incident keeps its detail. Points that differ in more than the depth are merged last.
func (s *series) thin(now int64, limit int) {
	const finest, keepChangesUpTo, coarsest = 1.0 / 256, 0.25, 1 << 40
	for share := finest; len(s.Points) > limit && share <= coarsest; share *= 2 {
		kept := s.Points[:1]
		for i := 1; i < len(s.Points); i++ {
			p, last := s.Points[i], &kept[len(kept)-1]
			if i+1 < len(s.Points) && (share > keepChangesUpTo || p.sameExceptDepth(last.levels)) {
				if end := s.Points[i+1].At; float64(end-last.At) <= share*float64(now-end) {
					last.levels = last.worst(p.levels)
					continue
				}
			}
			kept = append(kept, p)
		}
		s.Points = kept
	}
}

// expire drops the points that ended before oldest, and reports whether anything is left.
func (s *series) expire(oldest int64) bool {
	for len(s.Points) > 1 && s.Points[1].At <= oldest {
		s.Points = s.Points[1:]
	}
	return len(s.Points) > 1 || (len(s.Points) == 1 && s.Points[0].levels != unknownLevels)
}

// resample divides a span into n equal parts, and returns the worst levels of each. A part that no point
// covers, or that lies within a gap, is unknown.
func resample(points []point, gaps []Period, span *TimeSpan, n int) []levels {
	out := slices.Repeat([]levels{unknownLevels}, n)
	from, to := span.From.UnixMilli(), span.To.UnixMilli()
	part := func(at int64) int { return int((min(max(at, from), to) - from) * int64(n) / max(1, to-from)) }
	for i, p := range points {
		end := to
		if i+1 < len(points) {
			end = points[i+1].At
		}
		if end <= from || p.At > to {
			continue
		}
		for k := min(part(p.At), n-1); k <= min(part(end-1), n-1); k++ {
			out[k] = out[k].worst(p.levels)
		}
	}
	for _, gap := range gaps {
		first := part(gap.From.UnixMilli()) + oneIf(gap.From.After(span.From))
		end := gap.endOr(span.To).UnixMilli()
		if first >= part(end) {
			continue // shorter than a part
		}
		// The part in which the gap ends would show the values from before the gap.
		for k := first; k <= part(end-1) && k < n; k++ {
			out[k] = unknownLevels
		}
	}
	return out
}

// readersLostAt returns when an instance lost its last reader, if it had none at the given time.
func readersLostAt(points []point, at time.Time) (time.Time, bool) {
	i := sort.Search(len(points), func(i int) bool { return points[i].At > at.UnixMilli() })
	first := i
	for first > 0 && points[first-1].Readers == 0 {
		first--
	}
	if first == i {
		return time.Time{}, false
	}
	return time.UnixMilli(points[first].At), true
}
