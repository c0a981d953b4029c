//go:build unix

package program

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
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
	if _, err := x.Allowed(path); err != nil {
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
