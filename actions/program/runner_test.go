//go:build unix

package program

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/situationd/situationd/internal/e2e/slowtest"
)

// scriptRunner writes a script to a temporary folder. It returns a Runner that may run it, and its path.
func scriptRunner(t *testing.T, script string) (x *Runner, path string) {
	t.Helper()
	dir := t.TempDir()
	must(t, os.Chmod(dir, 0o755))
	path = filepath.Join(dir, "fix.sh")
	// No other test may fork while the file is open for writing. The child would keep the file open until its exec,
	// and running the script would fail with ETXTBSY.
	syscall.ForkLock.RLock()
	err := os.WriteFile(path, []byte("#!/bin/sh\n"+script), 0o755)
	syscall.ForkLock.RUnlock()
	must(t, err)
	return New(Options{
		Allow: []string{dir}, BinDir: "/the/bin", Dir: dir, Data: "/the/data", Home: "/the/home", Lang: "C", Owner: "token",
		Grace: time.Second,
	}), path
}

func runProgram(t *testing.T, x *Runner, timeout time.Duration, args ...string) Ended {
	t.Helper()
	return x.Run(t.Context(), Program{Args: args, Timeout: timeout, Attempt: "id.0 1"}, nil)
}

func TestExecEnvironment(t *testing.T) {
	t.Parallel()
	x, path := scriptRunner(t, "env | grep -v -e '^PWD=' -e '^_=' -e '^SHLVL=' -e '^OLDPWD=' | sort; cat; echo \"args: $*\"; echo to stderr >&2")
	got := runProgram(t, x, time.Minute, path, "a b", "$HOME;")
	want := strings.Join([]string{
		"HOME=/the/home", "LANG=C", "PATH=/the/bin:" + systemPath, "SITUATIOND_ATTEMPT=id.0 1", "SITUATIOND_DATA=/the/data", "SITUATIOND_OWNER=token",
		"args: a b $HOME;", "to stderr",
	}, "\n")
	if got.Exit != 0 || got.Err != nil || got.Output != want {
		t.Errorf("%+v, want output %q", got, want)
	}
}

func TestExecExit(t *testing.T) {
	t.Parallel()
	x, path := scriptRunner(t, "echo no; exit 7")
	if got := runProgram(t, x, time.Minute, path); got.Exit != 7 || got.Output != "no" || got.Err != nil {
		t.Errorf("%+v", got)
	}
}

func TestExecKeepsTheEndOfTheOutput(t *testing.T) {
	t.Parallel()
	x, path := scriptRunner(t, "i=0; while [ $i -lt 2000 ]; do echo line $i; i=$((i+1)); done")
	got := runProgram(t, x, time.Minute, path)
	if len(got.Output) > maxOutputBytes+3 || !strings.HasSuffix(got.Output, "line 1999") || !strings.HasPrefix(got.Output, "...") {
		t.Errorf("%d bytes, %q", len(got.Output), got.Output)
	}
}

func TestExecTimeout(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	for name, script := range map[string]string{
		"ends on TERM": "echo begun; sleep 600",
		"ignores TERM": "trap '' TERM; echo begun; sleep 600 & wait; sleep 600",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			x, path := scriptRunner(t, script)
			var p Process
			start := time.Now()
			var got Ended
			// On a busy machine the timeout can come before the script's first line.
			for timeout := time.Second; got.Output == "" && timeout < 20*time.Second; timeout *= 2 {
				got = x.Run(t.Context(), Program{Args: []string{path}, Timeout: timeout}, func(q Process) { p = q })
			}
			if !got.Timeout || got.Output != "begun" {
				t.Errorf("%+v", got)
			}
			if d := time.Since(start); d > 2*time.Minute {
				t.Errorf("took %s", d)
			}
			waitForGroupExit(t, p.PID)
		})
	}
}

// waitForGroupExit waits until all processes of a group have exited.
func waitForGroupExit(t *testing.T, pid int) {
	t.Helper()
	eventually(t, "no process of the group is left", func() bool { return syscall.Kill(-pid, 0) != nil })
}

// eventually polls until cond returns true.
func eventually(t *testing.T, what string, cond func() bool) {
	t.Helper()
	deadline := time.After(30 * time.Second)
	tick := time.NewTicker(5 * time.Millisecond)
	defer tick.Stop()
	for !cond() {
		select {
		case <-tick.C:
		case <-deadline:
			t.Fatalf("timed out waiting until %s", what)
		}
	}
}

func TestExecEndsWithTheDaemon(t *testing.T) {
	t.Parallel()
	x, path := scriptRunner(t, "sleep 60")
	ctx, cancel := context.WithCancel(t.Context())
	var p Process
	got := x.Run(ctx, Program{Args: []string{path}, Timeout: time.Minute}, func(q Process) { p = q; cancel() })
	if !got.Killed || got.Timeout {
		t.Errorf("%+v", got)
	}
	waitForGroupExit(t, p.PID)
}

func TestExecDoesNotWaitForTheBackground(t *testing.T) {
	t.Parallel()
	x, path := scriptRunner(t, "sleep 600 & echo done")
	var p Process
	start := time.Now()
	got := x.Run(t.Context(), Program{Args: []string{path}, Timeout: time.Minute}, func(q Process) { p = q })
	syscall.Kill(-p.PID, syscall.SIGKILL)
	if got.Exit != 0 || got.Err != nil || got.Output != "done" {
		t.Errorf("%+v", got)
	}
	if d := time.Since(start); d > 2*time.Minute {
		t.Errorf("took %s", d)
	}
}

func TestEnd_LeftoverProgram(t *testing.T) {
	t.Parallel()
	x, path := scriptRunner(t, "sleep 60")
	started := make(chan Process, 1)
	ended := make(chan Ended, 1)
	go func() {
		ended <- x.Run(context.Background(), Program{Args: []string{path}, Timeout: time.Minute}, func(p Process) { started <- p })
	}()
	var p Process
	select {
	case p = <-started:
	case got := <-ended:
		t.Fatalf("not started: %+v", got)
	}
	if p.Started == 0 {
		t.Skip("this system does not report the start time of a process")
	}
	x.End("id.0 1", &Process{PID: p.PID, Started: p.Started + 1}) // as if the PID had been reused
	if processOf(p.PID).Started != p.Started {
		t.Fatal("a process with another start time was ended")
	}
	x.End("id.0 1", &p)
	if got := <-ended; got.Exit == 0 {
		t.Errorf("%+v", got)
	}
}

// The daemon ended before it could store the PID. End finds the program by its attempt, and ends no other. A child
// that has started its own session survives.
func TestEnd_FindsAProgramByItsAttempt(t *testing.T) {
	t.Parallel()
	x, path := scriptRunner(t, `[ "$1" = leave ] && { setsid sleep 60 & echo $! >"$2"; }; exec sleep 60`)
	id := fmt.Sprintf("%s:%d.0 ", t.Name(), os.Getpid()) // the PID keeps parallel test runs apart
	left := filepath.Join(filepath.Dir(path), "left")
	begin := func(attempt string, args ...string) (Process, chan Ended) {
		started, ended := make(chan Process, 1), make(chan Ended, 1)
		go func() {
			p := Program{Args: append([]string{path}, args...), Timeout: 20 * time.Second, Attempt: attempt}
			ended <- x.Run(context.Background(), p, func(p Process) { started <- p })
		}()
		return <-started, ended
	}
	mine, ended := begin(id+"1", "leave", left)
	other, alsoEnded := begin(id + "11")
	if mine.Started == 0 {
		t.Skip("this system does not report the start time of a process")
	}
	var free int
	eventually(t, "the program began", func() bool {
		text, err := os.ReadFile(left)
		if err != nil || !strings.HasSuffix(string(text), "\n") {
			return false
		}
		free, err = strconv.Atoi(strings.TrimSpace(string(text)))
		must(t, err)
		return true
	})
	eventually(t, "it has a session of its own", func() bool {
		sid, err := unix.Getsid(free)
		return err == nil && sid == free
	})
	x.End(id+"1", nil)
	if got := <-ended; got.Exit == 0 || got.Timeout {
		t.Errorf("%+v", got)
	}
	if processOf(other.PID).Started != other.Started {
		t.Error("the program of another attempt was ended")
	}
	if processOf(free).Started == 0 {
		t.Error("a child with its own session was ended")
	}
	syscall.Kill(free, syscall.SIGKILL)
	x.End("", &other)
	<-alsoEnded
}

// The kernel shows no environment while a process replaces its program, as a script does with exec.
func TestExecFindsAProgramThatReplacesItself(t *testing.T) {
	t.Parallel()
	x, path := scriptRunner(t, `exec "$0"`)
	attempt := fmt.Sprintf("%s:%d.0 1", t.Name(), os.Getpid())
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	got := x.Run(ctx, Program{Args: []string{path}, Timeout: time.Minute, Attempt: attempt}, func(p Process) {
		defer cancel()
		for i := 0; i < 30 && p.Started != 0; i++ {
			if found := programsOf(attempt); len(found) != 1 || found[0] != p {
				t.Errorf("search %d found %v, want %v", i, found, p)
				return
			}
		}
	})
	if !got.Killed {
		t.Errorf("%+v", got)
	}
}

func TestExecAllowed(t *testing.T) {
	t.Parallel()
	x, path := scriptRunner(t, "exit 0")
	dir := filepath.Dir(path)
	outside := filepath.Join(t.TempDir(), "other.sh")
	must(t, os.WriteFile(outside, []byte("#!/bin/sh\n"), 0o755))
	link := filepath.Join(dir, "link.sh")
	must(t, os.Symlink(outside, link))
	inward := filepath.Join(t.TempDir(), "inward.sh")
	must(t, os.Symlink(path, inward))
	open := filepath.Join(dir, "open.sh")
	must(t, os.WriteFile(open, []byte("#!/bin/sh\n"), 0o755))
	must(t, os.Chmod(open, 0o777))
	shared := filepath.Join(dir, "shared")
	must(t, os.Mkdir(shared, 0o755))
	must(t, os.Chmod(shared, 0o777))
	inShared := filepath.Join(shared, "a.sh")
	must(t, os.WriteFile(inShared, []byte("#!/bin/sh\n"), 0o755))
	sibling := dir + "2"
	must(t, os.Mkdir(sibling, 0o755))
	inSibling := filepath.Join(sibling, "a.sh")
	must(t, os.WriteFile(inSibling, []byte("#!/bin/sh\n"), 0o755))
	tests := []struct {
		name, program, want string // want: part of the error, blank for none
	}{
		{"listed by its folder", path, ""},
		{"a link to a listed one", inward, ""},
		{"not listed", outside, "exec.allow"},
		{"a link out of the folder", link, "exec.allow"},
		{"a folder with the same beginning", inSibling, "exec.allow"},
		{"up and out", filepath.Join(dir, "..", filepath.Base(sibling), "a.sh"), "exec.allow"},
		{"everybody may write it", open, "the file is world-writable"},
		{"everybody may write its folder", inShared, "its folder is world-writable"},
		{"a folder", dir, "it is not a file"},
		{"not there", filepath.Join(dir, "none.sh"), "no such file"},
		{"relative", "./fix.sh", "absolute path"},
		{"by name, not allowed", "true", "exec.allow"},
		{"by name, not there", "no-such-program-anywhere", "not exist"},
	}
	for _, tc := range tests {
		_, err := x.Allowed(t.Context(), tc.program, time.Minute)
		if (tc.want == "") != (err == nil) || err != nil && !strings.Contains(err.Error(), tc.want) {
			t.Errorf("%s: %v, want %q", tc.name, err, tc.want)
		}
	}
	if got := runProgram(t, x, time.Minute, outside); !errors.Is(got.Err, ErrNotAllowed) || got.Exit != -1 {
		t.Errorf("%+v", got)
	}
	file := New(Options{Allow: []string{path}})
	if _, err := file.Allowed(t.Context(), path, time.Minute); err != nil {
		t.Errorf("listed itself: %v", err)
	}
	if _, err := New(Options{}).Allowed(t.Context(), path, time.Minute); !errors.Is(err, ErrNotAllowed) {
		t.Errorf("with an empty list: %v", err)
	}
}

func TestExecFindsProgramsByName(t *testing.T) {
	t.Parallel()
	x, path := scriptRunner(t, "echo \"called $0\"")
	bin := t.TempDir()
	must(t, os.Symlink(path, filepath.Join(bin, "runmqsc")))
	x.opt.BinDir = bin
	got := runProgram(t, x, time.Minute, "runmqsc")
	if got.Exit != 0 || got.Err != nil {
		t.Errorf("%+v", got)
	}
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// An application that a script has started in the background outlives its first output.
func TestExec_BackgroundChildKeepsItsOutput(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	// The child writes more than a pipe holds, after Run has returned. It then records the status of that write.
	x, path := scriptRunner(t, `mkfifo go$1 status$1; (read -r _ <go$1; head -c 3000000 /dev/zero; echo $? >status$1; read -r _ <go$1) &`)
	for range cap(x.drains) - 1 {
		x.drains <- struct{}{}
	}
	for _, c := range []struct{ name, status string }{{"First", "0\n"}, {"BeyondTheLimit", "141\n"}} {
		got := x.Run(t.Context(), Program{Args: []string{path, c.name}, Timeout: time.Minute}, func(p Process) {
			t.Cleanup(func() { syscall.Kill(-p.PID, syscall.SIGKILL) })
		})
		if got.Exit != 0 || got.Err != nil {
			t.Fatalf("%+v", got)
		}
		must(t, os.WriteFile(filepath.Join(x.opt.Dir, "go"+c.name), []byte("\n"), 0))
		status, err := os.ReadFile(filepath.Join(x.opt.Dir, "status"+c.name))
		if string(status) != c.status {
			t.Errorf("%s: the write ended with %q, %v", c.name, status, err)
		}
	}
	must(t, os.WriteFile(filepath.Join(x.opt.Dir, "goFirst"), []byte("\n"), 0))
	x.drains <- struct{}{} // the child's end frees the slot
}
