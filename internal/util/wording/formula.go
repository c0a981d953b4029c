package wording

import (
	"regexp"
	"strings"
)

// formulaToken matches the brackets and commas of a formula, and the texts and comments in which they mean nothing.
var formulaToken = regexp.MustCompile(`"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|` + "`[^`]*`" + `|//.*|(?s:/\*.*?\*/)|[][(){},]`)

// mostEntries is the size of the largest table and list that Formula shows, by their closing brackets.
var mostEntries = map[string]int{"}": 5, "]": 20}

// Formula returns a formula for display: a large table is written as {...}, and a long list as [...].
func Formula(source string) string {
	if !strings.ContainsAny(source, "[{") {
		return source
	}
	type bracket struct{ end, entries int } // end is an offset in out
	var open []bracket
	var out []byte
	copied := 0
	for _, at := range formulaToken.FindAllStringIndex(source, -1) {
		out = append(out, source[copied:at[1]]...)
		copied = at[1]
		switch token, last := source[at[0]:at[1]], len(open)-1; {
		case strings.Contains("([{", token):
			open = append(open, bracket{len(out), 1})
		case last < 0:
		case token == ",":
			open[last].entries++
		case strings.Contains(")]}", token):
			if most, ok := mostEntries[token]; ok && open[last].entries > most {
				out = append(out[:open[last].end], "..."+token...)
			}
			open = open[:last]
		}
	}
	return string(out) + source[copied:]
}
