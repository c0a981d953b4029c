package mqitest

import (
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
)

const standard = "-std=gnu23"

//go:embed standin
var sources embed.FS

// Build builds the stand-in and the helper in a temporary folder on first use. All tests of a package share one.
type Build struct {
	once sync.Once
	dir  string
	err  error
}

// HasCompiler reports whether cc compiles C23, in which the stand-in is written. Its tests are skipped otherwise.
var HasCompiler = sync.OnceValue(func() bool {
	cc := exec.Command("cc", standard, "-fsyntax-only", "-x", "c", "-")
	cc.Stdin = strings.NewReader("#include <pthread.h>\nstatic_assert(true);\n")
	return cc.Run() == nil
})

// NeedCompiler skips a test unless HasCompiler.
func NeedCompiler(tb testing.TB) {
	tb.Helper()
	if !HasCompiler() {
		tb.Skip("no compiler for C23, which builds the stand-in of IBM's library")
	}
}

// Make builds the library and the helper and returns their paths. It is for callers without a testing.TB.
func (b *Build) Make() (library, helper string, err error) {
	b.once.Do(func() { b.err = b.make() })
	return filepath.Join(b.dir, "lib64", "libmqm_r.so"), filepath.Join(b.dir, "situationd-mqi"), b.err
}

// Library returns the path of the stand-in.
func (b *Build) Library(tb testing.TB) string {
	tb.Helper()
	return filepath.Join(b.folder(tb), "lib64", "libmqm_r.so")
}

// Helper returns the path of situationd-mqi.
func (b *Build) Helper(tb testing.TB) string {
	tb.Helper()
	return filepath.Join(b.folder(tb), "situationd-mqi")
}

// Variant compiles the stand-in with additional compiler arguments and returns its path.
func (b *Build) Variant(tb testing.TB, args ...string) string {
	tb.Helper()
	path := filepath.Join(tb.TempDir(), "libmqm_r.so")
	if err := compile(filepath.Join(b.folder(tb), "standin"), path, args...); err != nil {
		tb.Fatal(err)
	}
	return path
}

// Remove deletes the built files. TestMain calls it.
func (b *Build) Remove() {
	if b.dir != "" {
		_ = os.RemoveAll(b.dir) // harmless if it fails: the folder is temporary
	}
}

func (b *Build) folder(tb testing.TB) string {
	tb.Helper()
	NeedCompiler(tb)
	if _, _, err := b.Make(); err != nil {
		tb.Fatal(err)
	}
	return b.dir
}

func (b *Build) make() (err error) {
	if b.dir, err = os.MkdirTemp("", "sitmqi"); err != nil {
		return err
	}
	list, err := sources.ReadDir("standin")
	if err != nil {
		return err
	}
	if err := errors.Join(os.Mkdir(filepath.Join(b.dir, "standin"), 0o755), os.Mkdir(filepath.Join(b.dir, "lib64"), 0o755)); err != nil {
		return err
	}
	for _, entry := range list {
		text, err := fs.ReadFile(sources, "standin/"+entry.Name())
		if err == nil {
			err = os.WriteFile(filepath.Join(b.dir, "standin", entry.Name()), text, 0o644)
		}
		if err != nil {
			return err
		}
	}
	if err := compile(filepath.Join(b.dir, "standin"), filepath.Join(b.dir, "lib64", "libmqm_r.so")); err != nil {
		return err
	}
	// go build would link the helper again for every package. go run caches the binary, and -exec=cp copies it.
	return run("go", "run", "-exec=cp", "github.com/situationd/situationd/cmd/situationd-mqi", filepath.Join(b.dir, "situationd-mqi"))
}

func compile(dir, out string, more ...string) error {
	files, err := filepath.Glob(filepath.Join(dir, "*.c"))
	if err != nil {
		return err
	}
	// Optimization would double the compile time, which every test package pays.
	args := append([]string{standard, "-pipe", "-shared", "-fPIC", "-o", out}, more...)
	return run("cc", append(append(args, files...), "-lpthread")...)
}

func run(name string, args ...string) error {
	cmd := exec.Command(name, args...)
	out, err := cmd.CombinedOutput()
	if err != nil {
		return fmt.Errorf("%s %s: %w\n%s", filepath.Base(name), strings.Join(args, " "), err, out)
	}
	return nil
}

// Environ returns an environment in which the stand-in finds the queue managers of a data folder. The
// variables in more are appended.
func Environ(data string, more ...string) []string {
	env := []string{"PATH=" + os.Getenv("PATH"), "LANG=C.UTF-8", "MQSTANDIN_QMGRS=" + filepath.Join(data, "qmgrs")}
	return append(env, more...)
}
