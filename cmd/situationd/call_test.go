package main

import (
	"os"
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/cli"
	"github.com/situationd/situationd/internal/cli/cmdutil"
)

// result is the exit code and output of a command.
type result struct {
	code           int
	stdout, stderr string
}

// callInProcess runs a command line in this process. line[0] is a verb, or the name of a link such as runmqsc.
func callInProcess(t *testing.T, data string, line ...string) result {
	t.Helper()
	var stdout, stderr strings.Builder
	env := &cmdutil.Env{Stdin: strings.NewReader(""), Stdout: &stdout, Stderr: &stderr, UID: os.Getuid(), Environ: []string{"SITUATIOND_DATA=" + data}}
	if _, link := cli.Links[line[0]]; !link {
		line = append([]string{"situationd"}, line...)
	}
	return result{cli.Run(t.Context(), line, env), stdout.String(), stderr.String()}
}
