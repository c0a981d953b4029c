package proctest

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// Timeout limits every wait. It is long enough for a busy machine.
const Timeout = 60 * time.Second

// QMgr is a queue manager that runs in its own process. Only Dial and Folder are safe for concurrent use.
type QMgr struct {
	Name string
	Data string

	program string
	mqsc    string // MQSC file that runs at creation, or ""
	cmd     *exec.Cmd
	ended   chan struct{} // closed when the process has exited
	addr    string
	front   *Proxy // the proxy that other queue managers connect to, or nil
	stderr  *output
}

// NewQMgr returns a queue manager in the given data folder. The first Start creates it and runs the MQSC commands.
// Its process is killed when the test ends. front is the proxy in front of it, or nil.
func NewQMgr(tb testing.TB, p *Program, data, name, commands string, front *Proxy) *QMgr {
	tb.Helper()
	m := &QMgr{Name: name, Data: data, program: p.Path(tb), front: front, stderr: new(output)}
	if commands != "" {
		m.mqsc = filepath.Join(tb.TempDir(), "create.mqsc")
		if err := os.WriteFile(m.mqsc, []byte(commands), 0o600); err != nil {
			tb.Fatal(err)
		}
	}
	tb.Cleanup(func() {
		m.Kill()
		if tb.Failed() {
			log, _ := os.ReadFile(filepath.Join(m.Folder(), "errors", "AMQERR01.LOG"))
			tb.Logf("stderr of %s:\n%s\nend of its error log:\n%s", name, tail(m.stderr.String(), 4000), tail(string(log), 6000))
		}
	})
	return m
}

func tail(s string, n int) string {
	if len(s) > n {
		return "..." + s[len(s)-n:]
	}
	return s
}

// Folder returns the queue manager's folder.
func (m *QMgr) Folder() string { return filepath.Join(m.Data, "qmgrs", m.Name) }

// Start starts the process and waits until it reports that it is ready. The listener gets a new port at each
// start, and Start points the proxy at it.
func (m *QMgr) Start(tb testing.TB, more ...string) {
	tb.Helper()
	args := []string{"strmqm", m.Name, "--create", "--data", m.Data, "--listen", "127.0.0.1:0"}
	if m.mqsc != "" {
		args = append(args, "--mqsc", m.mqsc)
	}
	m.cmd = exec.Command(m.program, append(args, more...)...)
	m.cmd.Stderr = m.stderr
	// A test that is killed must not leave processes behind.
	m.cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	stdout, err := m.cmd.StdoutPipe()
	if err != nil {
		tb.Fatal(err)
	}
	if err := m.cmd.Start(); err != nil {
		tb.Fatal(err)
	}
	m.ended = make(chan struct{})
	ready := make(chan string, 1)
	go func(cmd *exec.Cmd, ended chan struct{}) {
		line, _ := bufio.NewReader(stdout).ReadString('\n')
		ready <- line
		_ = cmd.Wait() // tests kill the process, so its exit status does not matter
		close(ended)
	}(m.cmd, m.ended)
	select {
	case line := <-ready:
		word, rest, _ := strings.Cut(strings.TrimSpace(line), " ")
		name, addr, _ := strings.Cut(rest, " ")
		if word != "ready" || name != m.Name {
			<-m.ended
			tb.Fatalf("strmqm %s printed %q and ended with %v: %s", m.Name, line, m.cmd.ProcessState, m.stderr.String())
		}
		m.addr = addr
	case <-time.After(Timeout):
		tb.Fatalf("strmqm %s is not ready after %v: %s", m.Name, Timeout, m.stderr.String())
	}
	if m.front != nil {
		m.front.SetTarget(m.addr)
	}
}

// Addr returns the listener's address since the last Start.
func (m *QMgr) Addr() string { return m.addr }

// PID returns the id of the process.
func (m *QMgr) PID() int { return m.cmd.Process.Pid }

// Stderr returns the standard error output of all runs of the queue manager.
func (m *QMgr) Stderr() string { return m.stderr.String() }

// Kill sends SIGKILL and waits until the process has exited.
func (m *QMgr) Kill() {
	if m.cmd == nil || m.ended == nil {
		return
	}
	_ = m.cmd.Process.Kill() // it may have exited already
	<-m.ended
	m.cmd = nil
}

// Signal sends the process a signal.
func (m *QMgr) Signal(tb testing.TB, s syscall.Signal) {
	tb.Helper()
	if err := m.cmd.Process.Signal(s); err != nil {
		tb.Fatal(err)
	}
}

// Stop sends SIGTERM and waits until the queue manager has shut down.
func (m *QMgr) Stop(tb testing.TB) {
	tb.Helper()
	m.Signal(tb, syscall.SIGTERM)
	select {
	case <-m.ended:
	case <-time.After(Timeout):
		tb.Fatalf("%s has not ended after %v", m.Name, Timeout)
	}
	m.cmd = nil
}

// Dial connects an application.
func (m *QMgr) Dial(ctx context.Context, tag string) (local.Conn, error) {
	return mqengine.Dial(ctx, m.Folder(), m.Name, api.Appl{Tag: tag})
}

// MQSC runs one command and returns the responses. If the command fails, so does the test.
func (m *QMgr) MQSC(tb testing.TB, text string) []mqsc.Response {
	tb.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), Timeout)
	defer cancel()
	conn, err := m.Dial(ctx, "mqsc")
	if err != nil {
		tb.Fatal(err)
	}
	defer conn.Disconnect(ctx)
	res, err := command(ctx, conn, text)
	if err == nil && res.Err() != nil {
		err = fmt.Errorf("%s: %w", text, res.Err())
	}
	if err != nil {
		tb.Fatal(err)
	}
	return res.Responses
}

func command(ctx context.Context, conn local.Conn, text string) (mqsc.Result, error) {
	cmd, err := mqsc.ParseCommand(text)
	if err != nil {
		return mqsc.Result{}, err
	}
	return conn.Command(ctx, cmd)
}

// Show runs a DISPLAY command and returns the first value of the given attribute, or "" if no response has it.
func Show(ctx context.Context, conn local.Conn, display, keyword string) (string, error) {
	res, err := command(ctx, conn, display)
	if err != nil {
		return "", err
	}
	for _, r := range res.Responses {
		for _, f := range r.Fields {
			if f.Key == keyword {
				return strings.Join(f.Values, ","), nil
			}
		}
	}
	return "", nil
}

// WaitFor polls until the condition is true, and fails the test after Timeout. An error from the condition
// counts as false; the failure message includes the last one.
func WaitFor(tb testing.TB, what string, condition func() (bool, error)) {
	tb.Helper()
	poll(tb, what, Backoff, condition)
}

// Catch is like WaitFor but polls every 5 ms, to catch a short-lived state.
func Catch(tb testing.TB, what string, condition func() (bool, error)) {
	tb.Helper()
	poll(tb, what, func(time.Time) { <-time.After(5 * time.Millisecond) }, condition)
}

func poll(tb testing.TB, what string, pause func(begin time.Time), condition func() (bool, error)) {
	tb.Helper()
	begin := time.Now()
	deadline := begin.Add(Timeout)
	for {
		ok, err := condition()
		if ok && err == nil {
			return
		}
		if time.Now().After(deadline) {
			tb.Fatalf("timed out after %v waiting for: %s (last error: %v)", Timeout, what, err)
		}
		pause(begin)
	}
}

// Backoff sleeps between two checks of a condition; the pause grows with the time since begin. Many checks start
// a process, which takes CPU time from the work that the test is waiting for.
func Backoff(begin time.Time) {
	<-time.After(min(5*time.Millisecond+time.Since(begin)/2, 200*time.Millisecond))
}

// output collects the output of a process. It is safe for concurrent use.
type output struct {
	mu  sync.Mutex
	buf bytes.Buffer
}

// outputMax limits the stored output of a process. The rest is dropped.
const outputMax = 1 << 20

func (o *output) Write(b []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.buf.Len() < outputMax {
		o.buf.Write(b)
	}
	return len(b), nil
}

func (o *output) String() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.buf.String()
}
