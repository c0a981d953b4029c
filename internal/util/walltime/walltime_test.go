package walltime

import (
	"strconv"
	"strings"
	"testing"
	"time"
	_ "time/tzdata" // for hosts without a zone database
)

func TestAges_AcrossClockChanges(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"America/New_York", "Europe/London", "Europe/Berlin", "Australia/Lord_Howe", "Pacific/Auckland"} {
		zone, err := time.LoadLocation(name)
		if err != nil {
			t.Fatal(err)
		}
		change := time.Date(2026, 1, 1, 0, 0, 0, 0, zone)
		for range 2 {
			_, change = change.ZoneBounds()
			var memory Memory
			var events []time.Time // each is the last one of its object
			for now := change.Add(-2 * time.Hour); now.Sub(change) < 3*time.Hour; now = now.Add(5 * time.Minute) {
				events = append(events, now)
				for i, want := range events {
					date, clock, _ := strings.Cut(want.Format(Layout), " ")
					if got, _ := memory.Parse(Key{Object: strconv.Itoa(i)}, date, clock, now, zone); !got.Equal(want) {
						t.Fatalf("%s: at %v, %v is read as %v", name, now, want, got)
					}
				}
			}
		}
	}
}

func TestMemory_IsBounded(t *testing.T) {
	t.Parallel()
	var memory Memory
	now := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	memory.entries = make(map[Key]*entry, maxEntries)
	for i := range maxEntries + 1 {
		memory.Parse(Key{Object: strconv.Itoa(i)}, "2026-01-01", "00.00.00", now, time.UTC)
	}
	full := len(memory.entries)
	for range 2 {
		now = now.Add(retention)
		memory.Parse(Key{Object: "0"}, "2026-01-01", "00.00.00", now, time.UTC)
	}
	if full != maxEntries || len(memory.entries) != 1 {
		t.Errorf("%d entries, and later %d", full, len(memory.entries))
	}
}
