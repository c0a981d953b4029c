//go:build unix

package program

import (
	"bytes"
	"os"
	"strconv"
	"time"
)

// processOf reads the kernel's start time of a process. If that is unavailable, Started is 0, and End
// will not signal the process.
func processOf(pid int) Process {
	p, _ := inspectProcess(pid)
	return p
}

// inspectProcess reads the start time of a process, and reports whether the process leads a process
// group as Run creates it. A process that has started its own session is meant to keep running, and
// does not count.
func inspectProcess(pid int) (p Process, leader bool) {
	p = Process{PID: pid}
	s := statusOf(pid)
	p.Started = s.number(fieldStartTime)
	return p, s != nil && s.number(fieldGroup) == uint64(pid) && s.number(fieldSession) != uint64(pid)
}

// status contains the fields of /proc/PID/stat, starting with the process state.
type status [][]byte

// Positions in a status.
const (
	fieldGroup, fieldSession, fieldStartTime   = 2, 3, 19
	fieldCodeStart, fieldEnvStart, fieldEnvEnd = 23, 47, 48
)

// statusOf reads the status of a process. It returns nil if the process has ended.
func statusOf(pid int) status {
	stat, err := os.ReadFile("/proc/" + strconv.Itoa(pid) + "/stat")
	if err != nil {
		return nil
	}
	// The name in field 2 may contain any character, so count from its closing parenthesis.
	fields := bytes.Fields(stat[bytes.LastIndexByte(stat, ')')+1:])
	if len(fields) == 0 || string(fields[0]) == "Z" {
		return nil
	}
	return fields
}

// number returns a numeric field, or 0 if this system does not provide it.
func (s status) number(field int) uint64 {
	if field >= len(s) {
		return 0
	}
	n, err := strconv.ParseUint(string(s[field]), 10, 64)
	if err != nil {
		return 0
	}
	return n
}

// execWait limits how long one search waits for processes that are replacing their program.
const execWait = 5 * time.Second

// hasVariable reports whether the environment of a process has an entry NAME=VALUE. During an exec
// the kernel shows no environment, or only its beginning. It is then read again until the deadline.
func hasVariable(pid int, entry string, deadline time.Time) bool {
	for {
		env, err := os.ReadFile("/proc/" + strconv.Itoa(pid) + "/environ")
		if err != nil {
			return false // the process has ended, or belongs to another user and so is not the daemon's
		}
		if bytes.Contains(append([]byte{0}, env...), []byte("\x00"+entry+"\x00")) {
			return true
		}
		// An exec sets the code's start address after the environment's bounds, so a nonzero address shows that
		// the bounds are final.
		s := statusOf(pid)
		whole := s.number(fieldCodeStart) != 0 && s.number(fieldEnvEnd)-s.number(fieldEnvStart) == uint64(len(env))
		// Some sandboxes do not report these bounds for any process.
		untold := len(env) > 0 && statusOf(os.Getpid()).number(fieldEnvEnd) == 0
		if s == nil || whole || untold || time.Now().After(deadline) {
			return false
		}
		<-time.After(time.Millisecond)
	}
}

// programsOf finds the programs of an attempt by their environment.
func programsOf(attempt string) (found []Process) {
	entries, err := os.ReadDir("/proc")
	if err != nil {
		return nil
	}
	deadline := time.Now().Add(execWait)
	for _, entry := range entries {
		pid, err := strconv.Atoi(entry.Name())
		if err != nil {
			continue
		}
		if p, leader := inspectProcess(pid); leader && hasVariable(pid, attemptVariable+attempt, deadline) {
			found = append(found, p)
		}
	}
	return found
}
