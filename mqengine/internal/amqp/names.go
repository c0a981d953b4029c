package amqp

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/situationd/situationd/mqengine/api"
)

const (
	// tagPrefix starts each APPLTAG, so that no client can pass for one of MQ's own programs.
	tagPrefix  = "AMQP "
	maxTag     = 28 // MQ_APPL_TAG_LENGTH
	maxLogin   = 256
	maxLogText = 400
)

// describe returns a client as DISPLAY CONN shows it.
func describe(container, login, host string) api.Appl {
	// Parentheses would let a name imitate further attributes in MQSC's output.
	name := strings.NewReplacer("(", "[", ")", "]").Replace(printable(tagPrefix+container, maxTag))
	return api.Appl{Tag: strings.TrimSpace(name), UserID: printable(login, maxLogin), Conn: host}
}

// printable replaces the characters that could control a terminal, and cuts text to limit bytes.
func printable(text string, limit int) string {
	var b strings.Builder
	for _, r := range text {
		if !unicode.IsPrint(r) {
			r = '?'
		}
		if b.Len()+utf8.RuneLen(r) > limit {
			break
		}
		b.WriteRune(r)
	}
	return b.String()
}
