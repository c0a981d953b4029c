package rule

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"
	_ "time/tzdata"

	"github.com/situationd/situationd/internal/e2e/testseed"
)

// modelDays is the number of days that a model has. The clocks change on its fourth day.
const modelDays = 6

// wallModel has a value for each minute of the wall clock, counted from the midnight of its first day.
type wallModel [(modelDays + 2) * minutesPerDay]bool

// randomHours returns the texts of a calendar. It paints each entry over the model, from some days before its first.
func randomHours(r *rand.Rand, firstDay time.Time) (texts []string, model *wallModel) {
	model = new(wallModel)
	for n := range 1 + r.IntN(4) {
		excludes, day, days := r.IntN(2) == 0, firstDay.AddDate(0, 0, r.IntN(modelDays)), r.IntN(3)
		text, isListed := "", func(time.Time) bool { return true }
		switch r.IntN(3) {
		case 0:
			text = day.Format("Mon-") + day.AddDate(0, 0, days).Format("Mon")
			isListed = func(d time.Time) bool { return (int(d.Weekday()-day.Weekday())+7)%7 <= days }
		case 1:
			text = day.Format("2006-01-02..") + day.AddDate(0, 0, days).Format(time.DateOnly)
			isListed = func(d time.Time) bool { return !d.Before(day) && !d.After(day.AddDate(0, 0, days)) }
		}
		from, length := 0, minutesPerDay
		if text == "" || r.IntN(4) > 0 {
			nearTheChange := func() int { return (23*60 + 15*r.IntN(20)) % minutesPerDay }
			from = nearTheChange()
			length = []int{(nearTheChange()-from+minutesPerDay-1)%(minutesPerDay-1) + 1, 1 + r.IntN(minutesPerDay-1)}[r.IntN(2)]
			to := (from + length) % minutesPerDay
			text += fmt.Sprintf(" %02d:%02d-%02d:%02d", from/60, from%60, to/60, to%60)
		}
		if r.IntN(5) == 0 {
			layout := []string{"Mon 15:04", "2006-01-02 15:04"}[r.IntN(2)]
			length += days * minutesPerDay
			begin := day.Add(time.Duration(from) * time.Minute)
			text = begin.Format(layout) + ".." + begin.Add(time.Duration(length)*time.Minute).Format(layout)
			isListed = func(d time.Time) bool { return d.Format(layout) == day.Format(layout) }
		}
		for i := range model {
			model[i] = model[i] || (n == 0 && excludes)
		}
		for d := -4; d <= modelDays; d++ {
			for i := d*minutesPerDay + from; i < d*minutesPerDay+from+length && isListed(firstDay.AddDate(0, 0, d)); i++ {
				if i >= 0 && i < len(model) {
					model[i] = !excludes
				}
			}
		}
		texts = append(texts, map[bool]string{true: "!"}[excludes]+text)
	}
	return texts, model
}

// follow returns the model's value for each real minute from start. The wall clock waits while it repeats itself.
func (m *wallModel) follow(start time.Time) (values []bool) {
	latest := 0
	for at := start; len(values) < modelDays*minutesPerDay; at = at.Add(time.Minute) {
		latest = max(latest, (at.YearDay()-start.YearDay())*minutesPerDay+at.Hour()*60+at.Minute())
		values = append(values, m[latest])
	}
	return values
}

func TestCalendar_AgreesWithAModelAcrossSummerTime(t *testing.T) {
	t.Parallel()
	r := testseed.Rand(t)
	for zone, changes := range map[string][2]string{
		"Europe/Zurich":       {"2027-03-28", "2027-10-31"},
		"America/Santiago":    {"2027-09-05", "2027-04-04"}, // at midnight
		"Australia/Lord_Howe": {"2027-10-03", "2027-04-04"}, // by half an hour
	} {
		loc, err := time.LoadLocation(zone)
		if err != nil {
			t.Fatal(err)
		}
		for _, change := range changes {
			day, _ := time.ParseInLocation(time.DateOnly+" 15", change+" 12", loc)
			start := time.Date(day.Year(), day.Month(), day.Day()-3, 0, 0, 0, 0, loc)
			if _, end := start.ZoneBounds(); end.After(day) {
				t.Fatalf("the clocks of %s do not change on %s", zone, change)
			}
			for range 12 {
				texts, model := randomHours(r, wallAt(start, loc))
				compareWithModel(t, calendarOf(t, loc, texts...), start, model.follow(start))
			}
		}
	}
}

func compareWithModel(t *testing.T, c *Calendar, start time.Time, want []bool) {
	t.Helper()
	timeOf := func(minute int) time.Time { return start.Add(time.Duration(minute) * time.Minute) }
	lastChange := 0
	for i := range want {
		if got := c.Includes(timeOf(i).Add(30 * time.Second)); got != want[i] {
			t.Fatalf("%s includes %s: got %t", c, timeOf(i), got)
		}
		if i == 0 || want[i] == want[i-1] {
			continue
		}
		for _, at := range []time.Time{timeOf(lastChange), timeOf((lastChange + i) / 2), timeOf(i).Add(-time.Second)} {
			if got := c.NextChange(at); !got.Equal(timeOf(i)) {
				t.Fatalf("%s changes after %s at %s, want %s", c, at, got, timeOf(i))
			}
			if got := c.since(at); lastChange > 0 && !got.Equal(timeOf(lastChange)) {
				t.Fatalf("%s has changed before %s at %s, want %s", c, at, got, timeOf(lastChange))
			}
		}
		lastChange = i
	}
}
