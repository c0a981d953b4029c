package mqsc

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/situationd/situationd/internal/util/textfile"
)

// Line is one raw input line, for the echo. Number is the command's number, or 0 for a continuation, comment
// or blank line.
type Line struct {
	Number int
	Text   string
}

// Item is a command of an input, or one comment or blank line between commands.
type Item struct {
	Lines  []Line
	Text   string // the logical command; blank if there is none
	Number int    // the command's number; 0 if there is none
	Line   int    // line in the input where the item begins, from 1
	End    bool   // END, EXIT or QUIT: the rest of the input must not run
	Err    *Error // the command is too long to read
}

// Reader splits an input into commands by the rules of runmqsc. A * in the first column starts a comment. A
// trailing + continues at the first non-blank character of the next line, and a trailing - at its first
// column. A semicolon ends a command, and any text after it on the same line starts the next one.
type Reader struct {
	in     *bufio.Reader
	line   int    // lines read so far
	number int    // commands so far
	rest   string // unread text after a semicolon
	restAt int    // line number of rest
	max    int
	file   io.ReadSeeker // the input, if it can be read twice and is not checked yet
}

// NewReader returns a Reader for r. If r is a file, the first call of Next checks the encoding of all its
// commands, so that a script is not half applied. A terminal or a pipe is read line by line, because
// its writer may wait for each reply.
func NewReader(r io.Reader) *Reader {
	file, _ := r.(io.ReadSeeker)
	return &Reader{in: bufio.NewReader(&lineEndReader{in: textfile.NewReader(r)}), max: MaxCommand, file: file}
}

// checkFile reads the commands of a file once, and returns to their start.
func checkFile(file io.ReadSeeker) error {
	start, err := file.Seek(0, io.SeekCurrent)
	if err != nil {
		return nil //nolint:nilerr // a terminal or a pipe
	}
	r := NewReader(file)
	r.file = nil
	for it := (Item{}); err == nil && !it.End; {
		it, err = r.Next()
	}
	if _, isNotText := errors.AsType[*NotTextError](err); isNotText {
		return err
	}
	_, err = file.Seek(start, io.SeekStart)
	return err
}

// Next returns the next item, or io.EOF at the end. Any other error comes from reading the input.
func (r *Reader) Next() (Item, error) {
	if file := r.file; file != nil {
		r.file = nil
		if err := checkFile(file); err != nil {
			return Item{}, err
		}
	}
	part := partialCommand{max: r.max}
	if rest := strings.TrimLeft(r.rest, "; \t"); rest != "" {
		r.rest = ""
		r.begin(&part, r.restAt)
		if r.take(&part, rest) {
			return part.finish(), nil
		}
	}
	r.rest = ""
	for {
		raw, long, err := r.readLine()
		if err != nil {
			if errors.Is(err, io.EOF) && part.started {
				return part.finish(), nil // the input ended inside a continued command
			}
			return Item{}, err
		}
		ignored := strings.HasPrefix(raw, "*") || strings.TrimSpace(raw) == ""
		switch {
		case !part.started && ignored:
			return Item{Lines: []Line{{Text: raw}}, Line: r.line}, nil
		case !part.started:
			r.begin(&part, r.line)
			part.echo(r.number, raw)
		default:
			part.echo(0, raw)
		}
		if ignored {
			continue
		}
		if long {
			part.tooLong()
			return part.finish(), nil
		}
		if r.take(&part, raw) {
			return part.finish(), nil
		}
	}
}

func (r *Reader) begin(part *partialCommand, line int) {
	r.number++
	part.started = true
	part.item.Number, part.item.Line = r.number, line
}

// take adds a line to the command and reports whether the command is complete.
func (r *Reader) take(part *partialCommand, line string) bool {
	if part.join == '+' {
		line = strings.TrimLeft(line, " \t")
	}
	if end := part.terminator(line); end >= 0 {
		r.rest, r.restAt = line[end+1:], r.line
		part.add(line[:end])
		return true
	}
	trimmed := strings.TrimRightFunc(line, func(r rune) bool { return r == ' ' || r == '\t' || isUnicodeSpace(r) })
	if n := len(trimmed); n > 0 && (trimmed[n-1] == '+' || trimmed[n-1] == '-') {
		part.join = trimmed[n-1]
		part.add(trimmed[:n-1])
		return false
	}
	part.add(line)
	return true
}

// readLine returns the next line without its line end. It truncates a line that is longer than a command may
// be, so that memory stays bounded.
func (r *Reader) readLine() (line string, long bool, err error) {
	var buf []byte
	for {
		part, err := r.in.ReadSlice('\n')
		if room := r.max + 2 - len(buf); len(part) > room {
			part, long = part[:max(room, 0)], true
		}
		buf = append(buf, part...)
		if errors.Is(err, bufio.ErrBufferFull) {
			if !long && bytes.IndexByte(part, 0) >= 0 { // this is no text, so a line end may never come
				break
			}
			continue
		}
		if err != nil && (!errors.Is(err, io.EOF) || len(buf) == 0) {
			return "", false, err
		}
		break
	}
	r.line++
	buf = bytes.TrimSuffix(buf, []byte("\n"))
	buf = bytes.TrimSuffix(buf, []byte("\x1a")) // DOS end-of-file marker
	if long {
		return string(buf), true, nil
	}
	if line = string(buf); strings.HasPrefix(line, "*") { // a comment may be in any code page
		line = strings.ToValidUTF8(line, "?")
	}
	return line, false, textfile.Check(line, r.line)
}

// partialCommand is a command whose lines are still being read.
type partialCommand struct {
	item    Item
	text    strings.Builder
	started bool
	inQuote bool
	join    byte // + or -: how the last line is continued
	size    int  // bytes of all lines, dropped ones too
	max     int
	over    bool
}

func (part *partialCommand) echo(number int, raw string) {
	part.size += len(raw) + 1
	if part.size > part.max {
		part.tooLong()
		return
	}
	part.item.Lines = append(part.item.Lines, Line{Number: number, Text: raw})
}

func (part *partialCommand) add(s string) {
	if part.over || part.text.Len()+len(s) > part.max {
		part.tooLong()
		return
	}
	for i := range len(s) {
		if s[i] == '\'' {
			part.inQuote = !part.inQuote
		}
	}
	part.text.WriteString(s)
}

func (part *partialCommand) tooLong() {
	part.over = true
	part.text.Reset()
}

// terminator returns the index of the first semicolon outside apostrophes, or -1. A doubled apostrophe needs
// no special case: it closes and reopens the quote.
func (part *partialCommand) terminator(line string) int {
	in := part.inQuote
	for i := range len(line) {
		switch line[i] {
		case '\'':
			in = !in
		case ';':
			if !in {
				return i
			}
		}
	}
	return -1
}

func (part *partialCommand) finish() Item {
	it := part.item
	if part.over {
		first := ""
		if len(it.Lines) > 0 {
			first = clip(it.Lines[0].Text)
		}
		it.Err = &Error{ID: idLength, Text: fmt.Sprintf("The command that begins in line %d is longer than %d bytes.", it.Line, part.max), Segment: first}
		return it
	}
	it.Text = part.text.String()
	switch strings.ToUpper(strings.Trim(it.Text, " \t")) {
	case "END", "EXIT", "QUIT":
		it.End = true
	}
	return it
}
