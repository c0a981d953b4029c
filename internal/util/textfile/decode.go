package textfile

import (
	"bytes"
	"fmt"
	"io"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// NewReader removes a byte order mark, and converts UTF-16 that has one to UTF-8. It leaves other bytes
// unchanged, so that a password or a message is not altered.
func NewReader(in io.Reader) io.Reader {
	return transform.NewReader(in, unicode.BOMOverride(transform.Nop))
}

// Unicode is NewReader for a whole file.
func Unicode(data []byte) []byte {
	text, _ := io.ReadAll(NewReader(bytes.NewReader(data))) // neither the source nor the conversion can fail
	return text
}

// Decode returns the text of a file, with the error of Check.
func Decode(data []byte) (string, error) {
	text := strings.TrimSuffix(string(Unicode(data)), "\x1a") // the DOS end-of-file marker
	return text, Check(text, 1)
}

// NotTextError reports the first byte that is not UTF-8 text.
type NotTextError struct {
	Line, Column int
	Byte         byte
}

func (e *NotTextError) Error() string {
	return fmt.Sprintf("the file is not UTF-8 text: line %d holds the byte %#02x; save it as UTF-8", e.Line, e.Byte)
}

// Check returns a *NotTextError if a text, which begins in the given line, is not UTF-8 or holds a zero byte.
func Check(text string, line int) error {
	column := 1
	for i, r := range text {
		switch {
		case r == 0, r == utf8.RuneError && !strings.HasPrefix(text[i:], "\ufffd"):
			return &NotTextError{line, column, text[i]}
		case r == '\n', r == '\r' && !strings.HasPrefix(text[i:], "\r\n"):
			line, column = line+1, 0
		}
		column++
	}
	return nil
}
