package mqi

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"os/exec"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/situationd/situationd/internal/util/platform"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/transport"
)

// exitGrace is how long the helper may take to exit after its socket is closed.
const exitGrace = 5 * time.Second

// silentChecks is the number of checks in a row, over one CallTimeout, after which a silent helper is killed.
const silentChecks = 10

// process is a running helper. One goroutine waits for its exit, and another kills it if it freezes.
type process struct {
	cmd    *exec.Cmd
	stderr *outputTail
	exited chan struct{}
	err    error // the result of Wait; valid after exited is closed

	silence   silence
	wasFrozen atomic.Bool
}

// silence counts the checks since the helper last wrote to its standard output.
type silence struct{ checks atomic.Int32 }

func (s *silence) Write(b []byte) (int, error) {
	s.checks.Store(0)
	return len(b), nil
}

// killIfFrozen ends a helper whose own watchdog has stopped, as after SIGSTOP. It counts checks instead of time, so
// that a pause of the whole host kills nothing.
func (p *process) killIfFrozen(limit time.Duration) {
	tick := time.NewTicker(max(limit, time.Second) / silentChecks)
	defer tick.Stop()
	for p.silence.checks.Add(1) <= silentChecks {
		select {
		case <-p.exited:
			return
		case <-tick.C:
		}
	}
	p.wasFrozen.Store(true)
	p.kill()
}

// spawn starts the helper and returns the parent's end of the socket pair.
func spawn(ctx context.Context, o *Options) (*process, transport.Link, error) {
	path, err := findHelper(o.Helper)
	if err != nil {
		return nil, nil, err
	}
	parentEnd, childEnd, err := socketPair()
	if err != nil {
		return nil, nil, err
	}
	p := &process{cmd: exec.Command(path), stderr: new(outputTail), exited: make(chan struct{})}
	p.cmd.Env = o.environ()
	p.cmd.Stderr = p.stderr
	p.cmd.ExtraFiles = []*os.File{childEnd}
	p.cmd.Stdout = &p.silence
	p.cmd.Dir = "/"
	err = p.cmd.Start()
	err = errors.Join(startError(path, err), childEnd.Close())
	if err != nil {
		return nil, nil, errors.Join(err, parentEnd.Close())
	}
	go func() {
		p.err = p.cmd.Wait()
		close(p.exited)
	}()
	go p.killIfFrozen(o.CallTimeout)
	link, err := transport.Over(ctx, parentEnd, helperName, local.LinkOptions())
	if err != nil {
		reason := p.exitReason()
		p.kill()
		return nil, nil, fmt.Errorf("%s does not work as the helper program: %s (%w)", path, reason, err)
	}
	return p, link, nil
}

// startError explains why a program that exists could not be started.
func startError(path string, err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("cannot start %s: this system lacks the GNU C library, which IBM's library needs", path)
	}
	return err
}

func socketPair() (parentEnd net.Conn, childEnd *os.File, err error) {
	fds, err := platform.SocketPair()
	if err != nil {
		return nil, nil, fmt.Errorf("socket pair: %w", err)
	}
	f := os.NewFile(uintptr(fds[0]), helperName)
	parentEnd, err = net.FileConn(f)
	return parentEnd, os.NewFile(uintptr(fds[1]), helperName), errors.Join(err, f.Close())
}

// exitReason describes how the helper exited. Call it only after the socket is closed.
func (p *process) exitReason() string {
	select {
	case <-p.exited:
	case <-time.After(exitGrace):
		return helperName + " closed the connection and still runs"
	}
	if p.wasFrozen.Load() {
		return helperName + " was killed, because it stayed silent past its time limit"
	}
	if line := p.stderr.exitLine(); line != "" {
		return line
	}
	if p.err == nil {
		return helperName + " has ended"
	}
	return fmt.Sprintf("%s has ended: %v", helperName, p.err)
}

// kill ends the helper at once, and returns when it is gone.
func (p *process) kill() {
	_ = p.cmd.Process.Kill() // it may have ended
	<-p.exited
}

// awaitExit waits for the helper to end by itself, and kills it if it does not.
func (p *process) awaitExit() {
	select {
	case <-p.exited:
	case <-time.After(exitGrace):
		p.kill()
	}
}

// outputTail keeps the end of the helper's output.
type outputTail struct {
	mu  sync.Mutex
	buf []byte
}

const maxOutputTail = 4 << 10

func (l *outputTail) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.buf = append(l.buf, b...)
	if excess := len(l.buf) - maxOutputTail; excess > 0 {
		l.buf = append(l.buf[:0], l.buf[excess:]...)
	}
	return len(b), nil
}

// exitLine returns the line that explains the exit: the first line of a Go crash, or else the last line.
func (l *outputTail) exitLine() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	lines := strings.Split(strings.TrimSpace(string(l.buf)), "\n")
	for _, line := range lines {
		if strings.HasPrefix(line, "fatal error: ") || strings.HasPrefix(line, "panic: ") {
			return helperName + ": " + line
		}
	}
	return lines[len(lines)-1]
}
