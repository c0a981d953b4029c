package situations

import (
	"cmp"
	"time"
)

// periodSteps is the number of steps in max_wait to which a period is rounded up. That leaves the reader some
// slack, and keeps the stored state from changing at each visit.
const periodSteps = 12

// followVisits detects a reader that comes and goes, and measures how long it stays away.
func (a *assessment) followVisits(previous *assessment, sawGet bool, maxWait time.Duration) {
	current, before := &a.latest, &previous.latest
	first, sign := before.at.IsZero(), current.at // sign is the first sign of a reader in this reading
	gotSince := (sawGet || first) && current.sinceGet >= 0
	if gotSince {
		sign = current.lastGetAt()
	}
	stay := current.at.Sub(a.cameAt)
	switch {
	case !current.monitored, current.triggered:
		a.Polling, a.Brief, a.Period = false, false, 0
	case first:
		a.cameAt = current.at
	case before.readers == 0 && (current.readers > 0 || gotSince):
		a.learnPeriod(sign.Sub(a.seenAt), previous.wait, maxWait)
		a.Polling, a.cameAt, a.sawArrival = a.Polling || current.readers == 0, current.at, true
	case before.readers == 0:
	case current.readers == 0 && stay < maxWait:
		worked := current.lastGetAt().After(a.cameAt.Add(-maxWait / samplesPerWait))
		a.Polling = a.Polling || worked && a.Period > 0 && a.Period <= maxWait
		a.Brief = worked || a.sawArrival
	case stay >= maxWait && !a.Polling, a.samplesUntilSteady == 0 && before.depth+current.depth == 0: // a poll lasts only while there is work
		a.Polling, a.Brief, a.Period = false, false, 0
	}
	a.polls = a.Polling && (current.readers == 0 || current.at.Sub(a.cameAt) < maxWait)
	if current.readers > 0 {
		a.seenAt = current.at
	} else if gotSince {
		a.seenAt = sign
	}
}

// learnPeriod takes the time between two signs of the reader, and how long messages have waited meanwhile. Visits to
// an empty queue leave no sign, so a longer time counts only if messages have waited. A shorter one may follow a
// long visit, so the period shrinks slowly.
func (a *assessment) learnPeriod(away, waited, maxWait time.Duration) {
	step, known := maxWait/periodSteps, cmp.Or(a.Period, maxWait)
	away = min(away, 2*max(known, maxWait))
	switch period := (away + ageRounding + step - 1).Truncate(step); {
	case period > known && waited < away/2 && !a.Stalled:
	case a.Period > maxWait:
		a.Period = period
	default:
		a.Period = max(period, a.Period-step)
	}
}

// pollsTooSeldom reports whether the reader's period leaves no time to move its messages if it stays away.
func (a *assessment) pollsTooSeldom(maxWait time.Duration) bool {
	return a.polls && maxWait > 0 && a.Period > maxWait-maxWait/samplesPerWait
}

// emptiesByPolling reports whether the reader polls, and its last visit left no message behind. One that crashes in
// a loop also comes and goes, and must not get a whole backlog at once.
func (a *assessment) emptiesByPolling() bool {
	return a.polls && (a.latest.readers > 0 || a.wait <= a.latest.sinceGet+ageRounding)
}

// othersPoll reports whether the reader of another instance polls, and none stays connected and keeps up. The local
// reader then probably polls too.
func othersPoll(row *Row) (polls bool) {
	for i := range row.Instances {
		report := &row.Instances[i].Peer
		if report.State == StateKeepsUp {
			return false
		}
		polls = polls || report.Polls
	}
	return polls
}
