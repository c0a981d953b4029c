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

// Hours is one entry of a Calendar: a range of the day on some weekdays or dates, or a maintenance window.
type Hours struct {
	text     string
	excludes bool
	weekdays [7]bool
	dates    []dateRange
	// from and to are minutes since midnight. A range that ends before it begins continues into the next day.
	from, to int
	zone     *time.Location // nil unless the text names one
	window   *Window        // if it is set, the other fields are zero
}

// dateRange has the midnights of its first and its last day, expressed as UTC.
type dateRange struct{ first, last time.Time }

const (
	minutesPerDay = 24 * 60
	// MaxHours limits the entries of a calendar.
	MaxHours = 100
)

var (
	// hoursPattern has the groups: exclusion, days, two times, and zone.
	hoursPattern = regexp.MustCompile(`^(! ?)?([A-Za-z0-9,.\- ]*?)(?:(?:^| |\b)([0-2]?\d:[0-5]\d) ?- ?([0-2]?\d:[0-5]\d))?(?: ([A-Z][A-Za-z]*/[\w/+\-]+|UTC|GMT|[CEW]ET))?$`)
	datePattern  = regexp.MustCompile(`^2\d{3}-\d\d-\d\d$`)
)

const (
	hoursHelp = `write "Mon-Fri 06:00-20:00", "Sat-Sun", "2027-03-26" or "2027-12-24..2027-12-26 08:00-12:00"; a leading ! excludes, and a list has several`
	spanHelp  = `list the days one by one: ["Fri 18:00-24:00", "Sat-Sun", "Mon 00:00-06:00"]`
)

func hoursMistake(help, format string, args ...any) *yamlfile.Mistake {
	return &yamlfile.Mistake{Message: fmt.Sprintf(format, args...), Help: help}
}

// ParseHours reads a text such as "!Mon-Fri 06:00-20:00 Europe/Zurich". It needs days or times; the other parts are optional.
func ParseHours(text string) (Hours, *yamlfile.Mistake) {
	text = strings.Join(strings.Fields(text), " ")
	m := hoursPattern.FindStringSubmatch(text)
	switch {
	case m == nil && (strings.Count(text, ":") > 2 || strings.LastIndex(text, "!") > 0):
		return Hours{}, hoursMistake("give each range of times and each exclusion an entry of its own", "%.80s has several entries in one text", text)
	case m == nil && strings.Count(text, ":") == 2 && spansDays.MatchString(text):
		return Hours{}, hoursMistake(spanHelp, "%.80s has a day for each of its times", text)
	case m == nil, strings.Trim(m[2], ", ")+m[3] == "":
		return Hours{}, hoursMistake(hoursHelp, "%.80q names no hours", text)
	}
	h := Hours{text: text, excludes: m[1] != "", to: minutesPerDay}
	if mistake := h.readDays(m[2]); mistake != nil {
		return Hours{}, mistake
	}
	if m[3] != "" {
		h.from, h.to = minuteOf(m[3]), minuteOf(m[4])
	}
	switch {
	case max(h.from, h.to) > minutesPerDay:
		return Hours{}, hoursMistake(hoursHelp, "%s-%s has a time after 24:00", m[3], m[4])
	case h.from == h.to, h.from == minutesPerDay:
		return Hours{}, hoursMistake("for whole days, leave out the times", "%s-%s has no length", m[3], m[4])
	case m[5] == "":
		return h, nil
	}
	var err error
	if h.zone, err = time.LoadLocation(m[5]); err != nil {
		return Hours{}, hoursMistake("write a name like Europe/Zurich or UTC", "%s is not a time zone", m[5])
	}
	return h, nil
}

var spansDays = regexp.MustCompile(`:\d\d ?(-|\.\.) ?[\w-]+ \d?\d:\d\d`)

// minuteOf returns the minutes since midnight of a time that matches hoursPattern.
func minuteOf(timeOfDay string) int {
	hourDigits, minuteDigits, _ := strings.Cut(timeOfDay, ":")
	hour, _ := strconv.Atoi(hourDigits)
	minute, _ := strconv.Atoi(minuteDigits)
	return hour*60 + minute
}

// readDays reads a list of weekdays, or one of dates. An empty one means every day.
func (h *Hours) readDays(text string) *yamlfile.Mistake {
	parts := strings.FieldsFunc(text, func(r rune) bool { return r == ',' || r == ' ' })
	if len(parts) == 0 {
		parts = []string{"Sun-Sat"}
	}
	for _, part := range parts {
		read := h.readWeekdays
		if strings.ContainsAny(part, "0123456789") {
			read = h.readDates
		}
		if mistake := read(part); mistake != nil {
			return mistake
		}
	}
	if len(h.dates) > 0 && h.weekdays != [7]bool{} {
		return hoursMistake(`give them entries of their own, such as ["2027-03-01..2027-03-31", "!Sat-Sun"]`, "%s has both dates and weekdays", text)
	}
	return nil
}

func (h *Hours) readWeekdays(text string) *yamlfile.Mistake {
	first, last, isRange := strings.Cut(text, "-")
	if !isRange {
		last = first
	}
	from, to := dayOf(first), dayOf(last)
	if from < 0 || to < 0 {
		return hoursMistake(hoursHelp, "%.80s is not a day or a range of days; days are Mon Tue Wed Thu Fri Sat Sun", text)
	}
	for d := from; d != to; d = (d + 1) % 7 {
		h.weekdays[d] = true
	}
	h.weekdays[to] = true
	return nil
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

func (h *Hours) readDates(text string) *yamlfile.Mistake {
	from, to, isRange := strings.Cut(text, "..")
	if !isRange {
		to = from
	}
	first, firstErr := time.Parse(time.DateOnly, from)
	last, lastErr := time.Parse(time.DateOnly, to)
	switch {
	case !datePattern.MatchString(from), !datePattern.MatchString(to):
		return hoursMistake(hoursHelp, "%.80s is neither a date with year, month and day, nor a time with hour and minute", text)
	case firstErr != nil, lastErr != nil:
		return hoursMistake("write the year, the month and the day, in this order", "the calendar has no %s", text)
	case last.Before(first):
		return hoursMistake("write the earlier date first", "%s ends before it begins", text)
	}
	h.dates = append(h.dates, dateRange{first, last})
	return nil
}

// covers reports whether the days and times include a wall clock time, expressed as UTC.
func (h *Hours) covers(wall time.Time) bool {
	today, minute := splitDay(wall)
	beganToday := minute >= h.from && minute < h.endMinute() && h.hasDay(today)
	return beganToday || (minute+minutesPerDay < h.endMinute() && h.hasDay(today.AddDate(0, 0, -1)))
}

// endMinute returns the end of the range, in minutes since the midnight before its start.
func (h *Hours) endMinute() int {
	if h.to < h.from {
		return h.to + minutesPerDay
	}
	return h.to
}

func (h *Hours) hasDay(midnight time.Time) bool {
	return h.weekdays[midnight.Weekday()] || slices.ContainsFunc(h.dates, func(d dateRange) bool { return !midnight.Before(d.first) && !midnight.After(d.last) })
}

// Zone returns the name of the time zone that the text names, or "".
func (h *Hours) Zone() string {
	if h.zone == nil {
		return ""
	}
	return h.zone.String()
}

// String returns the text with single blanks.
func (h *Hours) String() string { return h.text }

func (h *Hours) toYAML() string {
	if h.window != nil {
		return h.window.toYAML()
	}
	return strconv.Quote(h.text)
}
