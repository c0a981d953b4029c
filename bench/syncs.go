package main

import (
	"context"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// syncCalls are the system calls that make data durable. sync_file_range is omitted because it guarantees
// nothing.
const syncCalls = "fsync,fdatasync,sync,syncfs,msync"

// countSyncs runs do while strace traces every process of the server, and returns the number of syncs.
// Tracing slows the server, so nothing else may be measured at the same time.
func countSyncs(ctx context.Context, s *server, dir string, do func() error) (int, error) {
	out := filepath.Join(dir, "strace")
	args := []string{"-f", "-c", "-e", "trace=" + syncCalls, "-o", out}
	pids, err := processTree(s.process.cmd.Process.Pid)
	if err != nil {
		return 0, err
	}
	for _, pid := range pids {
		args = append(args, "-p", strconv.Itoa(pid))
	}
	p, err := startProcess(nil, "strace", args...)
	if err != nil {
		return 0, err
	}
	defer p.kill()
	// strace prints "attached", or "attach:" and an error if the process has exited. If that process is the
	// server itself, too few syncs are counted and the round is void.
	attached := func() bool { return strings.Count(p.out.String(), " attach") >= len(pids) }
	if err := p.until(ctx, "strace", attached); err != nil {
		return 0, err
	}
	if err := do(); err != nil {
		return 0, err
	}
	if err := p.cmd.Process.Signal(syscall.SIGTERM); err != nil {
		return 0, err
	}
	select {
	case <-p.ended:
	case <-time.After(endMax):
		return 0, fmt.Errorf("strace does not end: %s", p.out)
	}
	text, err := os.ReadFile(out)
	if err != nil {
		return 0, err
	}
	return sumSyncs(string(text))
}

// sumSyncs adds up the calls in strace's summary. The columns are % time, seconds, usecs/call, calls, errors
// (may be empty) and the name.
func sumSyncs(summary string) (int, error) {
	total := 0
	for line := range strings.Lines(summary) {
		f := strings.Fields(line)
		if len(f) < 5 || !strings.Contains(","+syncCalls+",", ","+f[len(f)-1]+",") {
			continue
		}
		n, err := strconv.Atoi(f[3])
		if err != nil {
			return 0, fmt.Errorf("strace's summary: %q", line)
		}
		total += n
	}
	return total, nil
}

// syncsNeeded returns the minimum number of syncs for the given number of answers. One sync covers at most the
// outstanding requests. The first answers may be for data that was synced before counting started.
func syncsNeeded(answers, outstanding int) int {
	return int(math.Floor(float64(max(answers-outstanding, 0)) / float64(outstanding)))
}
