package killtest

import (
	"debug/elf"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"slices"
	"syscall"
	"testing"
)

// The program needs neither a dynamic loader nor a C library. Only its helper situationd-mqi does.
func TestProgram_IsStatic(t *testing.T) {
	if info, _ := debug.ReadBuildInfo(); slices.Contains(info.Settings, debug.BuildSetting{Key: "CGO_ENABLED", Value: "1"}) {
		t.Skip("with cgo Go links the C library; releases are built with CGO_ENABLED=0, so run this test with that")
	}
	t.Parallel()
	path := program.Path(t)
	f, err := elf.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	for _, p := range f.Progs {
		if p.Type == elf.PT_INTERP || p.Type == elf.PT_DYNAMIC {
			t.Errorf("the program is linked dynamically: %v", p.Type)
		}
	}
	root := t.TempDir()
	if err := copyFile(path, filepath.Join(root, "situationd")); err != nil {
		t.Fatal(err)
	}
	for _, args := range [][]string{{"version"}, {"crtmqm", "QM1", "--data", "/data"}} {
		cmd := exec.Command("/situationd", args...)
		cmd.Dir, cmd.Env, cmd.SysProcAttr = "/", []string{}, &syscall.SysProcAttr{Chroot: root}
		out, err := cmd.CombinedOutput()
		if errors.Is(err, syscall.EPERM) {
			t.Skip("only root can start it in another root folder")
		}
		if err != nil {
			t.Errorf("situationd %v in an empty root folder: %v\n%s", args, err, out)
		}
	}
}

func copyFile(from, to string) error {
	b, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	return os.WriteFile(to, b, 0o755)
}
