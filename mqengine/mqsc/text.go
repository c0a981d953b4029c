package mqsc

import (
	"io"

	"github.com/situationd/situationd/internal/util/textfile"
)

// NotTextError reports input that is neither UTF-8 nor UTF-16 with its byte order mark.
type NotTextError = textfile.NotTextError

// lineEndReader converts Windows and old Mac line ends to \n. It never waits for more input than is
// available, so it works on an interactive terminal.
type lineEndReader struct {
	in io.Reader
	cr bool // the last line ended with \r, so a following \n is dropped
}

func (t *lineEndReader) Read(p []byte) (int, error) {
	for {
		n, err := t.in.Read(p)
		n = t.lineEnds(p[:n])
		if n > 0 || err != nil || len(p) == 0 {
			return n, err
		}
	}
}

// lineEnds converts every line end to \n in place and returns the new length.
func (t *lineEndReader) lineEnds(b []byte) int {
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
