package console

import (
	"slices"
	"strings"
	"testing"
	"time"
)

func TestWithLocalTimes(t *testing.T) {
	t.Parallel()
	at := time.Date(2026, 1, 1, 12, 30, 0, 0, time.UTC)
	const kept = `<input value="until 2026-01-01T12:30:00Z"><code>--since 2026-01-01T12:30:00Z</code> 2026-13-01T12:30:00Z`
	got := string(withLocalTimes([]byte("<p>since 2026-01-01T12:30:00Z until 2026-01-01T12:30:00.5Z."+kept), at))
	if want := strings.ReplaceAll("<p>since # until #.", "#", formatClock(at, at)) + kept; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestWithUnit(t *testing.T) {
	t.Parallel()
	got := []string{withUnit(100000, "microseconds"), withUnit(100000.0, "microseconds"), withUnit(0.5, "")}
	if want := []string{"100 ms", "100 ms", "0.5"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
