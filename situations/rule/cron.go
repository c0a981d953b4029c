package rule

import (
	"errors"
	"fmt"
	"math/bits"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/robfig/cron/v3"
)

// cronTimes computes the times of a cron line in a time zone. When the clocks go forward, a skipped
// time fires at the change. When they go back, a repeated time fires only once, the first time. A
// line that matches every hour follows real time instead, so that no hour is left out.
type cronTimes struct {
	// spec ignores time zones: it is called with wall clock times expressed as UTC.
	spec   *cron.SpecSchedule
	hourly bool
	loc    *time.Location
}

// The values of a parsed field of a cron line, as bits.
const (
	everyMinute = 1<<60 - 1
	everyHour   = 1<<24 - 1
	oneWeek     = 1<<7 - 1
	// star is the parser's mark of an unrestricted field. With it, a day must match both fields, and not just one.
	star = 1 << 63
)

// Errors for the days that other schedulers write with L, W and #.
var (
	ErrMonthEnd   = errors.New("a cron line cannot name the last day of a month")
	ErrNthWeekday = errors.New("a cron line may not use #, L or W")
)

var (
	lastDay        = regexp.MustCompile(`(?i)(^|,)L`)
	nearestWeekday = regexp.MustCompile(`(?i)\dW(,|$)`)
	nthWeekday     = regexp.MustCompile(`(?i)#|L(,|$)`)
)

func refuseRelativeDays(line string) error {
	fields := strings.Fields(line)
	if len(fields) != 5 {
		return nil
	}
	switch day, weekday := fields[2], fields[4]; {
	case lastDay.MatchString(day):
		return ErrMonthEnd
	case nearestWeekday.MatchString(day), nthWeekday.MatchString(weekday):
		return ErrNthWeekday
	}
	return nil
}

func newCronTimes(line string, loc *time.Location) (*cronTimes, error) {
	if err := refuseRelativeDays(line); err != nil {
		return nil, err
	}
	line, err := rewriteSundayAsZero(line)
	if err != nil {
		return nil, err
	}
	parsed, err := cron.ParseStandard(line)
	if err != nil {
		return nil, errors.New(friendlyCronError(err.Error()))
	}
	spec, ok := parsed.(*cron.SpecSchedule)
	if !ok {
		return nil, errors.New("this is not a cron line")
	}
	spec.Location = time.UTC
	if isNthWeekday := spec.Dom>>bits.TrailingZeros64(spec.Dom) == oneWeek && bits.OnesCount64(spec.Dow) == 1; isNthWeekday {
		spec.Dom |= star
	}
	return &cronTimes{spec: spec, hourly: spec.Hour&everyHour == everyHour, loc: loc}, nil
}

// nextAfter returns the first time after t, or zero if there is none.
func (c *cronTimes) nextAfter(t time.Time) time.Time {
	if c.hourly {
		return c.nextAfterHourly(t)
	}
	wall := c.spec.Next(latestWallTime(t, c.loc))
	if wall.IsZero() {
		return wall
	}
	return firstMomentAt(wall, c.loc)
}

// nextAfterHourly is nextAfter for a line that matches every hour. It searches each period of constant UTC offset
// in turn.
func (c *cronTimes) nextAfterHourly(t time.Time) time.Time {
	const maxOffsetChanges = 64 // more offset changes than occur in the years that Next searches
	wall, offset := wallAt(t, c.loc), offsetAt(t, c.loc)
	end := offsetEnd(t, c.loc)
	for range maxOffsetChanges {
		next := c.spec.Next(wall)
		if next.IsZero() {
			return next
		}
		next = next.Add(-offset)
		if end.IsZero() || next.Before(end) {
			return next.In(c.loc)
		}
		wall, offset = wallAt(end, c.loc).Add(-time.Nanosecond), offsetAt(end, c.loc) // the moment of the change may itself match
		end = offsetEnd(end, c.loc)
	}
	return time.Time{}
}

// latestWallTime returns the latest wall clock time reached up to t, expressed as UTC. During the second
// pass of a repeated hour, that is the end of the first pass.
func latestWallTime(t time.Time, loc *time.Location) time.Time {
	wall := wallAt(t, loc)
	start, _ := t.In(loc).ZoneBounds()
	if start.IsZero() {
		return wall
	}
	if before := wallAt(start.Add(-time.Nanosecond), loc); before.After(wall) {
		return before
	}
	return wall
}

// firstMomentAt returns the first moment at which the wall clock shows the given time or a later one.
func firstMomentAt(wall time.Time, loc *time.Location) time.Time {
	const maxOffset = 15 * time.Hour // no zone is farther from UTC
	at := wall.Add(-maxOffset)
	for {
		end := offsetEnd(at, loc)
		moment := wall.Add(-offsetAt(at, loc))
		if end.IsZero() || moment.Before(end) {
			if moment.Before(at) {
				moment = at // the time was skipped: use the moment of the change
			}
			return moment.In(loc)
		}
		at = end
	}
}

// offsetEnd returns a time after t until which the UTC offset stays the same, or zero if it never changes.
func offsetEnd(t time.Time, loc *time.Location) time.Time {
	_, end := t.In(loc).ZoneBounds()
	if !end.IsZero() && !end.After(t) {
		// In years whose changes come from a rule, ZoneBounds assumes 365 days and so ends a leap year early.
		return t.Add(24 * time.Hour)
	}
	return end
}

func offsetAt(t time.Time, loc *time.Location) time.Duration {
	_, seconds := t.In(loc).Zone()
	return time.Duration(seconds) * time.Second
}

// wallAt returns the wall clock time at t, expressed as UTC.
func wallAt(t time.Time, loc *time.Location) time.Time { return t.UTC().Add(offsetAt(t, loc)) }

var weekdays = []string{"SUN", "MON", "TUE", "WED", "THU", "FRI", "SAT"}

// rewriteSundayAsZero rewrites a 7 in the weekday field, alone or at the end of a range. cron accepts 7 for
// Sunday, but the parser does not.
func rewriteSundayAsZero(line string) (string, error) {
	fields := strings.Fields(line)
	if len(fields) != 5 {
		return line, nil
	}
	var days []string
	for part := range strings.SplitSeq(fields[4], ",") {
		span, step, stepped := strings.Cut(part, "/")
		from, to, ranged := strings.Cut(span, "-")
		first, last := weekdayNumber(from), weekdayNumber(to)
		if ranged && last == 0 && first > 0 {
			last = 7 // FRI-SUN, 5-0
		}
		switch {
		case !ranged && first == 7 && !stepped:
			days = append(days, "0")
		case !ranged || first < 0 || last != 7:
			days = append(days, part)
		default:
			every := 1
			if stepped {
				n, err := strconv.Atoi(step)
				if err != nil || n < 1 {
					return "", fmt.Errorf("%s is not a number of days", step)
				}
				every = n
			}
			for day := first; day <= last; day += every {
				days = append(days, strconv.Itoa(day%7))
			}
		}
	}
	fields[4] = strings.Join(days, ",")
	return strings.Join(fields, " "), nil
}

// weekdayNumber returns the number of a day, from 0 to 7, or -1.
func weekdayNumber(s string) int {
	if n, err := strconv.Atoi(s); err == nil && n >= 0 && n <= 7 {
		return n
	}
	return slices.Index(weekdays, strings.ToUpper(s))
}

// HasBothDayFields reports whether a cron line restricts both the day of the month and the weekday.
func HasBothDayFields(s *Schedule) bool {
	return s.cronTimes != nil && (s.cronTimes.spec.Dom|s.cronTimes.spec.Dow)&star == 0
}

// IsDailyOrRarer reports whether a schedule is a cron line with one time of day.
func IsDailyOrRarer(s *Schedule) bool {
	return s.cronTimes != nil && bits.OnesCount64(s.cronTimes.spec.Minute&everyMinute)+bits.OnesCount64(s.cronTimes.spec.Hour&everyHour) == 2
}
