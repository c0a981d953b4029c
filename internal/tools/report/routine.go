package report

import (
	"slices"
	"time"
)

const (
	dayLength = int64(24 * time.Hour / time.Millisecond)
	// sameTimeOfDay has room for the change to daylight saving time, and for a job that starts late.
	sameTimeOfDay = int64(75 * time.Minute / time.Millisecond)
	// shortestAccident is above the time of a restart.
	shortestAccident = int64(time.Minute / time.Millisecond)
)

// pattern tells the planned pauses of an instance's reader from its outages.
type pattern struct {
	// routine is set if the instance is unserved too often for a rule, even without its rare pauses. It is also set
	// for an instance that was never used.
	routine bool
	// accident is set if the longest gap that stranded messages does not recur.
	accident bool
	// unmeasured is set if MONQ was off for so long that the pauses may be those of a polling reader.
	unmeasured bool
}

// patternOf judges one instance. A pause is a time between two in which the instance was served.
func patternOf(in *instance, s states, gaps spans, period Span) (p pattern) {
	if len(s.unserved) == 0 {
		return p
	}
	known := s.served.length() + s.unserved.length()
	usual := usualPauses(s.unserved.bridged(s.served), period).and(s.unserved)
	p.routine = percent(known-usual.length(), known) < enoughPercent || len(s.served) == 0 && len(in.withMessages()) == 0
	p.unmeasured = !in.earlierRelease && percent(in.measured.length(), known) < enoughPercent

	gaps = gaps.bridged(s.served).withDepths(gaps)
	stranding := slices.DeleteFunc(slices.Clone(gaps), func(gap Span) bool { return gap.Depth == 0 })
	if worst := stranding.longest(); worst.length() > min(shortestAccident, period.length()/10) {
		if others := similar(worst, gaps); period.length() >= 2*dayLength {
			p.accident = !isDaily(worst, others)
		} else {
			p.accident = len(others) < 2
		}
	}
	return p
}

// usualPauses drops the longest pause until that one recurs: twice more, or on another day at the same time. It
// returns nothing if the rest lies within half of the remaining time, as the restarts during one outage do.
func usualPauses(pauses spans, period Span) spans {
	remaining := period.length()
	for len(pauses) > 0 { // each second round halves the longest pause, so there are few
		longest := pauses.longest()
		if others := similar(longest, pauses); len(others) >= 2 || isDaily(longest, others) {
			break
		}
		remaining -= longest.length()
		pauses = slices.DeleteFunc(pauses, func(s Span) bool { return s == longest })
	}
	if len(pauses) == 0 || pauses[len(pauses)-1].To-pauses[0].From < remaining/2 {
		return nil
	}
	return pauses
}

// similar returns the other spans that are at least half as long as s.
func similar(s Span, all spans) spans {
	return slices.DeleteFunc(slices.Clone(all), func(other Span) bool { return other == s || 2*other.length() < s.length() })
}

// isDaily reports whether another span begins or ends at the same time of day as s, on another day.
func isDaily(s Span, others spans) bool {
	daysApart := func(a, b int64) bool {
		shifted := max(a-b, b-a) + sameTimeOfDay
		return shifted >= dayLength && shifted%dayLength <= 2*sameTimeOfDay
	}
	return slices.ContainsFunc(others, func(other Span) bool { return daysApart(s.From, other.From) || daysApart(s.To, other.To) })
}
