package report

import (
	"slices"
	"time"
)

const (
	dayLength = int64(24 * time.Hour / time.Millisecond)
	// sameTimeOfDay is the tolerance for comparing times of day. It allows for daylight saving time and for a
	// job that starts late.
	sameTimeOfDay = int64(75 * time.Minute / time.Millisecond)
	// shortestAccident is the shortest gap that counts as an accident. It is longer than a restart takes.
	shortestAccident = int64(time.Minute / time.Millisecond)
)

// pattern distinguishes the planned pauses of an instance's reader from its outages.
type pattern struct {
	// routine is set if the instance's recurring pauses alone leave it unserved too often for a rule to help.
	// It is also set for an instance that was never used.
	routine bool
	// accident is set if the longest gap that stranded messages does not recur.
	accident bool
	// unread is set if messages still wait for a reader at the end, and have waited much longer than in any other pause.
	unread bool
	// unmeasured is set if MONQ was off for so long that the pauses may be those of a polling reader.
	unmeasured bool
}

// patternOf classifies the pauses of one instance. A pause is an unserved time between two served times.
func patternOf(in *instance, s states, gaps spans, period Span) (p pattern) {
	if len(s.unserved) == 0 {
		return p
	}
	known := s.served.length() + s.unserved.length()
	usual := usualPauses(s.unserved.bridged(s.served), period).and(s.unserved)
	p.routine = percent(known-usual.length(), known) < enoughPercent || (len(s.served) == 0 && len(in.withMessages()) == 0)
	p.unmeasured = percent(in.measured.length(), known) < enoughPercent

	longEnough := min(shortestAccident, period.length()/10)
	waiting := in.withMessages().and(spans{period})
	calm := in.known.without(waiting)
	if waits := waiting.bridged(calm); len(waits) > 0 {
		last := waits[len(waits)-1]
		hasEnded := len(calm.overlapping(Span{From: last.To, To: period.To})) > 0
		p.unread = !hasEnded && last.length() > longEnough && len(similar(last, waits)) == 0
	}

	gaps = gaps.bridged(s.served).withDepths(gaps)
	stranding := slices.DeleteFunc(slices.Clone(gaps), func(gap Span) bool { return gap.Depth == 0 })
	if worst := stranding.longest(); worst.length() > longEnough {
		if others := similar(worst, gaps); period.length() >= 2*dayLength {
			p.accident = !isDaily(worst, others)
		} else {
			p.accident = len(others) < 2
		}
	}
	return p
}

// usualPauses returns the recurring pauses. It drops the longest pause until the longest one recurs, either
// twice more or at the same time on another day. It returns nil if the remaining pauses all lie within half
// of the remaining time, as the restarts during a single outage do.
func usualPauses(pauses spans, period Span) spans {
	remaining := period.length()
	for len(pauses) > 0 { // the longest pause halves at least every second round, so there are few rounds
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
