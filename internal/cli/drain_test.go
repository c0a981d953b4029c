package cli

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/e2e/slowtest"
)

// terminalWith returns a terminal on which a person has typed some text.
func terminalWith(t *testing.T, typed string) *os.File {
	t.Helper()
	keyboard, err := os.OpenFile("/dev/ptmx", os.O_RDWR|unix.O_NOCTTY, 0)
	if err != nil {
		t.Skip(err)
	}
	t.Cleanup(func() { keyboard.Close() })
	n, err := unix.IoctlGetInt(int(keyboard.Fd()), unix.TIOCGPTN)
	if err == nil {
		err = unix.IoctlSetPointerInt(int(keyboard.Fd()), unix.TIOCSPTLCK, 0)
	}
	if err != nil {
		t.Fatal(err)
	}
	terminal, err := os.OpenFile(fmt.Sprint("/dev/pts/", n), os.O_RDWR|unix.O_NOCTTY, 0)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { terminal.Close() })
	if _, err := keyboard.WriteString(typed); err != nil {
		t.Fatal(err)
	}
	return terminal
}

// callDrain runs drain against a mock daemon, and returns the number of changes that it requested. The mock is
// drained from the start if drained is set. Its queue never empties, and it interrupts the command's wait.
func callDrain(t *testing.T, stdin io.Reader, drained bool, args ...string) (result cmdResult, changes int32) {
	t.Helper()
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	var posts atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/api/v1/drain/move" {
			interrupt()
		} else if r.Method == http.MethodPost {
			posts.Add(1)
		}
		state := `"active":["C1"]`
		if drained || posts.Load() > 0 {
			state = `"active":[],"drained":{"by":"anna","clusters":["C1"]},"resumed":["C1"]`
		}
		fmt.Fprintf(w, `{"protocol":6,"qmgr":"QM2","ready":true,"remaining":[{"queue":"Q","depth":3,"why":"no application reads it"}],%s}`, state)
	}))
	defer server.Close()
	var stdout, stderr bytes.Buffer
	code := Run(ctx, append([]string{"situationd", "drain", "--url", server.URL}, args...), &cmdutil.Env{Stdin: stdin, Stdout: &stdout, Stderr: &stderr})
	return cmdResult{code, stdout.String(), stderr.String()}, posts.Load()
}

func TestDrain_AsksOnATerminal(t *testing.T) {
	t.Parallel()
	for _, typed := range []string{"\n", "n\n", "yellow\n", "\x04"} {
		got, changes := callDrain(t, terminalWith(t, typed), false)
		if got.code != cmdutil.ExitFailed || changes != 0 || !strings.Contains(got.stderr, "drain will suspend QM2 in C1") || !strings.Contains(got.stderr, "Go on? [y/N] ") {
			t.Errorf("after %q: %d changes, %+v", typed, changes, got)
		}
	}
	for typed, want := range map[string]int32{"y\n": 1, " YES\n": 1, "n\n": 0} {
		got, changes := callDrain(t, terminalWith(t, typed), true, "--undo")
		if changes != want || (got.code == cmdutil.ExitOK) != (want == 1) || !strings.Contains(got.stderr, "--undo will resume it in C1") {
			t.Errorf("--undo after %q: %d changes, %+v", typed, changes, got)
		}
	}
	if got, changes := callDrain(t, strings.NewReader("y\n"), false); got.code != cmdutil.ExitUsage || changes != 0 {
		t.Errorf("without a terminal: %d changes, %+v", changes, got)
	}
}

func TestDrain_Undo_ExplainsTheDelayOfOtherMembers(t *testing.T) {
	t.Parallel()
	if got, _ := callDrain(t, strings.NewReader(""), true, "--undo", "--yes"); !strings.Contains(got.stdout, "resumed in C1\nUntil their next sample") {
		t.Errorf("%+v", got)
	}
}

func TestDrain_UndoWithoutADrain_AsksNothing(t *testing.T) {
	t.Parallel()
	got, changes := callDrain(t, strings.NewReader(""), false, "--undo")
	if want := (cmdResult{cmdutil.ExitOK, "QM2 is not drained; nothing was changed\n", ""}); got != want || changes != 0 {
		t.Errorf("%d changes, %+v", changes, got)
	}
}

func TestDrain_Interrupted_StaysDrainedAndIsNotSafe(t *testing.T) {
	t.Parallel()
	got, changes := callDrain(t, terminalWith(t, "y\n"), false, "-o", "json")
	if got.code != cmdutil.ExitFailed || changes != 1 || !strings.Contains(got.stderr, "interrupted; QM2 stays drained") ||
		!strings.Contains(got.stdout, `"safe": false`) || !strings.Contains(got.stdout, "no application reads it") {
		t.Errorf("%d changes, %+v", changes, got)
	}
}

// Exit code 0 makes a script stop the queue manager.
func TestDrain_IsSafeOnlyWhenTheDaemonSaysSo(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	const (
		empty   = `"drained":{}`
		full    = empty + `,"remaining":[{"queue":"Q","depth":3}]`
		atRisk  = empty + `,"risks":[{"queue":"Q","text":"it has no other instance"}]`
		safe    = `,"safe":true`
		resumed = empty + `,"active":["C1"]`
	)
	var cases sync.WaitGroup // they only wait, so all run at once
	defer cases.Wait()
	for _, c := range []struct {
		flag     string
		readings []string // the first answers the request that begins the drain, and the last is repeated
		code     int
		want     string
	}{
		{"", []string{empty, empty + safe}, cmdutil.ExitOK, "drained, and safe to stop"},
		{"", []string{empty}, cmdutil.ExitFailed, "is not safe to stop"},
		{"", []string{full}, cmdutil.ExitFailed, "Q has 3 messages; it stays drained"},
		{"", []string{empty, resumed}, cmdutil.ExitFailed, "was resumed meanwhile"},
		{"", []string{empty, atRisk}, cmdutil.ExitFailed, "no other instance; it stays drained"},
		{"--force", []string{atRisk + safe}, cmdutil.ExitOK, "drained, and safe to stop"},
	} {
		cases.Go(func() {
			var posts atomic.Int32
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				state := `"active":["C1"]`
				if r.Method == http.MethodPost {
					state = c.readings[min(int(posts.Add(1)), len(c.readings))-1]
				}
				fmt.Fprintf(w, `{"qmgr":"QM2","protocol":%d,%s}`, apitype.CurrentProtocol, state)
			}))
			defer server.Close()
			var out bytes.Buffer
			code := Run(t.Context(), strings.Fields("situationd drain --yes --timeout 1s --url "+server.URL+" "+c.flag), &cmdutil.Env{Stdout: &out, Stderr: &out})
			if code != c.code || !strings.Contains(out.String(), c.want) {
				t.Errorf("%s %s: exit code %d, want %d and %q in\n%s", c.flag, c.readings, code, c.code, c.want, &out)
			}
		})
	}
}
