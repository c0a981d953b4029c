package yamlfile

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/situationd/situationd/internal/util/wording"
)

// Mistake describes an invalid value, with a hint on the correct form.
type Mistake struct{ Message, Help string }

func (m *Mistake) Error() string { return m.Message }

var (
	plainNumber  = regexp.MustCompile(`^[0-9]+(\.[0-9]+)?$`)
	spelledUnits = regexp.MustCompile(`^([0-9]+) ?(ms|s|sec|secs|second|seconds|m|min|mins|minute|minutes|h|hr|hrs|hour|hours|d|day|days|M|S|H|D)$`)
	dayPart      = regexp.MustCompile(`^([0-9]+)d(.*)$`)
)

// IsNumber reports whether s is a number without a unit.
func IsNumber(s string) bool { return plainNumber.MatchString(s) }

// MaxDuration is the longest duration that a file may have.
const MaxDuration = 999 * 24 * time.Hour

// ParseDuration reads 90s, 5m, 1h30m, 100ms or 2d.
func ParseDuration(s string) (time.Duration, *Mistake) {
	s = strings.TrimSpace(s)
	if s == "" {
		return 0, durationMistake(s)
	}
	if IsNumber(s) {
		return 0, &Mistake{s + " has no unit", fmt.Sprintf("write %ss or %sm", s, s)}
	}
	days := time.Duration(0)
	rest := s
	if m := dayPart.FindStringSubmatch(s); m != nil {
		n, err := strconv.Atoi(m[1])
		if err != nil || n > 999 {
			return 0, &Mistake{s + " is longer than 999 days", ""}
		}
		days, rest = time.Duration(n)*24*time.Hour, m[2]
	}
	d := time.Duration(0)
	if rest != "" {
		var err error
		if d, err = time.ParseDuration(rest); err != nil {
			return 0, durationMistake(s)
		}
	}
	d += days
	switch {
	case d < 0 || strings.HasPrefix(rest, "-"):
		return 0, &Mistake{s + " is negative", ""}
	case d > MaxDuration:
		return 0, &Mistake{s + " is longer than 999 days", ""}
	}
	return d, nil
}

func durationMistake(s string) *Mistake {
	if m := spelledUnits.FindStringSubmatch(s); m != nil {
		unit := strings.ToLower(m[2][:1])
		if m[2] == "ms" {
			unit = "ms"
		}
		if m[1]+unit == s { // the syntax is valid, but the value overflows
			return &Mistake{s + " is longer than 999 days", ""}
		}
		return &Mistake{s + " is not a duration", "write " + m[1] + unit}
	}
	if s == "" {
		return &Mistake{"a duration is missing", wording.DurationHelp}
	}
	return &Mistake{s + " is not a duration", wording.DurationHelp}
}

// FormatDuration formats a duration without trailing zero units: 5m, not 5m0s.
func FormatDuration(d time.Duration) string {
	s := d.String()
	if strings.HasSuffix(s, "m0s") {
		s = strings.TrimSuffix(s, "0s")
	}
	if strings.HasSuffix(s, "h0m") {
		s = strings.TrimSuffix(s, "0m")
	}
	return s
}
