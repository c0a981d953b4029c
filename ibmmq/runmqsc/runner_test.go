package runmqsc

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// program writes a shell script that stands for runmqsc, and gives its command line.
// The shell reads it: a file that was just written may not be executable yet while
// another test starts a process.
func program(t *testing.T, text string, args ...string) []string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "runmqsc")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return append([]string{"/bin/sh", path}, args...)
}

func displayed(texts ...string) []*mqsc.Command {
	cmds := make([]*mqsc.Command, len(texts))
	for i, text := range texts {
		cmds[i] = &mqsc.Command{Verb: "DISPLAY", Text: text}
	}
	return cmds
}

// answering prints what runmqsc would for each line that it reads.
const answering = `
echo "Starting MQSC for queue manager $2."
while read -r line; do
  case "$line" in
  *QMNAME) printf 'AMQ8408I: Display Queue Manager details.\n   QMNAME(QM2)\n' ;;
  *NONE*) echo 'AMQ8147E: IBM MQ object NONE not found.' ;;
  *) printf 'AMQ8409I: Display Queue details.\n   QUEUE(%s)\n' "$line" ;;
  esac
done
`

func TestRun_EachCommandHasItsAnswer(t *testing.T) {
	t.Parallel()
	r := New(Options{Command: program(t, answering, "-e"), QMgr: "QM2"})
	got, err := r.Run(context.Background(), displayed("A", "NONE", "B"))
	if err != nil {
		t.Fatal(err)
	}
	one := func(name string) mqsc.Result {
		return mqsc.Result{Responses: []mqsc.Response{{
			ID: "AMQ8409I", Text: "Display Queue details.", Fields: []mqsc.Field{{Key: "QUEUE", Values: []string{name}}},
		}}}
	}
	none := mqsc.Result{Failed: true, Responses: []mqsc.Response{{ID: "AMQ8147E", Text: "IBM MQ object NONE not found."}}}
	if diff := cmp.Diff([]mqsc.Result{one("A"), none, one("B")}, got); diff != "" {
		t.Error(diff)
	}
}

func TestRun_Failures_SayWhichOfThemItIs(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name, script string
		reason       mqi.Reason
		want         string
	}{
		{"stopped", "echo 'AMQ8146E: IBM MQ queue manager not available.'; exit 20", mqi.MQRC_Q_MGR_NOT_AVAILABLE, "AMQ8146E"},
		{"unknown", "echo 'AMQ8118E: IBM MQ queue manager does not exist.'; exit 20", mqi.MQRC_Q_MGR_NAME_ERROR, "does not exist"},
		{"old release", "echo 'AMQ8118: WebSphere MQ queue manager does not exist.'; exit 20", mqi.MQRC_Q_MGR_NAME_ERROR, "does not exist"},
		{"standby", "echo 'AMQ8101S: IBM MQ error (9EF) has occurred.'; exit 20", mqi.MQRC_STANDBY_Q_MGR, "9EF"},
		{"no authority", "echo 'AMQ8135E: Not authorized.'; exit 20", mqi.MQRC_NOT_AUTHORIZED, "Not authorized"},
		{"no container", "echo 'Error: No such container: mq' >&2; exit 1", mqi.MQRC_CONNECTION_BROKEN, "exit code 1 before it answered: Error: No such container: mq"},
		{"cut off", "printf 'AMQ8409I: Display Queue details.\n   QUEUE(A)\n'; kill -9 $$", mqi.MQRC_CONNECTION_BROKEN, "before it answered"},
	} {
		r := New(Options{Command: program(t, c.script), QMgr: "QM2"})
		_, err := r.Run(context.Background(), displayed("A"))
		if mqi.ReasonOf(err) != c.reason || !strings.Contains(err.Error(), c.want) || strings.Contains(err.Error(), "\n") {
			t.Errorf("%s: %v", c.name, err)
		}
	}
	r := New(Options{Command: []string{"/nowhere/runmqsc"}, QMgr: "QM2"})
	if _, err := r.Run(context.Background(), displayed("A")); err == nil || !strings.Contains(err.Error(), "there is no program /nowhere/runmqsc") {
		t.Errorf("no program: %v", err)
	}
}

// A command that hangs is killed with everything that it started.
func TestRun_HangingCommand_EndsWithItsGroup(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "pid")
	script := "sleep 600 & echo $! > " + file + "; wait"
	var pid []byte
	// On a busy machine the timeout can come before the script's first line.
	for timeout := 300 * time.Millisecond; len(pid) == 0; timeout *= 2 {
		r := New(Options{Command: program(t, script), QMgr: "QM2", Timeout: timeout})
		_, err := r.Run(context.Background(), displayed("A"))
		if !errors.Is(err, mqi.MQRC_NO_MSG_AVAILABLE) || !strings.Contains(err.Error(), "no answer within "+timeout.String()) || timeout > time.Minute {
			t.Fatalf("with a timeout of %v: %v", timeout, err)
		}
		pid, _ = os.ReadFile(file)
	}
	begin := time.Now()
	// The kernel ends a killed process a moment later.
	for alive(strings.TrimSpace(string(pid))) {
		if time.Since(begin) > time.Minute {
			t.Fatalf("process %s still runs", pid)
		}
		<-time.After(time.Millisecond)
	}
}

// alive reports whether a process runs; a dead one that nobody has collected does not.
func alive(pid string) bool {
	stat, err := os.ReadFile("/proc/" + pid + "/stat")
	if err != nil {
		return false
	}
	_, rest, _ := strings.Cut(string(stat), ") ")
	return !strings.HasPrefix(rest, "Z")
}

// beginning defines what runmqsc prints before the answer to a command.
const beginning = `begin() {
  echo 'AMQ8521I: Command completion and history unavailable.'
  printf 'AMQ8408I: Display Queue Manager details.\n   QMNAME(QM2)\n'
}
`

func TestRun_Change_IsJudgedByTheExitCode(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		script string
		failed bool
	}{
		{"cat > /dev/null; begin; echo 'AMQ8008I: IBM MQ queue changed.'", false},
		{"cat > /dev/null; begin; echo 'AMQ8008: WebSphere MQ queue changed.'", false},
		{"cat > /dev/null; begin; echo 'AMQ8147E: IBM MQ object Q not found.'; exit 10", true},
		{"cat > /dev/null; begin; echo 'AMQ8008I: IBM MQ queue changed.'; exit 1", false}, // kubectl has codes of its own
		{"cat > /dev/null; begin; echo 'AMQ8135E: Not authorized.'; exit 1", true},
	} {
		r := New(Options{Command: program(t, beginning+c.script), QMgr: "QM2"})
		got, err := r.Run(context.Background(), []*mqsc.Command{{Verb: "ALTER", Text: "ALTER QLOCAL(Q) PUT(DISABLED)"}})
		if err != nil || len(got) != 1 || got[0].Failed != c.failed {
			t.Errorf("%s: %+v %v", c.script, got, err)
		}
	}
}

func TestWriteCommand_IsExactlyOne(t *testing.T) {
	t.Parallel()
	for _, text := range []string{"ALTER QLOCAL(A) DESCR('x') +", "ALTER QLOCAL(A) -", "ALTER QLOCAL(A)\nDELETE QLOCAL(B)", "A\rB"} {
		if err := writeCommand(&strings.Builder{}, text); err == nil {
			t.Errorf("%q is taken", text)
		}
	}
	long := "ALTER QLOCAL(A) " + strings.Repeat("PUT(ENABLED) ", 400)
	var b strings.Builder
	if err := writeCommand(&b, long); err != nil {
		t.Fatal(err)
	}
	joined := ""
	for line := range strings.Lines(b.String()) {
		if len(line) > maxLine {
			t.Errorf("a line has %d bytes", len(line))
		}
		joined += strings.TrimSuffix(strings.TrimSuffix(line, "\n"), "+")
	}
	if joined != strings.TrimSpace(long) {
		t.Error("the lines don't join to the command")
	}
}
