//go:build unix

package program

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func TestRun_CannotStart_IsAnError(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		sabotage func(x *Runner, path string) error
		want     error
	}{
		"no file":           {func(_ *Runner, path string) error { return os.Remove(path) }, fs.ErrNotExist},
		"not executable":    {func(_ *Runner, path string) error { return os.Chmod(path, 0o644) }, fs.ErrPermission},
		"no working folder": {func(x *Runner, path string) error { x.opt.Dir = path + ".none"; return nil }, fs.ErrNotExist},
		"no allowed folder": {func(x *Runner, path string) error { x.opt.Allow = []string{path + ".none"}; return nil }, ErrNotAllowed},
	} {
		x, path := scriptRunner(t, "")
		must(t, c.sabotage(x, path))
		ended := x.Run(t.Context(), Program{Args: []string{path}, Timeout: time.Minute}, func(Process) { t.Errorf("%s: it has started", name) })
		if ended.Exit != -1 || !errors.Is(ended.Err, c.want) {
			t.Errorf("%s: %+v, want %v", name, ended, c.want)
		}
	}
}

func TestAllowed_MissingEntry_OthersStillCount(t *testing.T) {
	t.Parallel()
	x, path := scriptRunner(t, "")
	x.opt.Allow = []string{path + ".none", filepath.Dir(path)}
	if _, err := x.Allowed(t.Context(), path, time.Minute); err != nil {
		t.Error(err)
	}
}

// Exit code 0 is no success if the output was lost.
func TestRun_OutputCannotBeWritten_IsAnError(t *testing.T) {
	t.Parallel()
	x, path := scriptRunner(t, "echo item")
	r, w := io.Pipe()
	must(t, r.Close())
	if ended := x.Run(t.Context(), Program{Args: []string{path}, Timeout: time.Minute, Stdout: w}, nil); !errors.Is(ended.Err, io.ErrClosedPipe) {
		t.Errorf("%+v", ended)
	}
}

// hang makes the check with a key hang, as a file system would.
func hang(t *testing.T, key string) {
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	resolving.Read(ended, key, 0, func() resolution { <-t.Context().Done(); return resolution{} })
}

func TestRun_FileHangs_EndsWithItsTimeoutOrTheDaemon(t *testing.T) {
	t.Parallel()
	x, path := scriptRunner(t, "")
	hang(t, x.path()+"\n"+path)
	stopped, stop := context.WithCancel(t.Context())
	stop()
	for ctx, timeout := range map[context.Context]time.Duration{t.Context(): time.Millisecond, stopped: time.Hour} {
		ended := x.Run(ctx, Program{Args: []string{path}, Timeout: timeout}, nil)
		if !errors.Is(ended.Err, ErrNoAnswer) || ended.Killed != (ctx == stopped) {
			t.Errorf("%+v", ended)
		}
	}
}

func TestAllowed_EntryHangs_OthersStillCount(t *testing.T) {
	t.Parallel()
	x, path := scriptRunner(t, "")
	hung, link := path+".hung", filepath.Join(t.TempDir(), "link")
	hang(t, hung)
	must(t, os.Symlink(filepath.Dir(path), link))
	for other, want := range map[string]error{filepath.Dir(path): nil, link: nil, path + ".none": ErrNoAnswer} {
		x.opt.Allow = []string{hung, other}
		limit := time.Minute
		if want != nil {
			limit = time.Second // it must expire
		}
		if _, err := x.Allowed(t.Context(), path, limit); !errors.Is(err, want) {
			t.Errorf("beside %s: %v, want %v", other, err, want)
		}
	}
}

func TestRun_EarlierProcessCannotBeKilled_StartsNoOther(t *testing.T) {
	t.Parallel()
	x, path := scriptRunner(t, "")
	file, err := filepath.EvalSymlinks(path)
	must(t, err)
	done := make(chan struct{})
	x.unkillable.Store(file, leftProcess{pid: 4711, done: done})
	if ended := runProgram(t, x, time.Minute, path); ended.Err == nil || !strings.Contains(ended.Err.Error(), "4711") {
		t.Errorf("%+v", ended)
	}
	close(done)
	if ended := runProgram(t, x, time.Minute, path); ended.Err != nil || ended.Exit != 0 {
		t.Errorf("after its end: %+v", ended)
	}
}
