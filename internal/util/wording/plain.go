package wording

import (
	"regexp"
	"strings"
	"unicode"
)

// Plain makes a foreign text safe for a terminal and a log, and clips it to the given number of
// characters. Tabs and line ends become spaces. Other control characters, marks that change the
// direction of writing, and invalid bytes become U+FFFD. Markup is left for HTML templates to escape.
func Plain(text string, most int) string {
	return strings.Map(plainRune, Clip(text, most))
}

// terminalCode matches the escape sequences for colours, the cursor, titles and links.
var terminalCode = regexp.MustCompile(`\x1b(\[[0-?]*[ -/]*[@-~]|\][^\x07\x1b]*(\x07|\x1b\\)|\([0-B])`)

// Printable is Plain for a text of any length that keeps its lines and tabs. It drops whole escape sequences.
func Printable(text string) string {
	return strings.Map(func(r rune) rune {
		if r == '\n' || r == '\t' {
			return r
		}
		return plainRune(r)
	}, terminalCode.ReplaceAllString(text, ""))
}

func plainRune(r rune) rune {
	switch {
	case r >= ' ' && r <= '~':
		return r
	case unicode.IsSpace(r):
		return ' '
	case unicode.IsControl(r), unicode.Is(unicode.Bidi_Control, r):
		return unicode.ReplacementChar
	}
	return r
}
