package daemon

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/program"
	"github.com/situationd/situationd/internal/backend/connect"
)

// ownProcessMemory is how long an ended process is still recognized. It is short, because the system reuses ids.
const ownProcessMemory = time.Minute

// ownPrograms runs the programs of rules, and recognizes their processes. On IBM MQ, this is how the
// daemon distinguishes their handles from those of applications.
type ownPrograms struct {
	actions.Programs
	owner string

	running atomic.Int32

	mu   sync.Mutex
	seen map[int]time.Time // when each process was last recognized
}

// Run runs a program and counts it as running.
func (p *ownPrograms) Run(ctx context.Context, prog program.Program, onStart func(program.Process)) program.Ended {
	p.running.Add(1)
	defer p.running.Add(-1)
	return p.Programs.Run(ctx, prog, onStart)
}

// ownsProcess reports whether a process belongs to a running program. Every child of such a program
// inherits the daemon's token in its environment. A process may end after its handles were listed, so one
// without a readable environment counts if it was recognized shortly before.
func (p *ownPrograms) ownsProcess(pid int) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	running, known := p.running.Load() > 0, time.Since(p.seen[pid]) < ownProcessMemory
	if !running && !known {
		return false
	}
	environ, err := os.ReadFile(fmt.Sprintf("/proc/%d/environ", pid)) // fails for another user's process, which the daemon cannot have started
	if err != nil || len(environ) == 0 {
		return known
	}
	if !running || !bytes.Contains(environ, []byte(connect.OwnerVariable+p.owner)) {
		return false
	}
	if p.seen == nil {
		p.seen = map[int]time.Time{}
	}
	maps.DeleteFunc(p.seen, func(_ int, at time.Time) bool { return time.Since(at) >= ownProcessMemory })
	p.seen[pid] = time.Now()
	return true
}
