package main

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/situationd/situationd/mqengine/transport/tlstest"
)

// waitLimit limits every wait. It is long enough for a busy machine.
const waitLimit = 60 * time.Second

// processSetKey is the key of a script's processSet in its Values.
type processSetKey struct{}

// processSet holds the background processes of one script. Unlike with testscript's "exec &", a script can read
// their output while they run, and can wait for them to exit after a signal.
type processSet struct {
	dir   string
	procs map[string]*bgProcess
	// authorities are the script's certificate authorities, by name.
	authorities map[string]*tlstest.Authority
	pagers      []*postedAlerts
}

// bgProcess is a background process. It owns the goroutine that waits for it to exit.
type bgProcess struct {
	cmd   *exec.Cmd
	stdin io.WriteCloser // nil unless it was spawned with -in
	ended chan struct{}
}

// newProcessSet creates the processSet of a script. When the script ends, all its processes are killed. If the
// script failed, their standard error is logged.
func newProcessSet(e *testscript.Env) {
	c := &processSet{dir: e.WorkDir, procs: map[string]*bgProcess{}, authorities: map[string]*tlstest.Authority{}}
	e.Values[processSetKey{}] = c
	e.Defer(func() {
		for _, p := range c.procs {
			_ = p.cmd.Process.Kill() // it may have exited already
			<-p.ended
		}
		if t, ok := e.T().(interface{ Failed() bool }); ok && t.Failed() {
			c.logStderr(e.T())
		}
	})
}

func (c *processSet) logStderr(t testscript.T) {
	for _, name := range sortedNames(c.procs) {
		if output, _ := os.ReadFile(c.file(name, ".err")); len(output) > 0 {
			t.Log(fmt.Sprintf("stderr of %s:\n%s", name, output[max(0, len(output)-4000):]))
		}
	}
}

func sortedNames(procs map[string]*bgProcess) []string {
	var names []string
	for name := range procs {
		names = append(names, name)
	}
	slices.Sort(names)
	return names
}

func (c *processSet) file(name, suffix string) string { return filepath.Join(c.dir, name+suffix) }

func processSetOf(ts *testscript.TestScript) *processSet {
	c, ok := ts.Value(processSetKey{}).(*processSet)
	if !ok {
		ts.Fatalf("this script has no process set")
	}
	return c
}

func (c *processSet) named(ts *testscript.TestScript, name string) *bgProcess {
	p := c.procs[name]
	if p == nil {
		ts.Fatalf("no process %q was started", name)
	}
	return p
}

// spawn starts a process in the background: spawn [-in] NAME COMMAND ARG...
// Its output goes to the files NAME.out and NAME.err. With -in, the command feed writes to its standard input.
func spawn(ts *testscript.TestScript, neg bool, args []string) {
	hasStdin := len(args) > 0 && args[0] == "-in"
	if hasStdin {
		args = args[1:]
	}
	if neg || len(args) < 2 {
		ts.Fatalf("usage: spawn [-in] name command args...")
	}
	c, name := processSetOf(ts), args[0]
	if p := c.procs[name]; p != nil && !p.hasExited() {
		ts.Fatalf("%s runs already", name)
	}
	cmd := scriptCommand(ts, args[1:])
	var err error
	p := &bgProcess{cmd: cmd, ended: make(chan struct{})}
	if hasStdin {
		p.stdin, err = cmd.StdinPipe()
		ts.Check(err)
	}
	out, err := os.Create(c.file(name, ".out"))
	ts.Check(err)
	defer out.Close()
	output, err := os.Create(c.file(name, ".err"))
	ts.Check(err)
	defer output.Close()
	cmd.Stdout, cmd.Stderr = out, output
	// A test that is killed must not leave processes behind.
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	ts.Check(cmd.Start())
	c.procs[name] = p
	go func() {
		_ = cmd.Wait() // await reads the exit status from ProcessState
		close(p.ended)
	}()
}

func (p *bgProcess) hasExited() bool {
	select {
	case <-p.ended:
		return true
	default:
		return false
	}
}

// feed writes a line to the standard input of a process: feed NAME TEXT.
func feed(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 2 {
		ts.Fatalf("usage: feed name text")
	}
	p := processSetOf(ts).named(ts, args[0])
	if p.stdin == nil {
		ts.Fatalf("%s was not started with -in", args[0])
	}
	_, err := io.WriteString(p.stdin, args[1]+"\n")
	ts.Check(err)
}

var signalsByFlag = map[string]syscall.Signal{
	"-KILL": syscall.SIGKILL, "-TERM": syscall.SIGTERM, "-INT": syscall.SIGINT,
	"-STOP": syscall.SIGSTOP, "-CONT": syscall.SIGCONT,
}

// slay sends a signal to processes: slay [-KILL|-TERM|-INT|-STOP|-CONT] NAME...
// The default is KILL. It waits until the processes have exited, or stopped after -STOP.
func slay(ts *testscript.TestScript, neg bool, args []string) {
	signal := syscall.SIGKILL
	if len(args) > 0 && strings.HasPrefix(args[0], "-") {
		var ok bool
		if signal, ok = signalsByFlag[args[0]]; !ok {
			ts.Fatalf("no signal %s", args[0])
		}
		args = args[1:]
	}
	if neg || len(args) == 0 {
		ts.Fatalf("usage: slay [-signal] name...")
	}
	c := processSetOf(ts)
	for _, name := range args {
		if p := c.named(ts, name); p.hasExited() {
			ts.Fatalf("%s has ended already", name)
		}
	}
	for _, name := range args {
		ts.Check(c.procs[name].cmd.Process.Signal(signal))
	}
	for _, name := range args {
		p := c.procs[name]
		switch signal {
		case syscall.SIGCONT:
		case syscall.SIGSTOP:
			until(ts, name+" stops", func() bool { return stopped(p.cmd.Process.Pid) })
		default:
			p.await(ts, name)
		}
	}
}

func stopped(pid int) bool {
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return true // without /proc, assume that the signal has taken effect
	}
	_, rest, _ := strings.Cut(string(stat), ") ")
	return strings.HasPrefix(rest, "T")
}

func (p *bgProcess) await(ts *testscript.TestScript, name string) {
	select {
	case <-p.ended:
	case <-time.After(waitLimit):
		ts.Fatalf("%s has not ended after %v", name, waitLimit)
	}
}

// await waits until processes have exited, and checks their exit status: await [-CODE] NAME...
// The default for CODE is 0.
func await(ts *testscript.TestScript, neg bool, args []string) {
	want := 0
	if len(args) > 0 && strings.HasPrefix(args[0], "-") {
		_, err := fmt.Sscanf(args[0], "-%d", &want)
		ts.Check(err)
		args = args[1:]
	}
	if neg || len(args) == 0 {
		ts.Fatalf("usage: await [-code] name...")
	}
	for _, name := range args {
		p := processSetOf(ts).named(ts, name)
		p.await(ts, name)
		if got := p.cmd.ProcessState.ExitCode(); got != want {
			ts.Fatalf("%s ended with exit status %d, want %d", name, got, want)
		}
	}
}

// deadline removes an optional leading -DURATION from a command's arguments. It returns the resulting deadline and
// the remaining arguments.
func deadline(ts *testscript.TestScript, args []string, standard time.Duration) (time.Time, []string) {
	if len(args) == 0 || !strings.HasPrefix(args[0], "-") {
		return time.Now().Add(standard), args
	}
	d, err := time.ParseDuration(args[0][1:])
	ts.Check(err)
	return time.Now().Add(d), args[1:]
}

// until polls until the condition is true, and fails the script after waitLimit.
func until(ts *testscript.TestScript, what string, condition func() bool) {
	end := time.Now().Add(waitLimit)
	poll := time.NewTicker(25 * time.Millisecond)
	defer poll.Stop()
	for !condition() {
		if time.Now().After(end) {
			ts.Fatalf("timed out after %v waiting for: %s", waitLimit, what)
		}
		<-poll.C
	}
}

// waitFile polls a file until its content matches: waitfile [-TIMEOUT] REGEXP FILE.
// It gives up at once if FILE is the output of a process that has ended.
func waitFile(ts *testscript.TestScript, neg bool, args []string) {
	begin := time.Now()
	end, args := deadline(ts, args, waitLimit)
	if neg || len(args) != 2 {
		ts.Fatalf("usage: waitfile [-timeout] regexp file")
	}
	want, err := regexp.Compile("(?m)" + args[0])
	ts.Check(err)
	poll := time.NewTicker(10 * time.Millisecond)
	defer poll.Stop()
	for {
		writer := processSetOf(ts).procs[strings.TrimSuffix(args[1], filepath.Ext(args[1]))]
		ended := writer != nil && writer.hasExited() // check first, so that the read sees all its output
		content, err := os.ReadFile(ts.MkAbs(args[1]))
		if err != nil && !errors.Is(err, os.ErrNotExist) {
			ts.Check(err)
		}
		if want.Match(content) {
			return
		}
		if ended {
			ts.Fatalf("the process has ended, and %s is\n%s", args[1], content[max(0, len(content)-4000):])
		}
		if time.Now().After(end) {
			ts.Fatalf("after %v %s is\n%s", time.Since(begin), args[1], content[max(0, len(content)-4000):])
		}
		<-poll.C
	}
}

// waitPage polls a URL until the response matches: waitpage [-TIMEOUT] REGEXP URL.
func waitPage(ts *testscript.TestScript, neg bool, args []string) {
	begin := time.Now()
	end, args := deadline(ts, args, waitLimit)
	if neg || len(args) != 2 {
		ts.Fatalf("usage: waitpage [-timeout] regexp url")
	}
	want, err := regexp.Compile("(?m)" + args[0])
	ts.Check(err)
	client := http.Client{Timeout: 10 * time.Second}
	poll := time.NewTicker(50 * time.Millisecond)
	defer poll.Stop()
	for {
		page, err := fetch(&client, args[1])
		if err == nil && want.Match(page) {
			return
		}
		if time.Now().After(end) {
			ts.Fatalf("after %v %s answers %v\n%s", time.Since(begin), args[1], err, page)
		}
		<-poll.C
	}
}

func fetch(client *http.Client, url string) ([]byte, error) {
	res, err := client.Get(url)
	if err != nil {
		return nil, err
	}
	defer res.Body.Close()
	return io.ReadAll(res.Body)
}
