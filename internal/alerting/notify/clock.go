package notify

import (
	"fmt"
	"net/http"
	"time"
)

const (
	// clockTolerance is the difference between two clocks that needs no correction. It is well above
	// the time limit of a post, and well below the life of an open alert.
	clockTolerance = 30 * time.Second
	// clockCheckInterval is how often an idle sender measures a wrong clock again, so that the warning ends.
	clockCheckInterval = time.Minute
)

// ClockOffset is how far the clock of an Alertmanager is ahead of this host's. It is 0 if they agree.
type ClockOffset time.Duration

// After returns the offset after a response that arrived at now. It stays as it is unless the header Date
// contradicts it, so the times of an alert do not jitter.
func (o ClockOffset) After(header http.Header, now time.Time) ClockOffset {
	date, err := http.ParseTime(header.Get("Date"))
	if err != nil {
		return o
	}
	measured := date.Sub(now).Round(time.Second)
	switch {
	case measured.Abs() <= clockTolerance/2:
		return 0
	case (measured - time.Duration(o)).Abs() <= clockTolerance:
		return o
	}
	return ClockOffset(measured)
}

// Finding describes an offset that is not 0.
func (o ClockOffset) Finding(alertmanager string) string {
	direction := "behind"
	if o < 0 {
		direction = "ahead of"
	}
	return fmt.Sprintf("this host's clock is %s %s that of the Alertmanager %s; situationd corrects the times of its alerts",
		time.Duration(o).Abs(), direction, alertmanager)
}

// ClockFix is the remedy for a ClockOffset.
const ClockFix = "check the time service of both hosts, for example with timedatectl"

// clockLead is the most by which this host's clock can be ahead of an Alertmanager's, beyond the ClockOffset. An
// Alertmanager ignores a resolution whose end is in its future, however slightly.
type clockLead struct {
	isKnown bool
	most    time.Duration
}

// after returns the lead after a response that arrived at now. The header Date is rounded down, and older than the
// response, so the result is never too small.
func (l clockLead) after(header http.Header, now time.Time, offset ClockOffset) clockLead {
	date, err := http.ParseTime(header.Get("Date"))
	if err != nil {
		return l
	}
	return clockLead{isKnown: true, most: max(now.Sub(date)+min(time.Duration(offset), 0), 0)}
}

// exceeds reports whether an earlier lead may have been too small. Two measurements of one lead differ by up to a second.
func (l clockLead) exceeds(earlier clockLead) bool {
	if !earlier.isKnown {
		return l.most > 0
	}
	return l.most > earlier.most+time.Second
}

// correct returns the alerts with their times on the Alertmanager's clock. The header may come from a proxy
// whose own clock is wrong. So an open alert never ends sooner, and a resolved one never later.
func (o ClockOffset) correct(batch []apiAlert, lead clockLead) []apiAlert {
	offset := time.Duration(o)
	out := make([]apiAlert, len(batch))
	for i, a := range batch {
		a.StartsAt = a.StartsAt.Add(offset)
		if a.resolved {
			a.EndsAt = a.EndsAt.Add(min(offset, 0) - lead.most)
		} else {
			a.EndsAt = a.EndsAt.Add(max(offset, 0))
		}
		if a.EndsAt.Before(a.StartsAt) { // Alertmanager rejects an end before the start
			a.StartsAt = a.EndsAt
		}
		out[i] = a
	}
	return out
}
