package gameday

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"
)

// A seeded schedule needs a process with one processor. So each play of a game runs in a child process: the same
// program with the same flags, and only that subtest. The children use all processors, and no play can affect the next.

var childResult = flag.String("child", "", "internal: write the result of the only play to this `file`")

func isChild() bool { return *childResult != "" }

// childReport is a result with its unexported part.
type childReport struct {
	Result result
	Waits  []float64
}

// reportToParent passes the result of a child's play to playInChild.
func reportToParent(t *testing.T, res result) {
	text, err := json.Marshal(childReport{res, res.waits})
	if err == nil {
		err = os.WriteFile(*childResult, text, 0o600)
	}
	if err != nil {
		t.Error(err)
	}
}

// playInChild runs the subtest t in a child process. A failed check in the play may leave a result too.
func playInChild(t *testing.T, record func(result)) {
	file := filepath.Join(t.TempDir(), "result.json")
	program, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	var output bytes.Buffer
	child := exec.CommandContext(t.Context(), program, childArguments(t, file)...)
	child.Env = append(os.Environ(), "GOMAXPROCS=1")
	child.Stdout, child.Stderr = &output, &output
	if isVerbose() {
		child.Stderr = os.Stderr
	}
	if err := child.Run(); err != nil {
		t.Errorf("the play has failed (%v):\n%s", err, &output)
	}
	var report childReport
	if err := json.Unmarshal(readFile(t, file), &report); err != nil {
		t.Fatal(err)
	}
	report.Result.waits = report.Waits
	record(report.Result)
}

func childArguments(t *testing.T, file string) []string {
	subtest := "^" + strings.ReplaceAll(regexp.QuoteMeta(t.Name()), "/", "$/^") + "$"
	args := []string{"-child=" + file, "-test.run=" + subtest}
	if deadline, ok := t.Deadline(); ok { // the child ends first, so that a hanging play prints its stacks
		args = append(args, fmt.Sprint("-test.timeout=", time.Until(deadline)*99/100))
	}
	flag.Visit(func(f *flag.Flag) {
		if !strings.HasPrefix(f.Name, "test.") {
			args = append(args, fmt.Sprintf("-%s=%s", f.Name, f.Value))
		}
	})
	return args
}
