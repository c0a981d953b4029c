package rule

import (
	"fmt"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/situationd/situationd/internal/e2e/testseed"
)

func TestSchedule_Intervals_CountFromTheAnchor(t *testing.T) {
	t.Parallel()
	anchor := time.Date(2026, 1, 1, 10, 0, 3, 0, time.UTC)
	s := Schedule{Every: 5 * time.Minute}
	cases := []struct{ from, want time.Duration }{
		{0, 5 * time.Minute},
		{time.Nanosecond, 5 * time.Minute},
		{5*time.Minute - 1, 5 * time.Minute},
		{5 * time.Minute, 10 * time.Minute},
		{17 * time.Minute, 20 * time.Minute}, // missed samples are skipped
		{-time.Hour, -time.Hour + 5*time.Minute},
	}
	for _, c := range cases {
		if got := s.Next(anchor.Add(c.from), anchor).Sub(anchor); got != c.want {
			t.Errorf("after %s: %s, want %s", c.from, got, c.want)
		}
	}
	if got := CountDue(&s, anchor, anchor.Add(14*time.Minute), anchor, 10); got != 2 {
		t.Errorf("%d ticks in 14 minutes", got)
	}
	if got := CountDue(&s, anchor, anchor.Add(24*time.Hour), anchor, 4); got != 4 {
		t.Errorf("%d ticks, the limit is 4", got)
	}
}

func TestSchedule_Cron(t *testing.T) {
	t.Parallel()
	zone, err := time.LoadLocation("Europe/Zurich")
	if err != nil {
		t.Fatal(err)
	}
	at := func(s string) time.Time {
		v, err := time.ParseInLocation("2006-01-02 15:04", s, zone)
		if err != nil {
			t.Fatal(err)
		}
		return v
	}
	cases := []struct{ line, from, want string }{
		{"*/5 * * * *", "2026-01-01 10:02", "2026-01-01 10:05"},
		{"0 8 * * 1-5", "2026-01-02 09:00", "2026-01-05 08:00"}, // Friday to Monday
		{"0 0 29 2 *", "2026-03-01 00:00", "2028-02-29 00:00"},
		{"@daily", "2026-01-01 10:02", "2026-01-02 00:00"},
		// On 29 March the hour from 02:00 to 03:00 is skipped; on 25 October it occurs twice.
		{"30 2 * * *", "2026-03-28 03:00", "2026-03-29 03:00"},
		{"30 2 * * *", "2026-03-29 03:00", "2026-03-30 02:30"},
		{"0,30 2 * * *", "2026-03-29 01:59", "2026-03-29 03:00"},
		{"0,30 2 * * *", "2026-03-29 03:00", "2026-03-30 02:00"},
		{"0 3 * * *", "2026-10-25 02:30", "2026-10-25 03:00"},
		{"30 2 * * *", "2026-10-25 03:00", "2026-10-26 02:30"},
		{"30 * * * *", "2026-03-29 01:30", "2026-03-29 03:30"},
		{"0 2 * * 7", "2026-01-01 00:00", "2026-01-04 02:00"},
		{"0 2 * * 5-7", "2026-01-03 02:00", "2026-01-04 02:00"},
		{"0 2 * * FRI-SUN", "2026-01-03 02:00", "2026-01-04 02:00"},
		{"0 2 * * 1,7", "2026-01-04 02:00", "2026-01-05 02:00"},
		{"0 2 * * 3-7/2", "2026-01-02 02:00", "2026-01-04 02:00"},
	}
	for _, c := range cases {
		s, err := ParseCron(c.line, zone)
		if err != nil {
			t.Errorf("%s: %v", c.line, err)
			continue
		}
		if got := s.Next(at(c.from).UTC(), time.Time{}); !got.Equal(at(c.want)) {
			t.Errorf("%s after %s: %s, want %s", c.line, c.from, got, c.want)
		}
	}
}

// Across daylight saving changes, a daily schedule fires once a day, and a half-hourly one skips nothing.
func TestProperty_Cron_DaylightSaving(t *testing.T) {
	t.Parallel()
	zones := []string{"Europe/Berlin", "America/New_York", "Australia/Lord_Howe", "America/Sao_Paulo", "Asia/Kolkata", "Pacific/Apia", "UTC"}
	testseed.Check(t, func(t *rapid.T) {
		zone, err := time.LoadLocation(rapid.SampledFrom(zones).Draw(t, "zone"))
		if err != nil {
			t.Fatal(err)
		}
		at := time.Date(rapid.IntRange(2000, 2060).Draw(t, "year"), 1, rapid.IntRange(1, 366).Draw(t, "day"), 0, 0, 0, 0, zone)
		if _, change := at.ZoneBounds(); !change.IsZero() && rapid.Bool().Draw(t, "at a change") {
			at = change.Add(-36 * time.Hour)
		}
		hour, minute := rapid.IntRange(0, 23).Draw(t, "hour"), rapid.IntRange(0, 59).Draw(t, "minute")
		daily, err := ParseCron(fmt.Sprintf("%d %d * * *", minute, hour), zone)
		if err != nil {
			t.Fatal(err)
		}
		for day := at; day.Before(at.AddDate(0, 0, 4)); {
			next := daily.Next(day, time.Time{})
			if gap := next.Sub(day); day.Minute() == minute && day.Hour() == hour && (gap < 22*time.Hour || gap > 26*time.Hour) && zone.String() != "Pacific/Apia" { // Apia skipped a whole day
				t.Fatalf("%s after %s", next, day)
			}
			change, _ := next.ZoneBounds() // the times of Apia's skipped day all fire when that day ends
			if late := next.Hour()*60 + next.Minute() - hour*60 - minute; (late < 0 || late > 60) && !next.Equal(change) {
				t.Fatalf("%02d:%02d comes at %s", hour, minute, next)
			}
			day = next
		}
		often, err := ParseCron("*/30 * * * *", zone)
		if err != nil {
			t.Fatal(err)
		}
		at = at.Truncate(time.Hour)
		for range 3 * 24 * 2 {
			next := often.Next(at, time.Time{})
			if next.Sub(at) != 30*time.Minute {
				t.Fatalf("%s after %s", next, at)
			}
			at = next
		}
	})
}

// For years beyond a zone's transition table, Go's ZoneBounds ends a leap year one day early.
func TestSchedule_Cron_LastDayOfALeapYear(t *testing.T) {
	t.Parallel()
	zone, err := time.LoadLocation("Europe/Berlin")
	if err != nil {
		t.Fatal(err)
	}
	at := time.Date(2048, 12, 31, 12, 0, 0, 0, zone)
	for line, want := range map[string]time.Time{"0 * * * *": at.Add(time.Hour), "0 14 * * *": at.Add(2 * time.Hour), "0 2 * * *": at.Add(14 * time.Hour)} {
		s, err := ParseCron(line, zone)
		if err != nil {
			t.Fatal(err)
		}
		if got := s.Next(at, time.Time{}); !got.Equal(want) {
			t.Errorf("%s after %s: %s, want %s", line, at, got, want)
		}
	}
}

func TestSchedule_Cron_Refused(t *testing.T) {
	t.Parallel()
	for _, line := range []string{
		"", "x", "* * * *", "* * * * * *", "60 * * * *", "0 0 31 2 *", "0 0 30 2 *", "TZ=0", "TZ=", "CRON_TZ=UTC", "CRON_TZ=UTC 0 0 * * *",
		"@every", "@every 1ms", "@every -5s", "@every 0s", "@reboot", "@", "*/0 * * * *", "5-1 * * * *", "* * * * 9",
	} {
		if s, err := ParseCron(line, time.UTC); err == nil {
			t.Errorf("%q was accepted as %+v", line, s)
		}
	}
	s, err := ParseCron("@every 90s", time.UTC)
	if err != nil || s.Every != 90*time.Second {
		t.Errorf("@every 90s: %+v, %v", s, err)
	}
}

// FuzzCron checks that an accepted line has a positive interval, and that Next never returns a past time.
func FuzzCron(f *testing.F) {
	for _, s := range []string{
		"*/5 * * * *", "0 0 31 2 *", "TZ=0", "CRON_TZ=UTC", "TZ=", "@every 1ms", "@every -5s", "@every 5m", "@hourly", "@reboot",
		"0 0 29 2 *", "30 2 * * *", "59 23 31 12 6", "* * * * * *", "1-5,7/2 ? * JAN mon", "",
	} {
		f.Add(s, int64(946684800))
	}
	f.Fuzz(func(t *testing.T, line string, at int64) {
		s, err := ParseCron(line, time.UTC)
		if err != nil {
			return
		}
		now := time.Unix(at%(1<<36), 0)
		next := s.Next(now, now)
		if !next.IsZero() && !next.After(now) {
			t.Errorf("%q: the next time after %s is %s", line, now, next)
		}
		if s.Interval(now) <= 0 {
			t.Errorf("%q: the interval is %s", line, s.Interval(now))
		}
	})
}
