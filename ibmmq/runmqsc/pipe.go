package runmqsc

import (
	"io"
	"os"
	"os/exec"
	"time"
)

// lastReadWait limits the read of the output that is still in a pipe after pipeWait.
const lastReadWait = 100 * time.Millisecond

// outputPipe copies the output of a process. The pipes of exec.Cmd drop unread output after WaitDelay, so a host that
// stalls for a second would lose the answer.
type outputPipe struct {
	reader, writer *os.File
	copied         chan struct{}
}

// newOutputPipe starts the copy. The caller must call finishPipes.
func newOutputPipe(to io.Writer) (*outputPipe, error) {
	reader, writer, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	p := &outputPipe{reader: reader, writer: writer, copied: make(chan struct{})}
	go func() {
		defer close(p.copied)
		if _, err := io.Copy(to, reader); err != nil {
			_ = reader.SetReadDeadline(time.Now().Add(lastReadWait))
			_, _ = io.Copy(to, reader) // it times out if a child of the process keeps the pipe open
		}
	}()
	return p, nil
}

// finishPipes waits for the rest of the output of a process that has ended.
func finishPipes(deadline time.Time, pipes ...*outputPipe) {
	for _, p := range pipes {
		_ = p.writer.Close()
		_ = p.reader.SetReadDeadline(deadline)
	}
	for _, p := range pipes {
		<-p.copied
		_ = p.reader.Close()
	}
}

// runCapturing runs a command, and copies its output.
func runCapturing(cmd *exec.Cmd, stdout, stderr io.Writer) error {
	var pipes []*outputPipe
	defer func() { finishPipes(time.Now().Add(pipeWait), pipes...) }()
	for _, to := range []io.Writer{stdout, stderr} {
		p, err := newOutputPipe(to)
		if err != nil {
			return err
		}
		pipes = append(pipes, p)
	}
	cmd.Stdout, cmd.Stderr = pipes[0].writer, pipes[1].writer
	cmd.WaitDelay = pipeWait // for the input
	return cmd.Run()
}
