package situations

import (
	"time"

	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// maxServiceReadingAge is the age beyond which a reading shows nothing about the readers of a queue.
const maxServiceReadingAge = time.Minute

// reading describes the row that a tick evaluates, if that has Row.ReadAt.
type reading struct {
	isLoaded   bool
	isRepeated bool // an earlier scheduled sample had it
	every      time.Duration
}

// goesByReadings reports whether the situation counts the readings of a row instead of the samples. A cron line has
// its own times.
func (s *liveSituation) goesByReadings(it *item, row *sample.Row) bool {
	if row.ReadAt == 0 || s.Schedule.Cron != "" {
		return false
	}
	return it.slot.name.Group != sample.GroupQMgr || rule.CountsClients(rule.UsedAttrs(s.Situation))
}

// evaluateReading evaluates a row that several samples may have, as of its own time. It counts as scheduled only
// once. Otherwise one reading would satisfy `for`, and CHANGE would compare it with itself.
func (t *tickRun) evaluateReading(it *item, row *sample.Row, refs []formula.Verdict) {
	s := it.situation
	at, interval, due := t.at, s.tickInterval, s.due
	t.reading = reading{isLoaded: true, isRepeated: row.ReadAt <= s.countedUntil, every: row.ReadEvery}
	t.at = time.UnixMilli(row.ReadAt).In(at.Location())
	s.tickInterval = max(interval, row.ReadEvery)
	s.due = due && !t.reading.isRepeated

	t.evaluateValues(it, row, refs)

	it.settled = false
	t.reading = reading{}
	t.at, s.tickInterval, s.due = at, interval, due
}

// countReadings records that the due situations have had all readings up to this sample.
func (t *tickRun) countReadings() {
	for _, s := range t.live {
		if s.due && !s.tooOld(t.age) {
			s.countedUntil = t.at.UnixMilli()
		}
	}
}

// isOutdatedFor reports whether a row is too old for an availability rule. Only an observing one gets such rows.
func (t *tickRun) isOutdatedFor(s *liveSituation, row *sample.Row) bool {
	return row.ReadAt != 0 && s.Availability != "" && t.at.Sub(time.UnixMilli(row.ReadAt)) > maxServiceReadingAge
}
