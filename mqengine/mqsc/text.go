package mqsc

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/situationd/situationd/internal/util/textfile"
)

// NotTextError is an input that is no text in an encoding that is known here.
type NotTextError struct {
	Line int
	Byte byte
}

func (e *NotTextError) Error() string {
	return fmt.Sprintf("line %d holds the byte %#02x: this is no text file in UTF-8, UTF-16 or Windows-1252", e.Line, e.Byte)
}

// LegacyText says what was made of a line that is not UTF-8, see Reader.Legacy.
const LegacyText = "it is not UTF-8, and was read as Windows-1252"

// textReader gives an input as UTF-8 with \n behind each line, whatever editor or shell
// wrote it: UTF-16 as PowerShell does, the line ends of Windows and of old Macs. It waits
// for no more than the input has, so a person can type at the other end.
type textReader struct {
	in    io.Reader
	begun bool
	cr    bool // the last line ended with \r: a \n that follows belongs to it
}

// Text gives a file of MQ's as UTF-8 with \n behind each line, whoever saved it.
func Text(in io.Reader) io.Reader { return &textReader{in: in} }

func (t *textReader) Read(p []byte) (int, error) {
	if !t.begun {
		t.begun = true
		if err := t.begin(); err != nil {
			return 0, err
		}
	}
	for {
		n, err := t.in.Read(p)
		if n = t.lineEnds(p[:n]); n > 0 || err != nil || len(p) == 0 {
			return n, err
		}
	}
}

// begin looks at the first bytes, which tell UTF-16.
func (t *textReader) begin() error {
	first := make([]byte, 512)
	n, err := io.ReadAtLeast(t.in, first, 1)
	if n == 1 && first[0] >= 0xfe { // half a byte order mark
		var more int
		more, err = io.ReadAtLeast(t.in, first[1:], 1)
		n += more
	}
	if err != nil && !errors.Is(err, io.EOF) && !errors.Is(err, io.ErrUnexpectedEOF) {
		return err
	}
	first = first[:n]
	t.in = io.MultiReader(bytes.NewReader(first), t.in)
	if littleEndian, ok := textfile.DetectUTF16(first); ok {
		t.in = transform.NewReader(t.in, unicode.UTF16(unicode.Endianness(littleEndian), unicode.UseBOM).NewDecoder())
	}
	return nil
}

// lineEnds makes every line end a \n, in place, and gives the new length.
func (t *textReader) lineEnds(b []byte) int {
	n := 0
	for _, c := range b {
		after := t.cr
		t.cr = c == '\r'
		if t.cr {
			c = '\n'
		} else if c == '\n' && after {
			continue
		}
		b[n] = c
		n++
	}
	return n
}

// utf8Line gives a line in UTF-8. One that is not can be of an older editor of Windows.
func utf8Line(line []byte, number int) (_ []byte, legacy bool, err error) {
	if i := bytes.IndexByte(line, 0); i >= 0 {
		return nil, false, &NotTextError{number, 0}
	}
	if utf8.Valid(line) {
		return line, false, nil
	}
	out := make([]byte, 0, len(line)+16)
	for _, c := range line {
		r := charmap.Windows1252.DecodeByte(c)
		if r >= 0x80 && r < 0xa0 || r == utf8.RuneError { // it has no such character
			return nil, false, &NotTextError{number, c}
		}
		out = utf8.AppendRune(out, r)
	}
	return out, true, nil
}
