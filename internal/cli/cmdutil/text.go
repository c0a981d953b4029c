package cmdutil

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

// LineMax is the maximum length of an error line, in characters.
const LineMax = 2000

// OneLine makes an error safe to print as one readable line. It joins lines, replaces control
// characters that a terminal would interpret, and shortens a very long text in the middle.
func OneLine(text string) string {
	text = strings.Join(strings.FieldsFunc(text, func(r rune) bool { return r == '\n' || r == '\r' }), " ")
	line := []rune(Printable(text))
	if len(line) > LineMax {
		half := LineMax/2 - 1
		return string(line[:half]) + " ... " + string(line[len(line)-half:])
	}
	return string(line)
}

// Printable replaces line breaks, and the characters that a terminal would interpret, with question marks.
func Printable(text string) string {
	return strings.Map(func(r rune) rune {
		if isControl(r) || r == utf8.RuneError {
			return '?'
		}
		return r
	}, text)
}

func isControl(r rune) bool {
	return unicode.In(r, unicode.Cc, unicode.Zl, unicode.Zp, unicode.Bidi_Control) && r != '\t'
}
