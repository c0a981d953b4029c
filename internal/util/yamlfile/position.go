package yamlfile

import (
	"strings"
	"unicode/utf8"

	"gopkg.in/yaml.v3"
)

// At is the position of a node, with the length of its text on that line.
func (d *Document) At(n *yaml.Node) Place {
	if n == nil {
		return Place{Line: 1, Column: 1, Length: 1}
	}
	p := Place{Line: n.Line, Column: n.Column, Length: 1}
	if n.Kind == yaml.ScalarNode {
		p.Length = d.scalarLength(n)
	}
	return p
}

// scalarLength returns the length of a scalar on its first line, including quotes.
func (d *Document) scalarLength(n *yaml.Node) int {
	switch n.Style &^ yaml.TaggedStyle {
	case yaml.LiteralStyle, yaml.FoldedStyle:
		return 1
	}
	positions := d.charPositions(n)
	length := utf8.RuneCountInString(n.Value)
	if len(positions) > 0 && positions[len(positions)-1].line == n.Line {
		length = positions[len(positions)-1].col + 1 - n.Column
	} else if len(positions) > 0 {
		length = utf8.RuneCountInString(strings.TrimRight(d.line(n.Line), " ")) + 1 - n.Column
	}
	if n.Style&(yaml.DoubleQuotedStyle|yaml.SingleQuotedStyle) != 0 && len(positions) > 0 && positions[len(positions)-1].line == n.Line {
		length++
	}
	return max(length, 1)
}

// Stretch returns the position in the file of the characters [from, to) of a scalar's value.
func (d *Document) Stretch(n *yaml.Node, from, to int) Place {
	positions := d.charPositions(n)
	if from < 0 || from >= len(positions) {
		if len(positions) > 0 && from == len(positions) { // just after the end
			last := positions[len(positions)-1]
			return Place{Line: last.line, Column: last.col, Length: 1}
		}
		return d.At(n)
	}
	p := Place{Line: positions[from].line, Column: positions[from].col, Length: 1}
	for i := from; i < to && i < len(positions) && positions[i].line == p.Line; i++ {
		p.Length = positions[i].col + 1 - p.Column
	}
	return p
}

type charPosition struct{ line, col int }

// charPositions returns the position in the file of each character of a scalar's value. It walks the file
// and the value side by side, skipping folded white space and decoding escapes, so it works for
// every style of scalar. It returns nil if the two do not match.
func (d *Document) charPositions(n *yaml.Node) []charPosition {
	w := scalarWalker{d: d, line: n.Line, lineText: d.runesOf(n.Line), col: n.Column}
	w.skipProperties()
	style := n.Style &^ yaml.TaggedStyle
	switch style {
	case yaml.LiteralStyle, yaml.FoldedStyle:
		w.nextLine()
	case yaml.DoubleQuotedStyle, yaml.SingleQuotedStyle:
		w.col++
	}
	out := make([]charPosition, 0, len(n.Value))
	for _, want := range n.Value {
		s, ok := w.consume(want, style)
		if !ok {
			return nil
		}
		out = append(out, s)
	}
	return out
}

// scalarWalker reads a scalar's characters from the file. col is the column of the next character.
type scalarWalker struct {
	d        *Document
	line     int
	col      int
	lineText []rune // the whole line
}

// skipProperties steps over an anchor and a tag, which stand before the value.
func (w *scalarWalker) skipProperties() {
	for w.peek() == '&' || w.peek() == '!' {
		for !isBlank(w.peek()) {
			w.advance()
		}
		for isBlank(w.peek()) && w.line <= len(w.d.lines) {
			w.advance()
		}
	}
}

func (w *scalarWalker) nextLine() {
	w.line++
	w.lineText, w.col = w.d.runesOf(w.line), 1
}

// peek returns the next character, or a newline at the end of a line.
func (w *scalarWalker) peek() rune {
	if w.col-1 < len(w.lineText) {
		return w.lineText[w.col-1]
	}
	return '\n'
}

func (w *scalarWalker) advance() {
	if w.peek() == '\n' {
		w.nextLine()
		return
	}
	w.col++
}

// consume moves past the next character of the value, and returns its position in the file.
func (w *scalarWalker) consume(want rune, style yaml.Style) (charPosition, bool) {
	if want == ' ' || want == '\n' || want == '\t' {
		s := charPosition{w.line, w.col}
		if got := w.peek(); (isBlank(got) && style != yaml.DoubleQuotedStyle) || got == want {
			w.advance()
			return s, true
		} else if isBlank(got) {
			w.advance()
			return s, true
		}
		if style == yaml.DoubleQuotedStyle && w.peek() == '\\' {
			return s, w.skipEscape(want)
		}
		return s, true // folding replaced line breaks with this blank
	}
	for isBlank(w.peek()) {
		if w.line > len(w.d.lines) {
			return charPosition{}, false
		}
		w.advance()
	}
	s := charPosition{w.line, w.col}
	switch got := w.peek(); {
	case style == yaml.DoubleQuotedStyle && got == '\\':
		if (w.col < len(w.lineText) && w.lineText[w.col] == '\n') || w.col >= len(w.lineText) { // a continued line
			w.nextLine()
			return w.consume(want, style)
		}
		return s, w.skipEscape(want)
	case got != want:
		return charPosition{}, false
	case style == yaml.SingleQuotedStyle && got == '\'':
		w.col += 2
	default:
		w.col++
	}
	return s, true
}

func isBlank(r rune) bool { return r == ' ' || r == '\n' || r == '\t' }

// skipEscape steps over one escape of a double-quoted scalar that stands for want.
func (w *scalarWalker) skipEscape(want rune) bool {
	if w.col >= len(w.lineText) {
		return false
	}
	switch w.lineText[w.col] {
	case 'x':
		w.col += 4
	case 'u':
		w.col += 6
	case 'U':
		w.col += 10
	case '"', '\\', '/':
		if w.lineText[w.col] != want {
			return false
		}
		w.col += 2
	default:
		w.col += 2
	}
	return true
}
