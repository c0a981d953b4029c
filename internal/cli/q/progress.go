package q

import (
	"fmt"
	"io"
	"time"

	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/util/wording"
)

// qProgress shows the progress of a run on stderr, if that is a terminal or --progress is set. The
// zero value prints nothing.
type qProgress struct {
	out         io.Writer
	every       time.Duration
	begin, last time.Time
	told        bool
}

func newQProgress(out io.Writer, asked bool, now time.Time) qProgress {
	if !asked && !cmdutil.IsTerminalWriter(out) {
		return qProgress{}
	}
	return qProgress{out: out, every: cmdutil.ProgressEvery, begin: now, last: now}
}

// step is called for each message. It reads the clock only occasionally.
func (p *qProgress) step(done int, now func() time.Time) {
	if p.out == nil || done%64 != 0 {
		return
	}
	if t := now(); t.Sub(p.last) >= p.every {
		p.last, p.told = t, true
		p.verbosef(done, t)
	}
}

// end finishes the display, if any progress was shown.
func (p *qProgress) end(done int, now time.Time) {
	if p.told {
		p.verbosef(done, now)
	}
}

func (p *qProgress) verbosef(done int, now time.Time) {
	d := now.Sub(p.begin)
	fmt.Fprintf(p.out, "q: %s in %v, %.0f a second\n", wording.Count(done, "message"), d.Round(time.Second), float64(done)/max(d.Seconds(), 0.001))
}
