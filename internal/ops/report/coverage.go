package report

import (
	"fmt"
	"strings"
	"time"

	"github.com/situationd/situationd/situations"
)

// enoughPercent is the threshold for two shares of the time. Advice needs samples for that share of the
// period, and a queue is worth protecting only if it is read for that share.
const enoughPercent = 90

// shortage returns the reason and the remedy if a part has too few samples. It returns "" if the reason is unknown.
// stored is the size of the files of the period.
func shortage(part *Part, s *Sources, stored int64, lastFailure error) string {
	period, sampled := part.span(), spans(part.Sampled)
	switch {
	case percent(sampled.length(), period.length()) >= enoughPercent:
		return ""
	case s.Keep > 0 && s.Size == 0:
		return "the daemon records no samples; remove samples: {size: off} from the configuration file, and restart the daemon"
	case lastFailure != nil && strings.Contains(lastFailure.Error(), situations.ErrStandby.Error()): // a record has only the text
		return ""
	case len(sampled) == 0 && lastFailure == nil:
		return "no samples were recorded in this period; the daemon records them while it runs with a rule, such as the one in survey.yaml"
	case len(sampled) > 0 && percent(period.To-sampled[0].From, period.length()) < enoughPercent:
		return lateStart(s, stored, time.Duration(period.To-sampled[0].From)*time.Millisecond)
	case lastFailure != nil:
		return fmt.Sprintf("too many samples failed, the last one with: %v; run situationd doctor", lastFailure)
	}
	return ""
}

// lateStart explains why the samples reach back only for the given time.
func lateStart(s *Sources, stored int64, recorded time.Duration) string {
	switch {
	case s.Size > 0 && stored >= s.Size*3/4:
		return "the sample log is full, so its oldest samples were removed; raise samples: {size} in the configuration file"
	case s.Keep > 0 && recorded >= s.Keep:
		return "the oldest samples were removed; raise samples: {keep} in the configuration file"
	}
	return "the samples begin after the start of the report's period; wait until the daemon has recorded more"
}

// sufficientSince returns the earliest time from which there are enough samples until the end, or 0.
func sufficientSince(sampled spans, end int64) int64 {
	rest := sampled.length()
	for _, s := range sampled {
		if percent(rest, end-s.From) >= enoughPercent {
			return s.From
		}
		rest -= s.length()
	}
	return 0
}
