package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/e2e/slowtest"
)

const getStarted = "../../docs/get-started.md"

// measured matches the parts of the demo's output that differ from run to run: times, the port, the counts of
// waiting requests, and the cells of the comparison.
var measured = regexp.MustCompile(`(?m) *\d+\.\ds|:\d+/|\d+ (waiting requests?|requests are stuck)|  +\d+  +\d+$|  +\d+\.\d s(, until the restart)?`)

// pageBlock matches the indented commands of a page, or the output that it shows.
var pageBlock = regexp.MustCompile("\n((?:\n    .*)+)|(?s)```text\n(.*?)```")

// visitor has two terminals: `demo --keep` runs in the first, and commands are typed into the second.
type visitor struct {
	t        *testing.T
	demo     *exec.Cmd
	temp     string // the demo's TMPDIR
	screen   string // the file with the first terminal's output
	seen     int    // its length before the last command
	cd       string // the first printed command
	commands string // the others
}

// newVisitor starts the demo, and waits for its commands. The demo's folder needs quotes in a shell.
func newVisitor(t *testing.T, flags ...string) *visitor {
	t.Helper()
	m := newManual(t)
	v := &visitor{t: t, temp: filepath.Join(m.root, "it's $a dir"), screen: filepath.Join(m.root, "screen")}
	if err := os.Mkdir(v.temp, 0o700); err != nil {
		t.Fatal(err)
	}
	out, err := os.Create(v.screen)
	if err != nil {
		t.Fatal(err)
	}
	defer out.Close()
	v.demo = exec.CommandContext(t.Context(), filepath.Join(m.bin, "situationd"), append([]string{"demo", "--keep"}, flags...)...)
	v.demo.Env = append(os.Environ(), "TMPDIR="+v.temp)
	v.demo.Stdout, v.demo.Stderr = out, out
	v.demo.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if err := v.demo.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = v.demo.Wait() })
	v.sees("my-rules.yaml\n\n")
	_, printed, _ := strings.Cut(readText(t, v.screen), "In a second terminal")
	printed, _, _ = strings.Cut(printed, "\n\n")
	indented := regexp.MustCompile(`(?m)^  .*`).FindAllString(printed, -1)
	v.cd, v.commands = indented[0], strings.Join(indented[1:], "\n")
	return v
}

// types runs commands in a shell that has neither the program on its PATH nor the demo's environment.
func (v *visitor) types(commands string) string {
	v.t.Helper()
	v.seen = len(readText(v.t, v.screen))
	shell := exec.CommandContext(v.t.Context(), "sh", "-ec", v.cd+"\n"+commands)
	shell.Dir, shell.Env = "/", []string{"PATH=/usr/bin:/bin"}
	out, err := shell.CombinedOutput()
	if err != nil {
		v.t.Fatalf("%s: %v\n%s", commands, err, out)
	}
	return string(out)
}

// sees waits until the first terminal has shown each text since the last command, apart from measured values.
func (v *visitor) sees(texts ...string) {
	v.t.Helper()
	deadline := time.Now().Add(3 * time.Minute)
	poll := time.NewTicker(50 * time.Millisecond)
	defer poll.Stop()
	for _, text := range texts {
		for !strings.Contains(unmeasured(readText(v.t, v.screen)[v.seen:]), unmeasured(text)) {
			if now := <-poll.C; now.After(deadline) {
				v.t.Fatalf("the demo does not print %q:\n%s", text, readText(v.t, v.screen))
			}
		}
	}
}

// leaves ends the demo with a signal, and checks that no process and no file is left.
func (v *visitor) leaves(signal syscall.Signal) {
	v.t.Helper()
	if err := v.demo.Process.Signal(signal); err != nil {
		v.t.Fatal(err)
	}
	if err := v.demo.Wait(); err != nil {
		v.t.Errorf("the demo ends with %v:\n%s", err, readText(v.t, v.screen))
	}
	if syscall.Kill(-v.demo.Process.Pid, 0) == nil {
		v.t.Error("a process of the demo is left")
	}
	if err := os.Remove(v.temp); err != nil {
		v.t.Errorf("the demo's files are left: %v", err)
	}
}

func unmeasured(text string) string { return measured.ReplaceAllString(text, "#") }

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

// Each command of docs/get-started.md is one that the demo prints, and has the effect that the page shows.
func TestManual_PathGetStarted(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	blocks := pageBlock.FindAllStringSubmatch(readText(t, getStarted), -1)
	if first := oneLine(blocks[0][1]); first != "go run ./cmd/situationd demo --keep" {
		t.Fatalf("the page starts with %q", first)
	}
	v := newVisitor(t)
	v.sendsWithAMQP()
	for _, block := range blocks[1:] {
		switch commands, shown := block[1], block[2]; {
		case shown != "":
			v.sees(strings.SplitAfter(shown, "\n")...)
		case !strings.Contains(oneLine(v.commands), oneLine(commands)):
			t.Fatalf("the demo does not print the page's commands:%s", commands)
		default:
			v.types(commands)
		}
	}
	v.leaves(syscall.SIGINT)
}

// The README's situation and demo output are those that TestManual_PathGetStarted runs.
func TestManual_READMEQuotesGetStarted(t *testing.T) {
	t.Parallel()
	const readme = "../../README.md"
	page := oneLine(readText(t, getStarted))
	for _, block := range fenced(t, readme, "text") {
		if !strings.Contains(page, oneLine(block)) {
			t.Errorf("Get started lacks this block of the README:\n%s", block)
		}
	}
	for _, name := range []string{readme, getStarted} {
		if rule := fenced(t, name, "yaml")[0]; !strings.Contains(readText(t, "../../examples/rules.yaml"), rule) {
			t.Errorf("examples/rules.yaml lacks the rule that %s shows:\n%s", name, rule)
		}
	}
}

// The playground outlasts a visitor who pastes all its commands, breaks a rule and stops every reader.
func TestPlayground_RoughVisitor(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	v := newVisitor(t, "--speed", "10")
	if out := v.types(v.commands); !strings.Contains(out, ": QM2, QM3\n") {
		t.Errorf("the commands do not show the site:\n%s", out)
	}
	v.sees("the reader dies", "the reader freezes", "the reader is restarted", "added InvoicesWait")

	v.types("sed -i.bak 's/CURDEPTH > 100/CURDEPT > 4/' my-rules.yaml")
	v.sees("the previous rules stay in force: my-rules.yaml:6:16: error: CURDEPT is not an attribute")
	v.types("sed -i.bak 's/CURDEPT >/CURDEPTH >/' my-rules.yaml")
	v.sees("changed InvoicesWait", "5 invoices wait on QM2")
	v.types("sed -i.bak 's/INVOICES/INVOICE/' my-rules.yaml")
	v.sees("did you mean INVOICES?")
	v.types("sed -i.bak 's/formula/formla/' my-rules.yaml")
	v.sees("did you mean formula?")
	v.types("rm my-rules.yaml")
	v.sees("no file my-rules.yaml")

	if out := v.types("! ./reader kill QM1"); !strings.HasPrefix(out, "usage:") {
		t.Errorf("a wrong order prints %q", out)
	}
	v.types("./reader kill QM2; ./reader freeze QM2; ./reader freeze QM3")
	v.sees("cannot freeze the reader: the reader is dead", "alert MessagesLate (critical)", "pauses while 1000 requests are waiting")
	v.types("./reader restart QM2")
	v.sees("sends 100 requests a second")
	v.leaves(syscall.SIGTERM) // with one frozen and one restarted reader
}
