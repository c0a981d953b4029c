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

// Run runs one program in its own process group. Its timeout includes the checks of its file.
func (x *Runner) Run(ctx context.Context, p Program, started func(Process)) Ended {
	timer := time.NewTimer(p.Timeout)
	defer timer.Stop()
	file, err := x.Allowed(ctx, p.Args[0], p.Timeout)
	if err != nil {
		return Ended{Exit: -1, Err: err, Killed: errors.Is(err, ErrNoAnswer) && ctx.Err() != nil}
	}
	if pid := x.unkillableOf(file); pid != 0 {
		return Ended{Exit: -1, Err: fmt.Errorf("exec %s: its earlier process %d cannot be killed; check the storage that it uses", p.Args[0], pid)}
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
	pid, done := cmd.Process.Pid, make(chan struct{})
	go func() {
		err = wait()
		close(done)
	}()
	res := Ended{Exit: -1}
	select {
	case <-done:
	case <-timer.C:
		res.Timeout = true
	case <-ctx.Done():
		res.Killed = true
	}
	if (res.Timeout || res.Killed) && !x.terminateGroup(pid, done) {
		x.unkillable.Store(file, leftProcess{pid, done})
		res.Output = out.String()
		return res
	}
	res.Exit, res.Output = cmd.ProcessState.ExitCode(), out.String()
	var exit *exec.ExitError
	if err != nil && !errors.As(err, &exit) {
		res.Err = fmt.Errorf("exec %s: %w", p.Args[0], err)
	}
	return res
}

// terminateGroup sends SIGTERM to a process group, and SIGKILL after the grace. Processes that outlive
// the group's leader are killed too. It reports whether the leader has ended.
func (x *Runner) terminateGroup(pid int, done <-chan struct{}) bool {
	signalGroup(pid, syscall.SIGTERM)
	select {
	case <-done:
	case <-time.After(x.opt.Grace):
	}
	signalGroup(pid, syscall.SIGKILL)
	select {
	case <-done:
		return true
	case <-time.After(killTime):
		return false
	}
}

// killTime is how long a process may take to end after SIGKILL.
const killTime = 5 * time.Second

// leftProcess has outlived SIGKILL.
type leftProcess struct {
	pid  int
	done <-chan struct{}
}

// unkillableOf returns the process of a file that has outlived SIGKILL and still exists, or 0.
func (x *Runner) unkillableOf(file string) (pid int) {
	value, _ := x.unkillable.Load(file)
	left, _ := value.(leftProcess)
	select {
	case <-left.done:
		x.unkillable.Delete(file)
		return 0
	default:
		return left.pid
	}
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
