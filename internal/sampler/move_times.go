package sampler

import (
	"slices"
	"time"

	"github.com/situationd/situationd/internal/util/walltime"
	"github.com/situationd/situationd/situations/sample"
)

// withMoveTimes returns the rows with the times of recent runs.
func (s *Source) withMoveTimes(rows []sample.Row) []sample.Row {
	var last map[string]time.Time
	if s.lastMoveTimes != nil {
		last = s.lastMoveTimes()
	}
	// The runs of another daemon are not known. It may move messages off any queue that it has lowered.
	if r := s.records; s.anotherActs() && len(r.Lowered) > 0 {
		last = make(map[string]time.Time, len(r.Lowered))
		for i := range r.Lowered {
			if at := s.table.find(r.Lowered[i].Target.Queue); at >= 0 {
				last[s.table.rows[at].Base] = time.Now()
			}
		}
	}
	if len(last) == 0 {
		return rows
	}
	rows = slices.Clone(rows)
	for i := range rows {
		if at, ok := last[rows[i].Base]; ok {
			rows[i].Moved = walltime.Anchor(at, time.Now()).UnixMilli()
		}
	}
	return rows
}

// othersMayMove reports whether another daemon, or a manual command on another host, may have a queue open
// to move its messages. The sample must then include handles, because only they distinguish such a mover
// from a reader.
func (s *Source) othersMayMove() bool {
	return s.records == nil || len(s.records.Lowered) > 0 || s.anotherActs()
}

// anotherActs reports whether the last sampled lease entry names another daemon.
func (s *Source) anotherActs() bool {
	return s.records != nil && s.isForeign != nil && s.isForeign(&s.records.Turn)
}
