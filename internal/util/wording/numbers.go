package wording

import (
	"strconv"
	"strings"
	"time"
)

// Number formats a number with separators, such as 48,210.
func Number(n int) string {
	digits := strconv.Itoa(n)
	sign := ""
	if n < 0 {
		sign, digits = "-", digits[1:]
	}
	for i := len(digits) - 3; i > 0; i -= 3 {
		digits = digits[:i] + "," + digits[i:]
	}
	return sign + digits
}

// NumberOf formats a number with its noun, such as "1 message" or "27 messages".
func NumberOf(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return Number(n) + " " + noun + "s"
}

// Series joins names, as in "QM1, QM2 and QM3". It shortens a long list to the first few.
func Series(names []string) string {
	const maxNames = 4
	switch n := len(names); {
	case n == 0:
		return ""
	case n == 1:
		return names[0]
	case n > maxNames:
		return strings.Join(names[:maxNames-1], ", ") + " and " + Number(n-maxNames+1) + " more"
	default:
		return strings.Join(names[:n-1], ", ") + " and " + names[n-1]
	}
}

// Duration formats a duration with one unit, such as 40 s, 22 min, 5 h or 3 days.
func Duration(d time.Duration) string {
	s := int(max(d, 0).Round(time.Second) / time.Second)
	switch {
	case s < 60:
		return Number(s) + " s"
	case s < 5400:
		return Number(s/60) + " min"
	case s < 172800:
		return Number(s/3600) + " h"
	}
	return Number(s/86400) + " days"
}
