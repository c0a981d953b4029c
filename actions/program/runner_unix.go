//go:build unix

package program

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"syscall"
	"time"

	"github.com/situationd/situationd/internal/util/capture"
)

// Run runs one program in its own process group.
func (x *Runner) Run(ctx context.Context, p Program, started func(Process)) Ended {
	file, err := x.Allowed(p.Args[0])
	if err != nil {
		return Ended{Exit: -1, Err: err}
	}
	var out tailWriter
	cmd := exec.Command(file, p.Args[1:]...)
	cmd.Args[0] = p.Args[0] // a program with several names needs the name by which it was called
	cmd.Env, cmd.Dir = x.environment(p.Attempt), x.opt.Dir
	var stdout io.Writer = &out
	if p.Stdout != nil {
		stdout = p.Stdout
	}
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	wait, err := capture.Start(cmd, stdout, &out, x.drains)
	if err != nil {
		return Ended{Exit: -1, Err: fmt.Errorf("exec %s: %w", p.Args[0], err)}
	}
	if started != nil {
		started(processOf(cmd.Process.Pid))
	}
	done := make(chan error, 1)
	go func() { done <- wait() }()
	timer := time.NewTimer(p.Timeout)
	defer timer.Stop()
	var res Ended
	select {
	case err = <-done:
	case <-timer.C:
		res.Timeout = true
		err = x.terminateGroup(cmd.Process.Pid, done)
	case <-ctx.Done():
		res.Killed = true
		err = x.terminateGroup(cmd.Process.Pid, done)
	}
	res.Exit, res.Output = cmd.ProcessState.ExitCode(), out.String()
	var exit *exec.ExitError
	if err != nil && !errors.As(err, &exit) {
		res.Err = fmt.Errorf("exec %s: %w", p.Args[0], err)
	}
	return res
}

// terminateGroup sends SIGTERM to a process group, and SIGKILL after the grace. Processes that outlive
// the group's leader are killed too.
func (x *Runner) terminateGroup(pid int, done <-chan error) error {
	signalGroup(pid, syscall.SIGTERM)
	timer := time.NewTimer(x.opt.Grace)
	defer timer.Stop()
	var err error
	select {
	case err = <-done:
	case <-timer.C:
		signalGroup(pid, syscall.SIGKILL)
		return <-done
	}
	signalGroup(pid, syscall.SIGKILL)
	return err
}

// signalGroup signals all processes of a group, and reports whether it succeeded.
func signalGroup(pid int, sig syscall.Signal) bool { return syscall.Kill(-pid, sig) == nil }

// End stops a program that an earlier run of the daemon left behind.
func (x *Runner) End(attempt string, known *Process) {
	if known != nil {
		x.endProcess(*known)
		return
	}
	for _, p := range programsOf(attempt) {
		x.endProcess(p)
	}
}

func (x *Runner) endProcess(p Process) {
	if p.PID <= 1 || p.Started == 0 || processOf(p.PID).Started != p.Started {
		return // the process is gone, or its id was reused
	}
	if !signalGroup(p.PID, syscall.SIGTERM) {
		return
	}
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	deadline := time.NewTimer(x.opt.Grace)
	defer deadline.Stop()
	for processOf(p.PID).Started == p.Started {
		select {
		case <-tick.C:
		case <-deadline.C:
			signalGroup(p.PID, syscall.SIGKILL)
			return
		}
	}
	signalGroup(p.PID, syscall.SIGKILL)
}
