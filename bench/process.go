package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"
)

const (
	// readyMax limits the wait for a server to become ready, and endMax the wait for its exit after SIGKILL.
	readyMax = 60 * time.Second
	endMax   = 20 * time.Second
	pollStep = 2 * time.Millisecond
)

// process is a child process in its own process group, with its captured output.
type process struct {
	cmd   *exec.Cmd
	out   *outputBuffer
	ended chan struct{} // closed after Wait returns
	err   error         // the result of Wait; valid once ended is closed
}

// startProcess starts a child process. The caller must call kill.
func startProcess(env []string, name string, args ...string) (*process, error) {
	cmd := exec.Command(name, args...)
	cmd.Env = append(os.Environ(), env...)
	return startCommand(cmd)
}

// startCommand starts cmd and captures its output, except a standard output that the caller has set.
func startCommand(cmd *exec.Cmd) (*process, error) {
	p := &process{cmd: cmd, out: new(outputBuffer), ended: make(chan struct{})}
	p.cmd.Stderr = p.out
	if p.cmd.Stdout == nil {
		p.cmd.Stdout = p.out
	}
	p.cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	p.cmd.WaitDelay = time.Second // a grandchild may keep the pipe open
	if err := p.cmd.Start(); err != nil {
		return nil, err
	}
	go func() {
		p.err = p.cmd.Wait()
		close(p.ended)
	}()
	return p, nil
}

// kill sends SIGKILL to the process group and waits for the child.
func (p *process) kill() { p.end(syscall.SIGKILL) }

// end sends a signal to the process group and waits up to endMax for the child.
func (p *process) end(signal syscall.Signal) {
	_ = syscall.Kill(-p.cmd.Process.Pid, signal) // the group may have exited already
	select {
	case <-p.ended:
	case <-time.After(endMax):
	}
}

func (p *process) hasEnded() bool {
	select {
	case <-p.ended:
		return true
	default:
		return false
	}
}

// until polls until ok returns true. It fails if the process exits, readyMax passes or ctx ends first.
func (p *process) until(ctx context.Context, what string, ok func() bool) error {
	ctx, cancel := context.WithTimeout(ctx, readyMax)
	defer cancel()
	for !ok() {
		select {
		case <-p.ended:
			return fmt.Errorf("%s ended before it was ready: %w\n%s", what, p.err, p.out)
		case <-ctx.Done():
			return fmt.Errorf("%s is not ready: %w\n%s", what, ctx.Err(), p.out)
		case <-time.After(pollStep):
		}
	}
	return nil
}

// outputBuffer keeps the beginning and the end of its input, outputMax bytes in total.
type outputBuffer struct {
	mu    sync.Mutex
	bytes []byte
}

const outputMax = 64 << 10

func (t *outputBuffer) Write(b []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.bytes = append(t.bytes, b...)
	if over := len(t.bytes) - outputMax; over > 0 {
		t.bytes = append(t.bytes[:outputMax/2], t.bytes[outputMax/2+over:]...)
	}
	return len(b), nil
}

func (t *outputBuffer) contains(s string) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return bytes.Contains(t.bytes, []byte(s))
}

func (t *outputBuffer) String() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return string(t.bytes)
}

// runClient runs this program again as a client and returns the key=value fields of its output.
func runClient(ctx context.Context, limit time.Duration, args ...string) (map[string]string, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	p, err := startProcess(nil, self, args...)
	if err != nil {
		return nil, err
	}
	defer p.kill()
	select {
	case <-p.ended:
	case <-time.After(limit):
		return nil, fmt.Errorf("%v: not done in %v", args, limit)
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	if p.err != nil {
		return nil, fmt.Errorf("%v: %w: %s", args, p.err, p.out)
	}
	fields := make(map[string]string)
	for _, word := range strings.Fields(p.out.String()) {
		if key, value, ok := strings.Cut(word, "="); ok {
			fields[key] = value
		}
	}
	return fields, nil
}

// number parses a numeric field. It returns 0 if the field is missing.
func number(fields map[string]string, key string) float64 {
	n, err := strconv.ParseFloat(fields[key], 64)
	if err != nil {
		return 0
	}
	return n
}

// freePort returns a loopback port that is currently unused.
func freePort() (int, error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return 0, err
	}
	return l.Addr().(*net.TCPAddr).Port, l.Close()
}

// freeAddresses returns n different loopback addresses that are currently unused.
func freeAddresses(n int) ([]string, error) {
	var addresses []string
	for range n {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return nil, err
		}
		defer l.Close() // only at the return, so that no port comes twice
		addresses = append(addresses, l.Addr().String())
	}
	return addresses, nil
}

func accepts(network, address string) bool {
	c, err := net.DialTimeout(network, address, time.Second)
	if err != nil {
		return false
	}
	return c.Close() == nil
}

// processTree returns pid and its descendants. It misses processes whose parent has exited.
func processTree(pid int) ([]int, error) {
	stats, err := filepath.Glob("/proc/[0-9]*/stat")
	if err != nil {
		return nil, err
	}
	parent := make(map[int]int)
	for _, path := range stats {
		text, err := os.ReadFile(path)
		if errors.Is(err, os.ErrNotExist) || errors.Is(err, syscall.ESRCH) {
			continue
		}
		if err != nil {
			return nil, err
		}
		// The format is "pid (name) state parent", and name may contain any character.
		id, rest, _ := strings.Cut(string(text), " ")
		fields := strings.Fields(rest[strings.LastIndex(rest, ")")+1:])
		child, err := strconv.Atoi(id)
		if err != nil || len(fields) < 2 {
			continue
		}
		if parent[child], err = strconv.Atoi(fields[1]); err != nil {
			continue
		}
	}
	all := []int{pid}
	for i := 0; i < len(all); i++ {
		for child, of := range parent {
			if of == all[i] {
				all = append(all, child)
			}
		}
	}
	return all, nil
}

// resident returns the VmRSS of a process in KiB.
func resident(pid int) (int, error) {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	if err != nil {
		return 0, err
	}
	_, rest, ok := strings.Cut(string(text), "VmRSS:")
	if fields := strings.Fields(rest); ok && len(fields) > 0 {
		return strconv.Atoi(fields[0])
	}
	return 0, fmt.Errorf("process %d has no VmRSS", pid)
}
