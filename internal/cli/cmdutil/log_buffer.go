package cmdutil

import (
	"io"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
)

const (
	maxUnwrittenLog = 1 << 20
	// A line waits this long for an output that has kept up so far, so that a crash loses none.
	lineWait  = 50 * time.Millisecond
	flushWait = time.Second
)

// logBuffer holds log lines while the output is blocked. A full pipe would otherwise stop a queue manager or a daemon.
type logBuffer struct {
	out    io.Writer
	logger hclog.Logger

	mu        sync.Mutex
	unwritten []byte
	dropped   int
	emptied   chan struct{} // nil unless drain runs
}

// BufferedLogger returns a logger that does not wait for a stalled output, and a function to call before the exit.
func BufferedLogger(out io.Writer, newLogger func(io.Writer) hclog.Logger) (logger hclog.Logger, flush func()) {
	b := &logBuffer{out: out}
	b.logger = newLogger(b)
	return b.logger, b.flush
}

// EngineLogger returns the BufferedLogger of a command that runs queue managers.
func EngineLogger(env *Env, level hclog.Level) (logger hclog.Logger, flush func()) {
	return BufferedLogger(env.Stderr, func(w io.Writer) hclog.Logger { return hclog.New(&hclog.LoggerOptions{Level: level, Output: w}) })
}

func (b *logBuffer) Write(line []byte) (int, error) {
	b.mu.Lock()
	if len(b.unwritten) < maxUnwrittenLog {
		b.unwritten = append(b.unwritten, line...)
	} else {
		b.dropped++
	}
	hasKeptUp := b.emptied == nil
	if hasKeptUp {
		b.emptied = make(chan struct{})
		go b.drain()
	}
	b.mu.Unlock()
	if hasKeptUp {
		b.awaitDrain(lineWait)
	}
	return len(line), nil
}

func (b *logBuffer) drain() {
	for {
		b.mu.Lock()
		lines, dropped := b.unwritten, b.dropped
		b.unwritten, b.dropped = nil, 0
		if len(lines) == 0 {
			close(b.emptied)
			b.emptied = nil
			b.mu.Unlock()
			return
		}
		b.mu.Unlock()
		if dropped > 0 {
			b.logger.Warn("log lines were dropped, because the log's output was blocked", "lines", dropped)
		}
		_, _ = b.out.Write(lines) // there is no other place for the error
	}
}

// flush gives up after flushWait, because a blocked write cannot be interrupted.
func (b *logBuffer) flush() { b.awaitDrain(flushWait) }

func (b *logBuffer) awaitDrain(limit time.Duration) {
	b.mu.Lock()
	emptied := b.emptied
	b.mu.Unlock()
	if emptied == nil {
		return
	}
	select {
	case <-emptied:
	case <-time.After(limit):
	}
}
