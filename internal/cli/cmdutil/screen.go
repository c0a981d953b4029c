package cmdutil

import (
	"bytes"
	"io"
	"strings"

	"github.com/situationd/situationd/internal/util/wording"
)

// ANSI control sequences.
const (
	otherScreen = "\x1b[?1049h" // the alternate screen; leaving it restores the terminal's content
	firstScreen = "\x1b[?1049l"
	home        = "\x1b[H"
	clearLine   = "\x1b[K"
	clearBelow  = "\x1b[J"
)

// screen redraws a page in place on a terminal.
type screen struct {
	out  io.Writer
	page []byte // the last page, which Close prints again
}

func NewScreen(out io.Writer) *screen {
	out = Raw(out)
	_, _ = io.WriteString(out, otherScreen) // Draw reports a broken terminal
	return &screen{out: out}
}

// Draw replaces the page. write gets the terminal's current width.
func (s *screen) Draw(write func(w io.Writer, width int) error) error {
	width, height := TerminalSize(s.out)
	var page bytes.Buffer
	if err := write(printableWriter{&page}, width); err != nil {
		return err
	}
	s.page = page.Bytes()
	lines := strings.Split(strings.TrimSuffix(page.String(), "\n"), "\n")
	if height > 1 && len(lines) > height {
		lines = append(lines[:height-1], "... "+wording.Count(len(lines)-height+1, "line")+" more; enlarge the window, or omit --watch")
	}
	var b strings.Builder
	b.WriteString(home)
	for i, line := range lines {
		if i > 0 {
			b.WriteString("\r\n")
		}
		if width > 0 {
			line = cut(line, width)
		}
		b.WriteString(line + clearLine)
	}
	b.WriteString(clearBelow)
	_, err := io.WriteString(s.out, b.String())
	return err
}

// Close leaves the alternate screen, and prints the last page on the normal one.
func (s *screen) Close() {
	_, _ = io.WriteString(s.out, firstScreen)
	_, _ = s.out.Write(s.page)
}
