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

// program writes a shell script that replaces runmqsc, and returns its command line. The script runs through
// /bin/sh, because executing a freshly written file can fail while another test starts a process.
func program(t *testing.T, text string, args ...string) []string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "runmqsc")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return append([]string{"/bin/sh", path}, args...)
}

func displayCommands(texts ...string) []*mqsc.Command {
	cmds := make([]*mqsc.Command, len(texts))
	for i, text := range texts {
		cmds[i] = &mqsc.Command{Verb: "DISPLAY", Text: text}
	}
	return cmds
}

// answerScript prints a runmqsc response for each input line.
const answerScript = `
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
	r := New(Options{Command: program(t, answerScript, "-e"), QMgr: "QM2"})
	got, err := r.Run(context.Background(), displayCommands("A", "NONE", "B"))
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

func TestRun_Failures_NameTheCause(t *testing.T) {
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
		_, err := r.Run(context.Background(), displayCommands("A"))
		if mqi.ReasonOf(err) != c.reason || !strings.Contains(err.Error(), c.want) || strings.Contains(err.Error(), "\n") {
			t.Errorf("%s: %v", c.name, err)
		}
	}
	r := New(Options{Command: []string{"/nowhere/runmqsc"}, QMgr: "QM2"})
	if _, err := r.Run(context.Background(), displayCommands("A")); err == nil || !strings.Contains(err.Error(), "there is no program /nowhere/runmqsc") {
		t.Errorf("no program: %v", err)
	}
}

// A command that hangs is killed together with its child processes.
func TestRun_HangingCommand_EndsWithItsGroup(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "pid")
	script := "sleep 600 & echo $! > " + file + "; wait"
	var pid []byte
	// On a busy machine, the timeout can expire before the script's first line runs.
	for timeout := time.Second; len(pid) == 0; timeout *= 2 {
		r := New(Options{Command: program(t, script), QMgr: "QM2", Timeout: timeout})
		_, err := r.Run(context.Background(), displayCommands("A"))
		if !errors.Is(err, mqi.MQRC_NO_MSG_AVAILABLE) || !strings.Contains(err.Error(), "no answer within "+timeout.String()) || timeout > time.Minute {
			t.Fatalf("with a timeout of %v: %v", timeout, err)
		}
		pid, _ = os.ReadFile(file)
	}
	begin := time.Now()
	// A killed process takes a moment to exit.
	for alive(strings.TrimSpace(string(pid))) {
		if time.Since(begin) > time.Minute {
			t.Fatalf("process %s still runs", pid)
		}
		<-time.After(time.Millisecond)
	}
}

// alive reports whether a process exists and is not a zombie.
func alive(pid string) bool {
	stat, err := os.ReadFile("/proc/" + pid + "/stat")
	if err != nil {
		return false
	}
	_, rest, _ := strings.Cut(string(stat), ") ")
	return !strings.HasPrefix(rest, "Z")
}

// beginFunc defines the shell function begin, which prints runmqsc's output before a command's response.
const beginFunc = `begin() {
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
		{"cat > /dev/null; begin; echo 'AMQ8008I: IBM MQ queue changed.'; exit 1", false}, // kubectl has its own exit codes
		{"cat > /dev/null; begin; echo 'AMQ8135E: Not authorized.'; exit 1", true},
	} {
		r := New(Options{Command: program(t, beginFunc+c.script), QMgr: "QM2"})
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
			t.Errorf("%q was accepted", text)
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
