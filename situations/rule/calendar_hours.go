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
	// from and to are minutes since the midnight of such a day. The end may lie on a later day.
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
	// maxHoursText limits the bytes of an entry, and maxSpanDays the days from its start to its end.
	maxHoursText, maxSpanDays = 1000, 31
)

var (
	// hoursPattern has the groups: exclusion, days, start time, day of the end, end time and zone.
	hoursPattern = regexp.MustCompile(`^(! ?)?([A-Za-z0-9,.\- ]*?)` +
		`(?:(?:^| |\b)([0-2]?\d:[0-5]\d) ?(?:-|\.\.) ?(?:([A-Za-z]+|[\d-]+) )?([0-2]?\d:[0-5]\d))?` +
		`(?: ([A-Z][A-Za-z]*/[\w/+\-]+|UTC))?$`)
	datePattern = regexp.MustCompile(`^2\d{3}-\d\d-\d\d$`)
)

const hoursHelp = `write "Mon-Fri 06:00-20:00", "Sat-Sun", "2027-03-26" or "Fri 18:00..Mon 06:00 Europe/Zurich"; a leading ! excludes`

func hoursMistake(help, format string, args ...any) *yamlfile.Mistake {
	return &yamlfile.Mistake{Message: fmt.Sprintf(format, args...), Help: help}
}

// ParseHours reads a text such as "!Mon-Fri 06:00-20:00 Europe/Zurich". It needs days or times; the other parts are optional.
func ParseHours(text string) (Hours, *yamlfile.Mistake) {
	text = strings.Join(strings.Fields(text), " ")
	m := hoursPattern.FindStringSubmatch(text)
	switch {
	case len(text) > maxHoursText:
		return Hours{}, hoursMistake("split it into several entries", "%.40s... has more than %d characters", text, maxHoursText)
	case m == nil && (strings.Count(text, ":") > 3 || strings.LastIndex(text, "!") > 0):
		return Hours{}, hoursMistake("give each range of times and each exclusion an entry of its own", "%.80s has several entries in one text", text)
	case m == nil, strings.Trim(m[2], ", ")+m[3] == "":
		return Hours{}, hoursMistake(hoursHelp, "%.80q cannot be read as hours", text)
	}
	h := Hours{text: text, excludes: m[1] != "", to: minutesPerDay}
	days, from, endDay, to, zone := strings.TrimSpace(m[2]), m[3], m[4], m[5], m[6]
	mistake := h.readDays(days)
	if mistake == nil && from != "" {
		mistake = h.readTimes(days, from, endDay, to)
	}
	if mistake != nil || zone == "" {
		return h, mistake
	}
	var err error
	if h.zone, err = time.LoadLocation(zone); err != nil {
		return h, hoursMistake("write a name like Europe/Zurich or UTC", "%s is not a time zone", zone)
	}
	return h, nil
}

// readTimes reads a range of times. Without endDay, one that ends before it begins continues into the next day.
func (h *Hours) readTimes(days, from, endDay, to string) *yamlfile.Mistake {
	h.from, h.to = minuteOf(from), minuteOf(to)
	if h.from >= minutesPerDay || h.to > minutesPerDay {
		return hoursMistake("write 00:00 to 23:59, or 24:00 for the end", "%s-%s is not a valid range of times", from, to)
	}
	first, firstErr := time.Parse(time.DateOnly, days)
	last, lastErr := time.Parse(time.DateOnly, endDay)
	switch {
	case endDay == "" && h.to < h.from:
		h.to += minutesPerDay
	case endDay == "":
	case firstErr == nil && lastErr == nil:
		h.to += int(last.Sub(first).Minutes())
	case dayOf(days) >= 0 && dayOf(endDay) >= 0:
		h.to += (dayOf(endDay) - dayOf(days) + 7) % 7 * minutesPerDay
	default:
		return hoursMistake(`write "Fri 18:00..Mon 06:00", or a date in place of each weekday`, "%.80s needs one weekday or one date at each of its ends", h.text)
	}
	switch {
	case h.to <= h.from:
		return hoursMistake("for whole days, leave out the times", "%.80s does not end after its start", h.text)
	case h.to > maxSpanDays*minutesPerDay:
		return hoursMistake(`write whole days, such as "2027-12-20..2028-01-31"`, "%.80s lasts more than %d days", h.text, maxSpanDays)
	}
	return nil
}

// CheckZones returns the time zone that some entries name, or "". A list has only one. An entry for whole days may
// leave it out, but any other could be meant for the zone of its file.
func CheckZones(entries []Hours) (string, *yamlfile.Mistake) {
	i := slices.IndexFunc(entries, func(h Hours) bool { return h.zone != nil })
	if i < 0 {
		return "", nil
	}
	zone := entries[i].zone.String()
	for _, h := range entries {
		namesOther := h.zone != nil && h.zone.String() != zone
		needsOne := h.zone == nil && h.window == nil && !h.isWholeDay()
		if namesOther || needsOne {
			return "", hoursMistake("a list may use only one time zone; name the same zone in each entry that has times", "%.80s is not in the time zone %s", h.text, zone)
		}
	}
	return zone, nil
}

func (h *Hours) isWholeDay() bool { return h.from == 0 && h.to == minutesPerDay }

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
		return hoursMistake(`write 08:00-18:00, 2027-03-26 or 2027-12-24..2027-12-26; for a day of every year, write maintenance: [{cron: "0 0 25 12 *", for: 1d}]`,
			"%.80s is neither a date with year, month and day, nor a time with hour and minute", text)
	case firstErr != nil, lastErr != nil:
		return hoursMistake("write the year, the month and the day, in this order", "the calendar has no %s", text)
	case last.Before(first):
		return hoursMistake("write the earlier date first", "%s ends before it begins", text)
	}
	h.dates = append(h.dates, dateRange{first, last})
	return nil
}

// covers reports whether the days and times include a minute of a day, whose midnight is expressed as UTC.
func (h *Hours) covers(day time.Time, minute int) bool {
	for ; minute < h.to; minute += minutesPerDay {
		if minute >= h.from && h.hasDay(day) {
			return true
		}
		day = day.Add(-minutesPerDay * time.Minute)
	}
	return false
}

func (h *Hours) hasDay(midnight time.Time) bool {
	return h.weekdays[midnight.Weekday()] || slices.ContainsFunc(h.dates, func(d dateRange) bool { return !midnight.Before(d.first) && !midnight.After(d.last) })
}

// String returns the text with single blanks.
func (h *Hours) String() string { return h.text }

func (h *Hours) toYAML() string {
	if h.window != nil {
		return h.window.toYAML()
	}
	return strconv.Quote(h.text)
}
