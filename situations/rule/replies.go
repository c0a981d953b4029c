package rule

import (
	"regexp"
	"slices"

	"github.com/situationd/situationd/situations/sample"
)

// replyName matches the usual words anywhere in a name, and their abbreviations as parts of their own.
var replyName = regexp.MustCompile(`(?i)REPLY|REPLIES|RPLY|RESPONSE|ANSWER|(^|[^A-Z])(RESP|RSP|RPY)Q?($|[^A-Z])`)

// SuggestsReplies reports whether the name of a queue suggests that it holds replies.
func SuggestsReplies(queue string) bool { return replyName.MatchString(queue) }

// movesByFormula reports whether a custom rule moves messages. Its patterns skip reply queues: a requester often opens
// one only to fetch its reply, and JMS sends replies as datagrams, which a move takes along.
func movesByFormula(s *Situation) bool {
	moves := func(a Action) bool { return a.Verb == sample.VerbRedistribute && !a.Never }
	return s.Availability == "" && slices.ContainsFunc(slices.Concat(s.Actions, s.OnClear), moves)
}

// skipsAsReplyQueue reports whether the patterns of the watch skip a queue for its name.
func (w *Watch) skipsAsReplyQueue(name string) bool { return w.skipsReplies && SuggestsReplies(name) }
