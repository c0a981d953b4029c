package rule

import (
	"strings"
	"testing"
	"time"
)

func calendarOf(t *testing.T, loc *time.Location, texts ...string) *Calendar {
	t.Helper()
	var entries []Hours
	for _, text := range texts {
		h, bad := ParseHours(text)
		if bad != nil {
			t.Fatalf("%s: %s", text, bad.Message)
		}
		entries = append(entries, h)
	}
	return new(NewCalendar(entries, loc))
}

func TestCalendar_IncludesItsHours(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		texts string
		at    string // 2026-03-16 is a Monday
		want  bool
	}{
		{"", "2026-03-15 03:00", true},
		{"Mon-Fri 06:00-20:00", "2026-03-16 06:00", true},
		{"Mon-Fri 06:00-20:00", "2026-03-16 19:59", true},
		{"Mon-Fri 06:00-20:00", "2026-03-16 20:00", false},
		{"Mon-Fri 06:00-20:00", "2026-03-15 12:00", false},
		{"Sat-Mon 06:00-20:00", "2026-03-15 12:00", true},
		{"mon, wednesday 06:00-20:00", "2026-03-18 12:00", true},
		{"06:00-24:00", "2026-03-15 23:59", true},
		{"Sun 22:00-06:00", "2026-03-16 05:59", true},
		{"Sun 22:00-06:00", "2026-03-16 22:00", false},
		{"Mon 01:00-02:00|Mon 03:00-04:00", "2026-03-16 03:30", true},
		{"!Mon-Fri 08:00-18:00", "2026-03-16 07:59", true},
		{"!Mon-Fri 08:00-18:00", "2026-03-16 08:00", false},
		{"Mon-Fri 08:00-18:00|!2026-03-16", "2026-03-16 12:00", false},
		{"Mon-Fri 08:00-18:00|!2026-03-16", "2027-03-16 12:00", true},
		{"2026-03-10, 2026-03-16 22:00-06:00", "2026-03-17 05:59", true},
		{"Fri 18:00-Mon 06:00", "2026-03-15 12:00", true},
		{"Fri 18:00-Mon 06:00", "2026-03-16 06:00", false},
		{"Mon 08:00-09:00 Asia/Tokyo|Tue", "2026-03-15 23:30", true},
	} {
		var list []string
		if c.texts != "" {
			list = strings.Split(c.texts, "|")
		}
		at, err := time.Parse("2006-01-02 15:04", c.at)
		if err != nil {
			t.Fatal(err)
		}
		if got := calendarOf(t, time.UTC, list...).Includes(at); got != c.want {
			t.Errorf("%q at %s: %v", c.texts, c.at, got)
		}
	}
}

func TestParseHours_NamesTheMistake(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"": "cannot be read", "!": "cannot be read", "Europe/Zurich": "cannot be read", "always": "not a day", "Moon 06:00-20:00": "not a day",
		"Mon- 06:00-07:00": "not a day", "Mon-Fri 25:00-26:00": "not a valid range", "06:00-06:00": "does not end after", "24:00-06:00": "not a valid range",
		"Mon-Fri 8-18": "neither a date", "26.03.2027": "neither a date", "12-25": "neither a date", "2027-26-03": "calendar has no",
		"2027-02-29": "calendar has no", "2027-03-29..2027-03-26": "ends before", "2027-03-26 Fri": "both dates and weekdays",
		"Thu-Fri 18:00-Mon 06:00": "each of its ends", "2027-03-26 18:00..Mon 06:00": "each of its ends", "09:30-16:00 EST": "cannot be read",
		"2027-03-26 18:00..2027-03-25 06:00": "does not end after", "2027-03-26 18:00..9999-03-25 06:00": "more than 31 days",
		"08:00-12:00, 13:00-17:00": "several entries", "Sun Europe/Zurch": "not a time zone", "Mon-Fri,!Wed": "several entries",
	} {
		if _, bad := ParseHours(text); bad == nil || !strings.Contains(bad.Message, want) || bad.Help == "" {
			t.Errorf("%q: got %+v, want %q", text, bad, want)
		}
	}
}

func TestCalendar_DatesPassAtTheirEnd(t *testing.T) {
	t.Parallel()
	c := calendarOf(t, time.UTC, "Mon-Fri", "!2027-03-26 22:00-06:00", "!2026-12-25")
	end := time.Date(2027, 3, 27, 6, 0, 0, 0, time.UTC)
	if c.DatesHavePassed(end.Add(-time.Second)) || !c.DatesHavePassed(end) || calendarOf(t, time.UTC, "Mon").DatesHavePassed(end) {
		t.Errorf("the dates of %s do not pass at %s, or a weekday does", c, end)
	}
}
