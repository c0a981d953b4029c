package main

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/e2e/testdir"
)

// inNamespace is the prefix that runs a command as PID 1 of a new PID namespace, as in a container.
var inNamespace = []string{"unshare", "-r", "--pid", "--fork", "--kill-child", "--mount-proc"}

// A daemon that runs as PID 1 inherits the background processes that its programs leave. It must reap them and
// still handle signals.
func TestRun_AsFirstProcess(t *testing.T) {
	t.Parallel()
	if err := exec.Command(inNamespace[0], append(inNamespace[1:], "true")...).Run(); err != nil {
		t.Skip("cannot create a PID namespace:", err)
	}
	dir := testdir.Short(t)
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	program := filepath.Join(dir, "situationd")
	if err := os.Symlink(self, program); err != nil {
		t.Fatal(err)
	}
	const rules = "version: 3\ndefaults: {sample: 5m, for: 1 sample}\nsituations:\n  - {name: Idle, watch: {queue: \"A.*\"}, sample: 200ms, formula: IPPROCS == 0, actions: [{exec: [%s/leave]}]}\n"
	for name, text := range map[string]string{
		"leave":      fmt.Sprintf("#!/bin/sh\n(sleep 0.2; echo ended >>%s/ended) >/dev/null 2>&1 &\n", dir),
		"rules.yaml": fmt.Sprintf(rules, dir),
		"qm.mqsc":    "DEFINE QLOCAL(A.1)\nDEFINE QLOCAL(A.2)\nDEFINE QLOCAL(A.3)\n",
		"d.yaml": "queue_manager: {name: QM1, connect: hosted, hosted: {listen: none, mqsc: [qm.mqsc]}}\n" +
			"rules: [rules.yaml]\nstartup_grace: 0s\nexec: {allow: [.]}\n",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	var output bytes.Buffer
	cmd := exec.Command(inNamespace[0], append(inNamespace[1:], program, "run", "--config", filepath.Join(dir, "d.yaml"), "--data", dir)...)
	cmd.Stderr, cmd.SysProcAttr = &output, &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	ended := make(chan error, 1)
	go func() { ended <- cmd.Wait() }()
	eventually := func(what string, ok func() bool) {
		t.Helper()
		tick := time.NewTicker(10 * time.Millisecond)
		defer tick.Stop()
		for end := time.Now().Add(waitLimit); !ok(); <-tick.C {
			if len(ended) > 0 || time.Now().After(end) {
				_ = cmd.Process.Kill()
				t.Fatalf("gave up waiting until %s; the daemon's stderr:\n%s", what, output.String())
			}
		}
	}
	eventually("the programs' background processes have exited", func() bool {
		text, _ := os.ReadFile(filepath.Join(dir, "ended"))
		return strings.Count(string(text), "ended") == 3
	})
	first := childrenOf(cmd.Process.Pid)
	if len(first) != 1 {
		t.Fatalf("unshare has the children %v, want one", first)
	}
	eventually("the zombies are reaped", func() bool { return zombiesBelow(first[0]) == 0 })
	if err := syscall.Kill(first[0], syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	if err := <-ended; err != nil {
		t.Errorf("after SIGTERM: %v\n%s", err, output.String())
	}
}

func childrenOf(pid int) (out []int) {
	lists, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/children", pid))
	for _, list := range lists {
		text, _ := os.ReadFile(list) // a thread that has exited has no children
		for field := range strings.FieldsSeq(string(text)) {
			if child, err := strconv.Atoi(field); err == nil {
				out = append(out, child)
			}
		}
	}
	return out
}

func zombiesBelow(pid int) (n int) {
	for _, child := range childrenOf(pid) {
		text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", child))
		if strings.Contains(string(text), "State:\tZ") {
			n++
		}
		n += zombiesBelow(child)
	}
	return n
}
