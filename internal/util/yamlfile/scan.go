package yamlfile

import (
	"strings"
	"unicode"
)

// Bounds of a file.
const (
	maxFileBytes = 1 << 20
	maxNesting   = 32
)

// yamlScanner follows YAML's syntax just far enough to know where values begin. It finds common
// mistakes that YAML would misread. The parser's own errors name a line at best, and it accepts
// some of these mistakes silently.
type yamlScanner struct {
	d            *Document
	anchors      map[string]bool
	line         int // from 1
	runes        []rune
	pos          int
	openBrackets []openBracket // open [ and {
	parentIndent int           // indentation of the last key or dash, for block scalars
	lastKey      string        // the key of the value being read
	mayContinue  bool          // an unquoted text may continue on the next line
	openQuote    *Place        // an open quote
	// Possible mistakes are reported only if the parser fails too. Definite ones are always reported.
	possible    []finding
	definite    []finding
	tooDeep     bool
	indents     indentTracker
	atLineStart bool // no dash or key of this line was read yet
	quoteCol    int  // where the last quoted text began, from 0
	quoteChar   rune // the quote with which it began
}

type openBracket struct {
	r  rune
	at Place
}

type finding struct {
	at      Place
	code    string
	message string
	help    string
}

func scanYAML(d *Document) *yamlScanner {
	s := &yamlScanner{d: d, anchors: map[string]bool{}}
	for s.line = 1; s.line <= len(d.lines) && !s.tooDeep; s.line++ {
		s.runes, s.pos = []rune(d.line(s.line)), 0
		s.scanLine()
	}
	if s.openQuote != nil {
		s.reportPossible(*s.openQuote, "", "this quote is never closed")
	}
	for _, f := range s.openBrackets {
		s.reportPossible(f.at, "", "this "+string(f.r)+" is never closed")
	}
	if s.indents.mistake != nil {
		s.possible = append(s.possible, *s.indents.mistake)
	}
	return s
}

func (s *yamlScanner) reportDefinite(at Place, help, message string) {
	s.definite = append(s.definite, finding{at, "yaml", message, help})
}

func (s *yamlScanner) reportPossible(at Place, help, message string) {
	s.possible = append(s.possible, finding{at, "yaml", message, help})
}

// placeAt returns a Place on the current line. from and to count characters from 0.
func (s *yamlScanner) placeAt(from, to int) Place { return Place{s.line, from + 1, max(to-from, 1)} }

func (s *yamlScanner) scanLine() {
	switch {
	case s.openQuote != nil:
		if !s.scanQuoted(s.runes) {
			return
		}
		s.checkAfterQuote()
	case len(s.openBrackets) == 0:
		if s.scanIndentation() {
			return
		}
	}
	s.scanValue()
}

// scanIndentation reads the leading blanks of a line, and reports whether the rest can be skipped.
func (s *yamlScanner) scanIndentation() bool {
	end := s.skipBlanksFrom(0)
	if end == len(s.runes) || s.runes[end] == '#' {
		return true
	}
	for i, r := range s.runes[:end] {
		if r == '\t' {
			s.reportDefinite(s.placeAt(i, i+1), "", "this line is indented with a tab; YAML needs spaces")
			break
		}
	}
	isDirective := s.runes[end] == '%' && end == 0
	if isDirective || strings.HasPrefix(string(s.runes), "---") || strings.HasPrefix(string(s.runes), "...") {
		return true // a directive or a document mark; the parser checks these
	}
	s.atLineStart = true
	if s.mayContinue && end > s.parentIndent { // continues the text of the previous line
		if m := dashOrKey.FindStringSubmatch(string(s.runes[end:])); m != nil { // more likely a misindented dash or key
			s.recordEntry(end, m[2])
		}
		return true
	}
	s.pos = end
	s.parentIndent = end
	s.lastKey = ""
	s.mayContinue = false
	return false
}

// scanValue scans the rest of the line, from a position where a value or key may begin.
func (s *yamlScanner) scanValue() {
	for s.pos < len(s.runes) {
		s.skipBlanks()
		if s.pos >= len(s.runes) || s.atComment() {
			return
		}
		r := s.runes[s.pos]
		switch {
		case len(s.openBrackets) == 0 && (r == '-' || r == '?') && s.isBlankOrEnd(s.pos+1):
			if s.lastKey != "" {
				s.reportIndicatorAsValue(r)
				return
			}
			s.parentIndent = s.pos
			s.recordEntry(s.pos, "")
			s.pos++
		case len(s.openBrackets) == 0 && (r == '|' || r == '>') && s.atBlockHeader():
			s.indents.markValueSeen()
			s.skipBlock()
			return
		case r == '"' || r == '\'':
			s.openQuote = &Place{s.line, s.pos + 1, 1}
			s.quoteCol = s.pos
			s.quoteChar = r
			s.pos++
			if !s.scanQuoted(s.runes) {
				return
			}
			s.checkAfterQuote()
		case r == '[' || r == '{':
			s.scanOpeningBracket(r)
		case len(s.openBrackets) > 0 && (r == ']' || r == '}'):
			s.scanClosingBracket()
		case len(s.openBrackets) > 0 && (r == ',' || r == ':'):
			s.pos++
			if r == ',' {
				s.lastKey = ""
			}
		case r == '&' && s.scanAnchor():
		default:
			s.scanUnquoted()
		}
	}
}

// reportIndicatorAsValue reports a - or ? after a key, where neither is allowed.
func (s *yamlScanner) reportIndicatorAsValue(r rune) {
	at := s.placeAt(s.pos, len(s.runes))
	if r == '-' {
		s.reportPossible(at, "write the list in lines of its own, or in [ ]", "a list with - may not begin on the same line as its key")
		return
	}
	s.reportPossible(at, "write: "+s.withKey(Quote(strings.TrimSpace(string(s.runes[s.pos:])))), "a value cannot start with ? in YAML; put it in quotes")
}

func (s *yamlScanner) skipBlanks() { s.pos = s.skipBlanksFrom(s.pos) }

// skipBlanksFrom steps over blanks. It replaces Unicode spaces in the text with plain blanks.
func (s *yamlScanner) skipBlanksFrom(i int) int {
	for ; i < len(s.runes) && (s.runes[i] == ' ' || s.runes[i] == '\t' || isLookalikeSpace(s.runes[i])); i++ {
		if isLookalikeSpace(s.runes[i]) {
			s.runes[i] = ' '
			s.d.lines[s.line-1] = string(s.runes)
		}
	}
	return i
}

// recordEntry records a key of a block mapping, or a dash if key is empty.
func (s *yamlScanner) recordEntry(column int, key string) {
	entry := indentLevel{column: column, line: s.line, isList: key == "", description: key}
	if key == "" {
		entry.description = thisEntry + "item"
	}
	if s.atLineStart {
		s.indents.startLine(entry, s.placeAt(column, column+len([]rune(key))))
	} else {
		s.indents.addNested(entry)
	}
	s.atLineStart = false
}

func (s *yamlScanner) atComment() bool {
	return s.runes[s.pos] == '#' && (s.pos == 0 || s.isBlankOrEnd(s.pos-1))
}

func (s *yamlScanner) isBlankOrEnd(i int) bool {
	return i >= len(s.runes) || s.runes[i] == ' ' || s.runes[i] == '\t' || isLookalikeSpace(s.runes[i])
}

func (s *yamlScanner) scanOpeningBracket(r rune) {
	s.indents.markValueSeen()
	s.openBrackets = append(s.openBrackets, openBracket{r, s.placeAt(s.pos, s.pos+1)})
	s.pos++
	if len(s.openBrackets) > maxNesting {
		s.definite = append(s.definite, finding{s.placeAt(s.pos-1, s.pos), "too-deep", "this is nested too deeply", ""})
		s.tooDeep = true
		s.pos, s.openBrackets = len(s.runes), nil
	}
}

func (s *yamlScanner) scanClosingBracket() {
	s.pos++
	last := s.openBrackets[len(s.openBrackets)-1].r
	closing := s.runes[s.pos-1]
	leavesListOpen := last == '[' && closing != ']'
	leavesMapOpen := last == '{' && closing != '}'
	if leavesListOpen || leavesMapOpen {
		s.reportPossible(s.placeAt(s.pos-1, s.pos), "", "this "+string(closing)+" closes nothing")
		return
	}
	s.openBrackets = s.openBrackets[:len(s.openBrackets)-1]
	if len(s.openBrackets) == 0 {
		s.skipBlanks()
		if s.pos < len(s.runes) && !s.atComment() && s.runes[s.pos] != ':' {
			s.reportPossible(s.placeAt(s.pos, len(s.runes)), "", "there is text after the closing bracket")
			s.pos = len(s.runes)
		} else if s.pos < len(s.runes) && s.runes[s.pos] == ':' {
			s.pos++
		}
	}
}

// scanQuoted scans to the end of a quoted text, and reports whether it ends on this line.
func (s *yamlScanner) scanQuoted(rs []rune) bool {
	quoteChar := s.quoteChar
	for ; s.pos < len(rs); s.pos++ {
		switch {
		case quoteChar == '"' && rs[s.pos] == '\\':
			s.pos++
		case rs[s.pos] == quoteChar && quoteChar == '\'' && s.pos+1 < len(rs) && rs[s.pos+1] == '\'':
			s.pos++
		case rs[s.pos] == quoteChar:
			s.pos++
			s.openQuote = nil
			return true
		}
	}
	return false
}

// checkAfterQuote checks the text that follows a closing quote.
func (s *yamlScanner) checkAfterQuote() {
	from := s.pos
	s.skipBlanks()
	if isKey := s.pos < len(s.runes) && s.runes[s.pos] == ':'; isKey && len(s.openBrackets) == 0 {
		s.recordEntry(s.quoteCol, thisEntry+"key")
	} else if !isKey {
		s.indents.markValueSeen()
	}
	switch {
	case s.pos >= len(s.runes), s.atComment():
	case s.runes[s.pos] == ':':
		s.pos++
	case len(s.openBrackets) > 0 && (s.runes[s.pos] == ',' || s.runes[s.pos] == ']' || s.runes[s.pos] == '}'):
	default:
		s.reportPossible(s.placeAt(from, len(s.runes)), "", "there is text after the closing quote; put all of it into the quotes")
		s.pos = len(s.runes)
	}
}

// atBlockHeader reports whether the | or > here begins a block of text.
func (s *yamlScanner) atBlockHeader() bool {
	rest := strings.TrimLeft(string(s.runes[s.pos+1:]), "+-0123456789")
	rest = strings.TrimSpace(rest)
	return rest == "" || strings.HasPrefix(rest, "#")
}

// skipBlock steps over the lines of a block scalar, whose content needs no checks.
func (s *yamlScanner) skipBlock() {
	contentIndent := -1
	for n := s.line + 1; n <= len(s.d.lines); n++ {
		line := s.d.line(n)
		indent := len(line) - len(strings.TrimLeft(line, " "))
		if strings.TrimSpace(line) == "" {
			continue
		}
		if contentIndent < 0 {
			contentIndent = indent
		}
		if contentIndent <= s.parentIndent || indent < contentIndent {
			return
		}
		s.line = n
	}
}

// scanAnchor steps over &name, which marks a value for *name.
func (s *yamlScanner) scanAnchor() bool {
	end := skipWhile(s.runes, s.pos+1, isAnchorChar)
	if end == s.pos+1 || !s.isBlankOrEnd(end) {
		return false
	}
	s.anchors[string(s.runes[s.pos+1:end])] = true
	s.pos = end
	return true
}

func isAnchorChar(r rune) bool {
	isLetterOrDigit := r < unicode.MaxASCII && (unicode.IsLetter(r) || unicode.IsDigit(r))
	return r == '_' || r == '-' || isLetterOrDigit
}

// scanUnquoted scans and checks an unquoted key or value.
func (s *yamlScanner) scanUnquoted() {
	from := s.pos
	end, isKey := s.unquotedEnd(from)
	raw := strings.TrimRightFunc(string(s.runes[from:end]), unicode.IsSpace)
	to := from + len([]rune(raw))
	if isKey {
		if s.lastKey != "" && len(s.openBrackets) == 0 {
			s.reportPossible(s.placeAt(end, end+1), "", "a colon followed by a blank begins a value; put the text in quotes")
		}
		if len(s.openBrackets) == 0 {
			s.parentIndent = from
			s.recordEntry(from, raw)
		}
		s.lastKey, s.pos = raw, end+1
		s.checkSpecialChars(raw, from, to)
		s.reportMissingSpace(raw, from)
		return
	}
	if len(s.openBrackets) == 0 && s.atLineStart && !s.indents.awaitsValue && len(s.indents.stack) > 0 && !s.reportMissingSpace(raw, from) {
		s.reportPossible(s.placeAt(from, to), "write KEY: VALUE, or indent it like the text that it continues", "this line is neither a key with its value nor part of the text above")
	}
	s.indents.markValueSeen()
	s.skipBlanksFrom(to)
	s.pos, s.mayContinue = end, len(s.openBrackets) == 0
	s.checkSpecialChars(raw, from, to)
}

// reportMissingSpace detects key:value, which YAML reads as one word.
func (s *yamlScanner) reportMissingSpace(raw string, from int) bool {
	name, value, ok := strings.Cut(raw, ":")
	if !ok || !s.d.kind.hasKey(name) || strings.HasPrefix(value, "/") {
		return false
	}
	at := from + len([]rune(name))
	s.reportPossible(s.placeAt(at, at+1), "write: "+name+": "+value, "a space is missing after this colon")
	return true
}

// unquotedEnd returns the end of an unquoted text, and whether the text is a key.
func (s *yamlScanner) unquotedEnd(i int) (int, bool) {
	for ; i < len(s.runes); i++ {
		r := s.runes[i]
		switch {
		case r == ':' && s.isBlankOrEnd(i+1), r == ':' && len(s.openBrackets) > 0 && strings.ContainsRune(",[]{}", s.runes[i+1]):
			return i, true
		case r == '#' && i > 0 && s.isBlankOrEnd(i-1):
			return i, false
		case len(s.openBrackets) > 0 && (r == '$' || r == '&') && i+1 < len(s.runes) && s.runes[i+1] == '{':
			if n := strings.IndexRune(string(s.runes[i:]), '}'); n > 0 {
				i += len([]rune(string(s.runes[i:])[:n])) // the name is part of the intended text
			}
		case len(s.openBrackets) > 0 && strings.ContainsRune(",[]{}", r):
			return i, false
		}
	}
	return len(s.runes), false
}

// checkSpecialChars checks an unquoted text for characters that are special to YAML.
func (s *yamlScanner) checkSpecialChars(raw string, from, to int) {
	if raw == "" {
		return
	}
	help := "write: " + s.withKey(Quote(raw))
	switch raw[0] {
	case '*':
		if !s.anchors[raw[1:]] && mergeKeyBefore.MatchString(string(s.runes[max(from-maxMergeListLength, 0):from])) {
			s.reportDefinite(s.placeAt(from, to), "correct the name, or write &"+raw[1:]+" before the map to merge", "no earlier map is marked &"+raw[1:])
		} else if !s.anchors[raw[1:]] {
			s.reportDefinite(s.placeAt(from, to), help, "a bare * means something else to YAML; put the pattern in quotes")
		}
	case '!':
		s.reportDefinite(s.placeAt(from, to), help, "a value that starts with ! is a tag to YAML and would be lost; put it in quotes")
	case '&':
		message := "a value that starts with & is an anchor to YAML; put it in quotes"
		s.reportDefinite(s.placeAt(from, to), help, message)
	case '%', '@', '`':
		if strings.HasPrefix(raw, "```") {
			s.reportDefinite(s.placeAt(from, to), "remove this line", "this line is a code fence of Markdown, not a part of the file")
			return
		}
		s.reportPossible(s.placeAt(from, to), help, "a value cannot start with "+raw[:1]+" in YAML; put it in quotes")
	default:
		switch {
		case len(s.openBrackets) == 0:
		case strings.Contains(raw, "${"), strings.Contains(raw, "&{"):
			s.reportDefinite(s.placeAt(from, to), help, "a brace inside [ ] or { } has a special meaning in YAML; put the text in quotes")
		case strings.Contains(raw, "?"):
			s.reportDefinite(s.placeAt(from, to), help, "a ? inside [ ] or { } has a special meaning in YAML; put the text in quotes")
		}
	}
}

// withKey puts the key in front, if the value has one.
func (s *yamlScanner) withKey(value string) string {
	if s.lastKey == "" || s.lastKey == strings.Trim(value, `"'`) {
		return value
	}
	return s.lastKey + ": " + value
}

// Quote puts a text in double quotes, or in single quotes if it contains a double quote or a backslash.
func Quote(s string) string {
	if strings.ContainsAny(s, `"\`) {
		return "'" + strings.ReplaceAll(s, "'", "''") + "'"
	}
	return `"` + s + `"`
}
