package ibmmq

import (
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/e2e/testzone"
	"github.com/situationd/situationd/internal/util/walltime"
)

// The daemon that reads a record may run in another zone than the daemon that wrote it.
func TestKept_AnyZone_IsRecordedInUTC(t *testing.T) {
	t.Parallel()
	if !testzone.Entered(t) {
		return
	}
	at := time.Date(2026, 3, 14, 23, 0, 1, 0, time.UTC)
	for _, zone := range []*time.Location{time.FixedZone("east", 9*3600), time.FixedZone("west", -8*3600), time.Local} {
		k := Kept{Kind: "QUEUE", Name: "Q", At: at.In(zone), Changes: []KeptChange{{"PUT", "ENABLED", "DISABLED"}}}
		name, names := k.Namelist(), k.names()
		got := KeptIn([]map[string]string{{"NAMELIST": name, "NAMES": strings.Join(names, ",")}})
		if names[2] != "AT.20260314.230001" || len(got) != 1 || !got[0].At.Equal(at) {
			t.Errorf("%v is written as %s and read as %+v", k.At, names[2], got)
		}
	}
}

// Samples contain absolute times, and displayed times are converted to the zone of this process.
func TestTimes_OfAnyHost_AreConverted(t *testing.T) {
	t.Parallel()
	if !testzone.Entered(t) {
		return
	}
	const date, clock = "2020-03-14", "20.00.00"
	status := "AMQ8450I: Display queue status details.\n   QUEUE(APP.ORDERS)\n   MSGAGE(1)\n"
	for day, hour := range timeOfDate {
		status += "   " + day + "(" + date + ")\n   " + hour + "(" + clock + ")\n"
	}
	for name, tt := range map[string]struct {
		here    bool
		learned string // the host's time at noon UTC; empty if no sample has revealed it
		moment  time.Time
		shown   string
	}{
		"this host":       {true, "", time.Date(2020, 3, 14, 14, 30, 0, 0, time.UTC), "2020-03-14 20.00.00"},
		"a host in UTC":   {false, "12.00.00", time.Date(2020, 3, 14, 20, 0, 0, 0, time.UTC), "2020-03-15 01.30.00"},
		"a western host":  {false, "04.00.00", time.Date(2020, 3, 15, 4, 0, 0, 0, time.UTC), "2020-03-15 09.30.00"},
		"an unknown zone": {false, "", time.UnixMilli(0), " "},
	} {
		c := open(t, &script{answers: map[string]string{"DISPLAY QLOCAL": ordersQueue, "DISPLAY QSTATUS": status, "DISPLAY QMSTATUS": status}}, Options{Here: tt.here})
		if tt.learned != "" {
			noon := time.Date(2020, 3, 14, 12, 0, 0, 0, time.UTC).In(time.Local)
			c.clock.recordSampleTime(noon.Add(-time.Second))
			c.clock.learnFromChange(date, tt.learned, noon.Add(time.Second))
		}
		d := Display{Noun: "QSTATUS", Name: "APP.ORDERS"}
		s := takeSample(t, c, Need{Queues: []string{d.Name}, Status: true, Displays: []Display{d}})
		if q, want := s.Queues[0], tt.moment.UnixMilli(); q.LPut != want || q.LGet != want || want != 0 && s.Started != want {
			t.Errorf("%s: put at %d, got at %d, started at %d; want %d", name, q.LPut, q.LGet, s.Started, want)
		}
		result, err := c.Command(t.Context(), displayCommand(d.Noun, d.Name))
		if err != nil {
			t.Fatal(err)
		}
		for _, row := range []map[string]string{s.Displayed[d][0], Rows(result)[0]} {
			for _, pair := range [][2]string{
				{"LSTMSGDA", "LSTMSGTI"}, {"CHSTADA", "CHSTATI"}, {"STARTDA", "STARTTI"}, {"LPUTDATE", "LPUTTIME"}, {"LGETDATE", "LGETTIME"}, {"UOWSTDA", "UOWSTTI"},
			} {
				if got := row[pair[0]] + " " + row[pair[1]]; got != tt.shown {
					t.Errorf("%s: %s is %q, want %q", name, pair, got, tt.shown)
				}
			}
		}
	}
}

// A learned offset must not replace a named zone that agrees with it, because only the named zone follows
// daylight saving time.
func TestClock_NamedZone_FollowsSummerTime(t *testing.T) {
	t.Parallel()
	berlin, err := time.LoadLocation("Europe/Berlin")
	if err != nil {
		t.Fatal(err)
	}
	c := clock{zone: berlin}
	noon := time.Date(2026, 1, 10, 12, 0, 0, 0, time.UTC)
	c.recordSampleTime(noon)
	c.learnFromChange("2026-01-10", "13.00.10", noon.Add(20*time.Second))
	if at, _ := c.parse(walltime.Key{}, "2026-07-10", "14:00:00"); !at.Equal(noon.AddDate(0, 6, 0)) {
		t.Errorf("14:00 in summer is %v", at.UTC())
	}
}
