package incident

import (
	"regexp"
	"strings"
	"sync"
	"time"
)

// utcStamp matches a time in the sentences of journals, alerts and other members, with the option before it, if any.
var utcStamp = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(` (--[a-z-]+ )?2\d{3}-\d\d-\d\d(T\d\d:\d\d:\d\d(\.\d+)?Z| \d\d:\d\d(:\d\d)? UTC)`)
})

// WithLocalTimes respells the UTC times in a sentence with clock, which ends with the seconds. The value of an option
// stays, because a command must be able to read it.
func WithLocalTimes(text string, clock func(time.Time) string) string {
	if !strings.Contains(text, " 2") {
		return text
	}
	return utcStamp().ReplaceAllStringFunc(text, func(stamp string) string {
		for _, layout := range []string{time.RFC3339, time.DateTime + " MST"} {
			if at, err := time.Parse(" "+layout, stamp); err == nil {
				return " " + clock(at)
			}
		}
		if at, err := time.Parse(" 2006-01-02 15:04 MST", stamp); err == nil {
			return " " + strings.TrimSuffix(clock(at), ":00")
		}
		return stamp
	})
}

// Clock formats a time in the zone of now, with its date unless that is today.
func Clock(at, now time.Time) string {
	return strings.TrimPrefix(at.In(now.Location()).Format(time.DateTime), now.Format(time.DateOnly)+" ")
}

// localized respells the UTC times in a sentence as Clock does.
func localized(text string, now time.Time) string {
	return WithLocalTimes(text, func(at time.Time) string { return Clock(at, now) })
}
