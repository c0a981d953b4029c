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

// NotTextError reports input that is not text in a supported encoding.
type NotTextError struct {
	Line int
	Byte byte
}

func (e *NotTextError) Error() string {
	return fmt.Sprintf("line %d holds the byte %#02x: this is no text file in UTF-8, UTF-16 or Windows-1252", e.Line, e.Byte)
}

// LegacyText is the warning for a line that is not UTF-8. See Reader.Legacy.
const LegacyText = "it is not UTF-8, and was read as Windows-1252"

// textReader converts UTF-16, which PowerShell writes, to UTF-8, and Windows and old Mac line ends to \n. It
// never waits for more input than is available, so it works on an interactive terminal.
type textReader struct {
	in    io.Reader
	begun bool
	cr    bool // the last line ended with \r, so a following \n is dropped
}

// Text returns a reader that converts UTF-16 input to UTF-8 and every line end to \n.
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
		n = t.lineEnds(p[:n])
		if n > 0 || err != nil || len(p) == 0 {
			return n, err
		}
	}
}

// begin detects UTF-16 from the first bytes.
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

// lineEnds converts every line end to \n in place and returns the new length.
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

// utf8Line returns a line as UTF-8. A line that is not valid UTF-8 is decoded as Windows-1252, which older
// Windows editors write.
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
		if r >= 0x80 && r < 0xa0 || r == utf8.RuneError { // undefined in Windows-1252
			return nil, false, &NotTextError{number, c}
		}
		out = utf8.AppendRune(out, r)
	}
	return out, true, nil
}
