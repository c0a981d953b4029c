package main

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"time"

	"github.com/rogpeppe/go-internal/testscript"
	"golang.org/x/sys/unix"
)

// remedy runs the command that a finding prints: remedy [-TIMEOUT] [@QMGR] REGEXP COMMAND ARG...
// It polls COMMAND as waitfor does. The one group of REGEXP is the remedy, which must succeed. A shell runs it on a
// terminal that answers yes; with @QMGR, runmqsc runs it. Later stdout and stderr checks see its output.
func remedy(ts *testscript.TestScript, neg bool, args []string) {
	end, args := deadline(ts, args, waitLimit)
	qmgr := ""
	if len(args) > 0 && strings.HasPrefix(args[0], "@") {
		qmgr = args[0][1:]
		args = args[1:]
	}
	if neg || len(args) < 2 {
		ts.Fatalf("usage: remedy [-timeout] [@qmgr] regexp command args...")
	}
	want, err := regexp.Compile("(?m)" + args[0])
	ts.Check(err)
	if want.NumSubexp() != 1 {
		ts.Fatalf("%s needs one group, around the remedy", args[0])
	}
	out := pollOutput(ts, end, args[1:], want.Match)
	line := string(want.FindSubmatch(out)[1])
	ts.Logf("the remedy is: %s", line)

	// A rule's run may be looking at the same queue for a moment. The daemon then refuses, and a person tries again.
	const busyTries = 5
	for try := 1; ; try++ {
		stderr, err := runRemedy(ts, qmgr, line)
		if err == nil {
			return
		}
		if try == busyTries || !strings.Contains(stderr, "are being moved already") {
			ts.Fatalf("the remedy %q fails: %v", line, err)
		}
	}
}

func runRemedy(ts *testscript.TestScript, qmgr, line string) (stderr string, err error) {
	var text strings.Builder
	cmd := remedyCommand(ts, qmgr, line)
	cmd.Stdout = ts.Stdout()
	cmd.Stderr = io.MultiWriter(ts.Stderr(), &text)
	cmd.WaitDelay = time.Second
	ts.Check(cmd.Start())
	hang := time.AfterFunc(waitLimit, func() { _ = cmd.Process.Kill() }) // Wait reports the kill
	defer hang.Stop()
	err = cmd.Wait()
	return text.String(), err
}

func remedyCommand(ts *testscript.TestScript, qmgr, line string) *exec.Cmd {
	if qmgr != "" {
		cmd := scriptCommand(ts, []string{"runmqsc", qmgr})
		cmd.Stdin = strings.NewReader(line + "\n")
		return cmd
	}
	cmd := scriptCommand(ts, []string{"sh", "-c", line})
	cmd.Stdin = agreeingTerminal(ts)
	return cmd
}

// agreeingTerminal returns a terminal on which yes is typed already, so that a remedy needs no added --yes.
func agreeingTerminal(ts *testscript.TestScript) *os.File {
	const maxQuestions = 8
	keyboard, err := os.OpenFile("/dev/ptmx", os.O_RDWR|unix.O_NOCTTY, 0)
	ts.Check(err)
	ts.Defer(func() { keyboard.Close() })
	ts.Check(unix.IoctlSetPointerInt(int(keyboard.Fd()), unix.TIOCSPTLCK, 0))
	number, err := unix.IoctlGetInt(int(keyboard.Fd()), unix.TIOCGPTN)
	ts.Check(err)
	terminal, err := os.OpenFile(fmt.Sprintf("/dev/pts/%d", number), os.O_RDWR|unix.O_NOCTTY, 0)
	ts.Check(err)
	ts.Defer(func() { terminal.Close() })
	_, err = keyboard.WriteString(strings.Repeat("y\n", maxQuestions))
	ts.Check(err)
	return terminal
}
