package proctest

import (
	"fmt"
	"os/exec"
	"syscall"
	"testing"
	"time"
)

// Process is a command that runs in the background. It owns the goroutine that waits for the command to exit.
// Its methods are not safe for concurrent use.
type Process struct {
	cmd    *exec.Cmd
	ended  chan struct{}
	stderr output
}

// Spawn starts cmd in the background. It runs until Kill, Stop or the end of the test.
// Its standard output is discarded.
func Spawn(tb testing.TB, cmd *exec.Cmd) *Process {
	tb.Helper()
	p := &Process{cmd: cmd, ended: make(chan struct{})}
	cmd.Stderr = &p.stderr
	if err := cmd.Start(); err != nil {
		tb.Fatal(err)
	}
	go func() {
		_ = cmd.Wait() // Stop reads the exit status from ProcessState
		close(p.ended)
	}()
	tb.Cleanup(func() {
		p.Kill()
		if tb.Failed() {
			tb.Logf("stderr of %v:\n%s", cmd.Args, tail(p.stderr.String(), 6000))
		}
	})
	return p
}

// Kill sends SIGKILL and waits until the process has exited.
func (p *Process) Kill() {
	_ = p.cmd.Process.Kill() // it may have exited already
	<-p.ended
}

// Signal sends the process a signal.
func (p *Process) Signal(tb testing.TB, s syscall.Signal) {
	tb.Helper()
	if err := p.cmd.Process.Signal(s); err != nil {
		tb.Fatal(fmt.Errorf("%v: %w", p.cmd.Args, err))
	}
}

// Suspend sends SIGSTOP and waits until all threads of the process have stopped.
func (p *Process) Suspend(tb testing.TB) {
	tb.Helper()
	p.Signal(tb, syscall.SIGSTOP)
	Catch(tb, "the process suspended", func() (bool, error) {
		var status syscall.WaitStatus
		pid, err := syscall.Wait4(p.cmd.Process.Pid, &status, syscall.WUNTRACED|syscall.WNOHANG, nil)
		return pid > 0 && !status.Exited() && !status.Signaled(), err
	})
}

// Stop sends SIGTERM and waits until the process has exited. A nonzero exit status fails the test.
func (p *Process) Stop(tb testing.TB) {
	tb.Helper()
	p.Signal(tb, syscall.SIGTERM)
	select {
	case <-p.ended:
	case <-time.After(Timeout):
		tb.Fatalf("%v has not ended after %v", p.cmd.Args, Timeout)
	}
	if code := p.cmd.ProcessState.ExitCode(); code != 0 {
		tb.Errorf("%v ended with exit status %d: %s", p.cmd.Args, code, tail(p.stderr.String(), 2000))
	}
}

// PID returns the id of the process.
func (p *Process) PID() int { return p.cmd.Process.Pid }
