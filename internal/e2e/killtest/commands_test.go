package killtest

import (
	"net"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/situationd/situationd/internal/e2e/proctest"
	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/e2e/testdir"
)

// checkRefused checks that a command exited with the code and printed one error line that contains all words.
func checkRefused(t *testing.T, out proctest.Outcome, code int, words ...string) {
	t.Helper()
	if out.Exit != code || strings.Count(out.Stderr, "\n") != 1 || out.Stdout != "" {
		t.Errorf("exit %d, want %d, stdout %q, stderr %q", out.Exit, code, out.Stdout, out.Stderr)
	}
	for _, w := range words {
		if !strings.Contains(out.Stderr, w) {
			t.Errorf("stderr %q does not contain %q", out.Stderr, w)
		}
	}
}

func TestCommands_PortInUse_OneLineAndTheNextStartWorks(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	addr := l.Addr().String()
	data := testdir.Short(t)
	out := proctest.Do(t, program.Command(t, data, "situationd", "strmqm", "QM1", "--create", "--listen", addr), "")
	checkRefused(t, out, 1, "QM1", addr, "address already in use")
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	qm := proctest.NewQMgr(t, &program, data, "QM1", "", nil)
	qm.Start(t)
}

// A suspended process still owns its queue manager. No other process may take it over, and the error names the
// owner.
func TestCommands_SuspendedProcessKeepsItsQueueManager(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	data := testdir.Short(t)
	qm := proctest.NewQMgr(t, &program, data, "QM1", "DEFINE QLOCAL(Q) DEFPSIST(YES)\n", nil)
	qm.Start(t)
	if out := proctest.Do(t, program.Command(t, data, "q", "-oQ", "-mQM1"), "one\ntwo\n"); out.Exit != 0 {
		t.Fatalf("q exits %d: %s", out.Exit, out.Stderr)
	}
	qm.Signal(t, syscall.SIGSTOP)
	checkRefused(t, proctest.Do(t, program.Command(t, data, "strmqm", "QM1", "--listen", "none"), ""), 5, "in use by process")
	checkRefused(t, proctest.Do(t, program.Command(t, data, "dltmqm", "QM1"), ""), 5, "in use by process")
	checkRefused(t, proctest.Do(t, program.Command(t, data, "endmqm", "QM1", "--timeout", "2s"), ""), 1, "has not ended")
	qm.Signal(t, syscall.SIGCONT)
	qm.Kill() // endmqm may have ended it already
	checkRefused(t, proctest.Do(t, program.Command(t, data, "q", "-IQ", "-mQM1"), ""), 2059%256, "2059")
	qm.Start(t)
	if out := proctest.Do(t, program.Command(t, data, "q", "-IQ", "-mQM1"), ""); out.Stdout != "one\ntwo\n" {
		t.Errorf("after the restart q printed %q, %s", out.Stdout, out.Stderr)
	}
}

func TestCommands_FolderThatCannotBeWritten_OneLine(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	data := filepath.Join(testdir.Short(t), "d")
	if err := os.Mkdir(data, 0o500); err != nil {
		t.Fatal(err)
	}
	for _, verb := range []string{"crtmqm", "strmqm"} {
		args := []string{"QM1"}
		if verb == "strmqm" {
			args = append(args, "--create", "--listen", "none")
		}
		cmd := program.Command(t, data, verb, args...)
		if os.Getuid() == 0 { // root may write anywhere, so run as another user
			for _, dir := range []string{filepath.Dir(data), filepath.Dir(cmd.Path)} {
				if err := os.Chmod(dir, 0o755); err != nil {
					t.Fatal(err)
				}
			}
			if err := os.Chmod(data, 0o555); err != nil {
				t.Fatal(err)
			}
			cmd.SysProcAttr.Credential = &syscall.Credential{Uid: 65534, Gid: 65534}
		}
		checkRefused(t, proctest.Do(t, cmd, ""), 5, "QM1", "permission denied")
	}
	file := filepath.Join(filepath.Dir(data), "file")
	if err := os.WriteFile(file, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	checkRefused(t, proctest.Do(t, program.Command(t, file, "crtmqm", "QM1"), ""), 1, file, "not a directory")
}
