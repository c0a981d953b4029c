package rule

import (
	"strings"
	"testing"
	"time"
)

func servedBy(t *testing.T, texts ...string) *Served {
	t.Helper()
	s := &Served{loc: time.UTC}
	for _, text := range texts {
		p, bad := ParseTimeRange(text)
		if bad != nil {
			t.Fatalf("%s: %s", text, bad.Message)
		}
		s.ranges = append(s.ranges, p)
	}
	return s
}

func TestServed_ExpectsReadersAtItsTimes(t *testing.T) {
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
	} {
		var list []string
		if c.texts != "" {
			list = strings.Split(c.texts, "|")
		}
		at, err := time.Parse("2006-01-02 15:04", c.at)
		if err != nil {
			t.Fatal(err)
		}
		if got := servedBy(t, list...).Expects(at); got != c.want {
			t.Errorf("%q at %s: %v", c.texts, c.at, got)
		}
	}
}

func TestServed_Mistakes(t *testing.T) {
	t.Parallel()
	for _, text := range []string{"", "always", "Mon-Fri", "Mon-Fri 25:00-26:00", "Moon 06:00-20:00", "06:00-06:00", "24:00-06:00", "Mon- 06:00-07:00"} {
		if _, bad := ParseTimeRange(text); bad == nil {
			t.Errorf("%q was accepted", text)
		}
	}
}
