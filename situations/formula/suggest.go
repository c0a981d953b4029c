package formula

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/expr-lang/expr/ast"

	"github.com/situationd/situationd/situations/sample"
)

// maxSuggestionLength is the longest formula that `situationd check` suggests in full.
const maxSuggestionLength = 160

// addSuggestions adds the fully corrected formula to each mistake's help. It offers the whole formula,
// because a user might paste a fragment in place of the whole.
func addSuggestions(t *sample.Table, mistakes []Mistake) {
	var proposed, corrected string
	for i := range mistakes {
		e := &mistakes[i]
		if e.correctedFormula == "" {
			continue
		}
		if e.correctedFormula != proposed {
			proposed, corrected = e.correctedFormula, OneLine(correctAll(t, e.correctedFormula))
		}
		switch {
		case corrected == "":
		case len(corrected) <= maxSuggestionLength:
			e.Help = append(e.Help, "write: "+corrected)
		case e.replacement != "":
			e.Help = append(e.Help, "put here: "+e.replacement)
		}
	}
}

// correctAll applies corrections to a proposed formula until none remains. It returns "" if the result is
// invalid, because a wrong proposal is worse than none.
func correctAll(t *sample.Table, source string) string {
	const maxRounds = 8
	for range maxRounds + 1 {
		_, mistakes := compileWithoutSuggestions(t, source, sample.Lever{})
		if len(mistakes) == 0 {
			return source
		}
		i := slices.IndexFunc(mistakes, func(e Mistake) bool { return e.correctedFormula != "" })
		if i < 0 {
			break
		}
		source = mistakes[i].correctedFormula
	}
	return ""
}

// suggest attaches a correction to the latest error: replacement is the new text for the node.
func (r *reporter) suggest(n ast.Node, replacement string) *term {
	from, to := r.span(n)
	e := &r.errs[len(r.errs)-1]
	e.correctedFormula, e.replacement = replaceRange(string(r.runes), from, to, replacement), replacement
	return &term{}
}

// suggestCondition replaces an operand by a comparison. It suggests nothing where the comparison would take
// a neighbour as its operand: `not A - B` does not mean `A == 0 - B`.
func (r *reporter) suggestCondition(n ast.Node, comparison string) *term {
	from, to := r.span(n)
	before, after := Scan(string(r.runes[:from])), Scan(string(r.runes[to:]))
	slices.Reverse(before)
	if joinsConditions(before) && joinsConditions(after) {
		return r.suggest(n, comparison)
	}
	return &term{}
}

// joinsConditions reports whether the first of the tokens, if there is one, can stand beside a whole condition.
func joinsConditions(toks []Token) bool {
	for _, t := range toks {
		if t.Kind != TokenSpace {
			return slices.Contains([]string{"and", "or", "not", "&&", "||", "!", "(", ")"}, t.Text)
		}
		if floorDivision.MatchString(t.Text) {
			return false
		}
	}
	return true
}

// floorDivision matches a comment that its writer probably meant as Python's operator.
var floorDivision = regexp.MustCompile(`^//\s*[0-9A-Z(]`)

// suggestNonZero suggests a comparison for a number that is used as a condition, as in C and Python.
func (r *reporter) suggestNonZero(t *term) *term {
	if _, isCall := t.node.(*ast.CallNode); !t.kind.isNumeric() || (t.attr == nil && !isCall) {
		return &term{}
	}
	if rangeOf(r.table, t.node).low < 0 {
		return r.suggestCondition(t.node, r.source(t.node)+" != 0")
	}
	return r.suggestCondition(t.node, r.source(t.node)+" > 0")
}

// mayShareComparison reports whether a bare attribute is next to a comparison of an attribute with the same kind
// of quantity. That is ambiguous: `IPPROCS or OPPROCS == 0` has one meaning in English and another in C.
func (r *reporter) mayShareComparison(bare *term, beside ast.Node) bool {
	uses := r.attributesIn(beside)
	return bare.attr != nil && !isValue(beside) && slices.ContainsFunc(r.table.List, func(a sample.Attribute) bool {
		return uses&a.Bit != 0 && a.Bit != bare.attr.Bit && a.Type == sample.TypeNumber && a.Unit == bare.attr.Unit
	})
}

// OneLine writes a formula in one line, without its comments.
func OneLine(source string) string {
	var b strings.Builder
	for _, t := range Scan(source) {
		if t.Kind == TokenSpace {
			b.WriteByte(' ')
			continue
		}
		b.WriteString(t.Text)
	}
	return strings.TrimSpace(b.String())
}

// replaceRange returns source with the characters in [from, to) replaced by piece.
func replaceRange(source string, from, to int, piece string) string {
	rs := []rune(source)
	return string(rs[:from]) + piece + string(rs[to:])
}

// numberHelp returns a hint for a comparison of a number with a text.
func numberHelp(left, right *term) string {
	for _, side := range []*term{left, right} {
		if side.kind == kindText && side.attr != nil {
			return fmt.Sprintf("%s is a text: write the other side in quotes", side.attr.Name)
		}
	}
	return ""
}

// suggestUnquoting suggests removing the quotes around a number or a duration.
func (r *reporter) suggestUnquoting(left, right *term) *term {
	literal, other := right, left
	if left.kind == kindText {
		literal, other = left, right
	}
	s, ok := literal.node.(*ast.StringNode)
	if !ok {
		return &term{}
	}
	if isNumber(s.Value) {
		return r.suggest(literal.node, s.Value)
	}
	if n, ok := durationInUnits(s.Value, other.attr); ok {
		return r.suggest(literal.node, n)
	}
	return &term{}
}

// durationInUnits converts a duration to the time unit of an attribute, if the result is a whole number.
func durationInUnits(text string, a *sample.Attribute) (string, bool) {
	d, err := time.ParseDuration(text)
	if err != nil || a == nil {
		return "", false
	}
	unit := map[string]time.Duration{"seconds": time.Second, "microseconds": time.Microsecond}[a.Unit]
	if unit == 0 || d <= 0 || d%unit != 0 {
		return "", false
	}
	return strconv.FormatInt(int64(d/unit), 10), true
}
