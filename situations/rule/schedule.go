package rule

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/situationd/situationd/internal/util/yamlfile"
)

// Limits of a sampling interval. Below the minimum, a queue manager would do little but answer
// samples. The maximum is the same as Tivoli's.
const (
	MinSample = 100 * time.Millisecond
	MaxSample = yamlfile.MaxDuration
)

// referenceTime is the start of every search for the longest gap between the times of a cron line. It is fixed, so
// that a check has the same result on every day.
var referenceTime = time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)

// Schedule determines when a situation is sampled. The zero value means never.
type Schedule struct {
	// Every is the interval, 0 with a cron line.
	Every time.Duration
	// OnChange asks for a sample also when the queue manager reports a change.
	OnChange bool
	// Cron is the line as written, empty with an interval.
	Cron      string
	cronTimes *cronTimes
}

// ParseCron compiles a cron line of five fields, or a descriptor such as @hourly. It rejects a time
// zone prefix: the zone belongs in the file's timezone key, and the underlying parser panics on
// some prefixes.
func ParseCron(line string, loc *time.Location) (s Schedule, err error) {
	defer func() {
		if recover() != nil {
			s, err = Schedule{}, errors.New("this is not a cron line")
		}
	}()
	line = strings.TrimSpace(line)
	if loc == nil {
		loc = time.UTC
	}
	if strings.Contains(line, "TZ=") {
		return Schedule{}, errors.New("a cron line may not name a time zone; remove it, and set the file's key timezone")
	}
	if rest, ok := strings.CutPrefix(line, "@every"); ok {
		d, parseErr := time.ParseDuration(strings.TrimSpace(rest))
		if parseErr != nil || d < time.Second || d > MaxSample {
			return Schedule{}, errors.New("@every needs an interval of at least a second, like @every 5m")
		}
		return Schedule{Every: d}, nil
	}
	if n := len(strings.Fields(line)); n != 5 && !strings.HasPrefix(line, "@") {
		return Schedule{}, fmt.Errorf("a cron line needs five fields (minute hour day month weekday); this has %d", n)
	}
	times, err := newCronTimes(line, loc)
	if err != nil {
		return Schedule{}, err
	}
	s = Schedule{Cron: line, cronTimes: times}
	// 2000 was a leap year, so a search from there finds every valid date.
	if s.Next(time.Date(2000, 1, 1, 0, 0, 0, 0, loc), time.Time{}).IsZero() {
		return Schedule{}, errors.New("no day in the calendar fits this cron line")
	}
	return s, nil
}

// friendlyCronError rewrites an error of the cron parser for users.
func friendlyCronError(msg string) string {
	for _, cut := range []string{": strconv.", "strconv."} {
		if i := strings.Index(msg, cut); i > 0 {
			msg = msg[:i]
		}
	}
	switch {
	case strings.HasPrefix(msg, "failed to parse int from "):
		return strings.TrimPrefix(msg, "failed to parse int from ") + " is not a number"
	case strings.HasPrefix(msg, "unrecognized descriptor"):
		return "this is not one of @hourly, @daily, @weekly, @monthly and @yearly"
	}
	return msg
}

// Next returns the time of the first sample after t, zero for never. Intervals count from
// anchor, the start of the daemon. So situations with the same interval share a sample, and
// the daemons of a cluster do not all act at the same moment.
func (s *Schedule) Next(t, anchor time.Time) time.Time {
	if s.cronTimes != nil {
		return s.cronTimes.nextAfter(t)
	}
	if s.Every <= 0 {
		return time.Time{}
	}
	elapsed := t.Sub(anchor)
	if elapsed < 0 { // the clock was set back to before the start
		return t.Add(s.Every)
	}
	return anchor.Add((elapsed/s.Every + 1) * s.Every)
}

// Interval returns the time between samples around t. Settings that count intervals use it as their unit.
func (s *Schedule) Interval(t time.Time) time.Duration {
	if s.cronTimes == nil {
		return s.Every
	}
	a := s.Next(t, time.Time{})
	b := s.Next(a, time.Time{})
	if a.IsZero() || b.IsZero() {
		return MaxSample
	}
	return b.Sub(a)
}

// UsualInterval returns the interval, or the first one of a cron line in a fixed year.
func UsualInterval(s *Schedule) time.Duration { return s.Interval(referenceTime) }

// CountDue counts the samples that were due in (from, to]. It stops counting at limit.
func CountDue(s *Schedule, from, to, anchor time.Time, limit int) int {
	n := 0
	for t := s.Next(from, anchor); n < limit && !t.IsZero() && !t.After(to); t = s.Next(t, anchor) {
		n++
	}
	return n
}

// SameTimes reports whether two schedules are due at the same times.
func SameTimes(s *Schedule, o *Schedule) bool {
	return s.Every == o.Every && s.Cron == o.Cron && s.zone() == o.zone()
}

// zone returns the name of the time zone of a cron line, or "" for an interval.
func (s *Schedule) zone() string {
	if s.cronTimes == nil {
		return ""
	}
	return s.cronTimes.loc.String()
}

// String returns the schedule in rule-file syntax.
func (s *Schedule) String() string {
	switch {
	case s.Cron != "":
		return s.Cron
	case s.OnChange:
		return "{every: " + yamlfile.FormatDuration(s.Every) + ", on_change: true}"
	}
	return yamlfile.FormatDuration(s.Every)
}

// longestInterval returns the longest interval. For a cron line, that is the longest gap among its next 100
// times.
func (s *Schedule) longestInterval() time.Duration {
	if s.cronTimes == nil {
		return s.Every
	}
	const timesToCheck = 100
	longest := time.Duration(0)
	at := s.Next(referenceTime, time.Time{})
	for range timesToCheck {
		next := s.Next(at, time.Time{})
		if next.IsZero() {
			break
		}
		longest = max(longest, next.Sub(at))
		at = next
	}
	return longest
}

// DescribeInterval describes a schedule for use in a sentence, such as "every 5m".
func DescribeInterval(s *Schedule) string {
	if s.Cron != "" {
		return "at " + s.Cron
	}
	return "every " + yamlfile.FormatDuration(s.Every)
}
