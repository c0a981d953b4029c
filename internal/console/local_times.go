package console

import (
	"bytes"
	"time"

	"github.com/situationd/situationd/internal/alerting/incident"
)

// withLocalTimes respells the UTC times in a rendered page as formatClock does. It leaves attributes and commands as they are.
func withLocalTimes(page []byte, now time.Time) []byte {
	clock := clockAt(now)
	out := make([]byte, 0, len(page))
	for element := range bytes.SplitAfterSeq(page, []byte("<")) {
		tag, text, hasText := bytes.Cut(element, []byte(">"))
		if !hasText || bytes.HasPrefix(tag, []byte("code")) {
			out = append(out, element...)
			continue
		}
		out = append(out, element[:len(tag)+1]...)
		out = append(out, incident.WithLocalTimes(string(text), clock)...)
	}
	return out
}
