package yamlfile

import (
	"fmt"
	"regexp"
	"strings"
)

// indentLevel is a list or mapping that has not ended yet. column is where its dashes or keys begin, counted from
// 0. The fields line and description refer to its latest entry.
type indentLevel struct {
	column      int
	isList      bool
	line        int
	description string
	items       int
}

// indentTracker tracks the indentation of a file, because the YAML parser reports an indentation error far
// from its line. It keeps a stack of the unfinished lists and mappings, outermost first, and stops at the
// first line that fits none of them.
type indentTracker struct {
	stack []indentLevel
	// awaitsValue is set if the last key or dash has no value yet, so a deeper level may begin.
	awaitsValue bool
	mistake     *finding
}

// startLine records the first dash or key of a line.
func (l *indentTracker) startLine(current indentLevel, at Place) {
	if l.mistake != nil {
		return
	}
	oldStack := l.stack
	n := len(l.stack)
	for n > 0 && l.stack[n-1].column > current.column {
		n--
	}
	if n > 1 && !current.isList && l.stack[n-1].isList && l.stack[n-1].column == current.column && l.stack[n-2].column == current.column {
		n-- // a list may have the same indentation as its key; this is the next key
	}
	mayNest := l.awaitsValue && n == len(oldStack)
	isDeeper := n > 0 && l.stack[n-1].column < current.column
	beginsList := n > 0 && current.isList && !l.stack[n-1].isList
	switch {
	case n == 0 && len(oldStack) > 0:
		l.report(oldStack, current, at)
	case n == 0, mayNest && (isDeeper || beginsList):
		current.items = 1
		l.stack = append(l.stack[:n:n], current)
	case l.stack[n-1].column == current.column && l.stack[n-1].isList == current.isList:
		current.items = l.stack[n-1].items + 1
		l.stack = append(l.stack[:n-1:n-1], current)
	default:
		l.report(oldStack, current, at)
	}
	l.awaitsValue = true
}

// addNested records a dash or key that follows a dash on the same line.
func (l *indentTracker) addNested(current indentLevel) {
	current.items = 1
	l.stack = append(l.stack, current)
	l.awaitsValue = true
}

// markValueSeen notes that the last key or dash has its value.
func (l *indentTracker) markValueSeen() { l.awaitsValue = false }

// report records an indentation error. It suggests the nearest unfinished level of the same kind.
func (l *indentTracker) report(stack []indentLevel, current indentLevel, at Place) {
	var nearest *indentLevel
	for i := range stack {
		o := &stack[i]
		if o.isList == current.isList && (nearest == nil || distance(o, &current) <= distance(nearest, &current)) {
			nearest = o
		}
	}
	if nearest == nil {
		return
	}
	misplaced, reference := current, *nearest
	if current.column < stack[0].column && stack[0].items == 1 { // the first line alone is indented
		misplaced, reference = stack[0], current
		at = Place{misplaced.line, misplaced.column + 1, len([]rune(misplaced.description))}
	}
	l.mistake = &finding{at, "yaml",
		fmt.Sprintf("%s begins in column %d, but %s on line %d begins in column %d; the two must line up", misplaced.description, misplaced.column+1, strings.Replace(reference.description, thisEntry, "the ", 1), reference.line, reference.column+1),
		"indent this line by " + spaces(reference.column)}
}

// thisEntry begins the description of an entry whose key is not shown.
const thisEntry = "this "

func distance(a, b *indentLevel) int { return max(a.column-b.column, b.column-a.column) }

func spaces(n int) string {
	switch n {
	case 0:
		return "no spaces"
	case 1:
		return "1 space"
	}
	return fmt.Sprintf("%d spaces", n)
}

// dashOrKey matches the dash or key at the start of a text.
var dashOrKey = regexp.MustCompile(`^(?:(-)|["']?([A-Za-z_][\w./-]*)["']?:)(?:[ \t]|$)`)
