package cmdutil

import (
	"bytes"
	"fmt"
	"io"
	"unicode/utf8"
)

// printableWriter keeps the control characters in foreign texts, such as application tags, from the terminal.
type printableWriter struct{ raw io.Writer }

// WithPrintableOutput returns a copy of the environment whose output has no control characters but tabs and line ends.
func WithPrintableOutput(env *Env) *Env {
	copied := *env
	copied.Stdout, copied.Stderr = printableWriter{Raw(env.Stdout)}, printableWriter{Raw(env.Stderr)}
	return &copied
}

// Raw returns the writer behind that filter, for the program's own control sequences and for data that must stay whole.
func Raw(w io.Writer) io.Writer {
	if filter, ok := w.(printableWriter); ok {
		return filter.raw
	}
	return w
}

func (w printableWriter) Write(text []byte) (int, error) {
	out := make([]byte, 0, len(text))
	for rest := text; len(rest) > 0; {
		r, size := utf8.DecodeRune(rest)
		endsLine := r == '\n' || bytes.HasPrefix(rest, []byte("\r\n"))
		switch {
		case endsLine || !isControl(r):
			out = append(out, rest[:size]...)
		case r < ' ':
			out = append(out, '?')
		default: // JSON may have these unescaped, and this form keeps its values
			out = fmt.Appendf(out, `\u%04x`, r)
		}
		rest = rest[size:]
	}
	if _, err := w.raw.Write(out); err != nil {
		return 0, err
	}
	return len(text), nil
}
