package mqsc

import (
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"
)

var (
	recordLine  = regexp.MustCompile(`^((?:AMQ|SIT)\d{4}[A-Z]?): ?(.*)$`)
	echoLine    = regexp.MustCompile(`^(?: {0,5}\d+ : | {7}:)`)
	nextCell    = regexp.MustCompile(`^[A-Z][A-Z0-9]*(?:\(| *$)`)
	bareCell    = regexp.MustCompile(`^[A-Z][A-Z0-9]*  `)
	firstCell   = regexp.MustCompile(` {3,}[A-Z][A-Z0-9]*\(`)
	summaryLine = regexp.MustCompile(`^(?:No|One|\d+) (?:MQSC commands?|commands?|valid MQSC commands?) |^All valid MQSC commands `)
)

// ParseResponses parses a runmqsc report into its AMQ records and their fields. The fields may be in one or
// two columns, or follow the message on one line as command servers and the REST API send them. Banner, echo,
// summary and any unrecognized text are skipped, so it never fails.
//
// Brackets are matched, so a value may hold balanced ones. The end of a free text, such as
// DESCR(smile :) and more), is found by the columns of the layout. A connection with several
// handles becomes one response for each handle.
func ParseResponses(text string) []Response {
	var out []Response
	var body, more []string // field lines and further text lines of the last record
	var last []Field
	flush := func() {
		if len(out) > 0 && len(body) > 0 {
			last = parseFields(body, last)
			out[len(out)-1].Fields = last
		}
		if len(out) > 0 && len(more) > 0 {
			out[len(out)-1].Text += "\n" + strings.Join(more, "\n")
		}
		if i := len(out) - 1; i >= 0 && len(body) > 0 && strings.HasPrefix(out[i].ID, "AMQ8276") {
			out = append(out[:i], splitHandles(out[i])...)
		}
		body, more = body[:0], nil
	}
	var m []string // submatches of header, if it begins a record
	var cell []int // position of the first cell in the header's text
	open, header := false, ""
	for line := range strings.Lines(text) {
		for line != "" && (line[len(line)-1] == '\n' || line[len(line)-1] == '\r') {
			line = line[:len(line)-1]
		}
		if strings.HasPrefix(line, "\t") {
			line = indent + strings.TrimLeft(line, "\t ")
		}
		if rest, ok := strings.CutPrefix(line, indent); open && ok && rest != "" && isKeyByte(rest[0], false) {
			body = append(body, line) // fast path for most lines; the regular expressions below are slow
			continue
		}
		if line != header { // thousands of records begin with the same line
			header, m = line, recordLine.FindStringSubmatch(line)
			if m != nil {
				cell = firstCell.FindStringIndex(m[2])
			}
		}
		switch {
		case m != nil:
			flush()
			text := m[2]
			if cell != nil {
				text, body = text[:cell[0]], []string{text[cell[0]:]}
			}
			out = append(out, Response{ID: m[1], Text: text})
			open = true
		case echoLine.MatchString(line) || summaryLine.MatchString(line):
			flush()
			open = false
		case open && strings.HasPrefix(line, indent):
			body = append(body, line)
		case open && len(body) == 0 && hasMultilineText(out[len(out)-1].ID):
			more = append(more, line)
		case strings.TrimSpace(line) != "":
			flush()
			open = false
		}
	}
	flush()
	return out
}

// hasMultilineText reports whether the message's text continues on the next lines, with the command or a list.
func hasMultilineText(id string) bool {
	return strings.HasPrefix(id, "AMQ8405") || strings.HasPrefix(id, "AMQ8426") || strings.HasPrefix(id, "AMQ8427")
}

// fieldScanner reads the cells in the lines of one record.
type fieldScanner struct {
	lines []string
	row   int
	col   int
}

// parseFields parses one record. Most values equal those of the previous record and share their memory. The
// others are copied, so that retaining a value does not keep the whole report in memory.
func parseFields(lines []string, previous []Field) []Field {
	s := &fieldScanner{lines: lines}
	out, values := make([]Field, 0, 2*len(lines)), make([]string, 0, 2*len(lines))
	for s.row < len(s.lines) {
		key := s.key()
		switch {
		case key == "":
			s.skip()
		case s.peek() == '(':
			s.col++
			inside := s.value(key)
			value, single := singleValue(inside)
			if !single {
				out = append(out, makeField(key, strings.Clone(inside)))
				continue
			}
			if i := len(out); i < len(previous) && len(previous[i].Values) == 1 && previous[i].Values[0] == value {
				value = previous[i].Values[0]
			} else {
				value = strings.Clone(value)
			}
			values = append(values, value)
			out = append(out, Field{Key: key, Values: slices.Clip(values[len(values)-1:])})
		default:
			out = append(out, Field{Key: key, Bare: true})
		}
	}
	if len(out) == 0 {
		return nil
	}
	return out
}

// singleValue handles the common case in which the brackets hold a blank or one word.
func singleValue(inside string) (value string, ok bool) {
	if inside == " " {
		return "", true
	}
	for i := range len(inside) {
		if c := inside[i]; c <= ' ' || c == ',' || c >= utf8.RuneSelf {
			return "", false
		}
	}
	return inside, true
}

func (s *fieldScanner) peek() byte {
	if s.row < len(s.lines) && s.col < len(s.lines[s.row]) {
		return s.lines[s.row][s.col]
	}
	return 0
}

// skip skips one character that cannot start a key and the blanks after it, or moves to the next line.
func (s *fieldScanner) skip() {
	if line := s.lines[s.row]; s.col < len(line) {
		col := s.col + 1
		for strings.HasPrefix(line[col:], "        ") {
			col += 8
		}
		for col < len(line) && line[col] == ' ' {
			col++
		}
		s.col = col
		return
	}
	s.row, s.col = s.row+1, 0
}

func (s *fieldScanner) key() string {
	line := s.lines[s.row]
	start := s.col
	for s.col < len(line) && isKeyByte(line[s.col], s.col > start) {
		s.col++
	}
	return line[start:s.col]
}

func isKeyByte(c byte, inside bool) bool {
	isDigit := c >= '0' && c <= '9'
	return c >= 'A' && c <= 'Z' || (inside && isDigit)
}

// value reads the text in the brackets after the key. A list continues on lines that begin with a comma.
func (s *fieldScanner) value(key string) string {
	var b strings.Builder
	start := s.col - len(key) - 1
	if isFreeText(key) {
		if end := s.textEnd(start); end >= 0 {
			text := s.lines[s.row][s.col:end]
			s.col = end + 1
			return text
		}
	}
	for {
		line := s.lines[s.row]
		end := matching(line, s.col)
		if end < 0 || !cellEnds(line, end+1) {
			// Free text may contain unbalanced brackets, so rely on the columns.
			if byColumn := cellEnd(line, start) - 1; byColumn >= s.col && line[byColumn] == ')' {
				end = byColumn
			}
		}
		if end >= 0 {
			text := line[s.col:end]
			s.col = end + 1
			return b.String() + text
		}
		if s.row+1 == len(s.lines) || !strings.HasPrefix(strings.TrimLeft(s.lines[s.row+1], " "), ",") {
			b.WriteString(strings.TrimRight(line[s.col:], " "))
			s.col = len(line)
			return b.String()
		}
		b.WriteString(strings.TrimRight(line[s.col:], " ") + "\n")
		s.row++
		next := s.lines[s.row]
		s.col = len(next) - len(strings.TrimLeft(next, " ")) + 1
		start = s.col
	}
}

// cellEnds reports whether a cell may end before column at: nothing, two blanks or another cell follows.
func cellEnds(line string, at int) bool {
	rest := line[at:]
	if strings.HasPrefix(rest, "  ") || strings.TrimSpace(rest) == "" {
		return true
	}
	return strings.HasPrefix(rest, " ") && nextCell.MatchString(rest[1:])
}

// cellEnd returns the end of the cell that begins at start, judging by the columns.
func cellEnd(line string, start int) int {
	second := secondColumn(line)
	if start < second && line[second-1] == ' ' && nextCell.MatchString(line[second:]) {
		line = line[:second]
	}
	return len(strings.TrimRight(line, " "))
}

// secondColumn returns the byte offset of the right cell of a line. Columns count characters, not bytes.
func secondColumn(line string) int {
	column := 0
	for i := range line {
		if column == len(indent)+cellWidth {
			return i
		}
		column++
	}
	return len(line)
}

// matching returns the index of the bracket that closes the one just before from, or -1.
func matching(line string, from int) int {
	depth := 0
	for i := from; i < len(line); i++ {
		switch line[i] {
		case '(':
			depth++
		case ')':
			if depth == 0 {
				return i
			}
			depth--
		}
	}
	return -1
}

// makeField splits the text between the brackets into values.
func makeField(key, inside string) Field {
	switch {
	case strings.Contains(inside, "\n"):
		return Field{Key: key, Values: trimAll(strings.Split(inside, "\n"))}
	case strings.Contains(inside, ",") && isPair(key):
		return Field{Key: key, Values: trimAll(strings.SplitN(inside, ",", 2))}
	case strings.Contains(inside, ",") && isList(key):
		return Field{Key: key, Values: trimAll(strings.Split(inside, ","))}
	case strings.TrimSpace(inside) == "":
		return Field{Key: key, Values: []string{""}}
	}
	return Field{Key: key, Values: []string{strings.TrimRight(inside, " ")}}
}

func trimAll(list []string) []string {
	for i := range list {
		list[i] = strings.TrimSpace(list[i])
	}
	return list
}
