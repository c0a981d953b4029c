package proctest

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"
)

// packagePath is the import path of the program under test.
const packagePath = "github.com/situationd/situationd/cmd/situationd"

// linkNames are the symbolic links that make the program act as the MQ command of the same name.
var linkNames = []string{"runmqsc", "q", "strmqm", "crtmqm", "endmqm", "dspmq", "dltmqm"}

// Program is the built executable and its links, in one folder. It is built on first use, once for all tests of
// a package.
type Program struct {
	once sync.Once
	dir  string
	err  error
}

// Path returns the path of the executable.
func (p *Program) Path(tb testing.TB) string {
	tb.Helper()
	return filepath.Join(p.Bin(tb), "situationd")
}

// Bin returns the folder of the executable and its links.
func (p *Program) Bin(tb testing.TB) string {
	tb.Helper()
	p.once.Do(func() { p.dir, p.err = build() })
	if p.err != nil {
		tb.Fatal(p.err)
	}
	return p.dir
}

// Remove deletes the executable and its folder. Call it from TestMain.
func (p *Program) Remove() {
	if p.dir != "" {
		_ = os.RemoveAll(p.dir) // a leftover temporary folder does no harm
	}
}

func build() (dir string, err error) {
	if dir, err = os.MkdirTemp("", "sitbin"); err != nil {
		return "", err
	}
	// go build would link the program on every run. go run takes it from the build cache and passes it to cp.
	args := []string{"run", "-buildvcs=false", "-exec=cp"}
	if RaceEnabled {
		args = append(args, "-race")
	}
	var stderr bytes.Buffer
	cmd := exec.Command("go", append(args, packagePath, filepath.Join(dir, "situationd"))...)
	cmd.Stderr = &stderr
	if err := cmd.Run(); err != nil {
		return "", errors.Join(fmt.Errorf("build %s: %w\n%s", packagePath, err, stderr.Bytes()), os.RemoveAll(dir))
	}
	for _, name := range linkNames {
		if err := os.Symlink("situationd", filepath.Join(dir, name)); err != nil {
			return "", errors.Join(err, os.RemoveAll(dir))
		}
	}
	return dir, nil
}
