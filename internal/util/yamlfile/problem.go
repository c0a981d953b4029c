package yamlfile

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/util/redact"
)

// Severity of a Problem.
type Severity string

// An error prevents a rule file from being loaded; a warning does not.
const (
	SeverityError   Severity = "error"
	SeverityWarning Severity = "warning"
)

// Problem is one finding about a file, with its position. Lines and columns count from 1; columns
// and length are in characters.
type Problem struct {
	File     string   `json:"file"`
	Line     int      `json:"line"`
	Column   int      `json:"column"`
	Length   int      `json:"length"`
	Code     string   `json:"code"`
	Severity Severity `json:"severity"`
	Message  string   `json:"message"`
	Help     []string `json:"help"`
	// Source is the line the problem is on, for the text form. It is empty if the line may hold a secret.
	Source string `json:"-"`
	// IsFlaw marks an error from Document.Flaw, and Rule names its rule.
	IsFlaw bool   `json:"-"`
	Rule   string `json:"-"`
}

// String returns the first line of the text form, in the file:line:column format that editors understand.
func (p Problem) String() string {
	return fmt.Sprintf("%s:%d:%d: %s: %s [%s]", p.File, p.Line, p.Column, p.Severity, shorten(p.Message), p.Code)
}

// maxShown is how many characters of a message or of a line are shown.
const maxShown = 400

// shorten cuts the middle out of a long text. A message can be long because it quotes its input.
func shorten(text string) string {
	if len(text) <= maxShown {
		return text
	}
	runes := []rune(text)
	if len(runes) <= maxShown {
		return text
	}
	return string(runes[:maxShown*3/4]) + " ... " + string(runes[len(runes)-maxShown/4:])
}

// HasErrors reports whether any of the problems is an error.
func HasErrors(ps []Problem) bool {
	return slices.ContainsFunc(ps, func(p Problem) bool { return p.Severity == SeverityError })
}

// FormatText formats problems for people: the message, the source line, carets and the fix.
func FormatText(ps []Problem) []byte {
	var b strings.Builder
	for i := range ps {
		ps[i].writeText(&b)
	}
	return []byte(b.String())
}

func (p *Problem) writeText(b *strings.Builder) {
	b.WriteString(p.String())
	b.WriteByte('\n')
	line, column := excerpt([]rune(strings.TrimRight(redact.Line(p.Source), "\r\n")), p.Column)
	if p.Source != "" && !mayHoldSecret(string(line)) { // a problem from Here has not passed hideSecrets
		fmt.Fprintf(b, "%5d | %s\n", p.Line, printable(line))
		fmt.Fprintf(b, "      | %s%s\n", indentLike(line, column-1), strings.Repeat("^", caretCount(line, column, p.Length)))
	}
	for _, h := range p.Help {
		fmt.Fprintf(b, "      = %s\n", h)
	}
}

// excerpt returns the part of a line to show, and the column's position within that part.
func excerpt(line []rune, column int) ([]rune, int) {
	if len(line) <= maxShown {
		return line, column
	}
	const mark = "..."
	from := max(0, min(column-1-maxShown/4, len(line)-maxShown))
	to := min(from+maxShown, len(line))
	out := []rune{}
	if from > 0 {
		out = append(out, []rune(mark)...)
	}
	column += len(out) - from
	out = append(out, line[from:to]...)
	if to < len(line) {
		out = append(out, []rune(mark)...)
	}
	return out, column
}

// caretCount is how many carets to draw: one per terminal cell, at least one,
// none past the end of the line.
func caretCount(line []rune, column, length int) int {
	from, to := min(max(column-1, 0), len(line)), min(max(column-1, 0)+length, len(line))
	n := 0
	for _, r := range line[from:max(from, to)] {
		n += cellWidth(r)
	}
	return max(n, 1)
}

// indentLike returns white space as wide as the first n characters of line. It keeps tabs, so that
// the carets line up at any tab width.
func indentLike(line []rune, n int) string {
	var b strings.Builder
	for i := range n {
		switch {
		case i < len(line) && line[i] == '\t':
			b.WriteByte('\t')
		case i < len(line):
			b.WriteString(strings.Repeat(" ", cellWidth(line[i])))
		default:
			b.WriteByte(' ')
		}
	}
	return b.String()
}

// printable replaces each control character with a question mark, so that the terminal is safe and
// the columns stay aligned.
func printable(line []rune) string {
	out := slices.Clone(line)
	for i, r := range out {
		if r != '\t' && (r < ' ' || r >= 0x7f && r < 0xa0 || r == 0xfeff) {
			out[i] = '?'
		}
	}
	return string(out)
}

// cellWidth returns the width of a character on a terminal: 0 for combining marks, 2 for East Asian
// wide characters and pictographs.
func cellWidth(r rune) int {
	switch {
	case r >= 0x300 && r <= 0x36f, r == 0x200d, r >= 0xfe00 && r <= 0xfe0f:
		return 0
	case r >= 0x1100 && r <= 0x115f, r >= 0x2e80 && r <= 0xa4cf, r >= 0xac00 && r <= 0xd7a3,
		r >= 0xf900 && r <= 0xfaff, r >= 0xfe30 && r <= 0xfe6f, r >= 0xff00 && r <= 0xff60,
		r >= 0xffe0 && r <= 0xffe6, r >= 0x1f300 && r <= 0x1faff, r >= 0x20000 && r <= 0x3fffd:
		return 2
	}
	return 1
}

// FormatJSON formats problems as one JSON array.
func FormatJSON(ps []Problem) []byte {
	out := make([]Problem, len(ps))
	for i, p := range ps {
		out[i] = p.withHelp()
	}
	b, err := json.MarshalIndent(out, "", "  ")
	if err != nil { // strings and integers only: cannot fail
		return []byte("[]\n")
	}
	return append(b, '\n')
}

// FormatJSONLines formats problems as one JSON object on each line.
func FormatJSONLines(ps []Problem) []byte {
	var out []byte
	for _, p := range ps {
		b, err := json.Marshal(p.withHelp())
		if err != nil {
			continue
		}
		out = append(append(out, b...), '\n')
	}
	return out
}

// withHelp replaces a nil help list with an empty one, so that the JSON never has null.
func (p Problem) withHelp() Problem {
	if p.Help == nil {
		p.Help = []string{}
	}
	return p
}

// FormatGitHub formats problems as workflow commands, which GitHub shows beside the line.
func FormatGitHub(ps []Problem) []byte {
	data := strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A")
	prop := strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A", ":", "%3A", ",", "%2C")
	var b strings.Builder
	for _, p := range ps {
		text := p.Message
		for _, h := range p.Help {
			text += "\n" + h
		}
		fmt.Fprintf(&b, "::%s file=%s,line=%d,col=%d,endColumn=%d,title=%s::%s\n", p.Severity,
			prop.Replace(p.File), p.Line, p.Column, p.Column+max(p.Length, 1), prop.Replace(p.Code), data.Replace(text))
	}
	return []byte(b.String())
}
