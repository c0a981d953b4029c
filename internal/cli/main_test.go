package cli

import (
	"context"
	"os"
	"path/filepath"
	"testing"

	"github.com/situationd/situationd/internal/cli/cmdutil"
)

// TestMain makes the test binary act as the program when strmqm starts it in the background, or a test under its name.
func TestMain(m *testing.M) {
	if _, link := Links[filepath.Base(os.Args[0])]; link || os.Args[0] == "situationd" {
		env := &cmdutil.Env{Stdin: os.Stdin, Stdout: os.Stdout, Stderr: os.Stderr, Environ: os.Environ(), UID: os.Getuid()}
		os.Exit(Run(context.Background(), os.Args, env))
	}
	m.Run()
}
