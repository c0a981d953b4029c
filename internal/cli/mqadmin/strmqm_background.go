package mqadmin

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/situationd/situationd/internal/backend/amqpport"
	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/util/wording"
)

// background starts a process that hosts the queue manager, and returns when it is ready or has
// failed. Until then it forwards the child's output, and forwards a termination signal to the child.
func (r *strmqmRun) background(ctx context.Context) error {
	ctx, stop := cmdutil.UntilSignal(ctx)
	defer stop()
	program, err := os.Executable()
	if err != nil {
		return cmdutil.Failedf("strmqm: %w", err)
	}
	child := exec.Command(program)
	child.Args = append([]string{r.env.Link}, r.arguments()...)
	child.Env = r.env.Environ
	child.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	stdout, errPipe, err := pipes(child)
	if err != nil {
		return cmdutil.Failedf("strmqm: %w", err)
	}
	if err := child.Start(); err != nil {
		return cmdutil.Failedf("strmqm: start the background process: %w", err)
	}
	unwatch := context.AfterFunc(ctx, func() { _ = child.Process.Signal(syscall.SIGTERM) }) // the child may have ended already
	// The child closes its stderr when it is ready or dies, so copy until then. Its stdout has up to
	// three lines, which fit into the pipe.
	_, copyErr := io.Copy(r.env.Stderr, errPipe)
	out := bufio.NewReader(stdout)
	line, readErr := out.ReadString('\n')
	for strings.HasPrefix(line, restPrefix) || strings.HasPrefix(line, amqpport.LinePrefix) {
		if _, err := fmt.Fprint(r.env.Stdout, line); err != nil {
			return errors.Join(err, child.Process.Release())
		}
		line, readErr = out.ReadString('\n')
	}
	if unwatch() && strings.HasPrefix(line, wording.QMgrReady) {
		_, err := fmt.Fprint(r.env.Stdout, line)
		return errors.Join(err, copyErr, child.Process.Release())
	}
	var exit *exec.ExitError
	err = child.Wait()
	switch {
	case errors.As(err, &exit) && exit.ExitCode() > 0:
		return cmdutil.ExitSilently(exit.ExitCode()) // the child has printed the reason
	case ctx.Err() != nil:
		return cmdutil.Failedf("strmqm: %w", context.Cause(ctx))
	}
	return cmdutil.Failedf("strmqm: the background process ended before it was ready (%v)", errors.Join(err, readErr))
}

func pipes(child *exec.Cmd) (stdout, stderr io.Reader, err error) {
	if stdout, err = child.StdoutPipe(); err != nil {
		return nil, nil, err
	}
	stderr, err = child.StderrPipe()
	return stdout, stderr, err
}

// arguments returns the command line of the background process, with all defaults resolved.
func (r *strmqmRun) arguments() []string {
	args := []string{"--detached", "--data", r.data, "--workload", r.order, "--log", r.logLevel}
	args = append(args, r.rest.arguments()...)
	args = append(args, r.amqp.arguments()...)
	if r.listen != "" {
		args = append(args, "--listen", r.listen)
	}
	if r.tls != "" {
		args = append(args, "--tls", r.tls)
	}
	if r.noListeners {
		args = append(args, "--no-listeners")
	}
	if r.clusterDelay > 0 {
		args = append(args, "--cluster-delay", r.clusterDelay.String())
	}
	if r.salvage {
		args = append(args, "--salvage")
	}
	if r.create {
		args = append(args, "--create")
	}
	for _, f := range r.files {
		args = append(args, "--mqsc", f)
	}
	return append(args, "--", r.name)
}

// leaveTerminal detaches the standard streams from the parent. Later events go to the error log in the
// queue manager's folder.
func leaveTerminal() error {
	null, err := os.OpenFile(os.DevNull, os.O_RDWR, 0)
	if err != nil {
		return cmdutil.Failedf("strmqm: %w", err)
	}
	for _, fd := range []int{0, 1, 2} {
		if err := unix.Dup2(int(null.Fd()), fd); err != nil {
			return errors.Join(cmdutil.Failedf("strmqm: %w", err), null.Close())
		}
	}
	return null.Close()
}
