package setup

import "regexp"

const replyRisk = "the name suggests replies. JMS sends them as datagrams, so they can move away from their requester."

// replyName matches the usual words anywhere in a name, and their abbreviations as parts of their own.
var replyName = regexp.MustCompile(`(?i)REPLY|REPLIES|RPLY|RESPONSE|ANSWER|(^|[^A-Z])(RESP|RSP|RPY)Q?($|[^A-Z])`)

// SuggestsReplies reports whether the name of a queue suggests that it holds replies.
func SuggestsReplies(queue string) bool { return replyName.MatchString(queue) }
