package cli

import (
	"bytes"
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode"
	"unicode/utf8"

	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// cmdResult is the exit code and output of a command.
type cmdResult struct {
	code           int
	stdout, stderr string
}

// call runs a command line in this process. line[0] may be the name of a link to the program, such as crtmqm.
func call(t *testing.T, data string, line ...string) cmdResult {
	t.Helper()
	var out, stderr bytes.Buffer
	env := &cmdutil.Env{Stdin: strings.NewReader(""), Stdout: &out, Stderr: &stderr, UID: os.Getuid(), Environ: []string{"SITUATIOND_DATA=" + data}}
	if _, link := Links[line[0]]; !link {
		line = append([]string{"situationd"}, line...)
	}
	return cmdResult{Run(t.Context(), line, env), out.String(), stderr.String()}
}

// wantOneLine checks the error format that all commands share: one line that is safe to print on any terminal.
func wantOneLine(t *testing.T, got cmdResult, code int) {
	t.Helper()
	if got.code != code {
		t.Errorf("exit %d, want %d: %s", got.code, code, got.stderr)
	}
	line, ok := strings.CutSuffix(got.stderr, "\n")
	if !ok || line == "" || strings.Contains(line, "\n") {
		t.Errorf("not one line: %q", got.stderr)
	}
	if !utf8.ValidString(line) || strings.ContainsFunc(line, func(r rune) bool { return unicode.IsControl(r) || r == '\u202e' }) {
		t.Errorf("control characters or invalid UTF-8: %q", line)
	}
	if n := utf8.RuneCountInString(line); n > cmdutil.LineMax+100 {
		t.Errorf("%d characters", n)
	}
	for _, internal := range []string{"goroutine", ".go:", "%!", "context canceled"} {
		if strings.Contains(line, internal) {
			t.Errorf("the message exposes internals: %q", line)
		}
	}
	program, text, ok := strings.Cut(line, ": ")
	if verb, link := Links[program]; !ok || !link && program != "situationd" || link && strings.HasPrefix(text, verb+": ") {
		t.Errorf("the message must begin with the program's name, exactly once: %q", line)
	}
}

func TestBadInput_OneLine(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	long, huge := strings.Repeat("N", 49), strings.Repeat("n", 100_000)
	const odd = "Q\x1b[31m\xff\n\r\u009b\u202eX"
	data := t.TempDir()
	write := func(name, text string) string {
		path := filepath.Join(data, name)
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	garbage := write("garbage", "\x00\x1b\xff\xfe DEFINE \n"+odd)
	endless := write("endless", strings.Repeat("DEFINE QLOCAL(", 200_000))
	tooLarge := write("large", strings.Repeat("# much\n", 1<<20))
	notRun := mqsc.ExitNotRun
	for _, test := range []struct {
		code int
		line []string
	}{
		{2, []string{huge}}, {2, []string{odd}},
		{2, []string{"strmqm"}}, {2, []string{"strmqm", "A", "B"}}, {4, []string{"strmqm", "NONE"}}, {4, []string{"strmqm", odd[:1]}},
		{2, []string{"crtmqm", long}}, {2, []string{"crtmqm", huge}}, {2, []string{"crtmqm", odd}}, {2, []string{"crtmqm", ""}}, {2, []string{"crtmqm", ".."}},
		{2, []string{"crtmqm", "A", "--mqsc", "/"}}, {2, []string{"crtmqm", "A", "--mqsc", huge}}, {2, []string{"crtmqm", "A", "--mqsc", odd}},
		{2, []string{"crtmqm", "A", "--mqsc", garbage}}, {2, []string{"crtmqm", "A", "--workload", odd}},
		{1, []string{"crtmqm", "A", "--data", garbage}}, {2, []string{"crtmqm", "A", "--" + huge}},
		{4, []string{"endmqm", "NONE"}}, {2, []string{"endmqm", odd}}, {2, []string{"endmqm", "A", "--timeout", odd}},
		{4, []string{"dltmqm", "NONE"}}, {2, []string{"dltmqm", huge}}, {2, []string{"dspmq", "-m", odd}}, {2, []string{"dspmq", "-o", odd}}, {1, []string{"dspmq", "--data", garbage}},
		{2, []string{"q"}}, {2, []string{"q", "-" + odd}}, {2, []string{"q", "\u2013IQ"}}, {10, []string{"q", "-IQ", "-mNONE"}}, {10, []string{"q", "-I" + huge, "-m" + huge}}, {10, []string{"q", "-IQ", "-m" + odd}},
		{2, []string{"q", "-I" + odd, "-I" + huge}}, {2, []string{"q", "-P" + huge}},
		{notRun, []string{"mqsc", "A", "B"}}, {notRun, []string{"mqsc", "-f", "/nowhere/at/all"}}, {notRun, []string{"mqsc", "NONE"}}, {notRun, []string{"mqsc", odd}},
		{notRun, []string{"runmqsc", "-f", odd, "NONE"}}, {notRun, []string{"runmqsc", "-w", "3", "NONE"}}, {notRun, []string{"runmqsc", "--" + huge}},
		{2, []string{"run"}}, {2, []string{"run", "--config", odd}}, {2, []string{"run", "--config", "/"}}, {2, []string{"run", "--config", tooLarge}},
		{2, []string{"check"}}, {2, []string{"check", odd}}, {2, []string{"check", "/"}}, {2, []string{"check", tooLarge}},
		{2, []string{"test", odd}}, {2, []string{"test", tooLarge}},
		{4, []string{"status"}}, {4, []string{"actions"}}, {4, []string{"status", "--qmgr", "NONE"}}, {2, []string{"status", "--qmgr", odd}}, {2, []string{"status", "--url", odd}},
		{4, []string{"status", "--url", "http://127.0.0.1:1"}}, {2, []string{"status", "-o", odd}}, {2, []string{"actions", "--last", odd}},
		{2, []string{"demo", "--speed", "NaN"}}, {2, []string{"demo", "--speed", "-1"}}, {2, []string{"demo", "--rules", odd}}, {2, []string{"demo", "-o", odd}},
		{2, []string{"attributes", odd}}, {2, []string{"completion", odd}}, {2, []string{"man", odd}}, {2, []string{"version", odd}}, {2, []string{"explain", odd}},
	} {
		got := call(t, data, test.line...)
		wantOneLine(t, got, test.code)
		if t.Failed() {
			t.Fatalf("situationd %.200q", test.line)
		}
		if got.stdout != "" && !strings.Contains(test.line[0], "mqsc") { // runmqsc answers on stdout, too
			t.Errorf("%.200q prints %q on stdout", test.line, got.stdout)
		}
	}
	// An overlong command is rejected like any other bad command, and the queue manager is still created.
	if got := call(t, data, "crtmqm", "A", "--mqsc", endless); got.code != cmdutil.ExitFailed || strings.Count(got.stderr, "\n") != 3 || len(got.stderr) > 2*cmdutil.LineMax {
		t.Errorf("exit %d: %.3000q", got.code, got.stderr)
	}
	if got := call(t, data, "dltmqm", "A"); got.code != 0 {
		t.Error(got.stderr)
	}
	rules := write("rules.yaml", "version: 3\ndefaults: {sample: 5m, for: 1 sample}\nsituations: []\n")
	for name, text := range map[string]string{
		"too large a rule file": "queue_manager: {name: A}\nrules: [" + tooLarge + "]\n",
		"no web configuration":  "queue_manager: {name: A}\nrules: [" + rules + "]\nhttp: {listen: '127.0.0.1:0', web_config: " + garbage + "}\n",
	} {
		t.Log(name)
		wantOneLine(t, call(t, data, "run", "--config", write("daemon.yaml", text)), cmdutil.ExitUsage)
	}
	if left, err := os.ReadDir(filepath.Join(data, "qmgrs")); err == nil && len(left) > 0 {
		t.Errorf("incomplete queue managers are left: %v", left)
	}
}

// A data folder that the user may not access gives exit code 5. q exits with MQRC_NOT_AUTHORIZED modulo 256 instead.
func TestBadInput_NotAllowed_Refused(t *testing.T) {
	t.Parallel()
	if err := cmdutil.EngineExit(&os.PathError{Op: "open", Path: "x", Err: os.ErrPermission}); exitOf(err) != cmdutil.ExitRefused {
		t.Errorf("exit %d", exitOf(err))
	}
	if os.Getuid() == 0 {
		return // root bypasses permissions
	}
	data := t.TempDir()
	if err := os.Mkdir(filepath.Join(data, "qmgrs"), 0); err != nil {
		t.Fatal(err)
	}
	for code, lines := range map[int][][]string{
		cmdutil.ExitRefused: {{"crtmqm", "A"}, {"strmqm", "A"}, {"endmqm", "A"}, {"dltmqm", "A"}, {"dspmq"}},
		2035 % 256:          {{"q", "-IQ", "-mA"}},
	} {
		for _, line := range lines {
			wantOneLine(t, call(t, data, line...), code)
		}
	}
}

func exitOf(err error) int {
	code, _ := cmdutil.ExitCode(err)
	return code
}

// A signal during startup ends the start, and the error names the signal.
func TestStrmqm_SignalDuringStart_IsReported(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancelCause(t.Context())
	cancel(cmdutil.Interrupted{Signal: os.Interrupt})
	for name, err := range map[string]error{"cancelled": ctx.Err(), "wrapped": errors.Join(io.EOF, context.Canceled)} {
		if got := cmdutil.Signalled(ctx, err).Error(); got != "ended by signal: interrupt" {
			t.Errorf("%s: %s", name, got)
		}
	}
	if err := cmdutil.Signalled(ctx, io.EOF); !errors.Is(err, io.EOF) {
		t.Errorf("another error became %v", err)
	}
	if err := cmdutil.Signalled(t.Context(), context.Canceled); !errors.Is(err, context.Canceled) {
		t.Errorf("without a signal: %v", err)
	}
}
