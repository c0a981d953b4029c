package rule

import (
	"slices"

	"github.com/situationd/situationd/situations/sample"
)

// Surveys reports whether the situation observes a queue only in passing. A rule that names the queue or has an
// alert is there on purpose, for example to try another max_wait.
func Surveys(s *Situation, queue string) bool {
	return s.Observe && s.IsAvailability() && s.Alert == nil && !s.Watch.Queue.Names(queue)
}

// ActsOnReaders reports whether the situation lowers an instance or moves its messages when its readers fail.
func ActsOnReaders(rs *Set, s *Situation) bool {
	diverts := func(a Action) bool {
		return steersMessages(a) && (a.Lowest() || a.Claim || a.Verb == sample.VerbRedistribute)
	}
	return !s.Observe && slices.ContainsFunc(s.Actions, diverts) && rs.IsAboutReaders(s)
}
