package yamlfile

import (
	"testing"
	"time"
)

func TestDurations(t *testing.T) {
	t.Parallel()
	good := map[string]time.Duration{
		"90s": 90 * time.Second, "5m": 5 * time.Minute, "1h30m": 90 * time.Minute, "100ms": 100 * time.Millisecond,
		"2d": 48 * time.Hour, "1d12h": 36 * time.Hour, "1.5s": 1500 * time.Millisecond, "0s": 0,
	}
	for s, want := range good {
		if got, bad := ParseDuration(s); bad != nil || got != want {
			t.Errorf("%s: %s, %v", s, got, bad)
		}
	}
	badOnes := map[string]string{
		"5": "write 5s or 5m", "5 m": "write 5m", "5min": "write 5m", "5 minutes": "write 5m", "5M": "write 5m",
		"3 sec": "write 3s", "x": "write 90s, 5m or 1h30m", "": "write 90s, 5m or 1h30m", "-5m": "", "9999999h": "", "99999999999d": "",
	}
	for s, help := range badOnes {
		_, bad := ParseDuration(s)
		if bad == nil || bad.Help != help {
			t.Errorf("%q: %+v, want the help %q", s, bad, help)
		}
	}
}

func TestFormatDuration_ReadsBack(t *testing.T) {
	t.Parallel()
	for _, d := range []time.Duration{time.Second, 5 * time.Minute, 90 * time.Second, time.Hour, 90 * time.Minute, 100 * time.Millisecond, 25 * time.Hour, time.Hour + time.Second} {
		if got, bad := ParseDuration(FormatDuration(d)); bad != nil || got != d {
			t.Errorf("%s is written %s and read %s", d, FormatDuration(d), got)
		}
	}
	if got := FormatDuration(5 * time.Minute); got != "5m" {
		t.Errorf("five minutes are %s", got)
	}
}
