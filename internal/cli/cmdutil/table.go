package cmdutil

import (
	"io"
	"os"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/rivo/uniseg"
	"golang.org/x/term"
)

// Column is one column of a table. If the terminal is too narrow, the table applies the options below in order
// until it fits.
type Column struct {
	Head string
	// Times marks a column of timestamps. They are shortened, for example by omitting today's date.
	Times bool
	// Wrap lets long cells continue on the following lines.
	Wrap bool
	// Least is the minimum width to which long cells may be cut. 0 means that they are never cut.
	Least int
	// Spare marks a column that may be omitted. The rightmost such column is omitted first.
	Spare bool
}

// table is a text table that fits itself to a terminal.
type table struct {
	columns []Column
	rows    [][]string
}

func NewTable(columns ...Column) *table { return &table{columns: columns} }

// Add adds a row. It replaces control characters, so that they never reach a terminal.
func (t *table) Add(cells ...string) {
	for i := range cells {
		cells[i] = strings.ReplaceAll(OneLine(cells[i]), "\t", " ")
	}
	t.rows = append(t.rows, cells)
}

const (
	gap       = 2  // spaces between columns
	leastWrap = 28 // the minimum width of a wrapped column
)

// Write prints the table within the given width. 0 means no limit.
func (t *table) Write(w io.Writer, width int) error {
	var b strings.Builder
	widths := t.widths()
	if width > 0 && total(widths) > width {
		widths = t.fit(width)
	}
	heads := make([]string, len(t.columns))
	for i := range t.columns {
		heads[i] = t.columns[i].Head
	}
	for _, row := range append([][]string{heads}, t.rows...) {
		t.line(&b, row, widths)
	}
	_, err := io.WriteString(w, b.String())
	return err
}

// widths returns the width of the longest cell in each column.
func (t *table) widths() []int {
	out := make([]int, len(t.columns))
	for i := range t.columns {
		out[i] = uniseg.StringWidth(t.columns[i].Head)
		for _, row := range t.rows {
			out[i] = max(out[i], uniseg.StringWidth(row[i]))
		}
	}
	return out
}

func total(widths []int) int {
	sum := -gap
	for _, w := range widths {
		sum += w + gap
	}
	return sum
}

// fit narrows the table to the given width, as far as its columns allow.
func (t *table) fit(width int) []int {
	now := time.Now()
	for i, c := range t.columns {
		for _, row := range t.rows {
			if c.Times {
				row[i] = shortTime(row[i], now)
			}
		}
	}
	for {
		widths := t.widths()
		over := total(widths) - width
		over = t.shrink(widths, over, func(c Column) int { return map[bool]int{true: leastWrap}[c.Wrap] })
		over = t.shrink(widths, over, func(c Column) int { return c.Least })
		spare := -1
		for i, c := range t.columns {
			if c.Spare {
				spare = i
			}
		}
		if over <= 0 || spare < 0 {
			return widths
		}
		t.columns = slices.Delete(slices.Clone(t.columns), spare, spare+1)
		for i := range t.rows {
			t.rows[i] = slices.Delete(t.rows[i], spare, spare+1)
		}
	}
}

// shrink narrows the widest columns first, down to the minimum that least returns. A minimum of 0
// leaves a column unchanged. It returns the remaining excess.
func (t *table) shrink(widths []int, over int, least func(Column) int) int {
	for ; over > 0; over-- {
		widest := -1
		for i, c := range t.columns {
			if l := least(c); l > 0 && widths[i] > l && (widest < 0 || widths[i] > widths[widest]) {
				widest = i
			}
		}
		if widest < 0 {
			return over
		}
		widths[widest]--
	}
	return over
}

// line writes one row, on as many lines as its cells need.
func (t *table) line(b *strings.Builder, row []string, widths []int) {
	cells, height := make([][]string, len(row)), 1
	for i, text := range row {
		cells[i] = []string{cut(text, widths[i])}
		if t.columns[i].Wrap {
			cells[i] = Wrapped(text, widths[i])
		}
		height = max(height, len(cells[i]))
	}
	for n := range height {
		line, due := "", 0 // the text so far, and the spaces due before the next cell
		for i := range cells {
			text := ""
			if n < len(cells[i]) {
				text = cells[i][n]
			}
			if text != "" {
				line += strings.Repeat(" ", due) + text
				due = 0
			}
			due += widths[i] - uniseg.StringWidth(text) + gap
		}
		b.WriteString(line + "\n")
	}
}

// cut shortens a text to a width, and ends it with an ellipsis.
func cut(text string, width int) string {
	if uniseg.StringWidth(text) <= width {
		return text
	}
	var b strings.Builder
	left := width - 1
	for g := uniseg.NewGraphemes(text); g.Next() && g.Width() <= left; {
		b.WriteString(g.Str())
		left -= g.Width()
	}
	return b.String() + "…"
}

// Wrapped splits a text into lines, at spaces or at separators within a long word.
func Wrapped(text string, width int) []string {
	var lines []string
	line := ""
	for word := range strings.FieldsSeq(text) {
		if line != "" && uniseg.StringWidth(line)+1+uniseg.StringWidth(word) <= width {
			line += " " + word
			continue
		}
		if line != "" {
			lines = append(lines, line)
		}
		for line = word; uniseg.StringWidth(line) > width; {
			head := strings.TrimSuffix(cut(line, width+1), "…")
			if i := strings.LastIndexAny(head, "|,/"); i > 0 {
				head = head[:i+1]
			}
			if head == "" {
				break // a single character is wider than the column
			}
			lines = append(lines, head)
			line = line[len(head):]
		}
	}
	return append(lines, line)
}

// secondColumn matches the label at the start of a line, with the spaces after it.
var secondColumn = regexp.MustCompile(`^ *\S+( \S+)* {2,}`)

// Folded wraps the lines of a text that are too long for a terminal. If a line starts with a label,
// the rest is indented to the text after the label.
func Folded(text string, width int) string {
	if width <= 0 {
		return text
	}
	var b strings.Builder
	for line := range strings.Lines(text) {
		line = strings.TrimSuffix(line, "\n")
		indent := uniseg.StringWidth(secondColumn.FindString(line))
		if uniseg.StringWidth(line) <= width || width-indent < leastWrap {
			b.WriteString(line + "\n")
			continue
		}
		label := line[:len(secondColumn.FindString(line))]
		for _, part := range Wrapped(line[len(label):], width-indent) {
			b.WriteString(label + part + "\n")
			label = strings.Repeat(" ", indent)
		}
	}
	return b.String()
}

// shortTime shortens a timestamp by omitting today's date, or the year.
func shortTime(text string, now time.Time) string {
	at, err := time.Parse(time.RFC3339Nano, text)
	if err != nil {
		return text
	}
	at, now = at.UTC(), now.UTC()
	switch {
	case at.Format(time.DateOnly) == now.Format(time.DateOnly):
		return at.Format("15:04:05Z")
	case now.Sub(at) < 300*24*time.Hour:
		return at.Format("01-02 15:04Z")
	}
	return at.Format(time.DateOnly)
}

// TerminalSize returns the size of the terminal behind w, or zeros if w is not a terminal.
func TerminalSize(w io.Writer) (width, height int) {
	file, ok := Raw(w).(*os.File)
	if !ok || !term.IsTerminal(int(file.Fd())) {
		return 0, 0
	}
	width, height, err := term.GetSize(int(file.Fd()))
	if err != nil {
		return 0, 0
	}
	return width, height
}
