package capture

import (
	"cmp"
	"errors"
	"io"
	"os"
	"os/exec"
	"syscall"
	"time"
)

const (
	// pipeWait is how long a child may keep the pipes open after the process has ended.
	pipeWait = time.Second
	// pipeCapacity is the most that a pipe of an ordinary user holds.
	pipeCapacity = 1 << 20
)

// Drains has one slot for each pipe that is still read, and its output discarded, because the process has left a child
// running. Without a free slot the pipe is closed, so that child gets SIGPIPE when it writes.
type Drains chan struct{}

// Run is Start without drains, followed by the wait.
func Run(cmd *exec.Cmd, stdout, stderr io.Writer) error {
	wait, err := Start(cmd, stdout, stderr, nil)
	if err != nil {
		return err
	}
	return wait()
}

// Start starts a command. The caller must call wait instead of cmd.Wait. If stdout and stderr are the same writer,
// it gets the output in its order.
func Start(cmd *exec.Cmd, stdout, stderr io.Writer, drains Drains) (wait func() error, err error) {
	writers := []io.Writer{stdout}
	if stderr != stdout {
		writers = append(writers, stderr)
	}
	var pipes []*pipe
	for _, to := range writers {
		p, err := newPipe(to, drains)
		if err != nil {
			return nil, cmp.Or(err, finish(pipes))
		}
		pipes = append(pipes, p)
	}
	cmd.Stdout, cmd.Stderr = pipes[0].writer, pipes[len(pipes)-1].writer
	cmd.WaitDelay = pipeWait // for the input
	if err := cmd.Start(); err != nil {
		return nil, cmp.Or(err, finish(pipes))
	}
	return func() error {
		err := cmd.Wait()
		return cmp.Or(err, finish(pipes))
	}, nil
}

// pipe copies one output of a process.
type pipe struct {
	reader, writer *os.File
	copied         chan error
}

// newPipe starts the copy. The caller must call finish.
func newPipe(to io.Writer, drains Drains) (*pipe, error) {
	reader, writer, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	p := &pipe{reader: reader, writer: writer, copied: make(chan error, 1)}
	go func() {
		_, err := io.Copy(to, reader)
		isKeptOpen := errors.Is(err, os.ErrDeadlineExceeded)
		if isKeptOpen {
			err = p.copyRest(to)
		}
		p.copied <- err
		if isKeptOpen {
			drains.discard(reader)
		}
		_ = reader.Close() // after a failed write, the process must not block on a full pipe
	}()
	return p, nil
}

// discard reads a pipe until its last writer has gone, if a slot is free.
func (d Drains) discard(reader *os.File) {
	select {
	case d <- struct{}{}:
		_ = reader.SetReadDeadline(time.Time{}) // after an error, the copy ends at once
		_, _ = io.Copy(io.Discard, reader)
		<-d
	default:
	}
}

// copyRest copies the present content of the pipe. It does not wait, so it needs no deadline that a stall could miss.
func (p *pipe) copyRest(to io.Writer) error {
	raw, err := p.reader.SyscallConn()
	if err != nil {
		return err
	}
	rest, n := make([]byte, pipeCapacity), 0
	err = raw.Control(func(fd uintptr) { n, _ = syscall.Read(int(fd), rest) }) // the read fails on an empty pipe
	if n > 0 {
		_, err = to.Write(rest[:n])
	}
	return err
}

// finish waits for the rest of the output of a process that has ended.
func finish(pipes []*pipe) (err error) {
	for _, p := range pipes {
		_ = p.writer.Close()
		_ = p.reader.SetReadDeadline(time.Now().Add(pipeWait)) // it fails if the copy has ended
	}
	for _, p := range pipes {
		err = cmp.Or(err, <-p.copied)
	}
	return err
}
