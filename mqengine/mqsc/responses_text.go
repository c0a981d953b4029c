package mqsc

import (
	"slices"
	"strings"
)

// isFreeText reports whether users or applications choose the value of an attribute. Such a
// value is printed without quotes, and may have brackets that do not match.
func isFreeText(key string) bool {
	switch key {
	case "DESCR", "CUSTOM", "TRIGDATA", "USERDATA", "ENVRDATA", "APPLICID", "APPLTAG", "APPLDESC", "RAPPLTAG", "INSTDESC", "LSTERR":
		return true
	}
	return false
}

// maxText bounds the search for the end of a free text. MQ's longest has 256 bytes.
const maxText = 512

// textEnd finds the bracket that closes a free text, which begins at s.col in the cell at start.
// It returns -1 if the layout does not show one.
func (s *fieldScanner) textEnd(start int) int {
	line := strings.TrimRight(s.lines[s.row], " ")
	// Only the first cell of a line can be a left column. In a one-line record, a cell may begin at the second
	// column by chance.
	isFirst := strings.TrimSpace(line[:start]) == ""
	if second := secondColumn(line); isFirst && start < second && second < len(line) && line[second-1] == ' ' {
		if end := len(strings.TrimRight(line[:second], " ")) - 1; end >= s.col && line[end] == ')' && beginsCell(line, second) {
			return end
		}
	}
	for end := s.col; end < min(len(line), s.col+maxText); end++ { // a one-line record has several blanks between cells
		if strings.HasPrefix(line[end:], ")  ") && beginsCell(line, len(line)-len(strings.TrimLeft(line[end+1:], " "))) {
			return end
		}
	}
	if inColumn := start == len(indent) || start == secondColumn(line); inColumn && strings.HasSuffix(line, ")") {
		return len(line) - 1
	}
	return -1
}

// beginsCell reports whether a well-formed cell begins at a column.
func beginsCell(line string, at int) bool {
	if !nextCell.MatchString(line[at:]) && !bareCell.MatchString(line[at:]) {
		return false
	}
	open := at
	for open < len(line) && isKeyByte(line[open], true) {
		open++
	}
	if open == len(line) || line[open] != '(' {
		return true // a bare word
	}
	key, end := line[at:open], matching(line, open+1)
	if isFreeText(key) {
		return true
	}
	if end < 0 {
		return isList(key)
	}
	return cellEnds(line, end+1)
}

// splitHandles returns one response for each handle of a connection. runmqsc prints a connection
// once, with all of its handles below it.
func splitHandles(r Response) []Response {
	isHandle := func(f Field) bool { return f.Key == "OBJNAME" }
	first := slices.IndexFunc(r.Fields, isHandle)
	if first < 0 {
		return []Response{r}
	}
	var out []Response
	for rest := r.Fields[first:]; len(rest) > 0; {
		n := slices.IndexFunc(rest[1:], isHandle) + 1
		if n == 0 {
			n = len(rest)
		}
		out = append(out, Response{ID: r.ID, Text: r.Text, Fields: slices.Concat(r.Fields[:min(first, maxShared)], rest[:n])})
		rest = rest[n:]
	}
	return out
}

// maxShared bounds the attributes of a connection that each of its handles repeats. MQ has about 30.
const maxShared = 64
