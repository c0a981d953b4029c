package situations

import (
	"time"

	"github.com/situationd/situationd/situations/rule"
)

const (
	cadenceGaps = 6 // the gaps between samples that a cadence remembers
	// A rule is reported as slower than its interval after so many long gaps, and from this mean gap on.
	minLongGaps      = 2
	minReportedEvery = 1500 * time.Millisecond
)

// cadence measures how often a formula's scheduled samples really come. Slow samples make the runner skip some.
type cadence struct {
	lastAt time.Time
	gaps   [cadenceGaps]time.Duration // newest first; 0 for none
}

// record adds a scheduled sample.
func (c *cadence) record(at time.Time) {
	if !c.lastAt.IsZero() {
		copy(c.gaps[1:], c.gaps[:])
		c.gaps[0] = max(at.Sub(c.lastAt), 0)
	}
	c.lastAt = at
}

// skipsSamples reports whether a gap is too long to be the jitter of an interval.
func skipsSamples(gap, interval time.Duration) bool { return gap > interval*3/2 }

// slowerThan returns the mean gap if the samples keep coming later than the interval, or else 0.
func (c *cadence) slowerThan(interval time.Duration) time.Duration {
	var sum time.Duration
	count, long := 0, 0
	for _, gap := range c.gaps {
		sum += gap
		if gap > 0 {
			count++
		}
		if skipsSamples(gap, interval) {
			long++
		}
	}
	mean := sum / time.Duration(max(count, 1))
	if long < minLongGaps || mean < minReportedEvery || !skipsSamples(mean, interval) {
		return 0
	}
	return mean
}

// recordCadence adds the sample of this tick, if the situation is a formula with an interval.
func (s *liveSituation) recordCadence(at time.Time) {
	if s.due && s.Availability == "" && s.Schedule.Cron == "" {
		s.cadence.record(at)
	}
}

// countingInterval returns the interval by which `for` and the history functions count. Samples that are slow, but
// still decide, must not look like gaps: each would start the count again, and the rule would never open.
func (s *liveSituation) countingInterval() time.Duration {
	gap := min(s.cadence.gaps[0], rule.FormulaPatience)
	if skipsSamples(gap, s.tickInterval) {
		return gap
	}
	return s.tickInterval
}

func (ev *evaluator) realIntervals() map[string]time.Duration {
	if ev.samples.failures > 0 { // the gaps are timeouts
		return nil
	}
	intervals := map[string]time.Duration{}
	for _, s := range ev.live {
		if every := s.cadence.slowerThan(s.Schedule.Every); every > 0 && s.slowSamples < unknownSamplesToBlind {
			intervals[s.Name] = every
		}
	}
	return intervals
}
