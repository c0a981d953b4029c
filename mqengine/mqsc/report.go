package mqsc

import (
	"fmt"
	"io"
)

// Exit codes of runmqsc.
const (
	ExitOK     = 0
	ExitFailed = 10 // a command failed or had a syntax error
	ExitNotRun = 20 // nothing was run: no queue manager, wrong options
)

// Banner is the first line of a report. Tools that read reports skip it.
const Banner = "situationd: MQSC of an embedded queue manager"

// Printer writes a report in the layout of runmqsc and counts commands and failures. It stops writing after
// the first write error, which Err returns.
type Printer struct {
	w      io.Writer
	echo   bool
	err    error
	read   int
	syntax int
	failed int
}

// NewPrinter returns a Printer that writes to w. If echo is set, the report repeats the commands.
func NewPrinter(w io.Writer, echo bool) *Printer { return &Printer{w: w, echo: echo} }

func (p *Printer) printf(format string, args ...any) {
	if p.err == nil {
		_, p.err = fmt.Fprintf(p.w, format, args...)
	}
}

// Header prints the banner and the line that names the queue manager.
func (p *Printer) Header(qmgr string) {
	p.printf("%s\nStarting MQSC for queue manager %s.\n\n\n", Banner, qmgr)
}

// Echo repeats an item's lines and counts its command; END is not counted.
func (p *Printer) Echo(it Item) {
	if it.Number > 0 && !it.End {
		p.read++
	}
	if !p.echo {
		return
	}
	for _, l := range it.Lines {
		if l.Number > 0 {
			p.printf("%6d : %s\n", l.Number, l.Text)
		} else {
			p.printf("       : %s\n", l.Text)
		}
	}
}

// Result prints the reply of a queue manager, and counts a failure.
func (p *Printer) Result(r Result) {
	if r.Failed {
		p.failed++
	}
	p.Responses(r.Responses...)
}

// Remote prints the reply of another queue manager's command server, and counts a failure. It replaces control
// characters, because the text is untrusted.
func (p *Printer) Remote(failed bool, text string) {
	if failed {
		p.failed++
	}
	p.printf("%s", printable(text, '\n'))
}

// SyntaxError prints and counts a command that did not parse.
func (p *Printer) SyntaxError(e *Error) {
	p.syntax++
	p.Responses(e.Responses()...)
}

// Responses prints replies without counting anything.
func (p *Printer) Responses(rs ...Response) {
	const chunk = 32 << 10
	var text []byte
	for i := 0; i < len(rs) && p.err == nil; i++ {
		text = rs[i].AppendText(text)
		if len(text) >= chunk || i == len(rs)-1 {
			_, p.err = p.w.Write(text)
			text = text[:0]
		}
	}
}

// Summary prints the closing lines. With verify nothing was run, so the line
// about processing is left out.
func (p *Printer) Summary(verify bool) {
	switch p.read {
	case 0:
		p.printf("No MQSC commands read.\n")
	case 1:
		p.printf("One MQSC command read.\n")
	default:
		p.printf("%d MQSC commands read.\n", p.read)
	}
	switch p.syntax {
	case 0:
		p.printf("No commands have a syntax error.\n")
	case 1:
		p.printf("One command has a syntax error.\n")
	default:
		p.printf("%d commands have a syntax error.\n", p.syntax)
	}
	if verify {
		return
	}
	switch p.failed {
	case 0:
		p.printf("All valid MQSC commands were processed.\n")
	case 1:
		p.printf("One valid MQSC command could not be processed.\n")
	default:
		p.printf("%d valid MQSC commands could not be processed.\n", p.failed)
	}
}

// ExitCode returns ExitFailed if a command failed or had a syntax error, and ExitOK otherwise.
func (p *Printer) ExitCode() int {
	if p.failed > 0 || p.syntax > 0 {
		return ExitFailed
	}
	return ExitOK
}

// Err returns the first write error.
func (p *Printer) Err() error { return p.err }
