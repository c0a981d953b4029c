package mqsc

import (
	"errors"
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"golang.org/x/text/encoding/unicode"
)

// A file gives the same commands in any encoding and with any line ends.
func TestReader_EncodingsAndLineEnds(t *testing.T) {
	t.Parallel()
	const text = "DEFINE QLOCAL(A) +\n\tDESCR('Grüße')\n* a comment\nDISPLAY QLOCAL(A); PING QMGR\nEND\n"
	utf16 := func(e unicode.Endianness, mark unicode.BOMPolicy) string {
		out, err := unicode.UTF16(e, mark).NewEncoder().String(strings.ReplaceAll(text, "\n", "\r\n"))
		if err != nil {
			t.Fatal(err)
		}
		return out
	}
	for name, saved := range map[string]string{
		"as it is": text, "Windows": strings.ReplaceAll(text, "\n", "\r\n"), "old Mac": strings.ReplaceAll(text, "\n", "\r"),
		"byte order mark": "\ufeff" + text, "no last line end": strings.TrimSuffix(text, "\n"), "DOS": text + "\x1a",
		"PowerShell": utf16(unicode.LittleEndian, unicode.UseBOM), "UTF-16BE": utf16(unicode.BigEndian, unicode.UseBOM),
		"a comment in Shift-JIS": strings.Replace(text, "a comment", "\x92\x8d\x95\xb6\x83L\x83\x85\x81[", 1), "bytes after END": text + "\xff",
	} {
		for _, in := range []io.Reader{strings.NewReader(saved), iotest.OneByteReader(strings.NewReader(saved))} {
			var got []string
			r := NewReader(in)
			for {
				it, err := r.Next()
				if err != nil {
					t.Fatalf("%s: %v", name, err)
				}
				if it.End {
					break
				}
				if it.Text != "" {
					got = append(got, it.Text)
				}
			}
			if want := "DEFINE QLOCAL(A) DESCR('Grüße')|DISPLAY QLOCAL(A)|PING QMGR"; strings.Join(got, "|") != want {
				t.Errorf("%s: %q, want %q", name, got, want)
			}
		}
	}
}

// A file with other bytes is refused before its first command. A pipe is refused at the line.
func TestReader_RefusesOtherEncodings(t *testing.T) {
	t.Parallel()
	for _, line := range []string{"\x00\x01PING QMGR\n", "*\x00 \x00\n\x00", "DEFINE QLOCAL(A) DESCR('\xa3\xf3d\x9f')\n"} {
		text := "PING QMGR\n" + line
		pipe := NewReader(iotest.HalfReader(strings.NewReader(text)))
		if _, err := pipe.Next(); err != nil {
			t.Errorf("%q: %v", text, err)
		}
		for _, r := range []*Reader{NewReader(strings.NewReader(text)), pipe} {
			it, err := r.Next()
			if notText, ok := errors.AsType[*NotTextError](err); !ok || notText.Line != 2 {
				t.Errorf("%q: %+v, %v", text, it, err)
			}
		}
	}
}

// Next returns after each line and does not wait for more input, as an interactive terminal needs.
func TestReader_ReturnsAfterEachLine(t *testing.T) {
	t.Parallel()
	for _, line := range []string{"PING QMGR\n", "PING QMGR\r"} {
		in, out := io.Pipe()
		go func() { _, _ = out.Write([]byte(line)) }()
		if _, err := NewReader(in).Next(); err != nil {
			t.Errorf("%q: %v", line, err)
		}
		_ = in.Close()
	}
}

// In text copied from a word processor or web page, Unicode spaces are read as blanks. Typographic quotes
// give an error that names the character.
func TestParse_CopiedText(t *testing.T) {
	t.Parallel()
	c, err := Parse("DEFINE\u00a0QLOCAL(A)\u2003DESCR('a\u00a0b')")
	if err != nil {
		t.Fatal(err)
	}
	if got, want := c.String(), "DEFINE QLOCAL(A) DESCR('a\u00a0b')"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
	if _, err := Parse("DEFINE QLOCAL(A) DESCR(‘x’)"); err == nil || !strings.Contains(err.Text, "apostrophes ('), not ‘") {
		t.Errorf("%+v", err)
	}
}
