package rule

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/situationd/situationd/internal/util/yamlfile"
)

// Served is a weekly schedule of the hours in which readers are expected. Outside of them a situation does
// not open. The zero value means always.
type Served struct {
	ranges []TimeRange
	loc    *time.Location
}

// NewServed returns the schedule that consists of the given ranges in a time zone.
func NewServed(ranges []TimeRange, loc *time.Location) Served {
	return Served{ranges: ranges, loc: loc}
}

// AlwaysServed reports whether readers are expected at all times, because the rule states no hours.
func AlwaysServed(s *Served) bool { return len(s.ranges) == 0 }

// TimeRange is a range of the day, in minutes since midnight, on some days of the week. If it ends
// before it begins, it continues into the next day.
type TimeRange struct {
	days     [7]bool
	from, to int
	text     string
}

const minutesPerDay = 24 * 60

var timeRangePattern = regexp.MustCompile(`^(?:([A-Za-z,\- ]+) )?([0-2]?[0-9]):([0-5][0-9]) ?- ?([0-2]?[0-9]):([0-5][0-9])$`)

// ParseTimeRange reads "Mon-Fri 06:00-20:00"; without days it is every day.
func ParseTimeRange(text string) (TimeRange, *yamlfile.Mistake) {
	fail := func(format string, args ...any) (TimeRange, *yamlfile.Mistake) {
		return TimeRange{}, &yamlfile.Mistake{Message: fmt.Sprintf(format, args...), Help: `write "Mon-Fri 06:00-20:00", or a list of such texts`}
	}
	text = strings.Join(strings.Fields(text), " ")
	m := timeRangePattern.FindStringSubmatch(text)
	if m == nil {
		return fail("%s is not a time of the week", text)
	}
	s := TimeRange{text: text}
	for i, into := range []*int{&s.from, &s.to} {
		hour, _ := strconv.Atoi(m[2+2*i]) // the pattern has digits there
		minute, _ := strconv.Atoi(m[3+2*i])
		*into = hour*60 + minute
		if *into > minutesPerDay {
			return fail("%s:%s is not a time of day", m[2+2*i], m[3+2*i])
		}
	}
	if s.from == s.to || s.from == minutesPerDay {
		return fail("%s has no length", text)
	}
	if m[1] == "" {
		s.days = [7]bool{true, true, true, true, true, true, true}
		return s, nil
	}
	for _, part := range strings.FieldsFunc(m[1], func(r rune) bool { return r == ',' || r == ' ' }) {
		first, last, isRange := strings.Cut(part, "-")
		from, to := dayOf(first), dayOf(first)
		if isRange {
			to = dayOf(last)
		}
		if from < 0 || to < 0 {
			return fail("%s is not a day or a range of days; days are Mon Tue Wed Thu Fri Sat Sun", part)
		}
		for d := from; ; d = (d + 1) % 7 {
			s.days[d] = true
			if d == to {
				break
			}
		}
	}
	return s, nil
}

// dayOf returns the number of a weekday from its English name or its first three letters, or -1.
func dayOf(name string) int {
	for d := time.Sunday; d <= time.Saturday; d++ {
		if strings.EqualFold(name, d.String()) || strings.EqualFold(name, d.String()[:3]) {
			return int(d)
		}
	}
	return -1
}

// Expects reports whether readers are expected at a moment.
func (s *Served) Expects(t time.Time) bool {
	if len(s.ranges) == 0 {
		return true
	}
	t = latestWallTime(t, s.loc) // so the hours neither begin nor end twice when the clocks go back
	minute, today := t.Hour()*60+t.Minute(), int(t.Weekday())
	return slices.ContainsFunc(s.ranges, func(p TimeRange) bool {
		if p.from < p.to {
			return p.days[today] && minute >= p.from && minute < p.to
		}
		beganToday := p.days[today] && minute >= p.from
		beganYesterday := p.days[(today+6)%7] && minute < p.to
		return beganToday || beganYesterday
	})
}

// lastExpected returns t if readers are expected then, or else the last moment before it at which they were.
func (s *Served) lastExpected(t time.Time) (last time.Time) {
	if s.Expects(t) {
		return t
	}
	year, month, today := t.In(s.loc).Date()
	for _, p := range s.ranges {
		endMinute := p.to
		if p.to < p.from {
			endMinute += minutesPerDay
		}
		for day := today - len(p.days) - 1; day <= today; day++ {
			isListed := p.days[time.Date(year, month, day, 0, 0, 0, 0, time.UTC).Weekday()]
			if end := time.Date(year, month, day, 0, endMinute, 0, -1, s.loc); isListed && end.Before(t) && end.After(last) {
				last = end
			}
		}
	}
	return last
}

// Fits reports whether a schedule has a time within the hours, and whether they last long enough for a wait. Several
// ranges may follow each other, so it assumes that they do.
func (s *Served) Fits(schedule *Schedule, wait time.Duration) bool {
	if len(s.ranges) == 1 {
		length := (s.ranges[0].to - s.ranges[0].from + minutesPerDay) % minutesPerDay
		if length > 0 && wait >= time.Duration(length)*time.Minute {
			return false
		}
	}
	if !IsDailyOrRarer(schedule) {
		return true
	}
	const times = 28 // a yearly line falls on each weekday
	at := referenceTime
	for range times {
		if at = schedule.Next(at, time.Time{}); s.Expects(at) {
			return true
		}
	}
	return false
}

// zone returns the name of the time zone, or "" if no hours are stated.
func (s *Served) zone() string {
	if len(s.ranges) == 0 {
		return ""
	}
	return s.loc.String()
}

// String returns the hours as written.
func (s *Served) String() string {
	texts := make([]string, len(s.ranges))
	for i := range s.ranges {
		texts[i] = s.ranges[i].text
	}
	return strings.Join(texts, ", ")
}

func (s *Served) toYAML() string {
	texts := make([]string, len(s.ranges))
	for i := range s.ranges {
		texts[i] = fmt.Sprintf("%q", s.ranges[i].text)
	}
	if len(texts) == 1 {
		return texts[0]
	}
	return "[" + strings.Join(texts, ", ") + "]"
}

// InZoneOf returns t in the time zone of stated hours.
func InZoneOf(s *Served, t time.Time) time.Time { return t.In(s.loc) }
