package cmdutil

import (
	"io"
	"os"
	"time"

	"golang.org/x/term"
)

// ProgressEvery is how often a long run reports its progress.
const ProgressEvery = 2 * time.Second

// IsTerminalWriter reports whether w is a terminal.
func IsTerminalWriter(w io.Writer) bool {
	r, ok := Raw(w).(io.Reader)
	return ok && IsTerminal(r)
}

// IsTerminal reports whether in is a terminal.
func IsTerminal(in io.Reader) bool {
	f, ok := in.(*os.File)
	return ok && term.IsTerminal(int(f.Fd()))
}
