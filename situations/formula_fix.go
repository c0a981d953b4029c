package situations

import (
	"strings"
)

// maxSuggestionLength is the longest formula that `situationd check` suggests in full.
const maxSuggestionLength = 160

// addSuggestions adds the fully corrected formula to each mistake's help. It offers the whole formula,
// because a user might paste a fragment in place of the whole.
func addSuggestions(t *attributeTable, mistakes []formulaError) {
	var proposed, corrected string
	for i := range mistakes {
		e := &mistakes[i]
		if e.correctedFormula == "" {
			continue
		}
		if e.correctedFormula != proposed {
			proposed, corrected = e.correctedFormula, formulaOnOneLine(correctAll(t, e.correctedFormula))
		}
		switch {
		case corrected == "":
		case len(corrected) <= maxSuggestionLength:
			e.help = append(e.help, "write: "+corrected)
		case e.replacement != "":
			e.help = append(e.help, "put here: "+e.replacement)
		}
	}
}

// correctAll applies corrections to a proposed formula until none remains. It returns "" if the result is
// invalid, because a wrong proposal is worse than none.
func correctAll(t *attributeTable, source string) string {
	const maxRounds = 8
	for range maxRounds {
		_, mistakes := compileWithoutSuggestions(t, source, Lever{})
		next := ""
		for i := range mistakes {
			if mistakes[i].correctedFormula != "" && mistakes[i].correctedFormula != source {
				next = mistakes[i].correctedFormula
				break
			}
		}
		if next == "" {
			break
		}
		source = next
	}
	if _, mistakes := parseFormula(source); mistakes != nil || len(findForeignSyntax(t, source)) > 0 {
		return ""
	}
	return source
}

// formulaOnOneLine writes a formula in one line, without its comments.
func formulaOnOneLine(source string) string {
	var b strings.Builder
	for _, t := range scanFormula(source) {
		if t.kind == tokenSpace {
			b.WriteByte(' ')
			continue
		}
		b.WriteString(t.text)
	}
	return strings.TrimSpace(b.String())
}

// replaceRange returns source with the characters in [from, to) replaced by piece.
func replaceRange(source string, from, to int, piece string) string {
	rs := []rune(source)
	return string(rs[:from]) + piece + string(rs[to:])
}
