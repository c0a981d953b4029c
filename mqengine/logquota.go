package mqengine

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/situationd/situationd/mqengine/internal/qmgr"
)

// The error log takes at most quotaLines messages of one ID in each quotaEvery. Otherwise a flood, such as
// invalid connections or puts to a full queue, would rotate other messages out of the log.
const (
	quotaLines = 50
	quotaEvery = time.Minute
)

// quota counts the messages of each ID in that ID's current interval.
type quota map[string]*quotaCount

type quotaCount struct {
	since    time.Time
	lines    int
	leftOut  int
	lastText string // text of the last suppressed message
}

// admit reports whether an entry may be written. If before is not nil, it summarizes the entries suppressed in
// the previous interval and must be written first.
func (q quota) admit(now time.Time, e qmgr.LogEntry) (ok bool, before *qmgr.LogEntry) {
	c := q[e.ID]
	if c == nil {
		c = &quotaCount{since: now}
		q[e.ID] = c
	}
	if passed := now.Sub(c.since); passed >= quotaEvery || passed < 0 {
		before = c.summary(e.ID)
		*c = quotaCount{since: now}
	}
	c.lines++
	if c.lines <= quotaLines {
		return true, before
	}
	c.leftOut++
	c.lastText = e.Text
	return false, before
}

// summary returns the line that reports the suppressed entries, or nil if there are none.
func (c *quotaCount) summary(id string) *qmgr.LogEntry {
	if c.leftOut == 0 {
		return nil
	}
	return &qmgr.LogEntry{ID: id, Text: fmt.Sprintf("%d more of these messages were left out since %s, the last: %s",
		c.leftOut, c.since.UTC().Format(time.TimeOnly), c.lastText)}
}

// due closes the intervals that have ended, or all intervals, and returns their summaries.
func (q quota) due(now time.Time, all bool) []qmgr.LogEntry {
	var list []qmgr.LogEntry
	for _, id := range slices.Sorted(maps.Keys(q)) {
		c := q[id]
		if !all && now.Sub(c.since) < quotaEvery {
			continue
		}
		if s := c.summary(id); s != nil {
			list = append(list, *s)
		}
		delete(q, id)
	}
	return list
}
