package proctest

import (
	"bytes"
	"errors"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
)

// Outcome is the exit status and output of a command.
type Outcome struct {
	Exit   int // 128 plus the signal number if a signal ended the command
	Stdout string
	Stderr string
}

// Command returns a command that runs in a minimal environment with the given data folder.
// The folder of the built program and its links comes first in PATH.
func (p *Program) Command(tb testing.TB, data, name string, args ...string) *exec.Cmd {
	tb.Helper()
	bin := p.Bin(tb)
	path := bin + string(os.PathListSeparator) + os.Getenv("PATH")
	full, err := lookPath(name, path)
	if err != nil {
		tb.Fatal(err)
	}
	cmd := exec.Command(full, args...)
	cmd.Args[0] = name
	cmd.Env = []string{"PATH=" + path, "SITUATIOND_DATA=" + data, "HOME=" + tb.TempDir(), "LANG=C.UTF-8"}
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	return cmd
}

func lookPath(name, path string) (string, error) {
	for dir := range strings.SplitSeq(path, string(os.PathListSeparator)) {
		if full, err := exec.LookPath(dir + "/" + name); err == nil {
			return full, nil
		}
	}
	return "", &exec.Error{Name: name, Err: exec.ErrNotFound}
}

// Do runs cmd with the given standard input and waits for it to exit.
func Do(tb testing.TB, cmd *exec.Cmd, stdin string) Outcome {
	tb.Helper()
	var out, stderr bytes.Buffer
	cmd.Stdin = strings.NewReader(stdin)
	cmd.Stdout = &out
	cmd.Stderr = &stderr
	o := Outcome{}
	if err := cmd.Run(); err != nil {
		var exit *exec.ExitError
		if !errors.As(err, &exit) {
			tb.Fatal(err)
		}
		o.Exit = exit.ExitCode()
		if ws, ok := exit.Sys().(syscall.WaitStatus); ok && ws.Signaled() {
			o.Exit = 128 + int(ws.Signal())
		}
	}
	o.Stdout, o.Stderr = out.String(), stderr.String()
	return o
}
